package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads key versions from RocksDB into reusable buffers.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class ReadBuffers {
    private static final int INITIAL_BYTES = 4 << 10;
    private static final int MAX_RETAINED_BYTES = 1 << 20;
    private static final byte[] NOTHING = {};

    private final byte[] revisionKey = new byte[Records.REVISION_KEY_BYTES];
    private byte[] latest = new byte[INITIAL_BYTES];
    private byte[] change = new byte[INITIAL_BYTES];
    private long previousRevision;
    private int previousSubRevision;

    /** Reads a key's latest version as of a revision from the cache. Returns false on a cache miss. */
    boolean readCached(HotVersionCache hot, byte[] key, long revision, StoredVersion found) {
        return hot.find(key, revision, latest, found);
    }

    /** Reads the newest version of a key. */
    boolean readLatestVersion(
            KvDatabase db, @Nullable ReadOptions readOptions, byte[] key, boolean withValue, StoredVersion found) {
        int length = db.get(Family.KEY, readOptions, key, key.length, latest);
        if (length < 0) {
            return false;
        }
        if (length > latest.length) {
            latest = new byte[length];
            db.get(Family.KEY, readOptions, key, key.length, latest);
        }
        decodeLatest(db, readOptions, length, withValue, found);
        return true;
    }

    /** Reads the latest version of the key at the iterator's position. */
    void readLatestVersion(
            KvDatabase db,
            @Nullable ReadOptions readOptions,
            RocksIterator iterator,
            boolean withValue,
            StoredVersion found) {
        int length = iterator.value(latest);
        if (length > latest.length) {
            latest = new byte[length];
            length = iterator.value(latest);
        }
        decodeLatest(db, readOptions, length, withValue, found);
    }

    private void decodeLatest(
            KvDatabase db, @Nullable ReadOptions readOptions, int length, boolean withValue, StoredVersion found) {
        boolean elsewhere = latest[4] == Records.VALUE_ELSEWHERE;
        int header = Records.LATEST_HEADER_BYTES;
        found.parseFrom(latest, header, length - header, Records.getInt(latest, 0), elsewhere);
        if (elsewhere && withValue) {
            readVersionAtRevision(db, readOptions, found.modRevision(), found.subRevision(), found);
        }
    }

    /** Reads the version that was written at revision {@code main.sub}. */
    void readVersionAtRevision(
            KvDatabase db, @Nullable ReadOptions readOptions, long main, int sub, StoredVersion found) {
        Records.revisionKey(revisionKey, main, sub);
        int length = db.get(Family.REV, readOptions, revisionKey, revisionKey.length, change);
        if (length > change.length) {
            change = new byte[length];
            db.get(Family.REV, readOptions, revisionKey, revisionKey.length, change);
        }
        if (length < 0) {
            throw new IllegalStateException(
                    "revision " + main + "." + sub + " is in the key index, but its record is missing");
        }
        found.parseFrom(change, 0, length - Records.TRAILER_BYTES, sub, false);
        previousRevision = Records.previousRevision(change, length);
        previousSubRevision = Records.previousSubRevision(change, length);
    }

    /** Reads the predecessor of the last version read. Returns false if it has none. */
    boolean readPrevious(KvDatabase db, @Nullable ReadOptions readOptions, StoredVersion found) {
        if (previousRevision == 0) {
            return false;
        }
        readVersionAtRevision(db, readOptions, previousRevision, previousSubRevision, found);
        return true;
    }

    /** Returns the serialized size of the version at {@code main.sub}, without copying it. */
    int readVersionSize(KvDatabase db, @Nullable ReadOptions readOptions, long main, int sub) {
        Records.revisionKey(revisionKey, main, sub);
        return db.get(Family.REV, readOptions, revisionKey, revisionKey.length, NOTHING) - Records.TRAILER_BYTES;
    }

    /** Shrinks buffers that a large value has enlarged. */
    void shrinkOversizedBuffers() {
        if (latest.length > MAX_RETAINED_BYTES) {
            latest = new byte[INITIAL_BYTES];
        }
        if (change.length > MAX_RETAINED_BYTES) {
            change = new byte[INITIAL_BYTES];
        }
    }
}
