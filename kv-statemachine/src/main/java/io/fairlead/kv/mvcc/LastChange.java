package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksIterator;

/**
 * Finds the revision of the last put or deletion in key ranges.
 *
 * <p><b>Threads:</b> one for each search; the caller holds a reference to the view.
 */
public final class LastChange {
    /** Bounds a search to some tens of milliseconds. */
    private static final int MAX_RECORDS = 100_000;

    private final View view;
    private long last;
    private int records;

    private LastChange(View view) {
        this.view = view;
    }

    /** Returns a revision after which no key in the ranges has changed. See {@code KvStore.lastChange}. */
    public static long findRevision(View view, List<KeyRange> ranges) {
        LastChange search = new LastChange(view);
        for (KeyRange range : ranges) {
            if (!range.isEmpty() && !search.isDone()) {
                search.searchRange(range);
            }
        }
        return search.isDone() ? view.state().revision() : search.last;
    }

    /** Returns how far a watcher can skip compacted history. See {@code KvStore.unchangedThrough}. */
    public static long unchangedThrough(View view, KeyRange range, long after) {
        long compacted = view.state().compactedRevision();
        if (compacted <= after
                || after < view.state().skipped().last()
                || CompactedDeletions.lastDeletionRevision(view, range) > after) {
            return after;
        }
        boolean[] isWritten = {false};
        new ViewReader(view).scan(range, compacted, false, version -> {
            isWritten[0] |= version.modRevision() > after;
            return !isWritten[0];
        });
        return isWritten[0] || hasVersionThatEnded(view, range, after, compacted) ? after : compacted;
    }

    /** Finds the deletions that the compactor has not yet moved from the history index to its spans. */
    private static boolean hasVersionThatEnded(View view, KeyRange range, long after, long through) {
        try (BoundedIterator inRange = historyOf(view, range)) {
            for (RocksIterator history = inRange.get(); view.database().isIteratorValid(history); history.next()) {
                long ended = Records.getLong(history.value(), 0);
                if (after < ended && ended <= through) {
                    return true;
                }
            }
            return false;
        }
    }

    private static BoundedIterator historyOf(View view, KeyRange range) {
        byte[] to = range.to();
        BoundedIterator history = new BoundedIterator(
                view.database(), Family.HISTORY, view.readOptions(), to == null ? null : Records.historyLowerBound(to));
        history.get().seek(Records.historyLowerBound(range.from()));
        return history;
    }

    private boolean isDone() {
        return records >= MAX_RECORDS || last == view.state().revision();
    }

    private boolean recordRevision(long revision) {
        last = Math.max(last, revision);
        records++;
        return !isDone();
    }

    private void searchRange(KeyRange range) {
        ViewReader keys = new ViewReader(view);
        if (range.isSingle()) {
            StoredVersion live = new StoredVersion();
            if (keys.get(range.from(), 0, false, live)) {
                recordRevision(live.modRevision());
                return;
            }
        } else {
            keys.scan(range, 0, false, version -> recordRevision(version.modRevision()));
        }
        recordRevision(CompactedDeletions.lastDeletionRevision(view, range));
        searchDeletions(range);
    }

    /**
     * Includes deletions in the search. The history index has every deleted version, with the revision of its deletion.
     */
    private void searchDeletions(KeyRange range) {
        KvDatabase db = view.database();
        try (BoundedIterator inRange = historyOf(view, range)) {
            RocksIterator history = inRange.get();
            byte[] previous = null;
            while (db.isIteratorValid(history) && recordRevision(Records.getLong(history.value(), 0))) {
                byte[] entry = history.key();
                byte[] key = Records.userKeyOfHistoryKey(entry, entry.length);
                // The newest version of a key comes first. A seek costs more than a step, so it skips only long
                // histories.
                if (Arrays.equals(key, previous)) {
                    history.seek(Records.historyUpperBound(key));
                } else {
                    history.next();
                }
                previous = key;
            }
        }
    }
}
