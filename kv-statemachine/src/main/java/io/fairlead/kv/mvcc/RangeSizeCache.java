package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Counts the stored keys of ranges that were once found empty, such as the queues of locks. To find such a range empty
 * again, RocksDB would have to pass over all of its deleted keys.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
final class RangeSizeCache {
    private static final int MAX_RANGES = 1_024;
    private static final int MAX_BOUND_BYTES = 256;

    /** By their first key. They do not overlap. */
    private final NavigableMap<byte[], Counted> ranges = new TreeMap<>(Arrays::compareUnsigned);

    private static final class Counted {
        final KeyRange range;
        long keys;

        Counted(KeyRange range) {
            this.range = range;
        }
    }

    /** Returns the number of keys in RocksDB, or -1 if it is not known. */
    long sizeOf(KeyRange range) {
        Counted found = ranges.get(range.from());
        return found != null && Arrays.equals(found.range.to(), range.to()) ? found.keys : -1;
    }

    /** Starts to count a range that has no key in RocksDB. */
    void addEmpty(KeyRange range) {
        byte[] to = range.to();
        if (to == null || range.isEmpty() || Math.max(to.length, range.from().length) > MAX_BOUND_BYTES) {
            return;
        }
        Map.Entry<byte[], Counted> before = ranges.lowerEntry(to);
        if (ranges.size() == MAX_RANGES
                || (before != null && before.getValue().range.overlaps(range))) {
            ranges.clear();
        }
        ranges.put(range.from(), new Counted(range));
    }

    /** Counts a key that is added to RocksDB (1) or removed from it (-1). */
    void onWritten(byte[] key, int change) {
        Map.Entry<byte[], Counted> found = ranges.floorEntry(key);
        if (found != null && found.getValue().range.contains(key)) {
            found.getValue().keys += change;
        }
    }
}
