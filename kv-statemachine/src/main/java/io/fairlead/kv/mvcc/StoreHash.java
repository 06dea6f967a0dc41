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
    private final ReadOptions at;
    private final long revision;
    private final long compacted;
    private final boolean anythingLive;
    private final ViewReader keys;
    private final BooleanSupplier hasGivenUp;

    private StoreHash(View view, long revision, BooleanSupplier hasGivenUp) {
        this.hasGivenUp = hasGivenUp;
        this.revision = revision;
        db = view.database();
        at = view.readOptions();
        compacted = view.state().compactedRevision();
        keys = new ViewReader(view);
        anythingLive = keys.count(KeyRange.all(), revision) > 0;
    }

    /** Returns the HashKV checksum at a revision, which must be readable. */
    public static int hashKv(View view, long revision) {
        return new StoreHash(view, revision, () -> false).run();
    }

    private int run() {
        CRC32C hash = new CRC32C();
        hash.update(BUCKET);
        StoredVersion change = new StoredVersion();
        try (RocksIterator changes = db.iterator(Family.REV, at)) {
            for (changes.seekToFirst(); db.isValid(changes) && !hasGivenUp.getAsBoolean(); changes.next()) {
                byte[] key = changes.key();
                long main = Records.getLong(key, 0);
                if (main > revision) {
                    break;
                }
                byte[] value = changes.value();
                int length = value.length - Records.TRAILER_BYTES;
                if (main <= compacted) {
                    change.read(value, 0, length, 0, false);
                    if (!isKept(key, main, change.key())) {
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
    private boolean isKept(byte[] changeKey, long main, byte[] key) {
        if (changeKey.length == Records.TOMBSTONE_KEY_BYTES) {
            return false;
        }
        return keys.wasLive(key, main, (int) Records.getLong(changeKey, 9), anythingLive ? revision : compacted);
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
    public static OptionalLong hash(View view, Consumer<Checksum> tables, BooleanSupplier hasGivenUp) {
        CRC32C rest = new CRC32C();
        rest.update(view.state().toBytes(), 16, 16);
        tables.accept(rest);
        long kv = new StoreHash(view, view.state().revision(), hasGivenUp).run();
        return hasGivenUp.getAsBoolean() ? OptionalLong.empty() : OptionalLong.of(kv << 32 | rest.getValue());
    }
}
