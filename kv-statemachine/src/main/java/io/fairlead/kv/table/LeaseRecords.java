package io.fairlead.kv.table;

import io.fairlead.kv.Lease;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes lease records. A lease ID is stored big-endian with its sign bit flipped, so that records sort in ID order.
 */
final class LeaseRecords {
    static final int ID_BYTES = 8;

    /**
     * A lease record starts with the granted and the checkpointed TTL in seconds, 8 bytes each. The owner's name
     * follows.
     */
    static final int TIMES_BYTES = 16;

    private LeaseRecords() {}

    static byte[] encodeKey(long id) {
        return ByteBuffer.allocate(ID_BYTES).putLong(id ^ Long.MIN_VALUE).array();
    }

    static byte[] encodeAttachment(long id, byte[] key) {
        return ByteBuffer.allocate(ID_BYTES + key.length)
                .putLong(id ^ Long.MIN_VALUE)
                .put(key)
                .array();
    }

    static long decodeId(byte[] record) {
        return ByteBuffer.wrap(record).getLong() ^ Long.MIN_VALUE;
    }

    static byte[] decodeAttachedKey(byte[] record) {
        return Arrays.copyOfRange(record, ID_BYTES, record.length);
    }

    static byte[] encodeValue(Lease lease) {
        byte[] owner = lease.owner().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(TIMES_BYTES + owner.length)
                .putLong(lease.grantedSeconds())
                .putLong(lease.checkpointSeconds())
                .put(owner)
                .array();
    }

    static Lease decodeLease(long id, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        String owner = new String(value, TIMES_BYTES, value.length - TIMES_BYTES, StandardCharsets.UTF_8);
        return new Lease(id, in.getLong(), in.getLong(), owner);
    }
}
