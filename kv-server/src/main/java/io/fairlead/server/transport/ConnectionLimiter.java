package io.fairlead.server.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import io.fairlead.server.service.registry.RegistryLimits;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the client connections of all ports, so that the log, the store and the other members always find file
 * descriptors and memory. At the limit, a new connection replaces one that has never been used, or else the one that
 * has been idle for the longest time.
 *
 * <p><b>Threads:</b> any.
 */
public final class ConnectionLimiter {
    /** Descriptors and heap belong to the process, so embedded members share one limit. */
    static final ConnectionLimiter PROCESS = new ConnectionLimiter(ConnectionLimiter::processLimit);

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);
    private static final AttributeKey<Connection> KEY = AttributeKey.valueOf(Connection.class, "connection");
    /** 512 files of the store, the jars, the log, and the connections of other members. */
    private static final int RESERVED_DESCRIPTORS = 1024;

    private static final int HEAP_BYTES_PER_CONNECTION = 32 << 10;
    /** The limit is not looked up for fewer connections, because loading the management classes slows down the start. */
    private static final int MIN_LIMIT = 32;

    private final IntSupplier limitSource;
    private final Set<Connection> connections = new LinkedHashSet<>();
    private int limit;

    ConnectionLimiter(IntSupplier limitSource) {
        this.limitSource = limitSource;
    }

    /** What the limiter knows about a connection. Its event loop reports the requests. */
    static final class Connection {
        private final Channel channel;
        private volatile boolean isUsed;
        private volatile boolean isIdle = true;
        private volatile long idleSinceNanos;

        private Connection(Channel channel) {
            this.channel = channel;
        }

        void setIdle(boolean idle) {
            if (idle) {
                idleSinceNanos = System.nanoTime();
            } else if (!isUsed) {
                isUsed = true;
            }
            isIdle = idle;
        }
    }

    private static int processLimit() {
        long byHeap = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION;
        long descriptors = maxFileDescriptors();
        return limitFor(descriptors > 0 ? descriptors : Integer.MAX_VALUE, byHeap);
    }

    /** Returns the limit on open files of this process, or 0 if it is unknown. */
    static long maxFileDescriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
    }

    static int limitFor(long descriptors, long byHeap) {
        long byDescriptors = Math.max(
                descriptors - RESERVED_DESCRIPTORS - RegistryLimits.probeCapacity(descriptors), descriptors / 8 * 3);
        return (int) Math.min(Integer.MAX_VALUE, Math.min(byDescriptors, byHeap));
    }

    /** Returns the record of an admitted connection. */
    static Connection of(Channel channel) {
        Connection connection = channel.attr(KEY).get();
        return connection == null ? new Connection(channel) : connection;
    }

    /** Returns whether a new connection may stay. If not, the caller closes it. */
    boolean admit(Channel channel) {
        Connection connection = new Connection(channel);
        Connection replaced = null;
        synchronized (this) {
            if (connections.size() >= MIN_LIMIT && connections.size() >= limit()) {
                replaced = leastUseful();
                TransportLimits.CONNECTIONS.count();
                LOG.warn(
                        "too many client connections; closing idle or new ones: limit={}; raise the limit on open files"
                                + " (ulimit -n) or the heap (-Xmx)",
                        limit);
                if (replaced == null) {
                    return false;
                }
                connections.remove(replaced);
            }
            connections.add(connection);
        }
        channel.attr(KEY).set(connection);
        channel.closeFuture().addListener(closed -> remove(connection));
        if (replaced != null) {
            close(replaced.channel);
        }
        return true;
    }

    /** Closes a connection at once, on any thread, without waiting for its unsent data or a protocol's goodbye. */
    public static void close(Channel channel) {
        if (channel.isRegistered()) {
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.newPromise()));
        } else {
            channel.unsafe().closeForcibly();
        }
    }

    private int limit() {
        if (limit == 0) {
            limit = limitSource.getAsInt();
        }
        return limit;
    }

    private @Nullable Connection leastUseful() {
        Connection longestIdle = null;
        int younger = connections.size();
        for (Connection connection : connections) {
            boolean hadTimeToSend = --younger >= MIN_LIMIT / 2 && connection.channel.isRegistered();
            if (!connection.isUsed && hadTimeToSend) {
                return connection;
            }
            if (connection.isUsed
                    && connection.isIdle
                    && (longestIdle == null || connection.idleSinceNanos - longestIdle.idleSinceNanos < 0)) {
                longestIdle = connection;
            }
        }
        return longestIdle;
    }

    private synchronized void remove(Connection connection) {
        connections.remove(connection);
    }
}
