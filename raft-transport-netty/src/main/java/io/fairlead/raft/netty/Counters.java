package io.fairlead.raft.netty;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The cumulative counters of a transport. Any thread may update them; {@link #snapshot} reads them. */
final class Counters {
    final LongAdder framesSent = new LongAdder();
    final LongAdder bytesSent = new LongAdder();
    final LongAdder framesReceived = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder flushes = new LongAdder();
    final LongAdder connects = new LongAdder();
    final LongAdder connectFailures = new LongAdder();
    final LongAdder connectionsLost = new LongAdder();
    final LongAdder accepted = new LongAdder();
    final LongAdder handshakesRefusedHere = new LongAdder();
    final LongAdder handshakesRefusedByPeers = new LongAdder();
    final LongAdder malformedFrames = new LongAdder();
    final LongAdder oversizedFrames = new LongAdder();
    /** The counters of the current peers, by member ID. */
    final Map<Long, PeerCounters> peers = new ConcurrentHashMap<>();

    private final Map<DropCause, LongAdder> drops = new EnumMap<>(DropCause.class);

    Counters() {
        for (DropCause cause : DropCause.values()) {
            drops.put(cause, new LongAdder());
        }
    }

    void recordDrop(DropCause cause) {
        recordDrop(cause, 1);
    }

    void recordDrop(DropCause cause, int messages) {
        LongAdder counter = drops.get(cause);
        if (counter != null) {
            counter.add(messages);
        }
    }

    NettyTransportStats snapshot() {
        return new NettyTransportStats(this);
    }

    long dropCount(DropCause cause) {
        LongAdder counter = drops.get(cause);
        return counter == null ? 0 : counter.sum();
    }
}
