package io.fairlead.kv.internal;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Lease;
import java.util.List;

/**
 * The record of a lease.
 *
 * @param lease the lease; its checkpoint is positive only in {@link Mode#CHECKPOINTED}
 * @param holders the hashes of the API tokens that hold it
 * @param mode which renewals the log may lack
 * @param deadlineMillis the time on the {@link LeaseClock} at which it expires, apart from those renewals
 * @param epoch the epoch of the clock in which {@code mode} was set
 */
public record StoredLease(Lease lease, List<ByteString> holders, Mode mode, long deadlineMillis, long epoch) {
    /** The shortest time for which a leader waits for a renewal before it fixes the deadline. */
    public static final long MIN_WINDOW_MILLIS = 5_000;

    /** The longest such time. It is enough for a heartbeat every 30 seconds. */
    public static final long MAX_WINDOW_MILLIS = 35_000;

    /** Which renewals of a lease the log may lack. */
    public enum Mode {
        /** None. */
        FIXED,
        /** Those within the {@linkplain #firstWindowMillis first window} after the grant. */
        NEW,
        /** Any in its epoch. */
        OPEN,
        /** The record is from before the clock, which therefore stood at 0 at every renewal that it lacks. */
        CHECKPOINTED
    }

    /** Creates the record of a lease that has a remaining time instead of a deadline. */
    public static StoredLease checkpointed(Lease lease, List<ByteString> holders) {
        return new StoredLease(lease, holders, Mode.CHECKPOINTED, lease.remainingSeconds() * 1000, 0);
    }

    /**
     * Returns for how long after its grant a lease can be renewed without waiting for the log. A leader relies on the
     * value that its predecessor used, so a change needs a new feature level.
     */
    public static long firstWindowMillis(long grantedSeconds) {
        return Math.max(MIN_WINDOW_MILLIS, Math.min(MAX_WINDOW_MILLIS, grantedSeconds * 500));
    }

    /** Returns whether a lease starts as {@link Mode#NEW}. Expiring entries have negative IDs, and are never renewed. */
    public static boolean isRenewalExpected(long id) {
        return id > 0;
    }

    /** Returns a copy with other holders. */
    public StoredLease withHolders(List<ByteString> others) {
        return new StoredLease(lease, others, mode, deadlineMillis, epoch);
    }

    /** Returns the record of this lease once it has expired, while its keys are deleted. */
    public StoredLease asExpired() {
        return checkpointed(lease.withCheckpoint(-1), holders);
    }
}
