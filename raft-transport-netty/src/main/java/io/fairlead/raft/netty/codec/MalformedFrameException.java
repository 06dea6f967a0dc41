package io.fairlead.raft.netty.codec;

/**
 * Thrown when a peer violates the wire protocol; the connection must then be closed. The exception has no stack trace.
 */
public final class MalformedFrameException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean oversized;

    MalformedFrameException(String message) {
        this(message, false);
    }

    MalformedFrameException(String message, boolean oversized) {
        super(message, null, false, false);
        this.oversized = oversized;
    }

    /** Returns whether the frame was rejected because it exceeds the size limit. */
    public boolean isOversized() {
        return oversized;
    }
}
