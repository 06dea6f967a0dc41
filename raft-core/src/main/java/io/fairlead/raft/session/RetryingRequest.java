package io.fairlead.raft.session;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.GuardedFuture;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request that is proposed repeatedly until it completes or times out. This is safe within a session: only one of the
 * committed copies takes effect.
 *
 * <p><b>Threads:</b> started by any; then one at a time, the group's or the session worker. The first completion wins.
 */
abstract class RetryingRequest<R, T> extends GuardedFuture<T> implements ProposalCallback<Answer<R>> {
    private static final long INITIAL_BACKOFF_NANOS = 10_000_000;
    private static final long MAX_BACKOFF_NANOS = 1_000_000_000;

    private final SessionGroup<R> group;
    final long deadlineNanos;
    private long backoffNanos = INITIAL_BACKOFF_NANOS;
    private volatile boolean inFlight;
    private volatile boolean inDoubt;
    private volatile @Nullable RaftException lastFailure;

    /**
     * Creates a request that has not been proposed yet.
     *
     * @param inDoubt whether a previous owner of the session may already have proposed the same request
     */
    RetryingRequest(SessionGroup<R> group, long timeoutNanos, boolean inDoubt) {
        super(group.deadlockGuard());
        this.group = group;
        this.deadlineNanos = group.nanoTime() + timeoutNanos;
        this.inDoubt = inDoubt;
    }

    /** Returns the encoded request for the next attempt. */
    abstract ByteBuffer encodeRequest();

    /** Handles the response after one of the attempts has been applied. */
    abstract void onResponse(Answer<R> answer);

    /** Called after the request has failed because the group has stopped. */
    void onGroupStopped(RaftException failure) {}

    /** Proposes the request with a timer of its own, because an attempt can take longer than the request may. */
    final void sendWithTimer() {
        Worker.Timer timer = group.scheduleAt(deadlineNanos, () -> failIfTimedOut(deadlineNanos));
        var unused = whenComplete((result, failure) -> timer.cancel());
        sendAttempt();
    }

    /** Proposes the request, unless it has completed or timed out. */
    final void sendAttempt() {
        if (isDone() || failIfTimedOut(group.nanoTime())) {
            return;
        }
        inFlight = true;
        group.proposeSessionRequest(encodeRequest(), this);
    }

    @Override
    public final void onApplied(long index, Answer<R> answer) {
        if (!isDone()) {
            onResponse(answer);
        }
    }

    @Override
    public final void onFailed(RaftException failure) {
        if (failure.effect() == Effect.UNKNOWN) {
            inDoubt = true;
        }
        if (failure instanceof GroupStoppedException) {
            completeExceptionally(
                    effectOfEarlierAttempts() == failure.effect()
                            ? failure
                            : new GroupStoppedException(
                                    "the group has stopped on this member; the command may already have taken effect",
                                    Effect.UNKNOWN,
                                    failure));
            onGroupStopped(failure);
        } else if (failure instanceof NotAcceptedException refusal && refusal.reason() == Refusal.TOO_LARGE) {
            completeExceptionally(failure);
        } else {
            scheduleRetry(failure);
        }
    }

    /** Schedules a retry with exponential backoff after a failed attempt. */
    final void scheduleRetry(RaftException reason) {
        lastFailure = reason;
        inFlight = false; // Not earlier: a concurrent timeout would report that an applied attempt had no effect.
        group.scheduleRetry(this, backoffNanos);
        backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    }

    /** Returns {@code UNKNOWN} if an earlier attempt may have been applied, and {@code NONE} otherwise. */
    final Effect effectOfEarlierAttempts() {
        return inDoubt ? Effect.UNKNOWN : Effect.NONE;
    }

    /** Fails the request if its deadline has passed, and returns whether the deadline has passed. */
    final boolean failIfTimedOut(long nowNanos) {
        if (nowNanos - deadlineNanos < 0) {
            return false;
        }
        RaftException reason = lastFailure;
        completeExceptionally(
                reason != null && !inFlight && !inDoubt && reason.effect() == Effect.NONE
                        ? reason
                        : new OutcomeUnknownException("no response arrived before the timeout"
                                + (reason == null ? "" : "; the last attempt failed: " + reason.getMessage())));
        return true;
    }
}
