package io.fairlead.kv.table;

import io.fairlead.kv.auth.AttachedKeys;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads leases and their keys from disk, either from a view or from the latest state.
 *
 * <p><b>Threads:</b> any.
 */
public final class LeaseReader implements AttachedKeys {
    private static final int USUAL_RECORD_BYTES = 128;

    private final KvDatabase db;
    private final @Nullable ReadOptions readOptions;

    /** Reads {@code view}; the caller holds a reference to it. */
    public LeaseReader(View view) {
        this(view.database(), view.readOptions());
    }

    LeaseReader(KvDatabase db, @Nullable ReadOptions readOptions) {
        this.db = db;
        this.readOptions = readOptions;
    }

    /** Finds a lease; null if there is none. */
    public @Nullable StoredLease find(long id) {
        byte[] value = read(id);
        return value == null ? null : LeaseRecords.decodeValue(id, value);
    }

    private byte @Nullable [] read(long id) {
        byte[] value = new byte[USUAL_RECORD_BYTES];
        int length = db.get(Family.LEASE, readOptions, LeaseRecords.encodeKey(id), LeaseRecords.ID_BYTES, value);
        if (length > value.length) {
            value = new byte[length];
            db.get(Family.LEASE, readOptions, LeaseRecords.encodeKey(id), LeaseRecords.ID_BYTES, value);
        }
        return length < 0 ? null : Arrays.copyOf(value, length);
    }

    /** Visits leases in ID order, starting at {@code from}, until the visitor returns false. */
    public void scan(long from, Predicate<StoredLease> visitor) {
        try (RocksIterator leases = db.iterator(Family.LEASE, readOptions)) {
            for (leases.seek(LeaseRecords.encodeKey(from)); db.isIteratorValid(leases); leases.next()) {
                if (!visitor.test(LeaseRecords.decodeValue(LeaseRecords.decodeId(leases.key()), leases.value()))) {
                    return;
                }
            }
        }
    }

    /** Visits the keys of a lease in key order, until the visitor returns false. */
    public void scanKeys(long id, Predicate<byte[]> visitor) {
        scanKeys(id, new byte[0], visitor);
    }

    /** Visits the keys of a lease that are at or after {@code from}. */
    void scanKeys(long id, byte[] from, Predicate<byte[]> visitor) {
        byte[] end = id == Long.MAX_VALUE ? null : LeaseRecords.encodeKey(id + 1);
        try (BoundedIterator ofLease = new BoundedIterator(db, Family.ATTACHED, readOptions, end)) {
            RocksIterator keys = ofLease.get();
            for (keys.seek(LeaseRecords.encodeAttachment(id, from)); db.isIteratorValid(keys); keys.next()) {
                if (!visitor.test(LeaseRecords.decodeAttachedKey(keys.key()))) {
                    return;
                }
            }
        }
    }

    @Override
    public byte @Nullable [] first(long lease, byte[] from) {
        byte[][] found = {null};
        scanKeys(lease, from, key -> {
            found[0] = key;
            return false;
        });
        return found[0];
    }

    @Override
    public boolean allMatch(Predicate<byte[]> test) {
        try (RocksIterator keys = db.iterator(Family.ATTACHED, readOptions)) {
            for (keys.seekToFirst(); db.isIteratorValid(keys); keys.next()) {
                if (!test.test(LeaseRecords.decodeAttachedKey(keys.key()))) {
                    return false;
                }
            }
            return true;
        }
    }
}
