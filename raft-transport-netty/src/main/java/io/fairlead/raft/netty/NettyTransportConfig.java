package io.fairlead.raft.netty;

import io.fairlead.raft.InvalidConfigException;
import io.netty.channel.ChannelPipeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link NettyTransport}. Instances are immutable. The defaults suit three members in one region. */
public final class NettyTransportConfig {

    private final Builder values;

    private NettyTransportConfig(Builder values) {
        this.values = values;
    }

    /**
     * Creates a builder.
     *
     * @param clusterId the cluster ID, which is the same on all members and differs from that of every other cluster
     * @param memberId the ID of this member; not 0
     * @param listenAddress the address to listen on for peers, as {@code host:port}; port 0 selects a free port. See
     *     {@link NettyTransport} for Unix sockets and several addresses
     * @return a builder with these values and the defaults
     */
    public static Builder builder(long clusterId, long memberId, String listenAddress) {
        return new Builder(clusterId, memberId, listenAddress);
    }

    /** {@return the ID of this member's cluster} */
    public long clusterId() {
        return values.clusterId;
    }

    /** {@return the ID of this member} */
    public long memberId() {
        return values.memberId;
    }

    /** {@return the address to listen on for peers, as {@code host:port}} */
    public String listenAddress() {
        return values.listenAddress;
    }

    /**
     * {@return the address that is advertised to peers that do not know this member yet, as {@code host:port}} Unless
     * it is set, it is the listen address, or empty if the listen address has a wildcard host or port 0.
     */
    public String advertisedAddress() {
        return values.advertisedAddress.isEmpty()
                        && Address.parseAll(values.listenAddress).stream()
                                .noneMatch(address -> address.isWildcard() || address.port() == 0)
                ? values.listenAddress
                : values.advertisedAddress;
    }

    /**
     * {@return the supplier of this member's incarnation, the random number chosen when its data directory was
     * initialized} It is called for each handshake and returns 0 while the number is not known.
     */
    public LongSupplier incarnation() {
        return values.incarnation;
    }

    /** {@return the check that decides which members may connect} */
    public PeerCheck peerCheck() {
        return values.peerCheck;
    }

