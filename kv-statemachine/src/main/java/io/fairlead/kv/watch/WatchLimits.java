package io.fairlead.kv.watch;

/**
 * The batch sizes and memory limits of watch delivery.
 *
 * @param revisions the maximum number of revisions per message or disk read, and of previous versions read for one
 *     batch
 * @param bytes the size of the cache of recent changes; the other size limits are derived from it
 */
record WatchLimits(int revisions, long bytes) {
    /** The default limits, which suit a heap of 256 MB. */
    static final WatchLimits DEFAULT = new WatchLimits(1000, 4 << 20);

    /** Returns the maximum number of changes, watched or not, that one disk read scans. */
    int maxScannedChanges() {
        return 10 * revisions;
    }

    /**
     * Returns the number of watchers from which a group counts as large, so that its events may be batched. See
     * {@link ChangeFeed#startBatching}.
     */
    int largeGroupMinWatchers() {
        return Math.min(16, revisions);
    }

    /**
     * Returns how many messages may be sent to large groups per {@link WatchLoop#BATCHING_INTERVAL_NANOS} before their
     * events are batched.
     */
    int batchingThreshold() {
        return Math.min(500, revisions);
    }

    /** Returns the size above which batched events are delivered without further delay. */
    long maxDelayedBytes() {
        return Math.min(bytes, 16 << 10);
    }

    /** Returns the message size at which no further revisions are added. */
    long targetMessageBytes() {
        return bytes / 4;
    }

    /**
     * Returns the size above which the events of one revision are split, even for watchers that did not ask for
     * fragments.
     */
    long maxRevisionBytes() {
        return 4 * bytes;
    }

    /** Returns the maximum size of the queued changes. Further changes are read from disk later. */
    long maxQueuedBytes() {
        return 4 * bytes;
    }
}
