package io.fairlead.kv.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Builds one bbolt page. Contents that exceed the page size continue on overflow pages. */
final class PageBuffer {
    private static final byte[] PADDING = new byte[BoltFormat.PAGE_BYTES];
    private static final int KEPT_BYTES = 64 << 10;

    private final int type;
    private byte[] elements = new byte[BoltFormat.HEADER_BYTES + 64 * BoltFormat.ELEMENT_BYTES];
    private byte[] data = new byte[BoltFormat.PAGE_BYTES];
    private int count;
    private int dataBytes;

    /** Creates an empty page of the given type, such as leaf or branch. */
    PageBuffer(int type) {
        this.type = type;
    }

    int count() {
        return count;
    }

    /** Returns whether additional elements, with {@code bytes} of keys and values, fit without an overflow page. */
    boolean hasCapacity(int extraElements, long bytes) {
        return BoltFormat.HEADER_BYTES + (long) (count + extraElements) * BoltFormat.ELEMENT_BYTES + dataBytes + bytes
                <= BoltFormat.PAGE_BYTES;
    }

    /** Adds an element to a leaf. */
    void add(int flags, byte[] key, byte[] value, int valueLength) {
        int element = allocateElement();
        BoltFormat.putInt(elements, element, flags);
        BoltFormat.putInt(elements, element + 4, dataBytes);
        BoltFormat.putInt(elements, element + 8, key.length);
        BoltFormat.putInt(elements, element + 12, valueLength);
        append(key, key.length);
        append(value, valueLength);
    }

    /** Adds a page to a branch. */
    void add(byte[] firstKey, long child) {
        int element = allocateElement();
        BoltFormat.putInt(elements, element, dataBytes);
        BoltFormat.putInt(elements, element + 4, firstKey.length);
        BoltFormat.putLong(elements, element + 8, child);
        append(firstKey, firstKey.length);
    }

    private int allocateElement() {
        int element = elementOffset(count);
        count++;
        if (elementOffset(count) > elements.length) {
            elements = Arrays.copyOf(elements, elements.length * 2);
        }
        return element;
    }

    private void append(byte[] bytes, int length) {
        if (length > data.length - dataBytes) {
            data = Arrays.copyOf(data, Math.max(Math.addExact(dataBytes, length), data.length * 2));
        }
        System.arraycopy(bytes, 0, data, dataBytes, length);
        dataBytes += length;
    }

    /**
     * Writes the page and clears this buffer.
     *
     * @return the number of pages written, including overflow pages
     */
    long writeTo(OutputStream out, long id) throws IOException {
        int head = elementOffset(count);
        long pages = ((long) head + dataBytes + BoltFormat.PAGE_BYTES - 1) / BoltFormat.PAGE_BYTES;
        BoltFormat.putHeader(elements, id, type, count, (int) (pages - 1));
        int position = type == BoltFormat.LEAF ? 4 : 0;
        // Keys and values follow the last element. Make each offset relative to its own element, as bbolt requires.
        for (int i = 0; i < count; i++) {
            int field = elementOffset(i) + position;
            BoltFormat.putInt(elements, field, BoltFormat.getInt(elements, field) + head - elementOffset(i));
        }
        out.write(elements, 0, head);
        out.write(data, 0, dataBytes);
        out.write(PADDING, 0, (int) (pages * BoltFormat.PAGE_BYTES - head - dataBytes));
        count = 0;
        dataBytes = 0;
        if (data.length > KEPT_BYTES) {
            data = new byte[BoltFormat.PAGE_BYTES];
        }
        return pages;
    }

    private static int elementOffset(int number) {
        return BoltFormat.HEADER_BYTES + number * BoltFormat.ELEMENT_BYTES;
    }
}
