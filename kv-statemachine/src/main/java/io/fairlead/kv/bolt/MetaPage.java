package io.fairlead.kv.bolt;

/**
 * The contents of a bbolt meta page. A file starts with two, and the valid one with the higher transaction ID applies.
 *
 * @param pageBytes the page size
 * @param root the ID of the root page of the bucket list
 * @param freeList the ID of the page that lists unused pages; -1 if that list is not stored
 * @param pages the total number of pages, including unused ones
 * @param transaction the ID of the transaction that wrote this meta page
 */
record MetaPage(int pageBytes, long root, long freeList, long pages, long transaction) {
    /** The size of the meta record, excluding the page header. */
    static final int BYTES = 64;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int CHECKSUM = BYTES - 8;
    private static final int MIN_PAGE_BYTES = 512;
    private static final int MAX_PAGE_BYTES = 64 << 10;

    /** Encodes this record as a complete meta page. */
    byte[] toPage() {
        byte[] page = new byte[pageBytes];
        BoltFormat.putHeader(page, transaction % 2, BoltFormat.META, 0, 0);
        int at = BoltFormat.HEADER_BYTES;
        BoltFormat.putInt(page, at, MAGIC);
        BoltFormat.putInt(page, at + 4, VERSION);
        BoltFormat.putInt(page, at + 8, pageBytes);
        BoltFormat.putLong(page, at + 16, root);
        BoltFormat.putLong(page, at + 32, freeList);
        BoltFormat.putLong(page, at + 40, pages);
        BoltFormat.putLong(page, at + 48, transaction);
        BoltFormat.putLong(page, at + CHECKSUM, checksum(page, at));
        return page;
    }

    /** Returns why the bytes are not a valid meta page, or an empty string if they are valid. */
    static String validate(byte[] page) {
        int at = BoltFormat.HEADER_BYTES;
        if (BoltFormat.getInt(page, at) != MAGIC) {
            return "the bbolt magic number is missing";
        }
        if (BoltFormat.getInt(page, at + 4) != VERSION) {
            return "the format version is " + BoltFormat.getInt(page, at + 4) + ", expected " + VERSION;
        }
        if (BoltFormat.getLong(page, at + CHECKSUM) != checksum(page, at)) {
            return "checksum mismatch";
        }
        int pageBytes = BoltFormat.getInt(page, at + 8);
        boolean isValidSize =
                pageBytes >= MIN_PAGE_BYTES && pageBytes <= MAX_PAGE_BYTES && Integer.bitCount(pageBytes) == 1;
        return isValidSize ? "" : "invalid page size of " + Integer.toUnsignedString(pageBytes) + " bytes";
    }

    /** Decodes a meta page that has passed {@link #validate}. */
    static MetaPage read(byte[] page) {
        int at = BoltFormat.HEADER_BYTES;
        return new MetaPage(
                BoltFormat.getInt(page, at + 8),
                BoltFormat.getLong(page, at + 16),
                BoltFormat.getLong(page, at + 32),
                BoltFormat.getLong(page, at + 40),
                BoltFormat.getLong(page, at + 48));
    }

    /** Computes the 64-bit FNV-1a checksum of a meta record. */
    private static long checksum(byte[] page, int from) {
        long hash = 0xCBF29CE484222325L;
        for (int i = from; i < from + CHECKSUM; i++) {
            hash = (hash ^ (page[i] & 0xFF)) * 0x100000001B3L;
        }
        return hash;
    }
}
