package io.fairlead.raft.netty;

import java.util.EnumMap;
import java.util.Map;

/** An immutable snapshot of a transport's counters. Each value is a total since the transport was created. */
public final class NettyTransportStats {
    private final long framesSent;
    private final long bytesSent;
    private final long framesReceived;
    private final long bytesReceived;
    private final long flushes;
    private final long connects;
    private final long connectFailures;
    private final long connectionsLost;
    private final long accepted;
    private final long handshakesRefusedHere;
    private final long handshakesRefusedByPeers;
    private final long malformedFrames;
    private final long oversizedFrames;
    private final Map<DropCause, Long> drops = new EnumMap<>(DropCause.class);

    NettyTransportStats(Counters counters) {
        framesSent = counters.framesSent.sum();
        bytesSent = counters.bytesSent.sum();
        framesReceived = counters.framesReceived.sum();
        bytesReceived = counters.bytesReceived.sum();
        flushes = counters.flushes.sum();
        connects = counters.connects.sum();
        connectFailures = counters.connectFailures.sum();
        connectionsLost = counters.connectionsLost.sum();
        accepted = counters.accepted.sum();
        handshakesRefusedHere = counters.handshakesRefusedHere.sum();
        handshakesRefusedByPeers = counters.handshakesRefusedByPeers.sum();
        malformedFrames = counters.malformedFrames.sum();
        oversizedFrames = counters.oversizedFrames.sum();
        for (DropCause cause : DropCause.values()) {
            drops.put(cause, counters.dropCount(cause));
        }
    }

    /** {@return the number of frames written to sockets, one per message} */
    public long framesSent() {
        return framesSent;
    }

    /** {@return the total size of the sent frames, in bytes} */
    public long bytesSent() {
        return bytesSent;
    }

    /** {@return the number of complete frames received, one per message} */
    public long framesReceived() {
        return framesReceived;
    }

    /** {@return the number of bytes received, including handshakes} */
    public long bytesReceived() {
        return bytesReceived;
    }

    /** {@return the number of socket flushes} The number of frames per flush shows the effect of batching. */
    public long flushes() {
        return flushes;
    }

    /** {@return the number of outbound connections that completed the handshake} */
    public long connects() {
        return connects;
    }

    /** {@return the number of failed outbound connection attempts, including rejected handshakes} */
    public long connectFailures() {
        return connectFailures;
    }

    /** {@return the number of established outbound connections that broke} */
    public long connectionsLost() {
        return connectionsLost;
    }

    /** {@return the number of inbound connections that completed the handshake} */
    public long accepted() {
        return accepted;
    }

    /** {@return the number of inbound handshakes that this member rejected} */
    public long handshakesRefusedHere() {
        return handshakesRefusedHere;
    }

    /** {@return the number of outbound handshakes that peers rejected} */
    public long handshakesRefusedByPeers() {
        return handshakesRefusedByPeers;
    }

    /**
     * {@return the number of connections closed because of a malformed or corrupt frame, or a TLS error on an inbound
     * connection}
     */
    public long malformedFrames() {
        return malformedFrames;
    }

    /** {@return the number of connections closed because a frame exceeded the size limit} */
    public long oversizedFrames() {
        return oversizedFrames;
    }

    /**
     * {@return the number of messages dropped for the given reason}
     *
     * @param cause the reason
     */
    public long dropped(DropCause cause) {
        return drops.getOrDefault(cause, 0L);
    }

    @Override
    public String toString() {
        return "framesSent=" + framesSent + " bytesSent=" + bytesSent + " framesReceived=" + framesReceived
                + " bytesReceived=" + bytesReceived + " flushes=" + flushes + " connects=" + connects
                + " connectFailures=" + connectFailures + " connectionsLost=" + connectionsLost + " accepted="
                + accepted + " handshakesRefusedHere=" + handshakesRefusedHere + " handshakesRefusedByPeers="
                + handshakesRefusedByPeers + " malformedFrames=" + malformedFrames + " oversizedFrames="
                + oversizedFrames + " drops=" + drops;
    }
}
