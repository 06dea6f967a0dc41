package io.fairlead.kv.comparison;

import java.time.Duration;

/**
 * The schedule of corruption checks, in which members compare their store hashes.
 *
 * @param interval the time between periodic checks; zero disables them
 * @param isAtStart whether this member requests a check at startup
 * @param intervalAfterCompaction the minimum time between the checks that follow compactions; zero disables them
 */
public record ComparisonSchedule(Duration interval, boolean isAtStart, Duration intervalAfterCompaction) {
    /**
     * The check interval while a member's store is known to differ. It is short, to detect soon that the member has
     * resynchronized.
     */
    static final Duration MISMATCH_INTERVAL = Duration.ofMinutes(1);

    private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(1);

    /** Returns how often to poll whether a corruption check is due. */
    Duration pollInterval() {
        Duration pollInterval = MAX_POLL_INTERVAL;
        for (Duration period : new Duration[] {interval, intervalAfterCompaction}) {
            if (!period.isZero() && period.compareTo(pollInterval) < 0) {
                pollInterval = period;
            }
        }
        return pollInterval;
    }

    /**
     * Returns whether a corruption check is due.
     *
     * @param nanos the time since the last check, or since startup
     * @param hasCompacted whether history was compacted in that time
     * @param isAnyDiffering whether the last check found a member whose store differs
     */
    boolean isDue(long nanos, boolean hasCompacted, boolean isAnyDiffering) {
        return hasElapsed(interval, nanos)
                || (hasCompacted && hasElapsed(intervalAfterCompaction, nanos))
                || (isAnyDiffering && hasElapsed(MISMATCH_INTERVAL, nanos));
    }

    private static boolean hasElapsed(Duration duration, long nanos) {
        return !duration.isZero() && nanos >= duration.toNanos();
    }
}
