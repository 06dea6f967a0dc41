package io.fairlead.kv.wire;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/**
 * Appends protobuf fields to a growing array, in the canonical form: ascending fields, defaults left out, shortest
 * varints. What it writes is equal, byte for byte, to what generated code writes.
 *
 * <p><b>Threads:</b> one at a time.
 *
 * <p><b>Memory:</b> one that is told how much it may hold gives all of it up when it would have to hold more, and takes
 * nothing from there on: nobody needs half of a message.
 */
public final class ProtoWriter {
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    /** The longest array that there can be. */
    private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

    private static final int KEPT_BYTES = 1 << 20;
    private static final byte[] NOTHING = {};

    private byte[] buffer;
    private int size;
    private int maxBytes;
    private boolean overflowed;

    /** Starts empty. */
    public ProtoWriter(int capacity) {
        this(capacity, MAX_BYTES);
    }

    /** Starts empty, and holds no more than {@code maxBytes}. */
    public ProtoWriter(int capacity, int maxBytes) {
        buffer = new byte[capacity];
        this.maxBytes = maxBytes;
    }

    /** Tells if more was written than this may hold, so that nothing is left. */
    public boolean hasOverflowed() {
        return overflowed;
    }

    /** How much this may hold. */
    public int maxBytes() {
        return maxBytes;
    }

    /** Bytes written so far. */
    public int size() {
        return size;
    }

    /** The bytes written so far are the first {@link #size} of this array, until the next write. */
    public byte[] array() {
        return buffer;
    }

    /** Forgets everything, and keeps the array unless it has become huge. From here on it holds up to {@code newMaxBytes}. */
    public void clear(int newMaxBytes) {
        if (buffer.length > KEPT_BYTES) {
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

    /** What was written, without a copy if it is as long as was foreseen. Nothing is written behind this. */
    public byte[] finish() {
        return size == buffer.length ? buffer : toByteArray();
    }

    /** Makes room for so many more bytes: if it was empty and they are all, {@link #finish} needs no copy. */
    public void reserve(int more) {
        if ((long) size + more <= maxBytes) {
            ensure(more);
        }
    }

    /** Writes an integer field, unless it is 0. */
    public void int64(int field, long value) {
        if (value != 0 && (hasRoomForNumber() || ensure(int64Size(field, value)))) {
            tag(field, VARINT);
            varint(value);
        }
    }

    /** Writes a boolean field, unless it is false. */
    public void bool(int field, boolean value) {
        int64(field, value ? 1 : 0);
    }

    /** Writes a bytes field, unless it is empty. */
    public void bytes(int field, byte[] source, int offset, int length) {
        if (length != 0) {
            message(field, source, offset, length);
        }
    }

    /** Writes a bytes field, unless it is empty. */
    public void bytes(int field, byte[] source) {
        bytes(field, source, 0, source.length);
    }

    /** Writes a bytes field, unless it is empty. */
    public void bytes(int field, ByteString source) {
        if (!source.isEmpty()) {
            header(field, source.size());
            if (ensure(source.size())) {
                source.copyTo(buffer, size);
                size += source.size();
            }
        }
    }

    /** Writes an embedded message, also an empty one. */
    public void message(int field, byte[] source, int offset, int length) {
        header(field, length);
        raw(source, offset, length);
    }

    /** Writes the start of an embedded message whose {@code length} bytes follow with {@link #raw}. */
    public void header(int field, int length) {
        if (hasRoomForNumber() || ensure(messageSize(field, length) - length)) {
            tag(field, LENGTH_DELIMITED);
            varint(length);
        }
    }

    /** Writes bytes as they are. */
    public void raw(byte[] source, int offset, int length) {
        if (ensure(length)) {
            System.arraycopy(source, offset, buffer, size, length);
            size += length;
        }
    }

    /** Writes all that another one has written; what it could not hold, this cannot either. */
    public void raw(ProtoWriter other) {
        if (other.overflowed) {
            overflow();
        } else {
            raw(other.buffer, 0, other.size);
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

    private void tag(int field, int wireType) {
        varint((long) field << 3 | wireType);
    }

    private void varint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
    }

    /** For any tag and number, so that nobody has to count their bytes. */
    private boolean hasRoomForNumber() {
        return buffer.length - size >= 15;
    }

    private boolean ensure(int more) {
        return more <= buffer.length - size || grow(more);
    }

    private boolean grow(int more) {
        if (overflowed || (long) size + more > maxBytes) {
            overflow();
            return false;
        }
        long room = Math.min(maxBytes, buffer.length + (buffer.length >> 1));
        buffer = Arrays.copyOf(buffer, (int) Math.max(size + more, room));
        return true;
    }

    /** Says that what there would be to write is more than this may hold. */
    public void overflow() {
        overflowed = true;
        size = 0;
        buffer = NOTHING;
    }
}
