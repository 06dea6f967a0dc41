package io.fairlead.kv.table;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Lease;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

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

    /** Precedes the hashes of the lease's holders, if it has any. This byte cannot occur in the owner's UTF-8. */
    private static final byte HOLDERS_MARK = (byte) 0xFF;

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

    static byte[] encodeValue(Lease lease, List<ByteString> holders) {
        byte[] owner = lease.owner().getBytes(StandardCharsets.UTF_8);
        int holderBytes = holders.isEmpty() ? 0 : 1 + holders.size() * LeaseTable.HOLDER_BYTES;
        ByteBuffer value = ByteBuffer.allocate(TIMES_BYTES + owner.length + holderBytes)
                .putLong(lease.grantedSeconds())
                .putLong(lease.checkpointSeconds())
                .put(owner);
        if (!holders.isEmpty()) {
            value.put(HOLDERS_MARK);
            holders.forEach(holder -> holder.copyTo(value));
        }
        return value.array();
    }

    static Lease decodeLease(long id, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        String owner = new String(value, TIMES_BYTES, endOfOwner(value) - TIMES_BYTES, StandardCharsets.UTF_8);
        return new Lease(id, in.getLong(), in.getLong(), owner);
    }

    static List<ByteString> decodeHolders(byte[] value) {
        List<ByteString> holders = new ArrayList<>();
        for (int at = endOfOwner(value) + 1; at < value.length; at += LeaseTable.HOLDER_BYTES) {
            holders.add(ByteString.copyFrom(value, at, LeaseTable.HOLDER_BYTES));
        }
        return holders;
    }

    private static int endOfOwner(byte[] value) {
        int end = TIMES_BYTES;
        while (end < value.length && value[end] != HOLDERS_MARK) {
            end++;
        }
        return end;
    }
}
