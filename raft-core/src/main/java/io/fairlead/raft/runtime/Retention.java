package io.fairlead.raft.runtime;

/**
 * Decides how many recent entries compaction retains for lagging followers. Normally the smaller of the two limits
 * applies. Entries that an active follower still needs are kept up to {@value #FOLLOWER_BUDGET} times the byte limit,
 * or the entry limit if that is more, because sending a snapshot would cost more.
 *
 * @param entries the number of entries to retain
 * @param bytes the maximum size of the retained entries
 */
record Retention(long entries, long bytes) {
    private static final long FOLLOWER_BUDGET = 16;

    /** The first index, last index and total size of a log. */
    record Extent(long first, long last, long bytes) {
        private long averageBytes() {
            return Math.max(1, bytes / Math.max(1, last - first + 1));
        }
    }

    /** Returns the number of entries to retain even if no follower needs them. */
    long kept(Extent log) {
        return Math.min(entries, bytes / log.averageBytes());
    }

    /** Returns the last index that can be compacted if no follower is lagging. */
    long wanted(Extent log, long durableIndex) {
        return Math.min(durableIndex, log.last - kept(log));
    }

    /** Returns the last index that may be compacted, given the last index that no active follower needs. */
    long allowed(Extent log, long wanted, long unneeded) {
        long followers = bytes * FOLLOWER_BUDGET / log.averageBytes();
        return Math.min(wanted, Math.max(unneeded, log.last - Math.max(followers, entries)));
    }
}
