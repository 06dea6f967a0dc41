package io.fairlead.server.adapter.zookeeper;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.limits.MemoryBudget;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The watches registered on this member. They are not persisted: clients re-register them on reconnect. */
final class WatchTable {
    /** Watch kinds, as bit flags. The first two fire only once. */
    static final int DATA = 1;

    static final int CHILDREN = 2;
    static final int PERSISTENT = 4;
    static final int RECURSIVE = 8;
    static final int ANY = 15;

    /** Event types. */
    static final int CREATED = 1;

    static final int DELETED = 2;
    static final int DATA_CHANGED = 3;
    static final int CHILDREN_CHANGED = 4;

    /** The heap of one watched path of one watcher, apart from its characters. */
    private static final int WATCH_BYTES = 240;

    private final MemoryBudget budget;
    private final Map<String, Map<Watcher, Integer>> byPath = new HashMap<>();
    private final Map<Watcher, WatchedPaths> byWatcher = new HashMap<>();

    /**
     * Has the action that ends the count of each path. The paths are in a tree because a hash table would keep its size
     * after they are removed and released.
     */
    private record WatchedPaths(Map<String, Runnable> paths, MemoryBudget.Account memory) {}

    /** Receives the watch events of one connection. */
    interface Watcher {
        /** Counts a watched path against the user's limits, or throws. Returns the action that ends the count. */
        Runnable countWatch(String path);

        /** Whether a node is an ephemeral one of this connection's session. */
        boolean owns(Znode node);

        /** Whether the user may learn of a change of a node. If not, the change leaves the watches as they are. */
        boolean maySee(String watchedPath, String path, Znode node, boolean isDataChange);

        /**
         * Delivers an event. {@code node} is the affected node, or its last state if deleted. Must not change watches.
         */
        void onEvent(int event, String path, Znode node, long zxid);
    }

    WatchTable(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Adds a watch, or throws if it exceeds a limit. */
    void add(Watcher watcher, String path, int kind) {
        WatchedPaths watched = byWatcher.computeIfAbsent(
                watcher, any -> new WatchedPaths(new TreeMap<>(), budget.open(MemoryBudget.Use.SUBSCRIPTIONS)));
        if (!has(watcher, path, ANY)) {
            ZooKeeperLimits.WATCHES.check(watched.paths.size() + 1L);
            watched.memory.reserve(cost(path));
            try {
                watched.paths.put(path, watcher.countWatch(path));
            } catch (RuntimeException e) {
                watched.memory.release(cost(path));
                throw e;
            }
        }
        byPath.computeIfAbsent(path, any -> new HashMap<>(2)).merge(watcher, kind, (one, other) -> one | other);
    }

    private static long cost(String path) {
        return WATCH_BYTES + 2L * path.length();
    }

    boolean has(Watcher watcher, String path, int kinds) {
        return (byPath.getOrDefault(path, Map.of()).getOrDefault(watcher, 0) & kinds) != 0;
    }

    void remove(Watcher watcher, String path, int kinds) {
        Map<Watcher, Integer> watchers = byPath.get(path);
        if (watchers == null || !watchers.containsKey(watcher)) {
            return;
        }
        int left = watchers.get(watcher) & ~kinds;
        if (left != 0) {
            watchers.put(watcher, left);
            return;
        }
        watchers.remove(watcher);
        WatchedPaths watched = requireNonNull(byWatcher.get(watcher));
        requireNonNull(watched.paths.remove(path)).run();
        watched.memory.release(cost(path));
        if (watchers.isEmpty()) {
            byPath.remove(path);
        }
    }

    void removeAll(Watcher watcher) {
        WatchedPaths watched = byWatcher.remove(watcher);
        if (watched != null) {
            watched.memory.close();
            watched.paths.values().forEach(Runnable::run);
            watched.paths
                    .keySet()
                    .forEach(path -> byPath.computeIfPresent(path, (same, watchers) -> {
                        watchers.remove(watcher);
                        return watchers.isEmpty() ? null : watchers;
                    }));
        }
    }

    int size() {
        return byWatcher.values().stream()
                .mapToInt(watched -> watched.paths.size())
                .sum();
    }

    String summary() {
        return byWatcher.size() + " connections watching " + byPath.size() + " paths\nTotal watches:" + size() + "\n";
    }

    void onNodeChanged(DataTree tree, String path, @Nullable Znode before, @Nullable Znode after, long zxid) {
        if (byPath.isEmpty()) {
            return;
        }
        boolean isHidden = tree.overlay().isHidden(path);
        if (before != null && after != null && before.getCzxid() == after.getCzxid()) {
            if (before.getMzxid() != after.getMzxid()) {
                fire(
                        DATA_CHANGED,
                        path,
                        after,
                        zxid,
                        DATA,
                        (watcher, watched) ->
                                (!isHidden || watcher.owns(after)) && watcher.maySee(watched, path, after, true));
            }
            return;
        }
        if (before != null) {
            fireWithParent(tree, DELETED, path, before, zxid, watcher -> !isHidden || watcher.owns(before));
        }
        if (after != null) {
            fireWithParent(tree, CREATED, path, after, zxid, watcher -> !isHidden || watcher.owns(after));
        }
    }

    /** To all sessions but its owner, a node that is hidden is deleted, and one that is shown again is created. */
    void onVisibilityChanged(DataTree tree, String path, Znode node, long zxid) {
        int event = tree.overlay().isHidden(path) ? DELETED : CREATED;
        fireWithParent(tree, event, path, node, zxid, watcher -> !watcher.owns(node));
    }

    private void fireWithParent(
            DataTree tree, int event, String path, Znode node, long zxid, Predicate<Watcher> isAffected) {
        String above = TreePaths.parent(path);
        Znode parent = requireNonNullElse(tree.find(above), TreePaths.UNWRITTEN);
        BiPredicate<Watcher, String> maySee =
                (watcher, watched) -> isAffected.test(watcher) && watcher.maySee(watched, path, node, false);
        fire(event, path, node, zxid, event == DELETED ? DATA | CHILDREN : DATA, maySee);
        fire(CHILDREN_CHANGED, above, parent, zxid, CHILDREN, maySee);
    }

    /** Notifies each connection once, however many of its watches match. */
    private void fire(
            int event, String path, Znode node, long zxid, int oneShotKinds, BiPredicate<Watcher, String> maySee) {
        Set<Watcher> matched = new HashSet<>();
        collect(path, oneShotKinds | PERSISTENT, maySee, matched);
        matched.forEach(watcher -> remove(watcher, path, oneShotKinds));
        if (event != CHILDREN_CHANGED) {
            collect(path, RECURSIVE, maySee, matched);
            // A key that was written through the etcd API can be far deeper than any recursive watch.
            int end = path.indexOf('/', 1);
            for (int depth = 0;
                    end > 0 && end <= ZooKeeperLimits.PATH_LENGTH.max() && depth < ZooKeeperLimits.PATH_DEPTH.max();
                    depth++) {
                collect(path.substring(0, end), RECURSIVE, maySee, matched);
                end = path.indexOf('/', end + 1);
            }
            collect("/", RECURSIVE, maySee, matched);
        }
        matched.forEach(watcher -> watcher.onEvent(event, path, node, zxid));
    }

    private void collect(String path, int kinds, BiPredicate<Watcher, String> maySee, Set<Watcher> matched) {
        byPath.getOrDefault(path, Map.of()).forEach((watcher, watchedKinds) -> {
            if ((watchedKinds & kinds) != 0 && maySee.test(watcher, path)) {
                matched.add(watcher);
            }
        });
    }
}
