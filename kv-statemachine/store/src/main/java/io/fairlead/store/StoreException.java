package io.fairlead.store;

import org.jspecify.annotations.Nullable;

/** An operation of a {@link FairleadStore} has failed. {@link #isOutcomeUnknown} tells whether it is safe to repeat. */
public final class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why an operation has failed. Later releases may add reasons. */
    public enum Reason {
        /** No quorum answered in time. */
        UNAVAILABLE,
        /** Too many operations are in progress on this member. */
        OVERLOADED,
        /** The request or its result exceeds a size limit. */
        TOO_LARGE,
        /** The store has reached {@link FairleadStore.Builder#maxBytes}, or its disk is full. Reads and removals still work. */
        NO_SPACE,
        /** The requested revision is no longer kept. */
        COMPACTED,
        /** The lease that the operation depends on has expired. */
        EXPIRED,
        /** The operation is not possible in the current state of the store. */
        REJECTED,
        /** The calling thread was interrupted. Its interrupt flag is still set. */
        INTERRUPTED,
        /** The store was closed. */
        CLOSED,
        /** This member has left or was removed. */
        REMOVED,
        /** A file, a directory or the port cannot be used, or the data is corrupt. */
        FAILED,
        /** The server has rejected the token, or it lacks a permission. */
        DENIED,
        /** The operation needs an embedded member, but the store is a client of servers. */
        UNSUPPORTED
    }

    /** Why the operation has failed. */
    private final Reason reason;

    /** Whether the operation may take effect. */
    private final boolean outcomeUnknown;

    StoreException(Reason reason, String message) {
        this(reason, false, message, null);
    }

    StoreException(Reason reason, boolean outcomeUnknown, @Nullable String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
        this.outcomeUnknown = outcomeUnknown;
    }

    /** {@return why the operation has failed} */
    public Reason reason() {
        return reason;
    }

    /** {@return whether the write may have been applied, or may still be} If false, it had no effect and never will. */
    public boolean isOutcomeUnknown() {
        return outcomeUnknown;
    }
}
