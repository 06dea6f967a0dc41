package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads keys from a view. The latest revision comes from the key index, and past revisions also use the history index.
 *
 * <p><b>Threads:</b> one at a time. Several readers may share a view.
 */
public final class ViewReader implements KeySpace {
    /** The cost of scanning one change record, relative to scanning one key. */
    private static final int CHANGE_COST = 1;

    private static final ThreadLocal<ReadBuffers> BUFFERS = ThreadLocal.withInitial(ReadBuffers::new);

    private final View view;
    private final KvDatabase db;
    private final ReadOptions at;
    private final ReadBuffers buffers;

    /** Reads {@code view} on the calling thread; the caller holds a reference to it. */
    public ViewReader(View view) {
        this.view = view;
        db = view.database();
        at = view.readOptions();
        buffers = BUFFERS.get();
    }

    @Override
    public long revision() {
        return view.state().revision();
    }

    @Override
    public long compactedRevision() {
        return view.state().compactedRevision();
    }

    @Override
    public SkippedRevisions skipped() {
        return view.state().skipped();
    }

    @Override
    public boolean get(byte[] key, long revision, boolean withValue, StoredVersion found) {
        boolean live = buffers.hot(view.hot(), key, revision(), found) || buffers.latest(db, at, key, withValue, found);
        if (isPresent(revision) || (live && found.modRevision() <= revision)) {
            return live;
        }
        return new PastVersions(view, buffers).find(key, revision, live ? found : null, found);
    }

    /** Returns whether the change at {@code main.sub} was the key's current version at {@code revision}. */
    boolean wasLive(byte[] key, long main, int sub, long revision) {
        StoredVersion found = new StoredVersion();
        return get(key, revision, false, found) && found.modRevision() == main && found.sub() == sub;
    }

    @Override
    public void scan(KeyRange range, long revision, boolean withValues, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        if (isPresent(revision)) {
            scanPresent(range, withValues, visitor);
        } else {
            new PastScan(range, revision, withValues, visitor).run();
        }
        buffers.trim();
    }

    /** Returns the serialized size of a version including its value, even if the value has not been read. */
    int sizeOf(StoredVersion version) {
        return version.isValueElsewhere()
                ? buffers.changeLength(db, at, version.modRevision(), version.sub())
                : version.size(true);
    }

    private void scanPresent(KeyRange range, boolean withValues, Visitor visitor) {
        StoredVersion version = new StoredVersion();
        try (BoundedIterator inRange = new BoundedIterator(db, Family.KEY, at, range.to())) {
            RocksIterator keys = inRange.get();
            for (keys.seek(range.from()); db.isValid(keys); keys.next()) {
                buffers.latest(db, at, keys, false, version);
                if (withValues && version.isValueElsewhere()) {
                    buffers.change(db, at, version.modRevision(), version.sub(), version);
                }
                if (!visitor.visit(version)) {
                    return;
                }
            }
        }
    }

    @Override
    public long count(KeyRange range, long revision) {
        long present = view.counts().count(range, (from, to) -> countKeys(db, at, from, to));
        if (isPresent(revision)) {
            return present;
        }
        long changes = revision() - revision;
        return changes * CHANGE_COST <= present ? present - growthSince(range, revision) : countPast(range, revision);
    }

    /** How many more keys the range has now than it had at {@code revision}, by looking at all changes since. */
    private long growthSince(KeyRange range, long revision) {
        long growth = 0;
        StoredVersion change = new StoredVersion();
        try (RocksIterator changes = db.iterator(Family.REV, at)) {
            for (changes.seek(Records.revisionKey(revision + 1, 0)); db.isValid(changes); changes.next()) {
                byte[] record = changes.value();
                change.read(record, 0, record.length - Records.TRAILER_BYTES, 0, false);
                if (change.compareKey(range.from()) < 0 || !change.isInside(range)) {
                    continue;
                }
                if (change.modRevision() == 0) {
                    growth--;
                } else if (change.version() == 1) {
                    growth++;
                }
            }
        }
        return growth;
    }

