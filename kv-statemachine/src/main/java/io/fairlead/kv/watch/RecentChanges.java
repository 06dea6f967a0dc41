package io.fairlead.kv.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Caches a few megabytes of recent watched changes, so that slightly lagging watchers need no disk read.
 *
 * <p><b>Threads:</b> the watch worker thread only.
 */
final class RecentChanges {
    private final Deque<WatchBatch> batches = new ArrayDeque<>();
    private final long maxBytes;
    private long bytes;
    private long oldestRevision;

    RecentChanges(WatchLimits limits) {
        maxBytes = limits.bytes();
    }

    /**
     * Caches the changes up to revision {@code last}, and evicts the oldest if the cache is full. Any needed previous
     * versions must be loaded.
     */
    void add(long last, List<WatchedChange> changes) {
        WatchBatch batch = WatchBatch.of(last, last, changes, null);
        batches.add(batch);
        bytes += batch.bytes();
        while (bytes > maxBytes) {
            WatchBatch oldest = batches.remove();
            bytes -= oldest.bytes();
            oldestRevision = oldest.lastRevision() + 1;
        }
    }

    /** Empties the cache when no watchers remain. */
    void clear() {
        if (!batches.isEmpty()) {
            discardThrough(batches.getLast().lastRevision());
        }
    }

    /** Empties the cache, and records that changes up to {@code revision} must be read from disk. */
    void discardThrough(long revision) {
        batches.clear();
        bytes = 0;
        oldestRevision = revision + 1;
    }

    /** Returns whether the cache has all watched changes at and after a revision. */
    boolean hasChangesFrom(long revision) {
        return revision >= oldestRevision;
    }

    List<WatchedChange> changesFrom(long revision) {
        Deque<WatchBatch> since = new ArrayDeque<>();
        for (Iterator<WatchBatch> back = batches.descendingIterator(); back.hasNext(); ) {
            WatchBatch batch = back.next();
            if (batch.lastRevision() < revision) {
                break;
            }
            since.addFirst(batch);
        }
        List<WatchedChange> found = new ArrayList<>();
        for (WatchBatch batch : since) {
            if (batch.changes() != null) {
                found.addAll(batch.changes());
            }
        }
        return found;
    }
}
