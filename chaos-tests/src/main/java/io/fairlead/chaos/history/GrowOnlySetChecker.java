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
final class GrowOnlySetChecker {
    static final RawJsonFormat FORMAT = new RawJsonFormat(Map.of("add", Set.of(), "read", Set.of("value")));

    private record Read(Operation<JsonNode, JsonNode> call, Set<JsonNode> values) {}

    private GrowOnlySetChecker() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        for (List<Operation<JsonNode, JsonNode>> set :
                RawJsonFormat.groupByKey(history).values()) {
            Verdict violation = checkSet(set);
            if (violation != null) {
                return violation;
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static @Nullable Verdict checkSet(List<Operation<JsonNode, JsonNode>> history) {
        Map<JsonNode, Long> firstPossible = new HashMap<>();
        RawJsonFormat.possiblyAppliedCalls(history, "add")
                .forEach(add -> firstPossible.put(addedValue(add), add.invokedAt()));
        List<Read> reads = new ArrayList<>();
        for (Operation<JsonNode, JsonNode> call : RawJsonFormat.successfulCalls(history, "read")) {
            Set<JsonNode> values = new HashSet<>();
            RawJsonFormat.responseOf(call).path("value").forEach(values::add);
            reads.add(new Read(call, values));
            for (JsonNode value : values) {
                if (firstPossible.getOrDefault(value, Long.MAX_VALUE) > call.returnedAt()) {
                    return RawJsonFormat.violationVerdict(call, "no client had added " + value);
                }
            }
        }
        Verdict lost = findLostValue(RawJsonFormat.successfulCalls(history, "add"), reads);
        return lost != null ? lost : findInconsistentReads(reads);
    }

    /** Returns a violation if a read lacks a value that was added before the read began, or else null. */
    private static @Nullable Verdict findLostValue(List<Operation<JsonNode, JsonNode>> adds, List<Read> reads) {
        for (Read read : reads) {
            for (Operation<JsonNode, JsonNode> add : adds) {
                if (add.returnedAt() < read.call.invokedAt() && !read.values.contains(addedValue(add))) {
                    return RawJsonFormat.violationVerdict(
                            read.call, addedValue(add) + " is missing, although it was added before the read");
                }
            }
        }
        return null;
    }

    private static @Nullable Verdict findInconsistentReads(List<Read> reads) {
        List<Read> bySize = new ArrayList<>(reads);
        bySize.sort(Comparator.<Read>comparingInt(read -> read.values.size())
                .thenComparingLong(read -> read.call.invokedAt()));
        long latest = Long.MIN_VALUE;
        for (int i = 0; i < bySize.size(); i++) {
            Read read = bySize.get(i);
            if (i > 0 && !read.values.containsAll(bySize.get(i - 1).values)) {
                return RawJsonFormat.violationVerdict(read.call, "two reads each contain a value that the other lacks");
            }
            if (latest > read.call.returnedAt()) {
                return RawJsonFormat.violationVerdict(read.call, "a later read returned fewer values than this read");
            }
            latest = Math.max(latest, read.call.invokedAt());
        }
        return null;
    }

    private static JsonNode addedValue(Operation<JsonNode, JsonNode> add) {
        return add.input().path("value");
    }
}
