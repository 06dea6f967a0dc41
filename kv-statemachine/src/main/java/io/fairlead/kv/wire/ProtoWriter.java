package io.fairlead.kv.wire;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/**
 * Appends protobuf fields to a growing array, omitting default values and using the shortest varints. If fields are
 * written in ascending order, the output is identical to that of generated code.
 *
 * <p><b>Threads:</b> one at a time.
 *
 * <p><b>Memory:</b> a writer that exceeds its size limit discards its contents and ignores further writes, because a
 * partial message is useless.
 */
public final class ProtoWriter {
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    /** The maximum size of a Java array. */
    private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

    private static final int MAX_RETAINED_BYTES = 1 << 20;
    private static final byte[] NOTHING = {};

    private byte[] buffer;
    private int size;
    private int maxBytes;
    private boolean overflowed;

    /** Creates a writer with an initial capacity and no size limit. */
    public ProtoWriter(int capacity) {
        this(capacity, MAX_BYTES);
    }

    /** Creates a writer that overflows if it would have to grow beyond {@code maxBytes}. */
    public ProtoWriter(int capacity, int maxBytes) {
        buffer = new byte[capacity];
        this.maxBytes = maxBytes;
    }

    /** Returns whether the size limit was exceeded, in which case the contents were discarded. */
    public boolean hasOverflowed() {
        return overflowed;
    }

    public int maxBytes() {
        return maxBytes;
    }

    /** Bytes written so far. */
    public int size() {
        return size;
    }

    /** Empties the writer and sets a new size limit. The buffer is reused unless it has grown very large. */
    public void clear(int newMaxBytes) {
        if (buffer.length > MAX_RETAINED_BYTES) {
            buffer = NOTHING;
        }
        size = 0;
        maxBytes = newMaxBytes;
        overflowed = false;
    }

    /** A copy of what was written. */
    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /** Returns the output, without a copy if it fills the buffer exactly. The writer must not be used afterwards. */
    public byte[] finish() {
        return size == buffer.length ? buffer : toByteArray();
    }

    /**
     * Reserves capacity for additional bytes. Reserving the exact size in an empty writer lets {@link #finish} avoid a
     * copy.
     */
    public void reserve(int more) {
        if ((long) size + more <= maxBytes) {
            ensureCapacity(more);
        }
    }

    /** Writes an integer field, unless it is 0. */
    public void writeInt64(int field, long value) {
        if (value != 0 && (hasCapacityForVarint() || ensureCapacity(int64Size(field, value)))) {
            writeTag(field, VARINT);
            writeVarint(value);
        }
    }

    /** Writes a boolean field, unless it is false. */
    public void writeBool(int field, boolean value) {
        writeInt64(field, value ? 1 : 0);
    }

    /** Writes a bytes field, unless it is empty. */
    public void writeBytes(int field, byte[] source, int offset, int length) {
        if (length != 0) {
            writeMessage(field, source, offset, length);
        }
    }

    /** Writes a bytes field, unless it is empty. */
    public void writeBytes(int field, byte[] source) {
        writeBytes(field, source, 0, source.length);
    }

    /** Writes a bytes field, unless it is empty. */
    public void writeBytes(int field, ByteString source) {
        if (!source.isEmpty()) {
            writeMessageHeader(field, source.size());
            if (ensureCapacity(source.size())) {
                source.copyTo(buffer, size);
                size += source.size();
            }
        }
    }

    /** Writes an embedded message, even if it is empty. */
    public void writeMessage(int field, byte[] source, int offset, int length) {
        writeMessageHeader(field, length);
        writeRaw(source, offset, length);
    }

    /** Writes the start of an embedded message whose {@code length} bytes follow with {@link #writeRaw}. */
    public void writeMessageHeader(int field, int length) {
        if (hasCapacityForVarint() || ensureCapacity(messageSize(field, length) - length)) {
            writeTag(field, LENGTH_DELIMITED);
            writeVarint(length);
        }
    }

    /** Appends bytes without a tag or length. */
    public void writeRaw(byte[] source, int offset, int length) {
        if (ensureCapacity(length)) {
            System.arraycopy(source, offset, buffer, size, length);
            size += length;
        }
    }

    /** Appends the output of another writer. If that writer has overflowed, this one overflows too. */
    public void writeRaw(ProtoWriter other) {
        if (other.overflowed) {
            markOverflowed();
        } else {
            writeRaw(other.buffer, 0, other.size);
        }
    }

    /** How many bytes an integer field takes. */
    public static int int64Size(int field, long value) {
        return value == 0 ? 0 : varintSize((long) field << 3) + varintSize(value);
    }

    /** How many bytes a bytes field takes. */
    public static int bytesSize(int field, int length) {
        return length == 0 ? 0 : varintSize((long) field << 3) + varintSize(length) + length;
    }

    /** How many bytes an embedded message takes. */
    public static int messageSize(int field, int length) {
        return varintSize((long) field << 3) + varintSize(length) + length;
    }

    private static int varintSize(long value) {
        return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    private void writeTag(int field, int wireType) {
        writeVarint((long) field << 3 | wireType);
    }

    private void writeVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
    }

    /** Returns whether the largest possible tag and varint fit, so that their exact size need not be computed. */
    private boolean hasCapacityForVarint() {
        return buffer.length - size >= 15;
    }

    private boolean ensureCapacity(int more) {
        return more <= buffer.length - size || grow(more);
    }

    private boolean grow(int more) {
        if (overflowed || (long) size + more > maxBytes) {
            markOverflowed();
            return false;
        }
        long newCapacity = Math.min(maxBytes, buffer.length + (buffer.length >> 1));
        buffer = Arrays.copyOf(buffer, (int) Math.max(size + more, newCapacity));
        return true;
    }

    /** Marks the output as too large, and discards it. */
    public void markOverflowed() {
        overflowed = true;
        size = 0;
        buffer = NOTHING;
    }
}
