package io.fairlead.kv.limit;

/**
 * The number and total size of the keys with a given prefix.
 *
 * @param keys the number of existing keys
 * @param bytes the size of these keys and their current values
 */
public record Usage(long keys, long bytes) {
    /** The usage of a prefix that has no keys. */
    public static final Usage NONE = new Usage(0, 0);

    /** Returns this usage with the given amounts added; they may be negative. */
    public Usage plus(long moreKeys, long moreBytes) {
        return new Usage(keys + moreKeys, bytes + moreBytes);
    }
}
