package io.fairlead.raft.runtime;

/**
 * Decides how many recent entries compaction retains for lagging followers. Normally the smaller of the two limits
 * applies. Entries that an active follower still needs are kept up to {@value #FOLLOWER_BUDGET} times the byte limit,
 * or the entry limit if that is more, because sending a snapshot would cost more.
 *
 * @param entries the number of entries to retain
 * @param bytes the maximum size of the retained entries
 */
record RetentionPolicy(long entries, long bytes) {
    private static final long FOLLOWER_BUDGET = 16;

    /** The first index, last index and total size of a log. */
    record LogExtent(long first, long last, long bytes) {
        private long averageEntryBytes() {
            return Math.max(1, bytes / Math.max(1, last - first + 1));
        }
    }

    /** Returns the number of entries to retain even if no follower needs them. */
    long retainedEntryCount(LogExtent log) {
        return Math.min(entries, bytes / log.averageEntryBytes());
    }

    /** Returns the last index that can be compacted if no follower is lagging. */
    long desiredCompactionIndex(LogExtent log, long durableIndex) {
        return Math.min(durableIndex, log.last - retainedEntryCount(log));
    }

    /** Returns the last index that may be compacted, given the last index that no active follower needs. */
    long allowedCompactionIndex(LogExtent log, long desiredIndex, long lastUnneededIndex) {
        long followerBudgetEntries = bytes * FOLLOWER_BUDGET / log.averageEntryBytes();
        return Math.min(desiredIndex, Math.max(lastUnneededIndex, log.last - Math.max(followerBudgetEntries, entries)));
    }
}
