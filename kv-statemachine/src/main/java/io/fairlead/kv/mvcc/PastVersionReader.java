package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Finds the version that a key had at a past revision. Each change links to the version that it replaced, so the
 * versions of a key form a backward chain. The history index holds only some versions, as entry points into that chain,
 * because indexing all of them would slow down every put.
 *
 * <p>The index has at least each version that was ended by a deletion, by a value above 8 KiB, or by every eighth put
 * of the key.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class PastVersionReader {
    /** One in this many versions of a key is indexed, which bounds the number of links that a read follows. */
    private static final int INDEX_INTERVAL = 8;

    /** Values above the RocksDB block size are expensive to read; all smaller ones cost about the same. */
    private static final int LARGE_VALUE_BYTES = 8 << 10;

    private final KvDatabase db;
    private final ReadOptions readOptions;
    private final ReadBuffers buffers;

    PastVersionReader(View view, ReadBuffers buffers) {
        db = view.database();
        readOptions = view.readOptions();
        this.buffers = buffers;
    }

    /**
     * Returns whether a put must add the version that it replaces to the history index: periodically, and whenever the
     * new value is too large to read just for its link. Deleted versions are always indexed, because no live key links
     * to them.
     *
     * @param version the version number that the put creates
     */
    static boolean shouldIndexPrevious(long version, int valueLength) {
        return version % INDEX_INTERVAL == 0 || valueLength > LARGE_VALUE_BYTES;
    }

    /**
     * Reads the version of a key that was live at a revision, if any.
     *
     * @param newest the key's live version, which is newer than that revision; null if it has none. May be
     *     {@code found}
     */
    boolean find(byte[] key, long revision, @Nullable StoredVersion newest, StoredVersion found) {
        // Without bounds, a seek would scan the tombstones that compaction has left for other keys.
        try (Slice from = new Slice(Records.historyLowerBound(key));
                Slice to = new Slice(Records.historyUpperBound(key));
                ReadOptions ofKey =
                        new ReadOptions(readOptions).setIterateLowerBound(from).setIterateUpperBound(to);
                RocksIterator history = db.iterator(Family.HISTORY, ofKey)) {
            return find(history, key, revision, newest, found);
        }
    }

    /** Finds a key's version at a revision using the caller's history iterator, which this method repositions. */
    boolean find(
            RocksIterator history, byte[] key, long revision, @Nullable StoredVersion newest, StoredVersion found) {
        byte[] seekKey = Records.historyKey(key, revision, Integer.MAX_VALUE);
        history.seek(seekKey);
        byte[] older = historyEntryIfSameKey(history, seekKey);
        if (older != null && Records.getLong(history.value(), 0) > revision) {
            readIndexedVersion(older, found);
            return true;
        }
        history.seekForPrev(seekKey);
        byte[] newer = historyEntryIfSameKey(history, seekKey);
        if (newer != null) {
            readIndexedVersion(newer, found);
            return followLinksToRevision(revision, found);
        }
        return newest != null && findFromLiveVersion(newest, revision, found);
    }

    /**
     * Finds a key's version at a revision by following links from its live version. Use it if the history index has no
     * entry in between.
     */
    boolean findFromLiveVersion(StoredVersion newest, long revision, StoredVersion found) {
        if (newest.createRevision() > revision) {
            return false;
        }
        buffers.readVersionAtRevision(db, readOptions, newest.modRevision(), newest.subRevision(), found);
        return followLinksToRevision(revision, found);
    }

    private boolean followLinksToRevision(long revision, StoredVersion version) {
        boolean existed = version.createRevision() <= revision;
        while (existed && version.modRevision() > revision) {
            existed = buffers.readPrevious(db, readOptions, version);
        }
        return existed;
    }

    private void readIndexedVersion(byte[] entry, StoredVersion found) {
        buffers.readVersionAtRevision(
                db,
                readOptions,
                Records.mainRevisionOfHistoryKey(entry, entry.length),
                Records.subRevisionOfHistoryKey(entry, entry.length),
                found);
    }

    private byte @Nullable [] historyEntryIfSameKey(RocksIterator history, byte[] seekKey) {
        if (!db.isIteratorValid(history)) {
            return null;
        }
        byte[] entry = history.key();
        int prefix = seekKey.length - Records.HISTORY_SUFFIX_BYTES + 2;
        return entry.length == seekKey.length && Arrays.equals(entry, 0, prefix, seekKey, 0, prefix) ? entry : null;
    }
}
