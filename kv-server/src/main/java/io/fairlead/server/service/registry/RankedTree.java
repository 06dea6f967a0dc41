package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted set, as a B-tree. A change copies one path of small nodes, so its cost and its garbage grow only
 * with the logarithm of the size. Items are ordered by a number, their rank, and then by a comparator. With a hash as the
 * rank, a search rarely has to look at an item.
 */
final class RankedTree<T> {
    private static final int MAX_ENTRIES = 32;
    private static final int MIN_ENTRIES = MAX_ENTRIES / 4;

    /** The approximate size of the nodes that one change replaces. */
    static final int COPIED_BYTES = 1024;

    private static final Page[] NO_CHILDREN = {};
    private static final Page EMPTY = new Page(new int[0], new Object[0], NO_CHILDREN);

    private final Comparator<T> order;
    private final Page root;
    private final int size;

    /** A leaf has no children. Another node has the first rank and item of each child. */
    private static final class Page {
        final int[] ranks;
        final Object[] items;
        final Page[] children;

        Page(int[] ranks, Object[] items, Page[] children) {
            this.ranks = ranks;
            this.items = items;
            this.children = children;
        }

        static Page above(Page... children) {
            int[] ranks = new int[children.length];
            Object[] items = new Object[children.length];
            for (int i = 0; i < children.length; i++) {
                ranks[i] = children[i].ranks[0];
                items[i] = children[i].items[0];
            }
            return new Page(ranks, items, children);
        }

        boolean isLeaf() {
            return children.length == 0;
        }

        Page slice(int from, int to) {
            return new Page(
                    Arrays.copyOfRange(ranks, from, to),
                    Arrays.copyOfRange(items, from, to),
                    isLeaf() ? NO_CHILDREN : Arrays.copyOfRange(children, from, to));
        }

        /** This node with the entries of another one in place of those from {@code from} to {@code to}. */
        Page splice(int from, int to, Page entries) {
            int added = entries.ranks.length;
            int[] newRanks = Arrays.copyOf(ranks, ranks.length - (to - from) + added);
            System.arraycopy(entries.ranks, 0, newRanks, from, added);
            System.arraycopy(ranks, to, newRanks, from + added, ranks.length - to);
            return new Page(
                    newRanks,
                    splice(items, from, to, entries.items),
                    isLeaf() ? NO_CHILDREN : splice(children, from, to, entries.children));
        }

        private static <E> E[] splice(E[] array, int from, int to, E[] inserted) {
            E[] result = Arrays.copyOf(array, array.length - (to - from) + inserted.length);
            System.arraycopy(inserted, 0, result, from, inserted.length);
            System.arraycopy(array, to, result, from + inserted.length, array.length - to);
            return result;
        }

        /** The entries that a parent needs for this node: two if it is too large. */
        Page asEntries() {
            int length = ranks.length;
            return length > MAX_ENTRIES ? above(slice(0, length / 2), slice(length / 2, length)) : above(this);
        }

        Page withChild(int index, Page child) {
            int length = child.ranks.length;
            if (length < MIN_ENTRIES) {
                int first = Math.max(0, index - 1);
                Page left = first == index ? child : children[first];
                Page right = first == index ? children[first + 1] : child;
                Page merged = left.splice(left.ranks.length, left.ranks.length, right);
                return splice(first, first + 2, merged.asEntries());
            }
            if (length > MAX_ENTRIES || child.items[0] != items[index] || child.ranks[0] != ranks[index]) {
                return splice(index, index + 1, child.asEntries());
            }
            Page[] copy = children.clone();
            copy[index] = child;
            return new Page(ranks, items, copy);
        }
    }

    /** An empty tree. */
    RankedTree(Comparator<T> order) {
        this(order, EMPTY, 0);
    }

    private RankedTree(Comparator<T> order, Page root, int size) {
        this.order = order;
        this.root = root;
        this.size = size;
    }

    int size() {
        return size;
    }

    @SuppressWarnings("unchecked") // Only items of this type are put into nodes.
    private T item(Page node, int index) {
        return (T) node.items[index];
    }

