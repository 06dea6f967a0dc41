package io.fairlead.kv.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The latest changes that somebody watches, for those who lag behind a little: some megabytes.
 *
 * <p><b>Threads:</b> the worker of the watches.
 */
final class RecentChanges {
    private final Deque<Batch> batches = new ArrayDeque<>();
    private final long maxBytes;
    private long bytes;
    private long floor;

    RecentChanges(Limits limits) {
        maxBytes = limits.bytes();
    }

    /** Keeps changes that go up to a revision, with all previous versions that anybody needs. */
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

    /** Nobody needs what is here. */
    void clear() {
        if (!batches.isEmpty()) {
            forget(batches.getLast().last());
        }
    }

    /** Something up to a revision is not here. */
    void forget(long revision) {
        batches.clear();
        bytes = 0;
        floor = revision + 1;
    }

    /** Tells if everything from a revision on is here. */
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
