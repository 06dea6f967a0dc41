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
        byte[] to = range.to();
        try (BoundedIterator inRange = new BoundedIterator(
                db, Family.HISTORY, view.readOptions(), to == null ? null : Records.historyLowerBound(to))) {
            RocksIterator history = inRange.get();
            history.seek(Records.historyLowerBound(range.from()));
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
