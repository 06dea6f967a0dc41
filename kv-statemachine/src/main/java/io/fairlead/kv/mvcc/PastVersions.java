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
 * <p><b>Threads:</b> one at a time.
 */
final class PastVersions {
    /** One in this many versions of a key is indexed, which bounds the number of links that a read follows. */
    private static final int LONGEST_WALK = 8;

    /** Values above the RocksDB block size are expensive to read; all smaller ones cost about the same. */
    private static final int DEAR_VALUE_BYTES = 8 << 10;

    private final KvDatabase db;
    private final ReadOptions at;
    private final ReadBuffers buffers;

    PastVersions(View view, ReadBuffers buffers) {
        db = view.database();
        at = view.readOptions();
        this.buffers = buffers;
    }

    /**
     * Returns whether a put must add the version that it replaces to the history index: periodically, and whenever the
     * new value is too large to read just for its link. Deleted versions are always indexed, because no live key links
     * to them.
     *
     * @param version the version number that the put creates
     */
    static boolean isEntered(long version, int valueLength) {
        return version % LONGEST_WALK == 0 || valueLength > DEAR_VALUE_BYTES;
    }

    /**
     * Reads the version of a key that was live at a revision, if any.
     *
     * @param newest the key's live version, which is newer than that revision; null if it has none. May be {@code found}
     */
    boolean find(byte[] key, long revision, @Nullable StoredVersion newest, StoredVersion found) {
        // Without bounds a search would pass over all that a compaction has deleted of other keys.
        try (Slice from = new Slice(Records.historyFrom(key));
                Slice to = new Slice(Records.historyBehind(key));
                ReadOptions ofKey =
                        new ReadOptions(at).setIterateLowerBound(from).setIterateUpperBound(to);
                RocksIterator history = db.iterator(Family.HISTORY, ofKey)) {
            return find(history, key, revision, newest, found);
        }
    }

    /** Finds a key's version at a revision using the caller's history iterator, which this method repositions. */
    boolean find(
            RocksIterator history, byte[] key, long revision, @Nullable StoredVersion newest, StoredVersion found) {
        byte[] sought = Records.historyKey(key, revision, Integer.MAX_VALUE);
        history.seek(sought);
        byte[] older = entryOfSameKey(history, sought);
        if (older != null && Records.getLong(history.value(), 0) > revision) {
            read(older, found);
            return true;
        }
        history.seekForPrev(sought);
        byte[] newer = entryOfSameKey(history, sought);
        if (newer != null) {
            read(newer, found);
            return walkBack(revision, found);
        }
        return newest != null && findBehind(newest, revision, found);
    }

    /**
     * Finds a key's version at a revision by following links from its live version. Use it if the history index has no
     * entry in between.
     */
    boolean findBehind(StoredVersion newest, long revision, StoredVersion found) {
        if (newest.createRevision() > revision) {
            return false;
        }
        buffers.change(db, at, newest.modRevision(), newest.sub(), found);
        return walkBack(revision, found);
    }

    private boolean walkBack(long revision, StoredVersion version) {
        boolean wasThere = version.createRevision() <= revision;
        while (wasThere && version.modRevision() > revision) {
            wasThere = buffers.ended(db, at, version);
        }
        return wasThere;
    }

    private void read(byte[] entry, StoredVersion found) {
        buffers.change(
                db, at, Records.mainOfHistory(entry, entry.length), Records.subOfHistory(entry, entry.length), found);
    }

    private byte @Nullable [] entryOfSameKey(RocksIterator history, byte[] sought) {
        if (!db.isValid(history)) {
            return null;
        }
        byte[] entry = history.key();
        int prefix = sought.length - Records.HISTORY_SUFFIX_BYTES + 2;
        return entry.length == sought.length && Arrays.equals(entry, 0, prefix, sought, 0, prefix) ? entry : null;
    }
}