    /**
     * {@return the handler for non-peer connections that use a text protocol such as HTTP, or empty if such connections
     * are closed}
     */
    public Optional<Consumer<ChannelPipeline>> nonPeerHandler() {
        return Optional.ofNullable(values.nonPeerHandler);
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #nonPeerHandler()}.
     */
    @Deprecated
    public Optional<Consumer<ChannelPipeline>> guests() {
        return nonPeerHandler();
    }

    /** {@return the TLS settings, or empty if connections are not encrypted} */
    public Optional<Tls> tls() {
        return Optional.ofNullable(values.tls);
    }

    /** {@return the number of event loop threads} One thread serves many peers. */
    public int ioThreads() {
        return values.ioThreads;
    }

    /** {@return whether to use epoll if it is available} */
    public boolean nativeIo() {
        return values.nativeIo;
    }

    /** {@return the timeout for establishing a TCP connection to a peer} */
    public Duration connectTimeout() {
        return values.connectTimeout;
    }

    /** {@return the timeout for the handshakes of a connection, including the TLS handshake} */
    public Duration handshakeTimeout() {
        return values.handshakeTimeout;
    }

    /** {@return how long sent data may remain unacknowledged or unwritten before the connection is closed} */
    public Duration deadPeerTimeout() {
        return values.deadPeerTimeout;
    }

    /** {@return the delay before reconnecting after the first failed connection attempt} */
    public Duration minBackoff() {
        return values.minBackoff;
    }

    /** {@return the maximum delay between connection attempts} */
    public Duration maxBackoff() {
        return values.maxBackoff;
    }

    /** {@return how long an unused on-demand connection stays open} */
    public Duration idleTimeout() {
        return values.idleTimeout;
    }

    /** {@return the maximum size of a received frame, in bytes} */
    public int maxFrameBytes() {
        return values.maxFrameBytes;
    }

    /** {@return the size of the send buffer for votes, heartbeats and replies, in bytes per peer} */
    public long urgentBufferBytes() {
        return values.urgentBufferBytes;
    }

    /**
     * {@return the size of the send buffer for log entries, in bytes per peer} Snapshots have a separate buffer of the
     * same size.
     */
    public long bulkBufferBytes() {
        return values.bulkBufferBytes;
    }

    /** Builds a {@link NettyTransportConfig}. */
    public static final class Builder {
        private static final int MIN_FRAME_BYTES = 64 << 10;

        private final long clusterId;
        private final long memberId;
        private final String listenAddress;
        private String advertisedAddress = "";
        private LongSupplier incarnation = () -> 0;
        private PeerCheck peerCheck = PeerCheck.NONE;
        private @Nullable Consumer<ChannelPipeline> nonPeerHandler;
        private @Nullable Tls tls;
        private int ioThreads = 1;
        private boolean nativeIo = true;
        private Duration connectTimeout = Duration.ofSeconds(1);
        private Duration handshakeTimeout = Duration.ofSeconds(3);
        private Duration deadPeerTimeout = Duration.ofSeconds(3);
        private Duration minBackoff = Duration.ofMillis(50);
        private Duration maxBackoff = Duration.ofSeconds(2);
        private Duration idleTimeout = Duration.ofSeconds(60);
        private int maxFrameBytes = 64 << 20;
        private long urgentBufferBytes = 4 << 20;
        private long bulkBufferBytes = 64 << 20;

        private Builder(long clusterId, long memberId, String listenAddress) {
            this.clusterId = clusterId;
            this.memberId = memberId;
            this.listenAddress = listenAddress;
        }

        private Builder(Builder other) {
            this(other.clusterId, other.memberId, other.listenAddress);
            advertisedAddress = other.advertisedAddress;
            incarnation = other.incarnation;
            peerCheck = other.peerCheck;
            nonPeerHandler = other.nonPeerHandler;
            tls = other.tls;
            ioThreads = other.ioThreads;
            nativeIo = other.nativeIo;
            connectTimeout = other.connectTimeout;
            handshakeTimeout = other.handshakeTimeout;
            deadPeerTimeout = other.deadPeerTimeout;
            minBackoff = other.minBackoff;
            maxBackoff = other.maxBackoff;
            idleTimeout = other.idleTimeout;
            maxFrameBytes = other.maxFrameBytes;
            urgentBufferBytes = other.urgentBufferBytes;
            bulkBufferBytes = other.bulkBufferBytes;
        }

        /**
         * Sets the address that this member advertises to peers that do not know it yet.
         *
         * @param advertisedAddress {@code host:port}, or empty to use the listen address; the default is empty
         * @return this builder
         */
        public Builder advertisedAddress(String advertisedAddress) {
            this.advertisedAddress = advertisedAddress;
            return this;
        }

        /**
         * Sets the supplier of this member's incarnation, the random number chosen when its data directory was
         * initialized.
         *
         * @param incarnation called on the event loops and must not block; the default always returns 0
         * @return this builder
         */
        public Builder incarnation(LongSupplier incarnation) {
            this.incarnation = incarnation;
            return this;
        }

        /**
         * Sets the check that decides which members may connect.
         *
         * @param peerCheck the check; the default accepts every member of the cluster
         * @return this builder
         */
        public Builder peerCheck(PeerCheck peerCheck) {
            this.peerCheck = peerCheck;
            return this;
        }

        /**
         * Sets the handler for non-peer connections that use a text protocol such as HTTP on the peer port.
         *
         * @param nonPeerHandler adds handlers to the pipeline of a connection, on its event loop. The first handler receives
         *     the bytes that have already arrived. The handlers must close the connection. By default, such connections
         *     are closed immediately
         * @return this builder
         */
        public Builder nonPeerHandler(Consumer<ChannelPipeline> nonPeerHandler) {
            this.nonPeerHandler = nonPeerHandler;
            return this;
        }

        /**
         * @param nonPeerHandler as for the new name
         * @return the same as the new name
         * @deprecated Use {@link #nonPeerHandler(Consumer)}.
         */
        @Deprecated
        public Builder guests(Consumer<ChannelPipeline> nonPeerHandler) {
            return nonPeerHandler(nonPeerHandler);
        }

        /**
         * Enables mutual TLS (mTLS): all connections are encrypted, and every peer must present a certificate.
         *
         * @param tls this member's key and certificates; by default, connections are not encrypted
         * @return this builder
         */
        public Builder tls(Tls tls) {
            this.tls = tls;
            return this;
        }

        /**
         * Sets the number of event loop threads.
         *
         * @param ioThreads at least 1; the default is 1
         * @return this builder
         */
        public Builder ioThreads(int ioThreads) {
            this.ioThreads = ioThreads;
            return this;
        }

        /**
         * Sets whether to use epoll if it is available.
         *
         * @param nativeIo true or false; the default is true
         * @return this builder
         */
        public Builder nativeIo(boolean nativeIo) {
            this.nativeIo = nativeIo;
            return this;
        }

        /**
         * Sets the timeout for establishing a TCP connection to a peer.
         *
         * @param connectTimeout from 1 ms to 24 h; the default is 1 s
         * @return this builder
         */
        public Builder connectTimeout(Duration connectTimeout) {
            this.connectTimeout = connectTimeout;
            return this;
        }

        /**
         * Sets the timeout for the handshakes of a connection, including the TLS handshake.
         *
         * @param handshakeTimeout from 1 ms to 24 h; the default is 3 s
         * @return this builder
         */
        public Builder handshakeTimeout(Duration handshakeTimeout) {
            this.handshakeTimeout = handshakeTimeout;
            return this;
        }

        /**
         * Sets how long sent data may remain unacknowledged or unwritten before the connection is closed.
         *
         * @param deadPeerTimeout from 1 ms to 24 h; the default is 3 s
         * @return this builder
         */
        public Builder deadPeerTimeout(Duration deadPeerTimeout) {
            this.deadPeerTimeout = deadPeerTimeout;
            return this;
        }

        /**
         * Sets the initial and the maximum delay between connection attempts.
         *
         * @param minBackoff from 1 ms to 24 h; the default is 50 ms
         * @param maxBackoff from {@code minBackoff} to 24 h; the default is 2 s
         * @return this builder
         */
        public Builder backoff(Duration minBackoff, Duration maxBackoff) {
            this.minBackoff = minBackoff;
            this.maxBackoff = maxBackoff;
            return this;
        }

        /**
         * Sets how long an unused snapshot connection stays open.
         *
         * @param idleTimeout from 1 ms to 24 h; the default is 60 s
         * @return this builder
         */
        public Builder idleTimeout(Duration idleTimeout) {
            this.idleTimeout = idleTimeout;
            return this;
        }

        /**
         * Sets the maximum size of a received frame, in bytes.
         *
         * @param maxFrameBytes at least 64 KiB, and announced to peers; the default is 64 MiB
         * @return this builder
         */
        public Builder maxFrameBytes(int maxFrameBytes) {
            this.maxFrameBytes = maxFrameBytes;
            return this;
        }

        /**
         * Sets the size of the send buffer for votes, heartbeats and responses, in bytes per peer.
         *
         * @param urgentBufferBytes at least 1; the default is 4 MiB
         * @return this builder
         */
        public Builder urgentBufferBytes(long urgentBufferBytes) {
            this.urgentBufferBytes = urgentBufferBytes;
            return this;
        }

        /**
         * Sets the size of the send buffers for log entries and for snapshots, in bytes per peer.
         *
         * @param bulkBufferBytes at least 1, for each of the two buffers; the default is 64 MiB
         * @return this builder
         */
        public Builder bulkBufferBytes(long bulkBufferBytes) {
            this.bulkBufferBytes = bulkBufferBytes;
            return this;
        }

        /**
         * Validates the settings and builds the configuration.
         *
         * @return an immutable copy of the settings; later changes to this builder do not affect it
         * @throws InvalidConfigException if any setting is invalid; the exception lists every problem
         */
        public NettyTransportConfig build() {
            List<String> problems = new ArrayList<>();
            if (memberId == 0) {
                problems.add("member id is 0, which is reserved; give every member a unique ID");
            }
            checkAddress(problems, "listen address", listenAddress);
            if (!advertisedAddress.isEmpty()) {
                checkAddress(problems, "advertised address", advertisedAddress);
            }
            if (ioThreads < 1) {
                problems.add("io-threads is " + ioThreads + ", must be at least 1");
            }
            checkDuration(problems, "connect-timeout", connectTimeout);
            checkDuration(problems, "handshake-timeout", handshakeTimeout);
            checkDuration(problems, "dead-peer-timeout", deadPeerTimeout);
            checkDuration(problems, "idle-timeout", idleTimeout);
            checkDuration(problems, "min-backoff", minBackoff);
            checkDuration(problems, "max-backoff", maxBackoff);
            if (maxBackoff.compareTo(minBackoff) < 0) {
                problems.add("max-backoff is " + maxBackoff + ", must not be below min-backoff (" + minBackoff + ")");
            }
            if (maxFrameBytes < MIN_FRAME_BYTES) {
                problems.add("max-frame-bytes is " + maxFrameBytes + ", must be at least " + MIN_FRAME_BYTES);
            }
            if (urgentBufferBytes < 1) {
                problems.add("urgent-buffer-bytes is " + urgentBufferBytes + ", must be positive");
            }
            if (bulkBufferBytes < 1) {
                problems.add("bulk-buffer-bytes is " + bulkBufferBytes + ", must be positive");
            }
            if (!problems.isEmpty()) {
                throw new InvalidConfigException(problems);
            }
            return new NettyTransportConfig(new Builder(this));
        }

        private static void checkAddress(List<String> problems, String name, String address) {
            try {
                Address.parseAll(address);
            } catch (IllegalArgumentException e) {
                problems.add(name + " " + e.getMessage());
            }
        }

        private static void checkDuration(List<String> problems, String name, Duration duration) {
            if (duration.compareTo(Duration.ofMillis(1)) < 0 || duration.compareTo(Duration.ofDays(1)) > 0) {
                problems.add(name + " is " + duration + ", must be between PT0.001S and PT24H");
            }
        }
    }
}
