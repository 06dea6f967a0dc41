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
 * A quorum's word that nobody was elected behind the leader of one term, and how old it is. {@link LeaseKeeper} says why a
 * renewal may rest on one that is {@linkplain #isRecent recent}.
 *
 * <p><b>Threads:</b> the keeper's worker.
 */
final class Confirmation {
    /** A quorum that responds but commits nothing for this long has stalled disks, and clients cannot use it. */
    private static final long MAX_COMMIT_NANOS = 1_000_000_000;

    private final RaftGroup<?> group;
    private final QuorumClock leaseClock;
    private final Worker worker;
    private final Clock clock;
    private final long term;
    private final long recentNanos;

    /** By the member's own clock, not by that of the leases: this one must see a pause. */
    private long askedNanos;

    private long commitIndex;
    private long committedNanos;
    private boolean isOver;

    /** There is none yet; each will be recent for {@code recentNanos} from when it was asked for. */
    Confirmation(RaftGroup<?> group, Worker worker, Clock clock, QuorumClock leaseClock, long term, long recentNanos) {
        this.leaseClock = leaseClock;
        committedNanos = clock.nanoTime();
        this.group = group;
        this.worker = worker;
        this.clock = clock;
        this.term = term;
        this.recentNanos = recentNanos;
        askedNanos = clock.nanoTime() - recentNanos;
    }

    /** This member leads no longer. */
    void end() {
        isOver = true;
    }

    /** Tells if the last one is recent, and this member has applied all that it has committed since. */
    boolean isRecent() {
        RaftStatus status = group.status();
        return clock.nanoTime() - askedNanos < recentNanos
                && leads(status)
                && status.appliedIndex() >= status.commitIndex();
    }

    /** Asks for a new one. {@code then} is told why there is none, or null; all that was committed before is applied then. */
    void renew(Consumer<@Nullable Throwable> then) {
        long now = clock.nanoTime();
        var unused = group.readBarrier(Consistency.LINEARIZABLE).handle((index, failure) -> {
            worker.execute(() -> then.accept(failure == null ? accept(now) : failure));
            return true;
        });
    }

    /** A member that no longer leads may have its barrier from the new leader. */
    private @Nullable Throwable accept(long asked) {
        RaftStatus status = group.status();
        if (!leads(status)) {
            return new NotAcceptedException(
                    Refusal.NOT_LEADER,
                    status.leader(),
                    "this member was the leader in term " + term + ", but is no longer the leader");
        }
        if (asked - askedNanos > 0) {
            askedNanos = asked;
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

    private boolean leads(RaftStatus status) {
        return !isOver && status.role() == RaftStatus.Role.LEADER && status.term() == term;
    }
}
