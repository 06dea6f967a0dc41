package io.fairlead.kv.lease;

/** @deprecated Use {@link LeaseExpiryPolicy}. */
@Deprecated
@FunctionalInterface
public interface LeaseBrake extends LeaseExpiryPolicy {
    /** Never suspends expiry. */
    LeaseBrake NONE = lease -> false;

    /** The same as {@link LeaseExpiryPolicy#HOLD_MILLIS}. */
    long HOLD_MILLIS = LeaseExpiryPolicy.HOLD_MILLIS;

    /** The same as {@link LeaseExpiryPolicy#UNKNOWN}. */
    long UNKNOWN = LeaseExpiryPolicy.UNKNOWN;

    /** Implements {@link #suspendsExpiry}. */
    boolean holds(long lease);

    /** Implements {@link #remainingMillis}. */
    default long leftMillis(long lease) {
        return UNKNOWN;
    }

    @Override
    default boolean suspendsExpiry(long lease) {
        return holds(lease);
    }

    @Override
    default long remainingMillis(long lease) {
        return leftMillis(lease);
    }
}
