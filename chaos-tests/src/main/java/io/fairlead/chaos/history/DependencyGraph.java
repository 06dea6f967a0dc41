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
final class DependencyGraph {
    private static final int MAX_TRIES = 2_000;

    /** The reason why one transaction must precede another. */
    enum Kind {
        /** A write-write dependency: the later transaction appended after the earlier one. */
        WRITE,
        /** A write-read dependency: the later transaction read a value that the earlier one appended. */
        READ,
        /** A read-write anti-dependency: the earlier transaction did not see a value that the later one appended. */
        ANTI_DEPENDENCY,
        /** A real-time dependency: the earlier transaction completed before the later one began. */
        TIME
    }

    /** A dependency that requires transaction {@code from} to precede transaction {@code to}. */
    record Edge(int from, int to, Kind kind, String reason) {}

    /** The name of an anomaly, and the cycle that shows it. */
    record Anomaly(String name, List<Edge> cycle) {}

    private final List<List<Edge>> edges = new ArrayList<>();
    private final List<List<Edge>> incoming = new ArrayList<>();

    DependencyGraph(int nodes) {
        for (int i = 0; i < nodes; i++) {
            edges.add(new ArrayList<>());
            incoming.add(new ArrayList<>());
        }
    }

    void addEdge(int from, int to, Kind kind, String reason) {
        if (from != to) {
            Edge edge = new Edge(from, to, kind, reason);
            edges.get(from).add(edge);
            incoming.get(to).add(edge);
        }
    }

    /** Returns the nodes in topological order. The list is incomplete if the graph has a cycle. */
    List<Integer> topologicalOrder() {
        boolean[] all = new boolean[edges.size()];
        Arrays.fill(all, true);
        return removeSourceNodes(all, EnumSet.allOf(Kind.class), incoming, edges);
    }

    /** Repeatedly removes nodes without incoming edges (Kahn's algorithm), and returns them in the order of removal. */
    private static List<Integer> removeSourceNodes(
            boolean[] remaining, Set<Kind> kinds, List<List<Edge>> in, List<List<Edge>> out) {
        int[] inDegree = new int[remaining.length];
        Deque<Integer> free = new ArrayDeque<>();
        for (int node = 0; node < remaining.length; node++) {
            for (Edge edge : in.get(node)) {
                int other = edge.to() == node ? edge.from() : edge.to();
                inDegree[node] += remaining[other] && kinds.contains(edge.kind()) ? 1 : 0;
            }
            if (remaining[node] && inDegree[node] == 0) {
                free.add(node);
            }
        }
        List<Integer> order = new ArrayList<>();
        while (!free.isEmpty()) {
            int node = free.remove();
            remaining[node] = false;
            order.add(node);
            for (Edge edge : out.get(node)) {
                int other = edge.from() == node ? edge.to() : edge.from();
                if (remaining[other] && kinds.contains(edge.kind()) && --inDegree[other] == 0) {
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
    @Nullable Anomaly findWorstAnomaly() {
        for (boolean timed : new boolean[] {false, true}) {
            String suffix = timed ? "-realtime" : "";
            Set<Kind> writes = timed ? EnumSet.of(Kind.WRITE, Kind.TIME) : EnumSet.of(Kind.WRITE);
            Set<Kind> reads = EnumSet.copyOf(writes);
            reads.add(Kind.READ);
            Set<Kind> all = EnumSet.copyOf(reads);
            all.add(Kind.ANTI_DEPENDENCY);
            Anomaly found = findCycle("G0" + suffix, writes, writes);
            found = found != null ? found : findCycle("G1c" + suffix, reads, reads);
            found = found != null ? found : findCycle("G-single" + suffix, EnumSet.of(Kind.ANTI_DEPENDENCY), reads);
            found = found != null ? found : findCycle("G2" + suffix, all, all);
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
    private @Nullable Anomaly findCycle(String name, Set<Kind> first, Set<Kind> others) {
        Set<Kind> kinds = EnumSet.copyOf(first);
        kinds.addAll(others);
        boolean[] candidates = new boolean[edges.size()];
        Arrays.fill(candidates, true);
        removeSourceNodes(candidates, kinds, incoming, edges);
        removeSourceNodes(candidates, kinds, edges, incoming);
        List<Edge> best = null;
        int tries = 0;
        for (int node = 0; node < candidates.length && tries < MAX_TRIES; node++) {
            for (Edge edge : edges.get(node)) {
                if (candidates[node] && first.contains(edge.kind()) && candidates[edge.to()]) {
                    tries++;
                    List<Edge> back = shortestPath(edge.to(), node, others, candidates);
                    if (back != null && (best == null || back.size() + 1 < best.size())) {
                        best = new ArrayList<>(List.of(edge));
                        best.addAll(back);
                    }
                }
            }
        }
        return best == null ? null : new Anomaly(name, best);
    }

    private @Nullable List<Edge> shortestPath(int from, int to, Set<Kind> kinds, boolean[] candidates) {
        @Nullable Edge[] predecessorEdges = new Edge[edges.size()];
        Deque<Integer> reached = new ArrayDeque<>(List.of(from));
        while (!reached.isEmpty()) {
            for (Edge edge : edges.get(reached.remove())) {
                if (!kinds.contains(edge.kind()) || !candidates[edge.to()] || predecessorEdges[edge.to()] != null) {
                    continue;
                }
                predecessorEdges[edge.to()] = edge;
                if (edge.to() == to) {
                    return reconstructPath(predecessorEdges, from, to);
                }
                reached.add(edge.to());
            }
        }
        return null;
    }

    private static List<Edge> reconstructPath(@Nullable Edge[] predecessorEdges, int from, int to) {
        List<Edge> path = new ArrayList<>();
        int at = to;
        do {
            Edge edge = Objects.requireNonNull(predecessorEdges[at]);
            path.add(edge);
            at = edge.from();
        } while (at != from);
        Collections.reverse(path);
        return path;
    }
}
