package io.fairlead.server.service.registry;

import io.fairlead.server.limits.IndexAllowance;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map, sorted by name, that keeps all its text in one string. An entry costs 8 bytes in addition to its
 * text, where one of a {@link TreeMap} costs about 130.
 */
final class PackedMap extends AbstractMap<String, String> {
    private static final PackedMap EMPTY = new PackedMap(new TreeMap<>());

    private final String text;

    /** Where each name and each value ends in the text. */
    private final int[] ends;

    private PackedMap(SortedMap<String, String> entries) {
        StringBuilder all = new StringBuilder();
        ends = new int[2 * entries.size()];
        int next = 0;
        for (Entry<String, String> entry : entries.entrySet()) {
            ends[next++] = all.append(entry.getKey()).length();
            ends[next++] = all.append(entry.getValue()).length();
        }
        text = all.toString();
    }

    /** Sorts entries so that all members and responses have the same order. Drops entries with null values. */
    static PackedMap of(Map<String, String> entries) {
        if (entries instanceof PackedMap packed) {
            return packed;
        }
        SortedMap<String, String> sorted = new TreeMap<>();
        entries.forEach((name, value) -> {
            @Nullable String text = value; // which JSON may leave out
            if (text != null) {
                sorted.put(name, text);
            }
        });
        return sorted.isEmpty() ? EMPTY : new PackedMap(sorted);
    }

    long heapBytes() {
        return ends.length == 0 ? 0 : 32 + IndexAllowance.sizeOf(text) + IndexAllowance.sizeOfArray(4L * ends.length);
    }

    private String part(int index) {
        return text.substring(index == 0 ? 0 : ends[index - 1], ends[index]);
    }

    @Override
    public int size() {
        return ends.length / 2;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    public @Nullable String get(@Nullable Object name) {
        int low = 0;
        int high = size() - 1;
        while (low <= high && name instanceof String wanted) {
            int middle = (low + high) >>> 1;
            int order = part(2 * middle).compareTo(wanted);
            if (order == 0) {
                return part(2 * middle + 1);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return PackedMap.this.size();
            }

            @Override
            public Iterator<Entry<String, String>> iterator() {
                return new Iterator<>() {
                    private int next;

                    @Override
                    public boolean hasNext() {
                        return next < ends.length;
                    }

                    @Override
                    public Entry<String, String> next() {
                        next += 2;
                        return Map.entry(part(next - 2), part(next - 1));
                    }
                };
            }
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PackedMap packed
                ? text.equals(packed.text) && Arrays.equals(ends, packed.ends)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
