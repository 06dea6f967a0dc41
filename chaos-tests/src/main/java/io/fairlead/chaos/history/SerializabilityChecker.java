package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.DependencyGraph.Anomaly;
import io.fairlead.chaos.history.DependencyGraph.Edge;
import io.fairlead.chaos.history.DependencyGraph.Kind;
import io.fairlead.chaos.history.Transaction.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that list-append transactions are strictly serializable. A read of a list reveals the order of its appends
 * (Kingsbury and Alvaro, "Elle"), which yields dependencies between transactions. The history is valid if the
 * dependency graph has no cycle.
 */
final class SerializabilityChecker {
    /** Identifies the transaction that appended a value, and whether this was its last append to that list. */
    private record Append(int transaction, boolean last) {}

    private record Value(JsonNode key, JsonNode value) {}

    private final List<Operation<Transaction, Transaction>> transactions = new ArrayList<>();
    private final Map<Value, Append> appends = new HashMap<>();
    private final Map<JsonNode, List<JsonNode>> lists = new LinkedHashMap<>();
    private final Set<Value> read = new HashSet<>();
    private final DependencyGraph dependencies;
    private @Nullable String violation;

    private SerializabilityChecker(List<Operation<Transaction, Transaction>> history) {
        transactions.addAll(history);
        transactions.sort(Comparator.comparingLong(Operation::invokedAt));
        dependencies = new DependencyGraph(2 * transactions.size());
        indexAppends();
        checkReads();
        if (violation == null) {
            addListDependencies();
            addRealTimeDependencies();
        }
    }

    static Verdict check(List<Operation<Transaction, Transaction>> history) {
        SerializabilityChecker order = new SerializabilityChecker(history);
        String violation = order.findViolation();
        if (violation == null) {
            return new Verdict.Linearizable(history.size());
        }
        WrongHistory evidence = WrongHistory.find(history, seen -> new SerializabilityChecker(seen).serialOrder());
        return new Verdict.NotLinearizable(violation + "\n" + evidence, Optional.of(evidence));
    }

    private @Nullable String findViolation() {
        if (violation != null) {
            return violation;
        }
        if (dependencies.topologicalOrder().size() == 2 * transactions.size()) {
            return null;
        }
        Anomaly anomaly = dependencies.findWorstAnomaly();
        return anomaly == null ? "a dependency cycle that is too large to classify" : describeAnomaly(anomaly);
    }

    private @Nullable List<WrongHistory.Step> serialOrder() {
        List<Integer> order = dependencies.topologicalOrder();
        if (violation != null || order.size() < 2 * transactions.size()) {
            return null;
        }
        List<WrongHistory.Step> steps = new ArrayList<>();
        for (int node : order) {
            if (node < transactions.size() && isCommitted(node)) {
                steps.add(new WrongHistory.Step(transactions.get(node), ""));
            }
        }
        return steps;
    }

    /** Returns whether a transaction certainly committed: it succeeded, or a read returned a value that it appended. */
    private boolean isCommitted(int transaction) {
        Operation<Transaction, Transaction> operation = transactions.get(transaction);
        if (operation.outcome() == Outcome.OK) {
            return true;
        }
        for (Step step : operation.input().steps()) {
            if (step.kind() == Transaction.Kind.APPEND
                    && read.contains(new Value(step.key(), step.values().get(0)))) {
                return true;
            }
        }
        return false;
    }

    // Checks for anomalies that can be detected without the dependency graph.

    private void indexAppends() {
        for (int i = 0; i < transactions.size(); i++) {
            Map<JsonNode, Value> latest = new HashMap<>();
            for (Step step : transactions.get(i).input().steps()) {
                if (step.kind() == Transaction.Kind.APPEND) {
                    Value value = new Value(step.key(), step.values().get(0));
                    if (appends.put(value, new Append(i, true)) != null) {
                        throw new IllegalArgumentException(
                                value.value() + " is appended to " + value.key() + " twice; all values must differ");
                    }
                    Value before = latest.put(step.key(), value);
                    if (before != null) {
                        appends.put(before, new Append(i, false));
                    }
                }
            }
        }
    }

