package io.fairlead.kv.watch;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An interval tree of the watched ranges: an AVL tree ordered by start key, in which each node records the greatest
 * range end in its subtree. An update copies one path and shares the rest.
 *
 * <p><b>Threads:</b> any; immutable.
 */
final class RangeIndex {
    static final RangeIndex EMPTY = new RangeIndex(null, 0);

    private final @Nullable Node root;
    private final int withPrevious;

    private RangeIndex(@Nullable Node root, int withPrevious) {
        this.root = root;
        this.withPrevious = withPrevious;
    }

    boolean isEmpty() {
        return root == null;
    }

    /** Returns whether any watcher has requested previous versions. */
    boolean needsPreviousVersions() {
        return withPrevious > 0;
    }

    /** Returns the indexed group with the same range and options, or null if there is none. */
    @Nullable WatcherGroup find(WatcherGroup probe) {
        Node node = root;
        while (node != null) {
            int order = probe.compareTo(node.group);
            if (order == 0) {
                return node.group;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns a copy of this index with a group added. The group must not be present. */
    RangeIndex withGroup(WatcherGroup group) {
        return new RangeIndex(insert(root, group), withPrevious + (group.wantsPreviousVersions() ? 1 : 0));
    }

    /** Returns a copy of this index with a group removed. The group must be present. */
    RangeIndex withoutGroup(WatcherGroup group) {
        return new RangeIndex(remove(root, group), withPrevious - (group.wantsPreviousVersions() ? 1 : 0));
    }

    /**
     * Returns whether any watched range contains the key. Searching one path suffices: if a range in the left subtree
     * ends after the key without containing it, it starts after the key, and so do all ranges to its right.
     */
    boolean isKeyWatched(byte[] key) {
        Node node = root;
        while (node != null && node.maxEnd.endsAfter(key)) {
            Node left = node.left;
            if (left != null && left.maxEnd.endsAfter(key)) {
                node = left;
            } else if (!node.group.startsAtOrBefore(key)) {
                return false;
            } else if (node.group.endsAfter(key)) {
                return true;
            } else {
                node = node.right;
            }
        }
        return false;
    }

    /** Visits the groups whose range contains the key. */
    void forEachGroupWatchingKey(byte[] key, Consumer<WatcherGroup> visitor) {
        visit(root, key, visitor);
    }

    /** Visits all groups of watchers. */
    void forEachGroup(Consumer<WatcherGroup> visitor) {
        visit(root, visitor);
    }

    private static void visit(@Nullable Node start, byte[] key, Consumer<WatcherGroup> visitor) {
        Node node = start;
        while (node != null && node.maxEnd.endsAfter(key)) {
            visit(node.left, key, visitor);
            if (!node.group.startsAtOrBefore(key)) {
                return;
            }
            if (node.group.endsAfter(key)) {
                visitor.accept(node.group);
            }
            node = node.right;
        }
    }

    private static void visit(@Nullable Node start, Consumer<WatcherGroup> visitor) {
        for (Node node = start; node != null; node = node.right) {
            visit(node.left, visitor);
            visitor.accept(node.group);
        }
    }

    private static Node insert(@Nullable Node node, WatcherGroup group) {
        if (node == null) {
            return new Node(group, null, null);
        }
        return group.compareTo(node.group) < 0
                ? rebalance(node.group, insert(node.left, group), node.right)
                : rebalance(node.group, node.left, insert(node.right, group));
    }

    private static @Nullable Node remove(@Nullable Node node, WatcherGroup group) {
        if (node == null) {
            throw new IllegalStateException("internal error: the key range to remove is not in the watch index");
        }
        int order = group.compareTo(node.group);
        if (order < 0) {
            return rebalance(node.group, remove(node.left, group), node.right);
        }
        if (order > 0) {
            return rebalance(node.group, node.left, remove(node.right, group));
        }
        if (node.left == null || node.right == null) {
            return node.left == null ? node.right : node.left;
        }
        WatcherGroup successor = node.right.leftmostGroup();
        return rebalance(successor, node.left, remove(node.right, successor));
    }

    /**
     * Creates a node from subtrees whose heights differ by at most 2, rotating if needed to restore the AVL balance.
     */
    private static Node rebalance(WatcherGroup group, @Nullable Node left, @Nullable Node right) {
        int balance = height(left) - height(right);
        if (left != null && balance > 1) {
            Node inner = left.right;
            if (inner != null && height(inner) > height(left.left)) {
                return new Node(
                        inner.group, new Node(left.group, left.left, inner.left), new Node(group, inner.right, right));
            }
            return new Node(left.group, left.left, new Node(group, inner, right));
        }
        if (right != null && balance < -1) {
            Node inner = right.left;
            if (inner != null && height(inner) > height(right.right)) {
                return new Node(
                        inner.group,
                        new Node(group, left, inner.left),
                        new Node(right.group, inner.right, right.right));
            }
            return new Node(right.group, new Node(group, left, inner), right.right);
        }
        return new Node(group, left, right);
    }

    private static int height(@Nullable Node node) {
        return node == null ? 0 : node.height;
    }

    private static final class Node {
        final WatcherGroup group;
        final @Nullable Node left;
        final @Nullable Node right;
        final WatcherGroup maxEnd; // The group with the greatest range end in this subtree.
        final byte height;

        Node(WatcherGroup group, @Nullable Node left, @Nullable Node right) {
            this.group = group;
            this.left = left;
            this.right = right;
            this.height = (byte) (1 + Math.max(height(left), height(right)));
            WatcherGroup latest = group;
            if (left != null && left.maxEnd.compareRangeEnd(latest) > 0) {
                latest = left.maxEnd;
            }
            if (right != null && right.maxEnd.compareRangeEnd(latest) > 0) {
                latest = right.maxEnd;
            }
            this.maxEnd = latest;
        }

        WatcherGroup leftmostGroup() {
            Node node = this;
            while (node.left != null) {
                node = node.left;
            }
            return node.group;
        }
    }
}
