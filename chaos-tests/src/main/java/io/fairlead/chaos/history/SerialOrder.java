package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.Dependencies.Anomaly;
import io.fairlead.chaos.history.Dependencies.Edge;
import io.fairlead.chaos.history.Dependencies.Kind;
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
final class SerialOrder {
    /** Identifies the transaction that appended a value, and whether this was its last append to that list. */
    private record Append(int transaction, boolean last) {}

    private record Value(JsonNode key, JsonNode value) {}

    private final List<Operation<Transaction, Transaction>> transactions = new ArrayList<>();
    private final Map<Value, Append> appends = new HashMap<>();
    private final Map<JsonNode, List<JsonNode>> lists = new LinkedHashMap<>();
    private final Set<Value> read = new HashSet<>();
    private final Dependencies dependencies;
    private @Nullable String wrong;

    private SerialOrder(List<Operation<Transaction, Transaction>> history) {
        transactions.addAll(history);
        transactions.sort(Comparator.comparingLong(Operation::invokedAt));
        dependencies = new Dependencies(2 * transactions.size());
        noteAppends();
        noteLists();
        if (wrong == null) {
            connectLists();
            connectTimes();
        }
    }

    static Verdict check(List<Operation<Transaction, Transaction>> history) {
        SerialOrder order = new SerialOrder(history);
        String wrong = order.wrong();
        if (wrong == null) {
            return new Verdict.Linearizable(history.size());
        }
        WrongHistory evidence = WrongHistory.find(history, seen -> new SerialOrder(seen).steps());
        return new Verdict.NotLinearizable(wrong + "\n" + evidence, Optional.of(evidence));
    }

    private @Nullable String wrong() {
        if (wrong != null) {
            return wrong;
        }
        if (dependencies.order().size() == 2 * transactions.size()) {
            return null;
        }
        Anomaly anomaly = dependencies.anomaly();
        return anomaly == null ? "a dependency cycle that is too large to classify" : describe(anomaly);
    }

    private @Nullable List<WrongHistory.Step> steps() {
        List<Integer> order = dependencies.order();
        if (wrong != null || order.size() < 2 * transactions.size()) {
            return null;
        }
        List<WrongHistory.Step> steps = new ArrayList<>();
        for (int node : order) {
            if (node < transactions.size() && counts(node)) {
                steps.add(new WrongHistory.Step(transactions.get(node), ""));
            }
        }
        return steps;
    }