    /** The position of an entry, with the convention of {@link Arrays#binarySearch(int[], int)}. */
    private int search(Page node, int rank, ToIntFunction<T> probe) {
        int low = 0;
        int high = node.ranks.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int difference = Integer.compare(node.ranks[middle], rank);
            difference = difference == 0 ? probe.applyAsInt(item(node, middle)) : difference;
            if (difference == 0) {
                return middle;
            }
            if (difference < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    private static int childAt(int position) {
        return position >= 0 ? position : Math.max(0, -position - 2);
    }

    /**
     * Finds an item; null if there is none.
     *
     * @param probe compares an item of that rank with the wanted one
     */
    @Nullable T find(int rank, ToIntFunction<T> probe) {
        Page node = root;
        while (true) {
            int position = search(node, rank, probe);
            if (position >= 0 || node.isLeaf()) {
                return position < 0 ? null : item(node, position);
            }
            node = node.children[childAt(position)];
        }
    }

    /** All items, in order. */
    Stream<T> stream() {
        return stream(new Cursor(Integer.MIN_VALUE, any -> 1, Integer.MAX_VALUE));
    }

    /** The items of one rank, in order, without those at the beginning for which {@code probe} is negative. */
    Stream<T> stream(int rank, ToIntFunction<T> probe) {
        return stream(new Cursor(rank, probe, rank));
    }

    private Stream<T> stream(Cursor cursor) {
        return StreamSupport.stream(cursor, false);
    }

    private final class Cursor extends Spliterators.AbstractSpliterator<T> {
        private final int lastRank;
        private Page leaf = EMPTY;
        private int next;

        /** The subtree that follows the leaf; null at the end. */
        private @Nullable Page following;

        Cursor(int rank, ToIntFunction<T> probe, int lastRank) {
            super(Long.MAX_VALUE, ORDERED | NONNULL);
            this.lastRank = lastRank;
            seek(rank, probe);
        }

        private void seek(int rank, ToIntFunction<T> probe) {
            following = null;
            leaf = root;
            while (!leaf.isLeaf()) {
                int index = childAt(search(leaf, rank, probe));
                following = index + 1 < leaf.children.length ? leaf.children[index + 1] : following;
                leaf = leaf.children[index];
            }
            int position = search(leaf, rank, probe);
            next = position < 0 ? -position - 1 : position;
        }

        @Override
        public boolean tryAdvance(Consumer<? super T> action) {
            if (next == leaf.ranks.length && following != null && following.ranks[0] <= lastRank) {
                seek(following.ranks[0], probeFor(item(following, 0)));
            }
            if (next == leaf.ranks.length || leaf.ranks[next] > lastRank) {
                return false;
            }
            action.accept(item(leaf, next++));
            return true;
        }
    }

    private ToIntFunction<T> probeFor(T item) {
        return other -> other == item ? 0 : order.compare(other, item);
    }

    /** Starts to make the next version. */
    Editor edit() {
        return new Editor();
    }

    /** Collects changes. Items that are added to an empty tree are sorted once, which is much faster. */
    final class Editor {
        private Page edited = root;
        private int count = size;
        private int[] unsortedRanks = {};
        private List<T> unsorted = new ArrayList<>();

        /** Adds an item that the tree does not have. */
        void add(int rank, T item) {
            if (count > 0) {
                put(rank, item);
                return;
            }
            if (unsorted.size() == unsortedRanks.length) {
                unsortedRanks = Arrays.copyOf(unsortedRanks, 2 * unsortedRanks.length + MIN_ENTRIES);
            }
            unsortedRanks[unsorted.size()] = rank;
            unsorted.add(item);
        }

        /** Adds an item, or replaces the one that is equal in the order. */
        void put(int rank, T item) {
            change(rank, item, new Page(new int[] {rank}, new Object[] {item}, NO_CHILDREN));
        }

        /** Removes the item that is equal in the order, if there is one. */
        void remove(int rank, T item) {
            change(rank, item, EMPTY);
        }

        private void change(int rank, T item, Page replacement) {
            sort();
            Page changed = change(edited, rank, probeFor(item), replacement);
            if (changed.ranks.length > MAX_ENTRIES) {
                edited = changed.asEntries();
            } else {
                edited = changed.children.length == 1 ? changed.children[0] : changed;
            }
        }

        private Page change(Page node, int rank, ToIntFunction<T> probe, Page replacement) {
            int position = search(node, rank, probe);
            if (!node.isLeaf()) {
                int index = childAt(position);
                return node.withChild(index, change(node.children[index], rank, probe, replacement));
            }
            count += replacement.ranks.length - (position < 0 ? 0 : 1);
            return position < 0
                    ? node.splice(-position - 1, -position - 1, replacement)
                    : node.splice(position, position + 1, replacement);
        }

        private void sort() {
            if (unsorted.isEmpty()) {
                return;
            }
            count = unsorted.size();
            Page level = sortedEntries();
            unsorted = new ArrayList<>();
            while (level.ranks.length > MAX_ENTRIES) {
                long length = level.ranks.length;
                // Full nodes would all be split by the next changes.
                Page[] parts = new Page[(int) (length / (MAX_ENTRIES - MIN_ENTRIES)) + 1];
                for (int i = 0; i < parts.length; i++) {
                    parts[i] = level.slice((int) (length * i / parts.length), (int) (length * (i + 1) / parts.length));
                }
                level = Page.above(parts);
            }
            edited = level;
        }

        @SuppressWarnings("unchecked") // The array has only items, and stays an Object[].
        private Page sortedEntries() {
            long[] positions = new long[count];
            Arrays.setAll(positions, i -> ((long) unsortedRanks[i] << Integer.SIZE) | i);
            Arrays.sort(positions);
            int[] ranks = new int[count];
            Object[] items = new Object[count];
            int firstOfRank = 0;
            for (int i = 0; i < count; i++) {
                ranks[i] = (int) (positions[i] >> Integer.SIZE);
                items[i] = unsorted.get((int) positions[i]);
                if (i + 1 == count || (int) (positions[i + 1] >> Integer.SIZE) != ranks[i]) {
                    if (i > firstOfRank) {
                        Arrays.sort((T[]) items, firstOfRank, i + 1, order);
                    }
                    firstOfRank = i + 1;
                }
            }
            return new Page(ranks, items, NO_CHILDREN);
        }

        /** The tree with the changes so far. */
        RankedTree<T> build() {
            sort();
            return edited == root ? RankedTree.this : new RankedTree<>(order, edited, count);
        }
    }
}
