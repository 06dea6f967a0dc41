package io.fairlead.kv.lease;

import org.jspecify.annotations.Nullable;

/**
 * The lease timers of a leader in one term. All times are those of its {@link QuorumClock}.
 *
 * <p><b>Threads:</b> the worker thread of the {@link LeaseKeeper} only.
 */
public interface LeaseTimers {
    /**
     * The timer of one lease.
     *
     * @param renewedMillis when this leader last granted or renewed it; {@link Long#MIN_VALUE} if it has not, or if
     *     it has suspended its expiry since
     * @param lateMillis when its next renewal is late: after half of its time to live, or after its client's recent
     *     interval if that is longer
     * @param expiryMillis when it expires
     */
    record Timer(long renewedMillis, long lateMillis, long expiryMillis) {}

    /** {@return the leader's term} */
    long term();

    /** {@return the time up to which a quorum has confirmed the leader} */
    long nowMillis();

    /** {@return the timer of a lease, or null if the lease has ended or is not loaded yet} */
    @Nullable Timer find(long lease);
}
