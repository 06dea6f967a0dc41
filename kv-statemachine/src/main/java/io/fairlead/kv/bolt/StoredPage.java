package io.fairlead.kv.bolt;

import java.io.IOException;

/**
 * A branch or leaf page read from a bbolt file, with its overflow pages. Offsets and lengths are validated before they
 * are used.
 */
final class StoredPage {
    /** The size of a page header plus the largest possible element table. Data past this size is read on demand. */
    static final int MAX_HEAD_BYTES = BoltFormat.HEADER_BYTES + 0xFFFF * BoltFormat.ELEMENT_BYTES;

    /** Limits the allocation that a corrupt length can cause. etcd accepts only much smaller values. */
    private static final int MAX_VALUE_BYTES = 64 << 20;

    private final Source source;
    private final String name;
    private final byte[] head;
    private final long bytes;

    /** Provides the bytes of a page on demand. */
    interface Source {
        /** Reads {@code length} bytes at an offset within the page. */
        byte[] visitBucket(long offset, int length) throws IOException;

        /** Creates the exception that reports a corrupt page. */
        CorruptFileException corruptionError(String problem);
    }

    /**
     * Wraps a page and validates its header.
     *
     * @param name identifies the page in error messages
     * @param head the start of the page, including all elements
     * @param bytes the size of the page, including overflow pages
     */
    StoredPage(Source source, String name, byte[] head, long bytes) throws CorruptFileException {
        this.source = source;
        this.name = name;
        this.head = head;
        this.bytes = bytes;
        int type = BoltFormat.getShort(head, 8);
        if (type != BoltFormat.BRANCH && type != BoltFormat.LEAF) {
            throw corruptionError("is neither a branch page nor a leaf page: its flags are " + type);
        }
        if (elementOffset(elementCount()) > bytes) {
            throw corruptionError("has " + bytes + " bytes, too few for " + elementCount() + " elements");
        }
    }

    CorruptFileException corruptionError(String problem) {
        return source.corruptionError(name + " " + problem);
    }

    boolean isLeaf() {
        return BoltFormat.getShort(head, 8) == BoltFormat.LEAF;
    }

    int elementCount() {
        return BoltFormat.getShort(head, 10);
    }

    private static int elementOffset(int number) {
        return BoltFormat.HEADER_BYTES + number * BoltFormat.ELEMENT_BYTES;
    }

    /** Returns the ID of the child page that a branch element points to. */
    long childPageId(int number) {
        return BoltFormat.getLong(head, elementOffset(number) + 8);
    }

    /** Whether the value of a leaf's element is a bucket. */
    boolean isBucket(int number) {
        return (BoltFormat.getInt(head, elementOffset(number)) & BoltFormat.IS_BUCKET) != 0;
    }

    byte[] key(int number) throws IOException {
        int element = elementOffset(number);
        int fields = isLeaf() ? element + 4 : element;
        return read(
                number,
                "key",
                keyOffset(element, fields),
                BoltFormat.getInt(head, fields + 4),
                BoltFormat.MAX_KEY_BYTES);
    }

    byte[] value(int number) throws IOException {
        int element = elementOffset(number);
        long valueOffset =
                keyOffset(element, element + 4) + Integer.toUnsignedLong(BoltFormat.getInt(head, element + 8));
        return read(number, "value", valueOffset, BoltFormat.getInt(head, element + 12), MAX_VALUE_BYTES);
    }

    private long keyOffset(int element, int fields) {
        return element + Integer.toUnsignedLong(BoltFormat.getInt(head, fields));
    }

    private byte[] read(int number, String fieldName, long offset, int unsignedLength, int maxLength)
            throws IOException {
        long length = Integer.toUnsignedLong(unsignedLength);
        if (length > maxLength) {
            throw corruptionError("has a " + fieldName + " of " + length + " bytes; the limit is " + maxLength);
        }
        if (offset < elementOffset(elementCount()) || offset + length > bytes) {
            throw corruptionError(
                    "has " + bytes + " bytes, but the " + fieldName + " of element " + number + " is at offset "
                            + offset
                            + " with length " + length);
        }
        return source.visitBucket(offset, (int) length);
    }
}
