package io.fairlead.kv.auth;

import io.fairlead.kv.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable union of key ranges. */
final class KeyRanges {
    /** The ranges in key order. They neither overlap nor touch. */
    private final List<KeyRange> ranges;

    private KeyRanges(List<KeyRange> ranges) {
        this.ranges = ranges;
    }

    /** Returns the union of the given ranges. */
    static KeyRanges union(Collection<KeyRange> ranges) {
        List<KeyRange> sorted = ranges.stream()
                .filter(range -> !range.isEmpty())
                .sorted(Comparator.comparing(KeyRange::from, Arrays::compareUnsigned))
                .toList();
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange next : sorted) {
            KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last == null || isBefore(last.to(), next.from())) {
                merged.add(next);
            } else if (last.to() != null && (next.to() == null || isBefore(last.to(), next.to()))) {
                merged.set(merged.size() - 1, KeyRange.between(last.from(), next.to()));
            }
        }
        return new KeyRanges(merged);
    }

    /** Estimates the memory that this object retains. */
    long heapBytes() {
        return ranges.stream()
                .mapToLong(range -> 64L + range.from().length + (range.to() == null ? 0 : range.to().length))
                .sum();
    }

    private static boolean isBefore(byte @Nullable [] end, byte @Nullable [] other) {
        return end != null && Arrays.compareUnsigned(end, other) < 0;
    }

    /** Returns whether this union contains every possible key of {@code range}. */
    boolean covers(KeyRange range) {
        KeyRange containing = rangeContaining(range.from());
        if (containing == null) {
            return false;
        }
        byte[] end = containing.to();
        return end == null || (range.to() != null && Arrays.compareUnsigned(range.to(), end) <= 0);
    }

    /**
     * Returns whether this union contains every key of a lease. It needs about one lookup per range, however many keys
     * the lease has.
     */
    boolean coversAllKeysOfLease(long lease, AttachedKeys attached) {
        byte[] from = {};
        while (true) {
            byte[] key = attached.first(lease, from);
            if (key == null) {
                return true;
            }
            KeyRange containing = rangeContaining(key);
            if (containing == null) {
                return false;
            }
            if (containing.to() == null) {
                return true;
            }
            from = containing.to();
        }
    }

    /** Returns the intersection of this union with {@code range}, in key order. */
    List<KeyRange> intersect(KeyRange range) {
        List<KeyRange> parts = new ArrayList<>();
        for (int i = Math.max(0, countRangesStartingAtOrBefore(range.from()) - 1); i < ranges.size(); i++) {
            KeyRange own = ranges.get(i);
            if (!range.endsAfter(own.from(), 0, own.from().length)) {
                break;
            }
            byte[] from = Arrays.compareUnsigned(own.from(), range.from()) > 0 ? own.from() : range.from();
            byte[] to = range.to() == null || isBefore(own.to(), range.to()) ? own.to() : range.to();
            KeyRange part = KeyRange.between(from, to);
            if (!part.isEmpty()) {
                parts.add(part);
            }
        }
        return parts;
    }

    /** Returns whether this union overlaps {@code range}. */
    boolean overlaps(KeyRange range) {
        int next = countRangesStartingAtOrBefore(range.from());
        return !range.isEmpty()
                && ((next > 0 && ranges.get(next - 1).overlaps(range))
                        || (next < ranges.size() && ranges.get(next).overlaps(range)));
    }

    /** Returns the range that contains {@code key}, or null if there is none. */
    private @Nullable KeyRange rangeContaining(byte[] key) {
        int count = countRangesStartingAtOrBefore(key);
        KeyRange last = count == 0 ? null : ranges.get(count - 1);
        return last != null && last.contains(key) ? last : null;
    }

    private int countRangesStartingAtOrBefore(byte[] key) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(ranges.get(middle).from(), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
