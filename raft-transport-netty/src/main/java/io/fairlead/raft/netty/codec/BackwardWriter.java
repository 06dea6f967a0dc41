package io.fairlead.raft.netty.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Writes protobuf fields from the last byte to the first. A nested message is written before its length prefix, so no
 * separate pass is needed to compute sizes. Fields with default values are omitted, as in proto3.
 *
 * <p>Callers write fields in descending order of their numbers.
 */
final class BackwardWriter {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int BYTES = 2;
    static final int FIXED32 = 5;

    private static final int MAX_VARINT_BYTES = 10;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] array = new byte[512];
    private int position = array.length;

    /** Discards the written bytes. */
    void clear() {
        position = array.length;
    }

    /** Returns the backing array. The written bytes extend from {@link #position()} to its end. */
    byte[] array() {
        return array;
    }

    int position() {
        return position;
    }

    /** Returns the number of bytes written. */
    int length() {
        return array.length - position;
    }

    /** Writes an unsigned (or a never negative) number, unless it is 0. */
    void writeVarint(int field, long value) {
        if (value != 0) {
            writeRawVarint(value);
            writeTag(field, VARINT);
        }
    }

    /** Writes a number that may be negative in zigzag form, unless it is 0. */
    void writeZigzag(int field, long value) {
        writeVarint(field, (value << 1) ^ (value >> 63));
    }

    void writeBool(int field, boolean value) {
        writeVarint(field, value ? 1 : 0);
    }

    void writeFixed64(int field, long value) {
        if (value != 0) {
            ensureCapacity(Long.BYTES);
            position -= Long.BYTES;
            LONG.set(array, position, value);
            writeTag(field, FIXED64);
        }
    }

    void writeFixed32(int field, int value) {
        if (value != 0) {
            ensureCapacity(Integer.BYTES);
            position -= Integer.BYTES;
            INT.set(array, position, value);
            writeTag(field, FIXED32);
        }
    }

    void writeBytes(int field, byte[] value) {
        if (value.length > 0) {
            ensureCapacity(value.length);
            position -= value.length;
            System.arraycopy(value, 0, array, position, value.length);
            writeLengthAndTag(field, value.length);
        }
    }

    /**
     * Writes the tag and length of a bytes field. Its contents were either just written, or will be appended at the end
     * of the frame.
     */
    void writeLengthAndTag(int field, int length) {
        writeRawVarint(length);
        writeTag(field, BYTES);
    }

    void writeRawVarint(long value) {
        int size = (63 - Long.numberOfLeadingZeros(value | 1)) / 7 + 1;
        ensureCapacity(MAX_VARINT_BYTES);
        position -= size;
        int at = position;
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            array[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[at] = (byte) rest;
    }

    private void writeTag(int field, int wireType) {
        writeRawVarint((field << 3) | wireType);
    }

    private void ensureCapacity(int bytes) {
        if (position < bytes) {
            int length = length();
            byte[] larger = new byte[Math.max(array.length * 2, Math.addExact(length, bytes))];
            System.arraycopy(array, position, larger, larger.length - length, length);
            array = larger;
            position = larger.length - length;
        }
    }

    /** Returns a copy of the written bytes. */
    byte[] toByteArray() {
        return Arrays.copyOfRange(array, position, array.length);
    }
}
