package io.fairlead.raft.netty;

import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Workers;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Transport} that carries messages between members over TCP or Unix sockets.
 *
 * <p>An address is {@code host:port} or {@code unix://PATH}. A member may have several, separated by commas: it listens
 * on all of its listen addresses, and its peers try its addresses in turn until one accepts the connection.
 *
 * <p>Each member opens one connection per {@linkplain Lane lane} (traffic class) to each other member. It sends only on
 * its outbound connections and receives only on inbound ones. Urgent messages never wait for entries, and entries never
 * wait for snapshots. A peer that was not added with {@link #addPeer} still receives responses while it is connected,
 * at the address that it advertises.
 *
 * <p><b>Order:</b> messages that one thread sends to one peer in one lane may be lost, but are not reordered.
 *
 * <p><b>Threads:</b> thread-safe. Only {@link #start} and {@link #close} block, and they hold no lock while they do.
 * The receiver is called on the event loops.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
public final class NettyTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(NettyTransport.class);
    private static final Peer[] NO_PEERS = {};
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final NettyTransportConfig config;
    private final IoBackend io;
    private final Counters counters = new Counters();

    /** The addresses that were registered with {@link #addPeer}, by member ID. Guarded by {@code this}. */
    private final Map<Long, List<Address>> configuredAddresses = new HashMap<>();
    /** The addresses that connected members advertised in their handshakes. Writes are guarded by {@code this}. */
    private final Map<Long, List<Address>> advertisedAddresses = new ConcurrentHashMap<>();

    /** Why the last address of a member could not be parsed, by member ID. */
    private final Map<Long, String> addressErrors = new ConcurrentHashMap<>();

    /** A copy-on-write array of the peers. Writes are guarded by {@code this}. */
    private volatile Peer[] peers = NO_PEERS;

    private volatile @Nullable RunningState running;
    private @Nullable EventLoopGroup loops;
    private boolean started;
    private boolean closed;

    /** The state that exists only while the transport is running. */
    private record RunningState(
            TransportContext context,
            Acceptor acceptor,
            OutboundCalls calls,
            String boundAddress,
            Map<EventLoop, SendQueue> sendQueues) {}

    /**
     * Creates a transport, which is inactive until it is started.
     *
     * @param config this member's identity and its connection settings
     */
    public NettyTransport(NettyTransportConfig config) {
        this.config = config;
        this.io = IoBackend.selectAvailable(config.nativeIo());
    }

    /**
     * {@inheritDoc}
     *
     * @throws java.io.UncheckedIOException if the listen address cannot be bound; the message gives the address and the
     *     reason
     */
    @Override
    public void start(Receiver receiver) {
        EventLoopGroup group;
        synchronized (this) {
            if (closed || started) {
                throw new IllegalStateException(
                        "the transport was already started or closed; it can be started only" + " once");
            }
            started = true;
            group = getOrCreateEventLoops();
        }
        Resolver resolver = new Resolver("raft-resolve-" + Long.toUnsignedString(config.memberId()));
        TransportContext context = new TransportContext(
                config, new LocalIdentity(config), io, resolver, counters, new LogSuppressor(), receiver);
        // Calling next() here would change which event loops the consensus loops and the peers get.
        OutboundCalls calls =
                new OutboundCalls(context, (EventLoop) group.iterator().next());
        HandshakeResponder responder = new HandshakeResponder(context, calls, id -> Optional.ofNullable(findPeer(id)));
        Acceptor acceptor = new Acceptor(context, responder, new InboundListener());
        String bound;
        try {
            List<Address> addresses = acceptor.listen(group); // Blocks on an event loop, so no lock may be held here.
            context.identity().onListening(addresses);
            bound = Address.format(addresses);
        } catch (RuntimeException e) {
            resolver.close();
            throw e;
        }
        synchronized (this) {
            if (closed) {
                acceptor.close();
                resolver.close();
                return;
            }
            running = new RunningState(context, acceptor, calls, bound, new IdentityHashMap<>());
            configuredAddresses.forEach(this::connectToPeer);
        }
        LOG.info(
                "listening for peers: member={} address={} io={} tls={}",
                config.memberId(),
                bound,
                io,
                config.tls().isPresent());
    }

    /**
     * {@return the bound address as {@code host:port}, with the actual port if port 0 was configured}
     *
     * @throws IllegalStateException if the transport is not running
     */
    public String boundAddress() {
        return requireRunning().boundAddress;
    }

    /** {@inheritDoc} Unless one is configured, it is the listen address with its actual port. */
    @Override
    public String advertisedAddress() {
        return requireRunning().context.identity().advertisedAddress();
    }

    @Override
    public CompletableFuture<byte[]> call(String address, long groupId, byte[] request) {
        RunningState state = running;
        return state == null
                ? CompletableFuture.failedFuture(new IllegalStateException("the transport is not running"))
                : state.calls.call(address, groupId, request);
    }

    @Override
    public boolean authenticatesPeers() {
        return config.tls().filter(Tls::requiresClientCertificate).isPresent();
    }

    private RunningState requireRunning() {
        RunningState state = running;
        if (state == null) {
            throw new IllegalStateException("the transport is not started");
        }
        return state;
    }

    /** Returns the number of open inbound peer connections. */
    int inboundConnectionCount() {
        RunningState state = running;
        return state == null ? 0 : state.acceptor.openConnectionCount();
    }

    /** {@return a snapshot of this transport's counters} */
    public NettyTransportStats stats() {
        return counters.snapshot();
    }

    /** {@return a snapshot of the counters of each current peer, by member ID} */
    public Map<Long, PeerStats> peerStats() {
        Map<Long, PeerStats> stats = new HashMap<>();
        counters.peers.forEach((memberId, peer) -> stats.put(memberId, peer.snapshot()));
        return stats;
    }

    /**
     * {@inheritDoc} A call for this member itself is ignored. An address that cannot be parsed is
     * logged as an error and ignored, because it may come from a replicated configuration and must not stop every
     * member that reads it.
     */
    @Override
    public synchronized void addPeer(long memberId, String address) {
        if (memberId == config.memberId() || closed) {
            return;
        }
        List<Address> parsed;
        try {
            parsed = Address.parseAll(address);
        } catch (IllegalArgumentException e) {
            addressErrors.put(memberId, "because its address is invalid: " + e.getMessage());
            LOG.error("invalid peer address: peer={} cause={}", memberId, e.getMessage());
            return;
        }
        addressErrors.remove(memberId);
        configuredAddresses.put(memberId, parsed);
        Peer peer = findPeer(memberId);
        if (peer == null) {
            connectToPeer(memberId, parsed);
        } else {
            peer.eventLoop().execute(() -> peer.updateAddresses(parsed));
        }
    }

    @Override
    public synchronized void removePeer(long memberId) {
        // The advertised address stays: a removed member that is still connected must be able to learn of its removal.
        configuredAddresses.remove(memberId);
        addressErrors.remove(memberId);
        disconnectPeer(memberId);
    }

    @Override
    public void send(long groupId, RaftMessage message) {
        assert message.from() == config.memberId() : message;
        RunningState state = running;
        Peer peer = findPeer(message.to());
        if (peer == null && advertisedAddresses.containsKey(message.to())) {
            peer = connectToAdvertisedAddress(message.to());
        }
        if (peer == null) {
            counters.recordDrop(DropCause.UNKNOWN_PEER);
            if (state != null) {
                state.context.receiver().onNotSent(groupId, message);
            }
            return;
        }
        Link link = peer.linkForLane(Lane.of(message));
        long historyTag = state == null || message instanceof HeartbeatBundle
                ? 0
                : state.context.receiver().historyTag(groupId);
        link.send(
                new OutboundMessage(link, groupId, historyTag, message, OutboundMessage.estimateEncodedSize(message)));
    }

    @Override
    public OptionalLong clusterId() {
        return OptionalLong.of(config.clusterId());
    }

    /**
     * {@inheritDoc}
     *
     * <p>This transport runs one consensus loop on each of its event loops. That saves two thread wake-ups per step,
     * which are most of the cost of a single write. Any further consensus loops get their own threads.
     */
    @Override
    public Workers loops(Workers threads) {
        AtomicInteger started = new AtomicInteger();
        return name -> started.getAndIncrement() < config.ioThreads()
                ? new LoopWorker(name, getOrCreateEventLoops().next(), threads)
                : threads.start(name);
    }

    /** Returns the event loops, creating them on first use. Each thread starts with its first task. */
    private synchronized EventLoopGroup getOrCreateEventLoops() {
        EventLoopGroup present = loops;
        if (present == null) {
            if (closed) {
                throw new IllegalStateException("the transport is closed");
            }
            String prefix = "raft-io-" + Long.toUnsignedString(config.memberId()) + "-";
            present = io.createEventLoops(config.ioThreads(), new IoThreadFactory(prefix));
            loops = present;
        }
        return present;
    }

    @Override
    public Optional<String> problemWith(long memberId) {
        Peer peer = findPeer(memberId);
        return Optional.ofNullable(peer)
                .map(Peer::handshakeError)
                .filter(problem -> !problem.isEmpty())
                .or(() -> Optional.ofNullable(addressErrors.get(memberId)));
    }

    private @Nullable Peer findPeer(long memberId) {
        for (Peer peer : peers) {
            if (peer.memberId() == memberId) {
                return peer;
            }
        }
        return null;
    }

    private synchronized @Nullable Peer connectToAdvertisedAddress(long memberId) {
        List<Address> address = advertisedAddresses.get(memberId);
        if (address == null) {
            return null;
        }
        Peer peer = findPeer(memberId);
        return peer == null ? connectToPeer(memberId, address) : peer;
    }

    private synchronized @Nullable Peer connectToPeer(long memberId, List<Address> address) {
        RunningState state = running;
        if (state == null) {
            return null;
        }
        EventLoop loop = getOrCreateEventLoops().next();
        SendQueue sendQueue = state.sendQueues.computeIfAbsent(loop, SendQueue::new);
        Peer peer = new Peer(state.context, memberId, address, loop, sendQueue);
        List<Peer> more = new ArrayList<>(List.of(peers));
        more.add(peer);
        peers = more.toArray(NO_PEERS);
        loop.execute(peer::openConnections);
        return peer;
    }

    /** Writes the queued messages, then closes the connections to a member. */
    private synchronized void disconnectPeer(long memberId) {
        Peer peer = findPeer(memberId);
        RunningState state = running;
        if (peer == null || state == null) {
            return;
        }
        List<Peer> fewer = new ArrayList<>(List.of(peers));
        fewer.remove(peer);
        peers = fewer.toArray(NO_PEERS);
        SendQueue sendQueue = state.sendQueues.get(peer.eventLoop());
        peer.eventLoop().execute(() -> {
            if (sendQueue != null) {
                sendQueue.drain();
            }
            peer.close();
        });
    }

    @Override
    public void close() {
        EventLoopGroup last;
        RunningState state;
        synchronized (this) {
            closed = true;
            state = running;
            if (state != null) {
                state.acceptor.close();
                state.calls.close();
                for (Peer peer : peers) {
                    disconnectPeer(peer.memberId());
                }
                state.context.resolver().close();
                running = null;
            }
            last = loops;
        }
        if (state != null) {
            state.context.receiver().onClosed();
        }
        if (last != null) {
            Future<?> end = last.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (!isInEventLoop(last)) {
                end.awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    private static boolean isInEventLoop(EventLoopGroup group) {
        for (EventExecutor loop : group) {
            if (loop.inEventLoop()) {
                return true;
            }
        }
        return false;
    }

    /** Creates Netty threads whose names include the member ID. */
    private static final class IoThreadFactory extends DefaultThreadFactory {
        private final AtomicInteger count = new AtomicInteger();
        private final String prefix;

        IoThreadFactory(String prefix) {
            super("raft-io");
            this.prefix = prefix;
        }

        @Override
        protected Thread newThread(Runnable work, String ignoredName) {
            return super.newThread(work, prefix + count.getAndIncrement());
        }
    }

    /**
     * Updates the peers when an inbound connection opens or closes. Runs on the event loops, and rarely enough to take
     * a lock.
     */
    private final class InboundListener implements Acceptor.Listener {
        @Override
        public void onConnected(Hello hello) {
            long memberId = hello.memberId();
            synchronized (NettyTransport.this) {
                recordAdvertisedAddress(memberId, hello.address());
                Peer peer = findPeer(memberId);
                if (peer != null && running != null) {
                    List<Address> advertised = advertisedAddresses.getOrDefault(memberId, List.of());
                    peer.eventLoop().execute(() -> peer.onInboundConnection(advertised, hello.processId()));
                }
            }
        }

        private void recordAdvertisedAddress(long memberId, String address) {
            if (address.isEmpty() || closed) {
                return;
            }
            try {
                advertisedAddresses.put(memberId, Address.parseAll(address));
            } catch (IllegalArgumentException e) {
                LOG.debug("peer has no usable address: peer={} cause={}", memberId, e.getMessage());
            }
        }

        @Override
        public void onDisconnected(long memberId) {
            synchronized (NettyTransport.this) {
                advertisedAddresses.remove(memberId);
                if (!configuredAddresses.containsKey(memberId)) {
                    disconnectPeer(memberId);
                }
            }
        }
    }
}
