package io.fairlead.kv.lease;

/**
 * The self-preservation hook, which can suspend the expiry of leases. When many clients miss their heartbeats at the
 * same time, a network failure is more likely than the failure of all those clients.
 */
@FunctionalInterface
@SuppressWarnings("deprecation") // As a subtype, it is what a lambda becomes where a method accepts both types.
public interface LeaseExpiryPolicy extends LeaseBrake {
    /** Never suspends expiry. */
    LeaseExpiryPolicy NONE = lease -> false;

    /** How long expiry is suspended before {@link #suspendsExpiry} is called again, in milliseconds. */
    long HOLD_MILLIS = 250;

    /** The result of {@link #remainingMillis} for an unknown lease. */
    long UNKNOWN = Long.MAX_VALUE;

    /**
     * Returns whether to suspend the expiry of a lease whose time to live has elapsed. A suspended lease can still be
     * renewed. This method is called repeatedly while it returns true. It is called only on the leader, on the worker
     * thread of the {@link LeaseKeeper}.
     */
    boolean suspendsExpiry(long lease);

    /**
     * Shows the timers of all leases. The leader calls it about every {@value #HOLD_MILLIS} ms while it has a quorum,
     * before {@link #suspendsExpiry} and on the same thread.
     */
    @Override
    default void onTick(LeaseTimers timers) {}

    /** Called on the worker thread of the {@link LeaseKeeper} when this member is no longer the leader. */
    @Override
    default void onLeadershipLost() {}

    /**
     * Returns an upper bound of the remaining time of a lease in milliseconds, or {@link #UNKNOWN} to rely on the
     * log alone. It is called once, on the worker thread of the {@link LeaseKeeper}, when this member becomes the
     * leader. A time that was sampled from the previous leader is not a valid bound, because that leader may have
     * acknowledged a renewal after the sample.
     */
    default long remainingMillis(long lease) {
        return UNKNOWN;
    }

    /** @deprecated Use {@link #suspendsExpiry}. */
    @Deprecated
    @Override
    default boolean holds(long lease) {
        return suspendsExpiry(lease);
    }

    /** @deprecated Use {@link #remainingMillis}. */
    @Deprecated
    @Override
    default long leftMillis(long lease) {
        return remainingMillis(lease);
    }
}
