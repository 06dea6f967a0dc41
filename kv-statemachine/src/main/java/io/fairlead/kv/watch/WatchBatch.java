package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of watched keys in one RocksDB write batch, which the applier passes to the watch worker.
 *
 * @param baseRevision the revision before the first change
 * @param lastRevision the revision of the last change
 * @param changes the changes; null if they must be read from disk
 * @param view the store after the batch, if a disk read may be needed; the receiver must release it
 * @param compactedRevision the oldest revision whose changes the view has
 * @param bytes the approximate memory size of the changes
 */
record WatchBatch(
        long baseRevision,
        long lastRevision,
        @Nullable List<WatchedChange> changes,
        @Nullable View view,
        long compactedRevision,
        long bytes) {
    static WatchBatch of(long baseRevision, long lastRevision, List<WatchedChange> changes, @Nullable View view) {
        long bytes = 0;
        for (WatchedChange change : changes) {
            bytes += change.estimatedBytes();
        }
        return new WatchBatch(baseRevision, lastRevision, changes, view, compactedRevision(baseRevision, view), bytes);
    }

    /** Creates a batch whose changes must be read from disk. */
    static WatchBatch onDisk(long baseRevision, long lastRevision, View view) {
        return new WatchBatch(baseRevision, lastRevision, null, view, compactedRevision(baseRevision, view), 0);
    }

    /**
     * Creates a batch that is read from a view whose history may already be compacted, such as an installed snapshot.
     */
    static WatchBatch fromRestoredView(long baseRevision, long lastRevision, View view) {
        return new WatchBatch(
                baseRevision, lastRevision, null, view, view.state().compactedRevision(), 0);
    }

    /**
     * Returns the oldest revision to read from a batch's view. A compaction in the same batch has not deleted the
     * batch's changes yet.
     */
    private static long compactedRevision(long baseRevision, @Nullable View view) {
        return view == null ? baseRevision : Math.min(baseRevision, view.state().compactedRevision());
    }

    /** Returns a copy without the in-memory changes, for watchers that read from disk. */
    WatchBatch withoutChanges() {
        return new WatchBatch(baseRevision, lastRevision, null, view, compactedRevision, 0);
    }

    void release() {
        if (view != null) {
            view.release();
        }
    }
}
