package io.fairlead.kv.bolt;

import java.io.IOException;

/**
 * A branch or leaf page read from a bbolt file, with its overflow pages. Offsets and lengths are validated before they
 * are used.
 */
final class StoredPage {
    /** The size of a page header plus the largest possible element table. Data past this size is read on demand. */
    static final int MAX_HEAD_BYTES = Format.HEADER_BYTES + 0xFFFF * Format.ELEMENT_BYTES;

    /** Limits the allocation that a corrupt length can cause. etcd accepts only much smaller values. */
    private static final int MAX_VALUE_BYTES = 64 << 20;

    private final Source source;
    private final String name;
    private final byte[] head;
    private final long bytes;

    /** Provides the bytes of a page on demand. */
    interface Source {
        /** Reads {@code length} bytes at an offset within the page. */
        byte[] read(long offset, int length) throws IOException;

        /** Creates the exception that reports a corrupt page. */
        DamagedFileException damaged(String problem);
    }

    /**
     * Wraps a page and validates its header.
     *
     * @param name identifies the page in error messages
     * @param head the start of the page, including all elements
     * @param bytes the size of the page, including overflow pages
     */
    StoredPage(Source source, String name, byte[] head, long bytes) throws DamagedFileException {
        this.source = source;
        this.name = name;
        this.head = head;
        this.bytes = bytes;
        int type = Format.getShort(head, 8);
        if (type != Format.BRANCH && type != Format.LEAF) {
            throw damaged("is neither a branch page nor a leaf page: its flags are " + type);
        }
        if (elementAt(count()) > bytes) {
            throw damaged("has " + bytes + " bytes, too few for " + count() + " elements");
        }
    }

    DamagedFileException damaged(String problem) {
        return source.damaged(name + " " + problem);
    }

    boolean isLeaf() {
        return Format.getShort(head, 8) == Format.LEAF;
    }

    int count() {
        return Format.getShort(head, 10);
    }

    private static int elementAt(int number) {
        return Format.HEADER_BYTES + number * Format.ELEMENT_BYTES;
    }

    /** Returns the ID of the child page that a branch element points to. */
    long child(int number) {
        return Format.getLong(head, elementAt(number) + 8);
    }

    /** Whether the value of a leaf's element is a bucket. */
    boolean isBucket(int number) {
        return (Format.getInt(head, elementAt(number)) & Format.IS_BUCKET) != 0;
    }

    byte[] key(int number) throws IOException {
        int element = elementAt(number);
        int fields = isLeaf() ? element + 4 : element;
        return read(number, "key", keyAt(element, fields), Format.getInt(head, fields + 4), Format.MAX_KEY_BYTES);
    }

    byte[] value(int number) throws IOException {
        int element = elementAt(number);
        long behindKey = keyAt(element, element + 4) + Integer.toUnsignedLong(Format.getInt(head, element + 8));
        return read(number, "value", behindKey, Format.getInt(head, element + 12), MAX_VALUE_BYTES);
    }

    private long keyAt(int element, int fields) {
        return element + Integer.toUnsignedLong(Format.getInt(head, fields));
    }

    private byte[] read(int number, String what, long offset, int unsignedLength, int maxLength) throws IOException {
        long length = Integer.toUnsignedLong(unsignedLength);
        if (length > maxLength) {
            throw damaged("has a " + what + " of " + length + " bytes; the limit is " + maxLength);
        }
        if (offset < elementAt(count()) || offset + length > bytes) {
            throw damaged("has " + bytes + " bytes, but the " + what + " of element " + number + " is at offset "
                    + offset
                    + " with length " + length);
        }
        return source.read(offset, (int) length);
    }
}
