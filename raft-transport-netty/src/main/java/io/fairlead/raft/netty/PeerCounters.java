package io.fairlead.raft.netty;

import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic with one peer. <b>Threads:</b> any, except {@link #setConnected}, which the peer's loop calls. */
final class PeerCounters {
    final LongAdder bytesSent = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder sendFailures = new LongAdder();
    final LongAdder receiveFailures = new LongAdder();
    private final LongAdder disconnects = new LongAdder();
    private volatile long connectedAtNanos;
    private volatile boolean isConnected;

    void setConnected(boolean isConnectedNow) {
        if (isConnected && !isConnectedNow) {
            disconnects.increment();
        } else if (!isConnected && isConnectedNow) {
            connectedAtNanos = System.nanoTime();
        }
        isConnected = isConnectedNow;
    }

    PeerStats snapshot() {
        boolean isConnectedNow = isConnected;
        return new PeerStats(
                isConnectedNow,
                isConnectedNow ? System.nanoTime() - connectedAtNanos : 0,
                disconnects.sum(),
                bytesSent.sum(),
                bytesReceived.sum(),
                sendFailures.sum(),
                receiveFailures.sum());
    }
}
