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
    private final ReadOptions readOptions;
    private final ReadBuffers buffers;

    /** Reads {@code view} on the calling thread; the caller holds a reference to it. */
    public ViewReader(View view) {
        this.view = view;
        db = view.database();
        readOptions = view.readOptions();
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
    public SkippedRevisions skippedRevisions() {
        return view.state().skipped();
    }

    @Override
    public boolean get(byte[] key, long revision, boolean withValue, StoredVersion found) {
        boolean live = buffers.readCached(view.hotVersions(), key, revision(), found)
                || buffers.readLatestVersion(db, readOptions, key, withValue, found);
        if (isLatestRevision(revision) || (live && found.modRevision() <= revision)) {
            return live;
        }
        return new PastVersionReader(view, buffers).find(key, revision, live ? found : null, found);
    }

    /** Returns whether the change at {@code main.sub} was the key's current version at {@code revision}. */
    boolean wasCurrentVersionAt(byte[] key, long main, int sub, long revision) {
        StoredVersion found = new StoredVersion();
        return get(key, revision, false, found) && found.modRevision() == main && found.subRevision() == sub;
    }

    @Override
    public void scan(KeyRange range, long revision, boolean withValues, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        if (isLatestRevision(revision)) {
            scanLatest(range, withValues, visitor);
        } else {
            new PastScan(range, revision, withValues, visitor).scanAtPastRevision();
        }
        buffers.shrinkOversizedBuffers();
    }

    /** Returns the serialized size of a version including its value, even if the value has not been read. */
    int serializedSizeOf(StoredVersion version) {
        return version.isValueOmitted()
                ? buffers.readVersionSize(db, readOptions, version.modRevision(), version.subRevision())
                : version.serializedSize(true);
    }

    private void scanLatest(KeyRange range, boolean withValues, Visitor visitor) {
        StoredVersion version = new StoredVersion();
        try (BoundedIterator inRange = new BoundedIterator(db, Family.KEY, readOptions, range.to())) {
            RocksIterator keys = inRange.get();
            for (keys.seek(range.from()); db.isIteratorValid(keys); keys.next()) {
                buffers.readLatestVersion(db, readOptions, keys, false, version);
                if (withValues && version.isValueOmitted()) {
                    buffers.readVersionAtRevision(
                            db, readOptions, version.modRevision(), version.subRevision(), version);
                }
                if (!visitor.visit(version)) {
                    return;
                }
            }
        }
    }

    @Override
    public long count(KeyRange range, long revision) {
        long present = view.keyCounts().count(range, (from, to) -> countKeys(db, readOptions, from, to));
        if (isLatestRevision(revision)) {
            return present;
        }
        long changes = revision() - revision;
        return changes * CHANGE_COST <= present
                ? present - keyCountChangeSince(range, revision)
                : countAtPastRevision(range, revision);
    }

    /** How many more keys the range has now than it had at {@code revision}, by looking at all changes since. */
    private long keyCountChangeSince(KeyRange range, long revision) {
        long growth = 0;
        StoredVersion change = new StoredVersion();
        try (RocksIterator changes = db.iterator(Family.REV, readOptions)) {
            for (changes.seek(Records.revisionKey(revision + 1, 0)); db.isIteratorValid(changes); changes.next()) {
                byte[] record = changes.value();
                change.parseFrom(record, 0, record.length - Records.TRAILER_BYTES, 0, false);
                if (change.compareKey(range.from()) < 0 || !change.isKeyBeforeRangeEnd(range)) {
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

    private long countAtPastRevision(KeyRange range, long revision) {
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
    static long countKeys(KvDatabase db, @Nullable ReadOptions readOptions, byte[] from, byte @Nullable [] to) {
        long count = 0;
        try (BoundedIterator inRange = new BoundedIterator(db, Family.KEY, readOptions, to)) {
            RocksIterator keys = inRange.get();
            for (keys.seek(from); db.isIteratorValid(keys); keys.next()) {
                count++;
            }
        }
        return count;
    }

    private boolean isLatestRevision(long revision) {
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
        private final PastVersionReader versions = new PastVersionReader(view, buffers);

        PastScan(KeyRange range, long revision, boolean withValues, Visitor visitor) {
            this.range = range;
            this.revision = revision;
            this.withValues = withValues;
            this.visitor = visitor;
        }

        void scanAtPastRevision() {
            byte[] to = range.to();
            try (BoundedIterator keysInRange = new BoundedIterator(db, Family.KEY, readOptions, to);
                    BoundedIterator historyInRange = new BoundedIterator(
                            db, Family.HISTORY, readOptions, to == null ? null : Records.historyLowerBound(to))) {
                RocksIterator keys = keysInRange.get();
                RocksIterator history = historyInRange.get();
                keys.seek(range.from());
                history.seek(Records.historyLowerBound(range.from()));
                boolean hasLive = readLiveVersionInRange(keys);
                byte[] historyKey = readHistoryKeyInRange(history);
                boolean shouldContinue = true;
                while (shouldContinue && (hasLive || historyKey != null)) {
                    int order = !hasLive ? 1 : historyKey == null ? -1 : live.compareKey(historyKey);
                    boolean isLive = order <= 0 && live.modRevision() <= revision;
                    if (isLive) {
                        shouldContinue = visitLiveVersion();
                    } else if (findPastVersion(history, order >= 0 ? historyKey : null, order <= 0)) {
                        shouldContinue = visitor.visit(past);
                    }
                    if (order >= 0 && historyKey != null) {
                        history.seek(Records.historyUpperBound(historyKey));
                        historyKey = readHistoryKeyInRange(history);
                    }
                    if (order <= 0) {
                        keys.next();
                        hasLive = readLiveVersionInRange(keys);
                    }
                }
            }
        }

        /** Finds the past version of the scan's current key, which is in the key index, the history index, or both. */
        private boolean findPastVersion(RocksIterator history, byte @Nullable [] historyKey, boolean isLiveNow) {
            return historyKey == null
                    ? versions.findFromLiveVersion(live, revision, past)
                    : versions.find(history, historyKey, revision, isLiveNow ? live : null, past);
        }

        private boolean visitLiveVersion() {
            if (withValues && live.isValueOmitted()) {
                buffers.readVersionAtRevision(db, readOptions, live.modRevision(), live.subRevision(), past);
                return visitor.visit(past);
            }
            return visitor.visit(live);
        }

        private boolean readLiveVersionInRange(RocksIterator keys) {
            if (!db.isIteratorValid(keys)) {
                return false;
            }
            buffers.readLatestVersion(db, readOptions, keys, false, live);
            return live.isKeyBeforeRangeEnd(range);
        }

        private byte @Nullable [] readHistoryKeyInRange(RocksIterator history) {
            if (!db.isIteratorValid(history)) {
                return null;
            }
            byte[] record = history.key();
            byte[] key = Records.userKeyOfHistoryKey(record, record.length);
            return range.endsAfter(key, 0, key.length) ? key : null;
        }
    }
}
