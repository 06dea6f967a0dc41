package io.fairlead.server.service.registry;

import io.fairlead.raft.message.Entry;
import io.fairlead.server.limits.IndexAllowance;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map, sorted by name, that keeps its names in one string and its values in another. An entry costs 8
 * bytes in addition to its text, where one of a {@link TreeMap} costs about 130. The instances of a fleet mostly have
 * the same names, and often the same values, so small maps share them.
 */
final class PackedMap extends AbstractMap<String, String> {
    private static final Interner<Layout> LAYOUTS = new Interner<>();
    private static final Interner<PackedMap> MAPS = new Interner<>();
    private static final PackedMap EMPTY = new PackedMap(new Layout("", new int[0]), "");

    private final Layout layout;
    private final String values;

    private static final class Layout {
        final String names;

        /** For each entry, where its name ends and where its value ends. */
        final int[] ends;

        Layout(String names, int[] ends) {
            this.names = names;
            this.ends = ends;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other == this
                    || (other instanceof Layout layout
                            && names.equals(layout.names)
                            && Arrays.equals(ends, layout.ends));
        }

        @Override
        public int hashCode() {
            return 31 * names.hashCode() + Arrays.hashCode(ends);
        }
    }

    private PackedMap(Layout layout, String values) {
        this.layout = layout;
        this.values = values;
    }

    /** A map of alternating names and values. The names must be distinct and in order. */
    static PackedMap ofSorted(List<String> parts) {
        if (parts.isEmpty()) {
            return EMPTY;
        }
        StringBuilder names = new StringBuilder(64);
        StringBuilder values = new StringBuilder(64);
        int[] ends = new int[parts.size()];
        for (int i = 0; i < ends.length; i++) {
            ends[i] = (i % 2 == 0 ? names : values).append(parts.get(i)).length();
        }
        Layout layout = new Layout(names.toString(), ends);
        int hash = layout.hashCode();
        int length = names.length() + 4 * ends.length;
        PackedMap map = new PackedMap(LAYOUTS.share(layout, hash, length), values.toString());
        return MAPS.share(map, 31 * hash + map.values.hashCode(), length + values.length());
    }

    /** Sorts entries so that all members and responses have the same order. Drops entries with null values. */
    static PackedMap of(Map<String, String> entries) {
        if (entries instanceof PackedMap packed) {
            return packed;
        }
        if (entries.isEmpty()) {
            return EMPTY;
        }
        String[] names = entries.keySet().toArray(new String[0]);
        Arrays.sort(names);
        List<String> parts = new ArrayList<>(2 * names.length);
        for (String name : names) {
            String value = entries.get(name);
            if (value != null) {
                parts.add(name);
                parts.add(value);
            }
        }
        return ofSorted(parts);
    }

    long heapBytes() {
        return isEmpty()
                ? 0
                : 56
                        + IndexAllowance.sizeOf(layout.names)
                        + IndexAllowance.sizeOf(values)
                        + IndexAllowance.sizeOfArray(4L * layout.ends.length);
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super String> action) {
        for (int i = 0; i < layout.ends.length; i += 2) {
            action.accept(part(i), part(i + 1));
        }
    }

    /** Allocates nothing, unlike a search of the key set. */
    boolean hasNameStartingWith(String prefix) {
        int start = 0;
        for (int i = 0; i < layout.ends.length; i += 2) {
            if (layout.ends[i] - start >= prefix.length() && layout.names.startsWith(prefix, start)) {
                return true;
            }
            start = layout.ends[i];
        }
        return false;
    }

    private String part(int index) {
        return (index % 2 == 0 ? layout.names : values)
                .substring(index < 2 ? 0 : layout.ends[index - 2], layout.ends[index]);
    }

    /** Compares in place, so that a search allocates nothing. */
    private int compareName(int entry, String other) {
        int start = entry == 0 ? 0 : layout.ends[2 * entry - 2];
        int length = layout.ends[2 * entry] - start;
        for (int i = 0; i < Math.min(length, other.length()); i++) {
            int order = layout.names.charAt(start + i) - other.charAt(i);
            if (order != 0) {
                return order;
            }
        }
        return length - other.length();
    }

    @Override
    public int size() {
        return layout.ends.length / 2;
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
            int order = compareName(middle, wanted);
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
                        return next < layout.ends.length;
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
                ? values.equals(packed.values) && layout.equals(packed.layout)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
