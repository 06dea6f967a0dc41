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
    private final Deque<Batch> batches = new ArrayDeque<>();
    private final long maxBytes;
    private long bytes;
    private long floor;

    RecentChanges(Limits limits) {
        maxBytes = limits.bytes();
    }

    /**
     * Caches the changes up to revision {@code last}, and evicts the oldest if the cache is full. Any needed previous
     * versions must be loaded.
     */
    void add(long last, List<WatchedChange> changes) {
        Batch batch = Batch.of(last, last, changes, null);
        batches.add(batch);
        bytes += batch.bytes();
        while (bytes > maxBytes) {
            Batch oldest = batches.remove();
            bytes -= oldest.bytes();
            floor = oldest.last() + 1;
        }
    }

    /** Empties the cache when no watchers remain. */
    void clear() {
        if (!batches.isEmpty()) {
            forget(batches.getLast().last());
        }
    }

    /** Empties the cache, and records that changes up to {@code revision} must be read from disk. */
    void forget(long revision) {
        batches.clear();
        bytes = 0;
        floor = revision + 1;
    }

    /** Returns whether the cache has all watched changes at and after a revision. */
    boolean reachBackTo(long revision) {
        return revision >= floor;
    }

    List<WatchedChange> from(long revision) {
        Deque<Batch> since = new ArrayDeque<>();
        for (Iterator<Batch> back = batches.descendingIterator(); back.hasNext(); ) {
            Batch batch = back.next();
            if (batch.last() < revision) {
                break;
            }
            since.addFirst(batch);
        }
        List<WatchedChange> found = new ArrayList<>();
        for (Batch batch : since) {
            if (batch.changes() != null) {
                found.addAll(batch.changes());
            }
        }
        return found;
    }
}
