package io.fairlead.store;

import io.fairlead.kv.Lease;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How long an entry exists unless it is written again or removed. See {@link StoreMap#withLifetime}. */
public final class Lifetime {
    /** The entry stays until it is removed. */
    public static final Lifetime PERMANENT = new Lifetime(0);

    /**
     * The entry ends with the member that wrote it: when that member is closed, or has been down or cut off for its
     * lease TTL. The entry is not written again when the member returns.
     */
    public static final Lifetime MEMBER = new Lifetime(-1);

    private final long seconds;

    private Lifetime(long seconds) {
        this.seconds = seconds;
    }

    /**
     * {@return a lifetime that ends some time after the write} The entry never expires early. Time in which the
     * store is closed or has no quorum does not count. Apart from that, the entry expires up to about 3 seconds late, plus
     * a second for each crash of a leader, and can be read until then.
     *
     * @param ttl the time to live, which is rounded up to whole seconds
     * @throws IllegalArgumentException if the time is not positive, or is more than 9 billion seconds
     */
    public static Lifetime of(Duration ttl) {
        if (ttl.isNegative() || ttl.isZero() || ttl.compareTo(Duration.ofSeconds(Lease.MAX_SECONDS)) > 0) {
            throw new IllegalArgumentException(
                    "the time to live must be positive and at most " + Lease.MAX_SECONDS + " s, but is " + ttl);
        }
        return new Lifetime(ttl.plusSeconds(1).minusNanos(1).toSeconds());
    }

    long seconds() {
        return seconds;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Lifetime lifetime && seconds == lifetime.seconds;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(seconds);
    }

    @Override
    public String toString() {
        if (seconds > 0) {
            return seconds + " s";
        }
        return equals(MEMBER) ? "MEMBER" : "PERMANENT";
    }
}
