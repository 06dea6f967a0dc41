package io.fairlead.kv;

/**
 * Computes the revision at which a store continues after a restore or a forced recovery: the time in microseconds since
 * the Unix epoch. No cluster creates 1 million revisions per second, so this is higher than every revision used before,
 * including those after an earlier restore of the same backup. Until the year 2255 it stays below 2^53, above which
 * JavaScript numbers lose precision.
 */
public final class RestoredRevisions {
    private static final long PER_MILLI = 1_000;
    /** The clock-based revision for September 2001. No store reaches this revision through writes alone. */
    private static final long FIRST_CLOCK_BASED = 1_000_000_000_000_000L;

    private static final long SKIPPED_IF_CLOCK_IS_BEHIND = 1_000_000_000;

    private RestoredRevisions() {}

    static long nextRevisionAfterRestore(long revision, long clockMillis) {
        long byClock = clockMillis * PER_MILLI;
        return byClock > revision ? byClock : revision + SKIPPED_IF_CLOCK_IS_BEHIND;
    }

    /**
     * {@return the revision above which the versions of documents and znodes continue after a restore; 0 if versions
     * simply keep incrementing} Without {@link Feature#REVISION_SKIPS}, some members may run a release that always
     * increments. A clock-based revision rules that out, because such a release cannot create one.
     *
     * @param lastSkipped the last revision that the restore has skipped
     */
    public static long versionFloor(long lastSkipped, int featureLevel) {
        return Feature.REVISION_SKIPS.isAvailableAt(featureLevel) || isClockBased(lastSkipped) ? lastSkipped : 0;
    }

    /**
     * {@return whether a revision is clock-based, which means that it was created after a restore or forced recovery}
     */
    public static boolean isClockBased(long revision) {
        return revision >= FIRST_CLOCK_BASED;
    }

    /**
     * {@return when a store at {@code revision} was restored, in milliseconds since the Unix epoch; 0 if it was not}
     * The result is 1 millisecond too late for every 1,000 writes since the restore.
     */
    public static long restoreMillis(long revision) {
        return isClockBased(revision) ? revision / PER_MILLI : 0;
    }
}
