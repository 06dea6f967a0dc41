package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of watched keys in one commit, which the applier passes to the watch worker.
 *
 * @param after the revision before the first change
 * @param last the revision of the last change
 * @param changes the changes; null if they must be read from disk
 * @param view the store after the commit, if a disk read may be needed; the receiver must release it
 * @param compacted the oldest revision whose changes the view has
 * @param bytes the approximate memory size of the changes
 */
record Batch(
        long after,
        long last,
        @Nullable List<WatchedChange> changes,
        @Nullable View view,
        long compacted,
        long bytes) {
    static Batch of(long after, long last, List<WatchedChange> changes, @Nullable View view) {
        long bytes = 0;
        for (WatchedChange change : changes) {
            bytes += change.bytes();
        }
        return new Batch(after, last, changes, view, compacted(after, view), bytes);
    }

    /** Creates a batch whose changes must be read from disk. */
    static Batch onDisk(long after, long last, View view) {
        return new Batch(after, last, null, view, compacted(after, view), 0);
    }

    /**
     * Creates a batch that is read from a view whose history may already be compacted, such as an installed snapshot.
     */
    static Batch restored(long after, long last, View view) {
        return new Batch(after, last, null, view, view.state().compactedRevision(), 0);
    }

    /**
     * Returns the oldest revision to read from a batch's view. A compaction in the same commit has not deleted the
     * batch's changes yet.
     */
    private static long compacted(long after, @Nullable View view) {
        return view == null ? after : Math.min(after, view.state().compactedRevision());
    }

    /** Returns a copy without the in-memory changes, for watchers that read from disk. */
    Batch withoutChanges() {
        return new Batch(after, last, null, view, compacted, 0);
    }

    void release() {
        if (view != null) {
            view.release();
        }
    }
}