    private long countPast(KeyRange range, long revision) {
        long[] count = new long[1];
        scan(range, revision, false, version -> {
            count[0]++;
            return true;
        });
        return count[0];
    }

    /**
     * Counts the live keys in {@code [from, to)}. Null read options select the latest state, and a null {@code to}
     * means no upper bound.
     */
    static long countKeys(KvDatabase db, @Nullable ReadOptions at, byte[] from, byte @Nullable [] to) {
        long count = 0;
        try (BoundedIterator inRange = new BoundedIterator(db, Family.KEY, at, to)) {
            RocksIterator keys = inRange.get();
            for (keys.seek(from); db.isValid(keys); keys.next()) {
                count++;
            }
        }
        return count;
    }

    private boolean isPresent(long revision) {
        return revision == 0 || revision == view.state().revision();
    }

    /** Scans a range at a past revision by merging the key index with the history index. */
    private final class PastScan {
        private final KeyRange range;
        private final long revision;
        private final boolean withValues;
        private final Visitor visitor;
        private final StoredVersion live = new StoredVersion();
        private final StoredVersion past = new StoredVersion();
        private final PastVersions versions = new PastVersions(view, buffers);

        PastScan(KeyRange range, long revision, boolean withValues, Visitor visitor) {
            this.range = range;
            this.revision = revision;
            this.withValues = withValues;
            this.visitor = visitor;
        }

        void run() {
            byte[] to = range.to();
            try (BoundedIterator keysInRange = new BoundedIterator(db, Family.KEY, at, to);
                    BoundedIterator historyInRange =
                            new BoundedIterator(db, Family.HISTORY, at, to == null ? null : Records.historyFrom(to))) {
                RocksIterator keys = keysInRange.get();
                RocksIterator history = historyInRange.get();
                keys.seek(range.from());
                history.seek(Records.historyFrom(range.from()));
                boolean hasLive = readLive(keys);
                byte[] historyKey = readHistory(history);
                boolean goOn = true;
                while (goOn && (hasLive || historyKey != null)) {
                    int order = !hasLive ? 1 : historyKey == null ? -1 : live.compareKey(historyKey);
                    boolean isLive = order <= 0 && live.modRevision() <= revision;
                    if (isLive) {
                        goOn = visitLive();
                    } else if (findPast(history, order >= 0 ? historyKey : null, order <= 0)) {
                        goOn = visitor.visit(past);
                    }
                    if (order >= 0 && historyKey != null) {
                        history.seek(Records.historyBehind(historyKey));
                        historyKey = readHistory(history);
                    }
                    if (order <= 0) {
                        keys.next();
                        hasLive = readLive(keys);
                    }
                }
            }
        }

        /** Finds the past version of the scan's current key, which is in the key index, the history index, or both. */
        private boolean findPast(RocksIterator history, byte @Nullable [] historyKey, boolean isLiveNow) {
            return historyKey == null
                    ? versions.findBehind(live, revision, past)
                    : versions.find(history, historyKey, revision, isLiveNow ? live : null, past);
        }

        private boolean visitLive() {
            if (withValues && live.isValueElsewhere()) {
                buffers.change(db, at, live.modRevision(), live.sub(), past);
                return visitor.visit(past);
            }
            return visitor.visit(live);
        }

        private boolean readLive(RocksIterator keys) {
            if (!db.isValid(keys)) {
                return false;
            }
            buffers.latest(db, at, keys, false, live);
            return live.isInside(range);
        }

        private byte @Nullable [] readHistory(RocksIterator history) {
            if (!db.isValid(history)) {
                return null;
            }
            byte[] record = history.key();
            byte[] key = Records.keyOfHistory(record, record.length);
            return range.endsAfter(key, 0, key.length) ? key : null;
        }
    }
}
