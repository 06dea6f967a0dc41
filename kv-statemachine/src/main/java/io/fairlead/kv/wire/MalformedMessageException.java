package io.fairlead.kv.wire;

/** Thrown when bytes cannot be decoded as the expected message. */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String message) {
        super(message);
    }
}
