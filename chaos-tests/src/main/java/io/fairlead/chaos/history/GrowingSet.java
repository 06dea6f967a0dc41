package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks grow-only sets, to which each value is added once. A read must contain every value that was added or read
 * before it began, and no value that had not been added when it ended. Of any two reads, one must contain the other.
 */
final class GrowingSet {
    static final Lines NOTATION = new Lines(Map.of("add", Set.of(), "read", Set.of("value")));

    private record Read(Operation<JsonNode, JsonNode> call, Set<JsonNode> values) {}

    private GrowingSet() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        for (List<Operation<JsonNode, JsonNode>> set : Lines.byKey(history).values()) {
            Verdict wrong = judge(set);
            if (wrong != null) {
                return wrong;
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static @Nullable Verdict judge(List<Operation<JsonNode, JsonNode>> history) {
        Map<JsonNode, Long> firstPossible = new HashMap<>();
        Lines.possible(history, "add").forEach(add -> firstPossible.put(value(add), add.invokedAt()));
        List<Read> reads = new ArrayList<>();
        for (Operation<JsonNode, JsonNode> call : Lines.answered(history, "read")) {
            Set<JsonNode> values = new HashSet<>();
            Lines.answer(call).path("value").forEach(values::add);
            reads.add(new Read(call, values));
            for (JsonNode value : values) {
                if (firstPossible.getOrDefault(value, Long.MAX_VALUE) > call.returnedAt()) {
                    return Lines.wrong(call, "no client had added " + value);
                }
            }
        }
        Verdict lost = lost(Lines.answered(history, "add"), reads);
        return lost != null ? lost : unordered(reads);
    }

    /** Returns a violation if a read lacks a value that was added before the read began, or else null. */
    private static @Nullable Verdict lost(List<Operation<JsonNode, JsonNode>> adds, List<Read> reads) {
        for (Read read : reads) {
            for (Operation<JsonNode, JsonNode> add : adds) {
                if (add.returnedAt() < read.call.invokedAt() && !read.values.contains(value(add))) {
                    return Lines.wrong(read.call, value(add) + " is missing, although it was added before the read");
                }
            }
        }
        return null;
    }

    private static @Nullable Verdict unordered(List<Read> reads) {
        List<Read> bySize = new ArrayList<>(reads);
        bySize.sort(Comparator.<Read>comparingInt(read -> read.values.size())
                .thenComparingLong(read -> read.call.invokedAt()));
        long latest = Long.MIN_VALUE;
        for (int i = 0; i < bySize.size(); i++) {
            Read read = bySize.get(i);
            if (i > 0 && !read.values.containsAll(bySize.get(i - 1).values)) {
                return Lines.wrong(read.call, "two reads each contain a value that the other lacks");
            }
            if (latest > read.call.returnedAt()) {
                return Lines.wrong(read.call, "a later read returned fewer values than this read");
            }
            latest = Math.max(latest, read.call.invokedAt());
        }
        return null;
    }

    private static JsonNode value(Operation<JsonNode, JsonNode> add) {
        return add.input().path("value");
    }
}