    private void checkReads() {
        for (int i = 0; i < transactions.size() && violation == null; i++) {
            Transaction seen = transactions.get(i).output();
            Map<JsonNode, List<JsonNode>> own = new HashMap<>();
            for (Step step : seen == null ? List.<Step>of() : seen.steps()) {
                List<JsonNode> ownAppends = own.computeIfAbsent(step.key(), key -> new ArrayList<>());
                if (step.kind() == Transaction.Kind.APPEND) {
                    ownAppends.addAll(step.values());
                } else {
                    checkRead(i, step, ownAppends);
                }
            }
        }
    }

    private void checkRead(int reader, Step step, List<JsonNode> own) {
        List<JsonNode> values = step.values();
        int others = values.size() - own.size();
        if (others < 0 || !values.subList(others, values.size()).equals(own)) {
            violation = "internal: a transaction does not see its own appends: " + transactions.get(reader);
            return;
        }
        List<JsonNode> longest = lists.getOrDefault(step.key(), List.of());
        int common = Math.min(longest.size(), values.size());
        if (!longest.subList(0, common).equals(values.subList(0, common))) {
            violation = "incompatible order: " + step.key() + " was read as " + longest + " and as " + values;
        } else if (values.size() > longest.size()) {
            lists.put(step.key(), values);
            for (JsonNode value : values.subList(common, values.size())) {
                recordObservedValue(step.key(), value);
            }
            if (new HashSet<>(values).size() < values.size()) {
                violation = "duplicate: " + step;
            }
        }
        if (violation == null && others > 0) {
            Append last = appends.get(new Value(step.key(), values.get(others - 1)));
            if (last != null && !last.last() && last.transaction() != reader) {
                violation = "G1b (intermediate read): " + transactions.get(reader) + "\nsaw an intermediate state of "
                        + transactions.get(last.transaction());
            }
        }
    }

    private void recordObservedValue(JsonNode key, JsonNode value) {
        read.add(new Value(key, value));
        Append append = appends.get(new Value(key, value));
        if (append == null) {
            violation = "phantom: no transaction appended " + value + ", which was read in " + key;
        } else if (transactions.get(append.transaction()).outcome() == Outcome.FAILED) {
            violation = "G1a (aborted read): " + value + " was read in " + key + ", but its transaction failed: "
                    + transactions.get(append.transaction());
        }
    }

    // Construction of the dependency graph.

    private void addListDependencies() {
        Map<JsonNode, List<Integer>> unread = new HashMap<>();
        appends.forEach((value, append) -> {
            if (!read.contains(value) && isCommitted(append.transaction())) {
                unread.computeIfAbsent(value.key(), key -> new ArrayList<>()).add(append.transaction());
            }
        });
        lists.forEach((key, values) -> {
            for (int i = 1; i < values.size(); i++) {
                addDependency(
                        writerOf(key, values.get(i - 1)), writerOf(key, values.get(i)), Kind.WRITE, key, values.get(i));
            }
            if (!values.isEmpty()) {
                JsonNode last = values.get(values.size() - 1);
                unread.getOrDefault(key, List.of())
                        .forEach(later -> addDependency(writerOf(key, last), later, Kind.WRITE, key, last));
            }
        });
        for (int i = 0; i < transactions.size(); i++) {
            Transaction seen = transactions.get(i).output();
            for (Step step : seen == null ? List.<Step>of() : seen.steps()) {
                if (step.kind() == Transaction.Kind.READ) {
                    addReadDependencies(i, step, unread.getOrDefault(step.key(), List.of()));
                }
            }
        }
    }

    private void addReadDependencies(int reader, Step step, List<Integer> unread) {
        JsonNode key = step.key();
        int size = step.values().size();
        List<JsonNode> all = lists.getOrDefault(key, List.of());
        for (int i = size - 1; i >= 0; i--) {
            int writer = writerOf(key, all.get(i));
            if (writer != reader) {
                addDependency(writer, reader, Kind.READ, key, all.get(i));
                break;
            }
        }
        if (size < all.size()) {
            addDependency(reader, writerOf(key, all.get(size)), Kind.ANTI_DEPENDENCY, key, all.get(size));
        } else {
            unread.forEach(later -> addDependency(reader, later, Kind.ANTI_DEPENDENCY, key, key));
        }
    }

