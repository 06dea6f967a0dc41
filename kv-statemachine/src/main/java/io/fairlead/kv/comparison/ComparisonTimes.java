package io.fairlead.kv.comparison;

import java.time.Duration;

/**
 * The schedule of corruption checks, in which members compare their store hashes.
 *
 * @param interval the time between periodic checks; zero disables them
 * @param isAtStart whether this member requests a check at startup
 * @param behindCompactions the minimum time between the checks that follow compactions; zero disables them
 */
public record ComparisonTimes(Duration interval, boolean isAtStart, Duration behindCompactions) {
    /**
     * The check interval while a member's store is known to differ. It is short, to detect soon that the member has
     * resynchronized.
     */
    static final Duration WHILE_DIFFERING = Duration.ofMinutes(1);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    /** Returns how often to poll whether a corruption check is due. */
    Duration pause() {
        Duration pause = LONGEST_PAUSE;
        for (Duration each : new Duration[] {interval, behindCompactions}) {
            if (!each.isZero() && each.compareTo(pause) < 0) {
                pause = each;
            }
        }
        return pause;
    }

    /**
     * Returns whether a corruption check is due.
     *
     * @param nanos the time since the last check, or since startup
     * @param hasCompacted whether history was compacted in that time
     * @param isAnyDiffering whether the last check found a member whose store differs
     */
    boolean isDue(long nanos, boolean hasCompacted, boolean isAnyDiffering) {
        return isOver(interval, nanos)
                || (hasCompacted && isOver(behindCompactions, nanos))
                || (isAnyDiffering && isOver(WHILE_DIFFERING, nanos));
    }

    private static boolean isOver(Duration duration, long nanos) {
        return !duration.isZero() && nanos >= duration.toNanos();
    }
}
