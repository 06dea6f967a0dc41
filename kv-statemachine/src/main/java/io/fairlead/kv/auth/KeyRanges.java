package io.fairlead.kv.auth;

import io.fairlead.kv.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What several ranges have together. Immutable. */
final class KeyRanges {
    /** In their order; between two of them is at least one key that none has. */
    private final List<KeyRange> ranges;

    private KeyRanges(List<KeyRange> ranges) {
        this.ranges = ranges;
    }

    /** All keys that are in one of the ranges. */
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

    /** Tells if every key that can be in a range is in these. */
    boolean cover(KeyRange range) {
        KeyRange around = around(range.from());
        if (around == null) {
            return false;
        }
        byte[] end = around.to();
        return end == null || (range.to() != null && Arrays.compareUnsigned(range.to(), end) <= 0);
    }

    /** Tells if every key of a lease is in these. Looks for no more keys than there are ranges, or keys. */
    boolean coverKeysOf(long lease, AttachedKeys attached) {
        byte[] from = {};
        while (true) {
            byte[] key = attached.first(lease, from);
            if (key == null) {
                return true;
            }
            KeyRange around = around(key);
            if (around == null) {
                return false;
            }
            if (around.to() == null) {
                return true;
            }
            from = around.to();
        }
    }

    /** Returns the parts of a range that are in these, in key order. */
    List<KeyRange> within(KeyRange range) {
        List<KeyRange> parts = new ArrayList<>();
        for (int i = Math.max(0, countStartingUpTo(range.from()) - 1); i < ranges.size(); i++) {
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

    /** Returns whether at least one key of a range is in these. */
    boolean meet(KeyRange range) {
        int next = countStartingUpTo(range.from());
        return !range.isEmpty()
                && ((next > 0 && ranges.get(next - 1).meets(range))
                        || (next < ranges.size() && ranges.get(next).meets(range)));
    }

    /** The range that has a key; null if none does. */
    private @Nullable KeyRange around(byte[] key) {
        int count = countStartingUpTo(key);
        KeyRange last = count == 0 ? null : ranges.get(count - 1);
        return last != null && last.contains(key) ? last : null;
    }

    private int countStartingUpTo(byte[] key) {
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