    /** Returns whether a transaction certainly committed: it succeeded, or a read returned a value that it appended. */
    private boolean counts(int transaction) {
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

    private void noteAppends() {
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

    private void noteLists() {
        for (int i = 0; i < transactions.size() && wrong == null; i++) {
            Transaction seen = transactions.get(i).output();
            Map<JsonNode, List<JsonNode>> own = new HashMap<>();
            for (Step step : seen == null ? List.<Step>of() : seen.steps()) {
                List<JsonNode> mine = own.computeIfAbsent(step.key(), key -> new ArrayList<>());
                if (step.kind() == Transaction.Kind.APPEND) {
                    mine.addAll(step.values());
                } else {
                    noteRead(i, step, mine);
                }
            }
        }
    }

    private void noteRead(int reader, Step step, List<JsonNode> own) {
        List<JsonNode> values = step.values();
        int others = values.size() - own.size();
        if (others < 0 || !values.subList(others, values.size()).equals(own)) {
            wrong = "internal: a transaction does not see its own appends: " + transactions.get(reader);
            return;
        }
        List<JsonNode> longest = lists.getOrDefault(step.key(), List.of());
        int common = Math.min(longest.size(), values.size());
        if (!longest.subList(0, common).equals(values.subList(0, common))) {
            wrong = "incompatible order: " + step.key() + " was read as " + longest + " and as " + values;
        } else if (values.size() > longest.size()) {
            lists.put(step.key(), values);
            for (JsonNode value : values.subList(common, values.size())) {
                noteSeen(step.key(), value);
            }
            if (new HashSet<>(values).size() < values.size()) {
                wrong = "duplicate: " + step;
            }
        }
        if (wrong == null && others > 0) {
            Append last = appends.get(new Value(step.key(), values.get(others - 1)));
            if (last != null && !last.last() && last.transaction() != reader) {
                wrong = "G1b (intermediate read): " + transactions.get(reader) + "\nsaw an intermediate state of "
                        + transactions.get(last.transaction());
            }
        }
    }

    private void noteSeen(JsonNode key, JsonNode value) {
        read.add(new Value(key, value));
        Append append = appends.get(new Value(key, value));
        if (append == null) {
            wrong = "phantom: no transaction appended " + value + ", which was read in " + key;
        } else if (transactions.get(append.transaction()).outcome() == Outcome.FAILED) {
            wrong = "G1a (aborted read): " + value + " was read in " + key + ", but its transaction failed: "
                    + transactions.get(append.transaction());
        }
    }

    // Construction of the dependency graph.

    private void connectLists() {
        Map<JsonNode, List<Integer>> unread = new HashMap<>();
        appends.forEach((value, append) -> {
            if (!read.contains(value) && counts(append.transaction())) {
                unread.computeIfAbsent(value.key(), key -> new ArrayList<>()).add(append.transaction());
            }
        });
        lists.forEach((key, values) -> {
            for (int i = 1; i < values.size(); i++) {
                connect(writer(key, values.get(i - 1)), writer(key, values.get(i)), Kind.WRITE, key, values.get(i));
            }
            if (!values.isEmpty()) {
                JsonNode last = values.get(values.size() - 1);
                unread.getOrDefault(key, List.of())
                        .forEach(later -> connect(writer(key, last), later, Kind.WRITE, key, last));
            }
        });
        for (int i = 0; i < transactions.size(); i++) {
            Transaction seen = transactions.get(i).output();
            for (Step step : seen == null ? List.<Step>of() : seen.steps()) {
                if (step.kind() == Transaction.Kind.READ) {
                    connectRead(i, step, unread.getOrDefault(step.key(), List.of()));
                }
            }
        }
    }

    private void connectRead(int reader, Step step, List<Integer> unread) {
        JsonNode key = step.key();
        int size = step.values().size();
        List<JsonNode> all = lists.getOrDefault(key, List.of());
        for (int i = size - 1; i >= 0; i--) {
            int writer = writer(key, all.get(i));
            if (writer != reader) {
                connect(writer, reader, Kind.READ, key, all.get(i));
                break;
            }
        }
        if (size < all.size()) {
            connect(reader, writer(key, all.get(size)), Kind.MISSED, key, all.get(size));
        } else {
            unread.forEach(later -> connect(reader, later, Kind.MISSED, key, key));
        }
    }

    private int writer(JsonNode key, JsonNode value) {
        return Objects.requireNonNull(appends.get(new Value(key, value))).transaction();
    }

    private void connect(int from, int to, Kind kind, JsonNode key, JsonNode value) {
        String why = switch (kind) {
            case WRITE -> "appended to " + key + " before";
            case READ -> "appended " + value + " to " + key + ", which was seen by";
            case MISSED -> "read " + key + " without seeing the append of";
            case TIME -> "completed before the start of";
        };
        dependencies.add(from, to, kind, why);
    }

    /**
     * Adds the real-time dependencies. Each completion time becomes an auxiliary node that follows the previous one,
     * which keeps the number of edges linear in the number of calls.
     */
    private void connectTimes() {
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
            dependencies.add(byEnd.get(i), count + i, Kind.TIME, "");
            if (i > 0) {
                dependencies.add(count + i - 1, count + i, Kind.TIME, "");
            }
            ends.put(transactions.get(byEnd.get(i)).returnedAt(), count + i);
        }
        for (int i = 0; i < count; i++) {
            Map.Entry<Long, Integer> before =
                    ends.lowerEntry(transactions.get(i).invokedAt());
            if (before != null) {
                dependencies.add(before.getValue(), i, Kind.TIME, "");
            }
        }
    }

    private String describe(Anomaly anomaly) {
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
                        .append(edge.kind() == Kind.TIME ? "completed before the start of" : edge.why())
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
                || cycle.stream().noneMatch(edge -> edge.kind() == Kind.MISSED)
                || cycle.get(0).from() >= transactions.size()
                || cycle.get(1).from() >= transactions.size()) {
            return false;
        }
        Set<JsonNode> updated = updated(cycle.get(0).from());
        updated.retainAll(updated(cycle.get(1).from()));
        return !updated.isEmpty();
    }

    private Set<JsonNode> updated(int transaction) {
        Set<JsonNode> appended = new HashSet<>();
        Set<JsonNode> looked = new HashSet<>();
        for (Step step : transactions.get(transaction).input().steps()) {
            (step.kind() == Transaction.Kind.APPEND ? appended : looked).add(step.key());
        }
        appended.retainAll(looked);
        return appended;
    }
}
