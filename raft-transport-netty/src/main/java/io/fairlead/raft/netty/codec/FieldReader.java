package io.fairlead.raft.netty.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Parses one protobuf message from a range of an array, according to a {@link Shape}. It stores the value of each
 * numeric field, and the offset and length of each bytes field. Unknown fields are skipped, and absent fields read as
 * 0.
 */
final class FieldReader {
    /** The expected wire type of each known field of a message. */
    static final class Shape {
        private final int[] wireTypes;

        /** Creates a schema from the wire types of fields 1, 2 and so on. */
        Shape(int... wireTypes) {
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
    int read(byte[] array, int from, int to, Shape shape) {
        this.array = array;
        this.from = from;
        this.position = from;
        this.limit = to;
        int known = shape.wireTypes.length;
        Arrays.fill(values, 0, known + 1, 0);
        int lastBytes = 0;
        while (position < limit) {
            long tag = varint();
            int wireType = (int) (tag & 7);
            long field = tag >>> 3;
            if (field == 0 || tag >>> 32 != 0) {
                throw new MalformedFrameException("field tag " + tag + " is invalid");
            }
            int slot = field <= known ? (int) field : 0;
            if (slot != 0 && wireType != shape.wireTypes[slot - 1]) {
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
            case BackwardWriter.VARINT -> values[slot] = varint();
            case BackwardWriter.FIXED64 -> {
                advance(Long.BYTES);
                values[slot] = (long) LONG.get(array, position - Long.BYTES);
            }
            case BackwardWriter.FIXED32 -> {
                advance(Integer.BYTES);
                values[slot] = (int) INT.get(array, position - Integer.BYTES);
            }
            case BackwardWriter.BYTES -> {
                long length = varint();
                starts[slot] = position;
                advance(length);
                values[slot] = length;
            }
            default -> throw new MalformedFrameException("wire type " + wireType + " is invalid");
        }
    }

    /** Returns the value of a numeric field. */
    long number(int field) {
        return values[field];
    }

    /** Returns the value of a zigzag-encoded field. */
    long zigzag(int field) {
        return (values[field] >>> 1) ^ -(values[field] & 1);
    }

    boolean bool(int field) {
        return values[field] != 0;
    }

    /** Returns the value of a field that must be a non-negative {@code int}. */
    int count(int field) {
        long value = values[field];
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new MalformedFrameException("field " + field + " is " + value + ", must be a positive int");
        }
        return (int) value;
    }

    /** Returns the offset of a bytes field. The result is undefined if the field's {@link #length} is 0. */
    int start(int field) {
        return starts[field];
    }

    /** Returns the length of a bytes field. */
    int length(int field) {
        return (int) values[field];
    }

    private void advance(long bytes) {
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
    int[] repeated(int field, int most) {
        int[] places = new int[16];
        int used = 0;
        position = from;
        while (position < limit) {
            long tag = varint();
            readValue(0, (int) (tag & 7));
            if (tag >>> 3 == field) {
                if (used == 2 * most) {
                    throw new MalformedFrameException("field " + field + " occurs more than " + most + " times");
                }
                places = used == places.length ? Arrays.copyOf(places, 2 * used) : places;
                places[used++] = starts[0];
                places[used++] = (int) values[0];
            }
        }
        return Arrays.copyOf(places, used);
    }

    private long varint() {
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
    long[] packed(int field) {
        int from = starts[field];
        int to = from + length(field);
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
            numbers[i] = varint();
        }
        return numbers;
    }
}
