package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key, including changes that are not written to RocksDB yet.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
final class PendingVersion {
    private static final byte[] NOTHING = {};

    final KeyMetadataCache.KeyHash keyHash;
    final boolean inDatabase;
    long create;
    long mod;
    long version;
    int sub;
    long lease;
    private boolean live;
    private byte @Nullable [] keyValue;
    private int valueLength;

    /** Creates the state of a key that does not exist in the database. */
    PendingVersion(KeyMetadataCache.KeyHash keyHash) {
        this.keyHash = keyHash;
        inDatabase = false;
    }

    /** Creates the state of an existing key from its version in RocksDB. */
    PendingVersion(KeyMetadataCache.KeyHash keyHash, long create, long mod, long version, int sub, long lease) {
        this.keyHash = keyHash;
        this.create = create;
        this.mod = mod;
        this.version = version;
        this.sub = sub;
        this.lease = lease;
        inDatabase = true;
        live = true;
    }

    boolean isLive() {
        return live;
    }

    void set(
            byte[] bytes,
            long createRevision,
            long main,
            int subRevision,
            long newVersion,
            int newValueLength,
            long newLease) {
        keyValue = bytes;
        valueLength = newValueLength;
        create = createRevision;
        mod = main;
        sub = subRevision;
        version = newVersion;
        lease = newLease;
        live = true;
    }

    void delete() {
        live = false;
        lease = 0;
        keyValue = null;
    }

    /** Returns the serialized key-value, or an empty array if the key is deleted. */
    byte[] serializedKeyValue() {
        return keyValue == null ? NOTHING : keyValue;
    }

    boolean readInto(StoredVersion target) {
        byte[] bytes = keyValue;
        if (bytes == null) {
            return false;
        }
        target.parseFrom(bytes, 0, bytes.length, sub, false);
        return true;
    }

    void writeTo(BatchBuffer batch, byte[] key) {
        byte[] bytes = keyValue;
        if (bytes == null) {
            if (inDatabase) {
                batch.delete(Family.KEY, key, key.length);
            }
            return;
        }
        byte[] header = new byte[Records.LATEST_HEADER_BYTES];
        Records.putInt(header, 0, sub);
        if (valueLength > Records.MAX_INLINE_VALUE_BYTES) {
            header[4] = Records.VALUE_ELSEWHERE;
            bytes = Records.encodeKeyValue(key, create, mod, version, ByteString.EMPTY, lease);
        }
        batch.beginPut(Family.KEY, key, key.length, header.length + bytes.length);
        batch.appendValueBytes(header, 0, header.length);
        batch.appendValueBytes(bytes, 0, bytes.length);
    }
}
