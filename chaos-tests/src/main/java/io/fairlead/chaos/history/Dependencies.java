package io.fairlead.chaos.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A graph of ordering dependencies between transactions. A serial order exists if and only if the graph has no cycle.
 */
final class Dependencies {
    private static final int MAX_TRIES = 2_000;

    /** The reason why one transaction must precede another. */
    enum Kind {
        /** A write-write dependency: the later transaction appended after the earlier one. */
        WRITE,
        /** A write-read dependency: the later transaction read a value that the earlier one appended. */
        READ,
        /** A read-write anti-dependency: the earlier transaction did not see a value that the later one appended. */
        MISSED,
        /** A real-time dependency: the earlier transaction completed before the later one began. */
        TIME
    }

    /** A dependency that requires transaction {@code from} to precede transaction {@code to}. */
    record Edge(int from, int to, Kind kind, String why) {}

    /** The name of an anomaly, and the cycle that shows it. */
    record Anomaly(String name, List<Edge> cycle) {}

    private final List<List<Edge>> edges = new ArrayList<>();
    private final List<List<Edge>> incoming = new ArrayList<>();

    Dependencies(int nodes) {
        for (int i = 0; i < nodes; i++) {
            edges.add(new ArrayList<>());
            incoming.add(new ArrayList<>());
        }
    }

    void add(int from, int to, Kind kind, String why) {
        if (from != to) {
            Edge edge = new Edge(from, to, kind, why);
            edges.get(from).add(edge);
            incoming.get(to).add(edge);
        }
    }

    /** Returns the nodes in topological order. The list is incomplete if the graph has a cycle. */
    List<Integer> order() {
        boolean[] all = new boolean[edges.size()];
        Arrays.fill(all, true);
        return peel(all, EnumSet.allOf(Kind.class), incoming, edges);
    }

    /** Repeatedly removes nodes without incoming edges (Kahn's algorithm), and returns them in the order of removal. */
    private static List<Integer> peel(boolean[] left, Set<Kind> kinds, List<List<Edge>> in, List<List<Edge>> out) {
        int[] leading = new int[left.length];
        Deque<Integer> free = new ArrayDeque<>();
        for (int node = 0; node < left.length; node++) {
            for (Edge edge : in.get(node)) {
                int other = edge.to() == node ? edge.from() : edge.to();
                leading[node] += left[other] && kinds.contains(edge.kind()) ? 1 : 0;
            }
            if (left[node] && leading[node] == 0) {
                free.add(node);
            }
        }
        List<Integer> order = new ArrayList<>();
        while (!free.isEmpty()) {
            int node = free.remove();
            left[node] = false;
            order.add(node);
            for (Edge edge : out.get(node)) {
                int other = edge.from() == node ? edge.to() : edge.from();
                if (left[other] && kinds.contains(edge.kind()) && --leading[other] == 0) {
                    free.add(other);
                }
            }
        }
        return order;
    }

    /**
     * Returns the most severe anomaly in Adya's classification, or null. Looks for cycles of write dependencies (G0),
     * then with read dependencies (G1c), one anti-dependency (G-single) and several (G2), and then repeats the search
     * with real-time dependencies.
     */
    @Nullable Anomaly anomaly() {
        for (boolean timed : new boolean[] {false, true}) {
            String suffix = timed ? "-realtime" : "";
            Set<Kind> writes = timed ? EnumSet.of(Kind.WRITE, Kind.TIME) : EnumSet.of(Kind.WRITE);
            Set<Kind> reads = EnumSet.copyOf(writes);
            reads.add(Kind.READ);
            Set<Kind> all = EnumSet.copyOf(reads);
            all.add(Kind.MISSED);
            Anomaly found = named("G0" + suffix, writes, writes);
            found = found != null ? found : named("G1c" + suffix, reads, reads);
            found = found != null ? found : named("G-single" + suffix, EnumSet.of(Kind.MISSED), reads);
            found = found != null ? found : named("G2" + suffix, all, all);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * Finds a short cycle whose first edge has a kind in {@code first} and whose other edges have kinds in
     * {@code others}. Returns null if none is found.
     */
    private @Nullable Anomaly named(String name, Set<Kind> first, Set<Kind> others) {
        Set<Kind> kinds = EnumSet.copyOf(first);
        kinds.addAll(others);
        boolean[] suspects = new boolean[edges.size()];
        Arrays.fill(suspects, true);
        peel(suspects, kinds, incoming, edges);
        peel(suspects, kinds, edges, incoming);
        List<Edge> best = null;
        int tries = 0;
        for (int node = 0; node < suspects.length && tries < MAX_TRIES; node++) {
            for (Edge edge : edges.get(node)) {
                if (suspects[node] && first.contains(edge.kind()) && suspects[edge.to()]) {
                    tries++;
                    List<Edge> back = path(edge.to(), node, others, suspects);
                    if (back != null && (best == null || back.size() + 1 < best.size())) {
                        best = new ArrayList<>(List.of(edge));
                        best.addAll(back);
                    }
                }
            }
        }
        return best == null ? null : new Anomaly(name, best);
    }

    private @Nullable List<Edge> path(int from, int to, Set<Kind> kinds, boolean[] suspects) {
        @Nullable Edge[] cameBy = new Edge[edges.size()];
        Deque<Integer> reached = new ArrayDeque<>(List.of(from));
        while (!reached.isEmpty()) {
            for (Edge edge : edges.get(reached.remove())) {
                if (!kinds.contains(edge.kind()) || !suspects[edge.to()] || cameBy[edge.to()] != null) {
                    continue;
                }
                cameBy[edge.to()] = edge;
                if (edge.to() == to) {
                    return walkBack(cameBy, from, to);
                }
                reached.add(edge.to());
            }
        }
        return null;
    }

    private static List<Edge> walkBack(@Nullable Edge[] cameBy, int from, int to) {
        List<Edge> path = new ArrayList<>();
        int at = to;
        do {
            Edge edge = Objects.requireNonNull(cameBy[at]);
            path.add(edge);
            at = edge.from();
        } while (at != from);
        Collections.reverse(path);
        return path;
    }
}
