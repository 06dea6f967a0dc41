package io.fairlead.kv.lease;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a quorum last confirmed this member's leadership in one term. {@link LeaseKeeper} explains why a
 * {@linkplain #isRecentlyConfirmed recent} confirmation is sufficient to renew a lease.
 *
 * <p><b>Threads:</b> the lease worker thread only.
 */
final class LeadershipConfirmation {
    /** A quorum that responds but commits nothing for this long has stalled disks, and clients cannot use it. */
    private static final long MAX_COMMIT_NANOS = 1_000_000_000;

    private final RaftGroup<?> group;
    private final QuorumClock leaseClock;
    private final Worker worker;
    private final Clock clock;
    private final long term;
    private final long recentNanos;

    /**
     * When the last successful confirmation was requested. Uses the monotonic clock, because the lease clock does not
     * count process pauses.
     */
    private long requestedNanos;

    private long commitIndex;
    private long committedNanos;
    private boolean isStopped;

    /** Starts unconfirmed. Each confirmation counts as recent for {@code recentNanos} after it was requested. */
    LeadershipConfirmation(
            RaftGroup<?> group, Worker worker, Clock clock, QuorumClock leaseClock, long term, long recentNanos) {
        this.leaseClock = leaseClock;
        committedNanos = clock.nanoTime();
        this.group = group;
        this.worker = worker;
        this.clock = clock;
        this.term = term;
        this.recentNanos = recentNanos;
        requestedNanos = clock.nanoTime() - recentNanos;
    }

    /** Invalidates all confirmations, because this member is no longer the leader. */
    void stop() {
        isStopped = true;
    }

    /** Returns whether a quorum has recently confirmed this leader, and all committed entries are applied. */
    boolean isRecentlyConfirmed() {
        RaftStatus status = group.status();
        return clock.nanoTime() - requestedNanos < recentNanos
                && isLeaderInTerm(status)
                && status.appliedIndex() >= status.commitIndex();
    }

    /**
     * Confirms leadership with a read barrier. The callback receives the failure, or null once all previously committed
     * entries are applied.
     */
    void confirmLeadership(Consumer<@Nullable Throwable> callback) {
        long now = clock.nanoTime();
        var unused = group.readBarrier(Consistency.LINEARIZABLE).handle((index, failure) -> {
            worker.execute(() -> callback.accept(failure == null ? recordConfirmation(now) : failure));
            return true;
        });
    }

    /**
     * Records a completed read barrier. Returns an error if this member has lost leadership, because the barrier may
     * then have come from the new leader.
     */
    private @Nullable Throwable recordConfirmation(long startNanos) {
        RaftStatus status = group.status();
        if (!isLeaderInTerm(status)) {
            return new NotAcceptedException(
                    Refusal.NOT_LEADER,
                    status.leader(),
                    "this member was the leader in term " + term + ", but is no longer the leader");
        }
        if (startNanos - requestedNanos > 0) {
            requestedNanos = startNanos;
        }
        long now = clock.nanoTime();
        if (status.commitIndex() != commitIndex || status.commitIndex() >= status.lastIndex()) {
            commitIndex = status.commitIndex();
            committedNanos = now;
        }
        if (now - committedNanos < MAX_COMMIT_NANOS) {
            leaseClock.confirm();
        }
        return null;
    }

    private boolean isLeaderInTerm(RaftStatus status) {
        return !isStopped && status.role() == RaftStatus.Role.LEADER && status.term() == term;
    }
}
