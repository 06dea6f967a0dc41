package io.fairlead.kv.table;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Lease;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.internal.StoredLease.Mode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes lease records. A lease ID is stored big-endian with its sign bit flipped, so that records sort in ID order.
 *
 * <p>With sizes in bytes, a record has the granted TTL in seconds (8) with its highest bit set, the deadline on the
 * lease clock in milliseconds (8), the epoch (8), the mode (1: fixed, new or open, from 0), and the owner's name.
 * Without that bit, the remaining TTL in seconds at clock reading 0 (8) replaces deadline, epoch and mode. If API
 * tokens hold the lease, {@code FF} and their hashes (32 each) follow.
 */
final class LeaseRecords {
    static final int ID_BYTES = 8;

    /** A record starts with the granted and the checkpointed TTL in seconds, 8 bytes each. The owner's name follows. */
    private static final int CHECKPOINTED_BYTES = 16;

    /**
     * A record on the lease clock has this bit set in its granted TTL. The deadline (8 bytes), the epoch (8) and the
     * mode (1) take the place of the checkpoint.
     */
    private static final long ON_CLOCK = Long.MIN_VALUE;

    private static final int ON_CLOCK_BYTES = 25;

    /** A mode is stored as its position in this list. */
    private static final List<Mode> MODES = List.of(Mode.FIXED, Mode.NEW, Mode.OPEN);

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

    static byte[] encodeValue(StoredLease stored) {
        Lease lease = stored.lease();
        List<ByteString> holders = stored.holders();
        boolean isOnClock = stored.mode() != Mode.CHECKPOINTED;
        byte[] owner = lease.owner().getBytes(StandardCharsets.UTF_8);
        int holderBytes = holders.isEmpty() ? 0 : 1 + holders.size() * LeaseTable.HOLDER_BYTES;
        ByteBuffer value =
                ByteBuffer.allocate((isOnClock ? ON_CLOCK_BYTES : CHECKPOINTED_BYTES) + owner.length + holderBytes);
        if (isOnClock) {
            value.putLong(lease.grantedSeconds() | ON_CLOCK)
                    .putLong(stored.deadlineMillis())
                    .putLong(stored.epoch())
                    .put((byte) MODES.indexOf(stored.mode()));
        } else {
            value.putLong(lease.grantedSeconds()).putLong(lease.checkpointSeconds());
        }
        value.put(owner);
        if (!holders.isEmpty()) {
            value.put(HOLDERS_MARK);
            holders.forEach(holder -> holder.copyTo(value));
        }
        return value.array();
    }

    static StoredLease decodeValue(long id, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        long granted = in.getLong();
        boolean isOnClock = (granted & ON_CLOCK) != 0;
        int start = isOnClock ? ON_CLOCK_BYTES : CHECKPOINTED_BYTES;
        int end = start;
        while (end < value.length && value[end] != HOLDERS_MARK) {
            end++;
        }
        String owner = new String(value, start, end - start, StandardCharsets.UTF_8);
        List<ByteString> holders = new ArrayList<>();
        for (int at = end + 1; at < value.length; at += LeaseTable.HOLDER_BYTES) {
            holders.add(ByteString.copyFrom(value, at, LeaseTable.HOLDER_BYTES));
        }
        if (!isOnClock) {
            return StoredLease.checkpointed(new Lease(id, granted, in.getLong(), owner), holders);
        }
        long deadline = in.getLong();
        long epoch = in.getLong();
        return new StoredLease(
                new Lease(id, granted & ~ON_CLOCK, 0, owner), holders, MODES.get(in.get()), deadline, epoch);
    }
}
