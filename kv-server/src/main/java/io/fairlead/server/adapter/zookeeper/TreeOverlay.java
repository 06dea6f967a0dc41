package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The differences between the stored service znodes and those that callers see. A znode can be hidden, and one whose
 * session has expired can have a <i>substitute</i>. That is at first the expired node itself, which each member keeps
 * in memory so that callers see no gap, and then the leader's {@link Companion#COPY}.
 *
 * <p><b>Threads:</b> that of the {@link DataTree}; {@link #hasSubstitute} and {@link #expired} may be called on any.
 */
final class TreeOverlay {
    /** How long an expired node waits for the leader's copy. It covers an election. */
    private static final long EXPIRED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Set<String> hidden = new HashSet<>();
    private final Map<String, Znode> copies = new ConcurrentHashMap<>();
    private final Map<String, Expired> expired = new ConcurrentHashMap<>();

    /** The paths that are hidden or have a substitute, by their parent. */
    private final Map<String, Set<String>> subjects = new HashMap<>();

    /** A node that was deleted with its session. */
    record Expired(Znode node, long untilNanos) {}

    boolean isHidden(String path) {
        return hidden.contains(path);
    }

    /** What callers see at a path while no node is stored there; null for nothing. */
    @Nullable Znode substitute(String path) {
        Expired recent = expired.get(path);
        return recent == null ? copies.get(path) : recent.node;
    }

    boolean hasSubstitute(String path) {
        return substitute(path) != null;
    }

    /** The paths of a node's children that are hidden or have a substitute. */
    Set<String> subjectsBelow(String parent) {
        return subjects.getOrDefault(parent, Set.of());
    }

    /** The expired nodes that have no copy yet, by path. */
    Map<String, Expired> expired() {
        return Collections.unmodifiableMap(expired);
    }

    /** Records a companion, or with null its deletion. */
    void setCompanion(Companion kind, String subject, @Nullable Znode companion) {
        if (kind == Companion.HIDDEN) {
            DataTree.setMembership(hidden, subject, companion != null);
        } else if (companion == null) {
            copies.remove(subject);
        } else {
            copies.put(subject, companion.toBuilder().clearOfRegistry().build());
            expired.remove(subject);
        }
        index(subject);
    }

    void addExpired(String path, Znode node, long nowNanos) {
        expired.put(path, new Expired(node, nowNanos + EXPIRED_NANOS));
        index(path);
    }

    void removeExpired(String path) {
        if (expired.remove(path) != null) {
            index(path);
        }
    }

    /** The paths of the expired nodes that have waited too long. */
    List<String> overdue(long nowNanos) {
        List<String> paths = new ArrayList<>();
        expired.forEach((path, recent) -> {
            if (nowNanos - recent.untilNanos >= 0) {
                paths.add(path);
            }
        });
        return paths;
    }

    private void index(String path) {
        String parent = TreePaths.parent(path);
        Set<String> siblings = subjects.computeIfAbsent(parent, any -> new HashSet<>());
        DataTree.setMembership(siblings, path, isHidden(path) || hasSubstitute(path));
        if (siblings.isEmpty()) {
            subjects.remove(parent);
        }
    }
}
