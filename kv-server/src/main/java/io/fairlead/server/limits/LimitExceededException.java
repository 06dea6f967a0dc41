package io.fairlead.server.limits;

/** Rejects a request because of a {@link Limit}, which the message names. The step that throws it has had no effect. */
public final class LimitExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String limitName;
    private final boolean isTemporary;

    LimitExceededException(Limit limit, String message, boolean isTemporary) {
        super(message, null, false, false);
        this.limitName = limit.name();
        this.isTemporary = isTemporary;
    }

    /** Whether this error is about that limit. */
    public boolean isAbout(Limit limit) {
        return limitName.equals(limit.name());
    }

    /** Whether the same request may succeed later, or at another member. */
    public boolean isTemporary() {
        return isTemporary;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
