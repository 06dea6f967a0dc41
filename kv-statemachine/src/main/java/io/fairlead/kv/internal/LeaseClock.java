package io.fairlead.kv.internal;

import io.fairlead.kv.Lease;
import java.util.Map;

/**
 * The replicated clock on which leases have their deadlines. It starts at 0, and only the leader advances it, by no more
 * than the time for which it has had a quorum.
 *
 * <p>An epoch is a period in which one leader may acknowledge renewals that are not in the log. If it ends before the
 * leader has recorded them, each lease that may have had one counts as renewed at the end of the epoch. That time is
 * stored, so later leader changes do not extend the lease again.
 *
 * @param nowMillis the last reading that a leader has recorded
 * @param horizonMillis the reading that the leader does not pass before its next entry is applied. A grant does not
 *     come from the leader's timers, so its time to live starts here
 * @param term the term of the current epoch
 * @param sequence the number of the last clock entry
 * @param epoch the number of the current epoch
 * @param epochEnds the last readings of the earlier epochs whose renewals were not recorded
 */
public record LeaseClock(
        long nowMillis, long horizonMillis, long term, long sequence, long epoch, Map<Long, Long> epochEnds) {
    /** The clock of a store that has never used it. */
    public static final LeaseClock UNUSED = new LeaseClock(0, 0, 0, 0, 0, Map.of());

    /** Returns the deadline that a new leader must assume for a lease. */
    public long deadlineOf(StoredLease stored) {
        long deadline = stored.deadlineMillis();
        Long end = stored.epoch() == epoch ? Long.valueOf(nowMillis) : epochEnds.get(stored.epoch());
        if (end == null) {
            return deadline;
        }
        long seconds = stored.lease().grantedSeconds();
        boolean mayBeRenewed = switch (stored.mode()) {
            case OPEN -> true;
            case NEW -> deadline - seconds * 1000 + StoredLease.firstWindowMillis(seconds) > end;
            case FIXED, CHECKPOINTED -> false;
        };
        return mayBeRenewed ? Math.max(deadline, end + seconds * 1000) : deadline;
    }

    /** Returns a lease with its remaining time on this clock as its checkpoint, which is the form that backups have. */
    public Lease describe(StoredLease stored) {
        Lease lease = stored.lease();
        if (lease.isExpired() || (stored.mode() == StoredLease.Mode.CHECKPOINTED && nowMillis == 0)) {
            return lease;
        }
        long seconds = Math.max(1, (deadlineOf(stored) - nowMillis + 999) / 1000);
        return seconds < lease.grantedSeconds() ? lease.withCheckpoint(seconds) : lease;
    }
}
