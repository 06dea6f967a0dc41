package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Hashes all changes up to a revision, exactly as etcd's HashKV does: a CRC32C of the bucket name and of each change's
 * key and value. Compacted changes are excluded even if they are still on disk, so all members get the same hash.
 *
 * <p><b>Threads:</b> one at a time. Hashing reads the whole history.
 */
public final class StoreHash {
    private static final byte[] BUCKET = "key".getBytes(StandardCharsets.US_ASCII);

    private final KvDatabase db;
    private final ReadOptions readOptions;
    private final long revision;
    private final long compacted;
    private final boolean hasLiveKeys;
    private final ViewReader keys;
    private final BooleanSupplier isCanceled;

    private StoreHash(View view, long revision, BooleanSupplier isCanceled) {
        this.isCanceled = isCanceled;
        this.revision = revision;
        db = view.database();
        readOptions = view.readOptions();
        compacted = view.state().compactedRevision();
        keys = new ViewReader(view);
        hasLiveKeys = keys.count(KeyRange.all(), revision) > 0;
    }

    /** Returns the HashKV checksum at a revision, which must be readable. */
    public static int hashKv(View view, long revision) {
        return new StoreHash(view, revision, () -> false).computeHash();
    }

    private int computeHash() {
        CRC32C hash = new CRC32C();
        hash.update(BUCKET);
        StoredVersion change = new StoredVersion();
        try (RocksIterator changes = db.iterator(Family.REV, readOptions)) {
            for (changes.seekToFirst(); db.isIteratorValid(changes) && !isCanceled.getAsBoolean(); changes.next()) {
                byte[] key = changes.key();
                long main = Records.getLong(key, 0);
                if (main > revision) {
                    break;
                }
                byte[] value = changes.value();
                int length = value.length - Records.TRAILER_BYTES;
                if (main <= compacted) {
                    change.parseFrom(value, 0, length, 0, false);
                    if (!isIncludedInHash(key, main, change.key())) {
                        continue;
                    }
                }
                hash.update(key);
                hash.update(value, 0, length);
            }
        }
        return (int) hash.getValue();
    }

    /**
     * Returns whether to hash a change at or before the compacted revision. It is hashed if its version is live at the
     * hashed revision. If no key is live there, etcd hashes all versions that survived the compaction.
     */
    private boolean isIncludedInHash(byte[] changeKey, long main, byte[] key) {
        if (changeKey.length == Records.TOMBSTONE_KEY_BYTES) {
            return false;
        }
        return keys.wasCurrentVersionAt(
                key, main, (int) Records.getLong(changeKey, 9), hasLiveKeys ? revision : compacted);
    }

    /**
     * Hashes all state that must be equal on members that have applied the same entries.
     *
     * @param tables adds the unversioned tables to the checksum
     */
    public static long hash(View view, Consumer<Checksum> tables) {
        return hash(view, tables, () -> false).orElseThrow();
    }

    /**
     * Computes {@link #hash(View, Consumer)} with support for cancellation.
     *
     * @return the hash, or empty if the call was canceled
     */
    public static OptionalLong hash(View view, Consumer<Checksum> tables, BooleanSupplier isCanceled) {
        CRC32C metadataHash = new CRC32C();
        metadataHash.update(view.state().toBytes(), 16, 16);
        tables.accept(metadataHash);
        long kv = new StoreHash(view, view.state().revision(), isCanceled).computeHash();
        return isCanceled.getAsBoolean() ? OptionalLong.empty() : OptionalLong.of(kv << 32 | metadataHash.getValue());
    }
}