    private int writerOf(JsonNode key, JsonNode value) {
        return Objects.requireNonNull(appends.get(new Value(key, value))).transaction();
    }

    private void addDependency(int from, int to, Kind kind, JsonNode key, JsonNode value) {
        String reason = switch (kind) {
            case WRITE -> "appended to " + key + " before";
            case READ -> "appended " + value + " to " + key + ", which was seen by";
            case ANTI_DEPENDENCY -> "read " + key + " without seeing the append of";
            case TIME -> "completed before the start of";
        };
        dependencies.addEdge(from, to, kind, reason);
    }

    /**
     * Adds the real-time dependencies. Each completion time becomes an auxiliary node that follows the previous one,
     * which keeps the number of edges linear in the number of calls.
     */
    private void addRealTimeDependencies() {
        TreeMap<Long, Integer> ends = new TreeMap<>();
        int count = transactions.size();
        List<Integer> byEnd = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (transactions.get(i).outcome() == Outcome.OK) {
                byEnd.add(i);
            }
        }
        byEnd.sort(Comparator.comparingLong(i -> transactions.get(i).returnedAt()));
        for (int i = 0; i < byEnd.size(); i++) {
            dependencies.addEdge(byEnd.get(i), count + i, Kind.TIME, "");
            if (i > 0) {
                dependencies.addEdge(count + i - 1, count + i, Kind.TIME, "");
            }
            ends.put(transactions.get(byEnd.get(i)).returnedAt(), count + i);
        }
        for (int i = 0; i < count; i++) {
            Map.Entry<Long, Integer> before =
                    ends.lowerEntry(transactions.get(i).invokedAt());
            if (before != null) {
                dependencies.addEdge(before.getValue(), i, Kind.TIME, "");
            }
        }
    }

    private String describeAnomaly(Anomaly anomaly) {
        StringBuilder text = new StringBuilder(200);
        List<Edge> cycle = anomaly.cycle();
        text.append(isLostUpdate(cycle) ? "lost update" : anomaly.name()).append(": dependency cycle\n");
        int start = 0;
        while (cycle.get(start).from() >= transactions.size()) {
            start++;
        }
        for (int i = 0; i < cycle.size(); i++) {
            Edge edge = cycle.get((start + i) % cycle.size());
            if (edge.from() < transactions.size()) {
                text.append("  ").append(transactions.get(edge.from())).append('\n');
                text.append("    ")
                        .append(edge.kind() == Kind.TIME ? "completed before the start of" : edge.reason())
                        .append('\n');
            }
        }
        return text.append("  the first transaction above").toString();
    }

    /**
     * Returns whether the cycle consists of two transactions that both read and append to the same list, where one did
     * not see the other's append.
     */
    private boolean isLostUpdate(List<Edge> cycle) {
        if (cycle.size() != 2
                || cycle.stream().noneMatch(edge -> edge.kind() == Kind.ANTI_DEPENDENCY)
                || cycle.get(0).from() >= transactions.size()
                || cycle.get(1).from() >= transactions.size()) {
            return false;
        }
        Set<JsonNode> updated = keysReadAndAppendedBy(cycle.get(0).from());
        updated.retainAll(keysReadAndAppendedBy(cycle.get(1).from()));
        return !updated.isEmpty();
    }

    private Set<JsonNode> keysReadAndAppendedBy(int transaction) {
        Set<JsonNode> appended = new HashSet<>();
        Set<JsonNode> readKeys = new HashSet<>();
        for (Step step : transactions.get(transaction).input().steps()) {
            (step.kind() == Transaction.Kind.APPEND ? appended : readKeys).add(step.key());
        }
        appended.retainAll(readKeys);
        return appended;
    }
}
