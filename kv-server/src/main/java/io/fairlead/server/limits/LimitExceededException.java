package io.fairlead.server.limits;

/** Rejects a request because of a {@link Limit}, which the message names. The step that throws it has had no effect. */
public final class LimitExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String limitName;
    private final Kind kind;

    /** What the client can do about it. */
    public enum Kind {
        /** Nothing: the request will never fit. */
        TOO_LARGE,
        /** Retry later, or at another member. */
        BUSY,
        /** Delete data, or raise the limit. */
        FULL
    }

    LimitExceededException(Limit limit, String message, Kind kind) {
        super(message, null, false, false);
        this.limitName = limit.name();
        this.kind = kind;
    }

    /** Whether this error is about that limit. */
    public boolean isAbout(Limit limit) {
        return limitName.equals(limit.name());
    }

    /** Whether the same request may succeed later, or at another member. */
    public boolean isTemporary() {
        return kind == Kind.BUSY;
    }

    /** What the client can do about it. */
    public Kind kind() {
        return kind;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
