package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Finds the version that a key had at a revision. Every change names the version that it ended, so the versions of a key are a
 * chain that leads back in time; the family of the history has some of them, to enter that chain by. With all of them there, a
 * put would pay for one more search through a skip list, and for its compactions, whether or not anybody ever asks.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class PastVersions {
    /** No walk along the chain is longer. */
    private static final int LONGEST_WALK = 8;

    /** Up to the size of a block of RocksDB's files, one value costs as much to read as another. */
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
     * Tells if the history has to have the version that a put ends: now and then, and where it would be dear to read the put for
     * no more than its link. What a deletion ends is always there, since no chain leads back from a key that is not.
     *
     * @param version that of the put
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

    /** The same for one who walks over the history anyway, and finds {@code history} moved. */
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

    /** The same for a key of which the history has nothing between that revision and its live version. */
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
