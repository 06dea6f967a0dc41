package io.fairlead.raft.netty.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Parses one protobuf message from a range of an array, according to a {@link Schema}. It stores the value of each
 * numeric field, and the offset and length of each bytes field. Unknown fields are skipped, and absent fields read as
 * 0.
 */
final class FieldReader {
    /** The expected wire type of each known field of a message. */
    static final class Schema {
        private final int[] wireTypes;

        /** Creates a schema from the wire types of fields 1, 2 and so on. */
        Schema(int... wireTypes) {
            this.wireTypes = wireTypes;
        }
    }

    private static final int MAX_FIELDS = 24;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long[] values = new long[MAX_FIELDS + 1];
    private final int[] starts = new int[MAX_FIELDS + 1];
    private byte[] array = new byte[0];
    private int from;
    private int position;
    private int limit;

    /**
     * Reads all fields between {@code from} and {@code to}.
     *
     * @return the number of the last known bytes field that was read, or 0 if there was none
     * @throws MalformedFrameException if the bytes are not valid protobuf, or a field has an unexpected wire type
     */
    int parseFields(byte[] array, int from, int to, Schema schema) {
        this.array = array;
        this.from = from;
        this.position = from;
        this.limit = to;
        int known = schema.wireTypes.length;
        Arrays.fill(values, 0, known + 1, 0);
        int lastBytes = 0;
        while (position < limit) {
            long tag = readVarint();
            int wireType = (int) (tag & 7);
            long field = tag >>> 3;
            if (field == 0 || tag >>> 32 != 0) {
                throw new MalformedFrameException("field tag " + tag + " is invalid");
            }
            int slot = field <= known ? (int) field : 0;
            if (slot != 0 && wireType != schema.wireTypes[slot - 1]) {
                throw new MalformedFrameException("field " + field + " has wire type " + wireType);
            }
            if (wireType == BackwardWriter.BYTES && slot != 0) {
                lastBytes = slot;
            }
            readValue(slot, wireType);
        }
        return lastBytes;
    }

    private void readValue(int slot, int wireType) {
        switch (wireType) {
            case BackwardWriter.VARINT -> values[slot] = readVarint();
            case BackwardWriter.FIXED64 -> {
                skipBytes(Long.BYTES);
                values[slot] = (long) LONG.get(array, position - Long.BYTES);
            }
            case BackwardWriter.FIXED32 -> {
                skipBytes(Integer.BYTES);
                values[slot] = (int) INT.get(array, position - Integer.BYTES);
            }
            case BackwardWriter.BYTES -> {
                long length = readVarint();
                starts[slot] = position;
                skipBytes(length);
                values[slot] = length;
            }
            default -> throw new MalformedFrameException("wire type " + wireType + " is invalid");
        }
    }

    /** Returns the value of a numeric field. */
    long getLong(int field) {
        return values[field];
    }

    /** Returns the value of a zigzag-encoded field. */
    long getZigzagDecodedLong(int field) {
        return (values[field] >>> 1) ^ -(values[field] & 1);
    }

    boolean getBool(int field) {
        return values[field] != 0;
    }

    /** Returns the value of a field that must be a non-negative {@code int}. */
    int getNonNegativeInt(int field) {
        long value = values[field];
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new MalformedFrameException("field " + field + " is " + value + ", must be a positive int");
        }
        return (int) value;
    }

    /** Returns the offset of a bytes field. The result is undefined if the field's {@link #fieldLength} is 0. */
    int fieldOffset(int field) {
        return starts[field];
    }

    /** Returns the length of a bytes field. */
    int fieldLength(int field) {
        return (int) values[field];
    }

    private void skipBytes(long bytes) {
        if (bytes < 0 || bytes > limit - position) {
            throw new MalformedFrameException("a field of " + bytes + " bytes is truncated");
        }
        position += (int) bytes;
    }

    /**
     * Returns an offset and a length for each occurrence of a repeated bytes field in the last message read.
     *
     * @throws MalformedFrameException if there are more than {@code maxCount} occurrences
     */
    int[] readRepeatedFieldRanges(int field, int maxCount) {
        int[] ranges = new int[16];
        int used = 0;
        position = from;
        while (position < limit) {
            long tag = readVarint();
            readValue(0, (int) (tag & 7));
            if (tag >>> 3 == field) {
                if (used == 2 * maxCount) {
                    throw new MalformedFrameException("field " + field + " occurs more than " + maxCount + " times");
                }
                ranges = used == ranges.length ? Arrays.copyOf(ranges, 2 * used) : ranges;
                ranges[used++] = starts[0];
                ranges[used++] = (int) values[0];
            }
        }
        return Arrays.copyOf(ranges, used);
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (position == limit) {
                throw new MalformedFrameException("a varint is truncated");
            }
            byte next = array[position++];
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedFrameException("a varint is longer than 10 bytes");
    }

    /** Reads a packed repeated field of varints. */
    long[] readPackedVarints(int field) {
        int from = starts[field];
        int to = from + fieldLength(field);
        int count = 0;
        for (int i = from; i < to; i++) {
            count += array[i] >= 0 ? 1 : 0;
        }
        if (to > from && array[to - 1] < 0) {
            throw new MalformedFrameException("a varint is truncated");
        }
        long[] numbers = new long[count];
        position = from;
        limit = to;
        for (int i = 0; i < count; i++) {
            numbers[i] = readVarint();
        }
        return numbers;
    }
}
