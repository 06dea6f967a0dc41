package io.fairlead.server.replica;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Internal;

/** Thrown if the cluster could not process a request, as opposed to the store rejecting its content. */
public final class ReplicaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final boolean safeToRepeat;

    /** The cause of the failure, as far as it matters to the client. */
    public enum Reason {
        /** There is no leader, or this member knows of none. */
        NO_LEADER,
        /** The leader changed while the request was in flight. */
        LEADER_CHANGED,
        /** The request timed out. */
        TIMED_OUT,
        /** Too many requests are in flight. */
        OVERLOADED,
        /** The rate limit of a user or a prefix is exceeded; the message says which. */
        LIMITED,
        /** The request exceeds the maximum size. */
        TOO_LARGE,
        /** @deprecated Use {@link #CANCELLED}, except as a case label, which cannot be an alias. */
        @Deprecated
        GIVEN_UP,
        /** This member has not caught up with the cluster yet. */
        INCOMPLETE,
        /** This member is stopping, or its store is unusable. */
        STOPPED;

        /** The caller cancelled the request before it started. */
        public static final Reason CANCELLED = GIVEN_UP;
    }

    ReplicaException(Reason reason, boolean safeToRepeat, String message) {
        super(message, null, false, false);
        this.reason = reason;
        this.safeToRepeat = safeToRepeat;
    }

    /**
     * A read that has reached its deadline, which is safe to retry.
     *
     * @param what names the local view that did not reach the required revision
     */
    public static ReplicaException readTimedOut(String what) {
        return new ReplicaException(Reason.TIMED_OUT, true, what + " of this member did not catch up in time");
    }

    /**
     * {@return the failure of a request that a stopped or restarting member has not started}
     *
     * @param message says why the member is not running
     */
    @Internal
    public static ReplicaException stopped(String message) {
        return new ReplicaException(Reason.STOPPED, true, message);
    }

    /** {@return the failure of a request that has timed out without an effect} */
    @Internal
    public static ReplicaException timedOut(String message) {
        return new ReplicaException(Reason.TIMED_OUT, true, message);
    }

    /** Translates a failure of the Raft group. Other failures are bugs and are rethrown. */
    static ReplicaException of(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof ReplicaException known) {
            return known;
        }
        if (cause instanceof RaftException raft) {
            return new ReplicaException(
                    reasonOf(raft), raft.effect() == RaftException.Effect.NONE, String.valueOf(raft.getMessage()));
        }
        throw cause instanceof RuntimeException unexpected ? unexpected : new IllegalStateException(cause);
    }

    private static Reason reasonOf(RaftException failure) {
        if (failure instanceof NotAcceptedException refused) {
            return switch (refused.reason()) {
                case OVERLOADED -> Reason.OVERLOADED;
                case TOO_LARGE -> Reason.TOO_LARGE;
                case SUPERSEDED -> Reason.LEADER_CHANGED;
                default -> refused.leader() == 0 ? Reason.NO_LEADER : Reason.TIMED_OUT;
            };
        }
        return failure instanceof GroupStoppedException ? Reason.STOPPED : Reason.TIMED_OUT;
    }

    /** The cause of the failure. */
    public Reason reason() {
        return reason;
    }

    /** Whether a retry is safe: the request has had no effect and never will. */
    public boolean isSafeToRetry() {
        return safeToRepeat;
    }

    /** @deprecated Use {@link #isSafeToRetry()}. */
    @Deprecated
    public boolean isSafeToRepeat() {
        return isSafeToRetry();
    }
}
