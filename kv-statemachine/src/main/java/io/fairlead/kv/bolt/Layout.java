package io.fairlead.kv.bolt;

/**
 * The properties of a bbolt file that must be known before its meta pages are written.
 *
 * @param root the ID of the root page of the bucket list
 * @param pages the total number of pages
 */
public record Layout(long root, long pages) {
    static final Layout UNKNOWN = new Layout(0, 0);

    /** Returns the file size. */
    public long fileSizeBytes() {
        return pages * BoltFormat.PAGE_BYTES;
    }
}
