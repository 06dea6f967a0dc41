package io.fairlead.kv.lease;

/** @deprecated Use {@link LeaseExpiryPolicy}. */
@Deprecated
@FunctionalInterface
public interface LeaseBrake {
    /** Never suspends expiry. */
    LeaseBrake NONE = lease -> false;

    /** The same as {@link LeaseExpiryPolicy#HOLD_MILLIS}. */
    long HOLD_MILLIS = LeaseExpiryPolicy.HOLD_MILLIS;

    /** The same as {@link LeaseExpiryPolicy#UNKNOWN}. */
    long UNKNOWN = LeaseExpiryPolicy.UNKNOWN;

    /** @deprecated Use {@link LeaseExpiryPolicy#suspendsExpiry}. */
    @Deprecated
    boolean holds(long lease);

    /** Works like {@link LeaseExpiryPolicy#onTick}. */
    default void onTick(LeaseTimers timers) {}

    /** Works like {@link LeaseExpiryPolicy#onLeadershipLost}. */
    default void onLeadershipLost() {}

    /** @deprecated Use {@link LeaseExpiryPolicy#remainingMillis}. */
    @Deprecated
    default long leftMillis(long lease) {
        return UNKNOWN;
    }
}
