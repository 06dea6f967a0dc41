package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks a counter that starts at 0. No two increments have the same result, results never go back in time, and none
 * exceeds the number of increments that may have been applied. So every result includes all acknowledged increments.
 */
final class CounterChecker {
    static final RawJsonFormat FORMAT =
            new RawJsonFormat(Map.of("increment", Set.of("value"), "read", Set.of("value")));

    private CounterChecker() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        TreeMap<Long, Long> startedByTime = new TreeMap<>();
        RawJsonFormat.possiblyAppliedCalls(history, "increment")
                .forEach(call -> startedByTime.merge(call.invokedAt(), 1L, Long::sum));
        startedByTime.replaceAll((time, count) -> count + valueOrZero(startedByTime.lowerEntry(time)));

        List<Operation<JsonNode, JsonNode>> calls = history.stream()
                .filter(call -> call.outcome() == Operation.Outcome.OK)
                .sorted(Comparator.comparingLong(Operation::returnedAt))
                .toList();
        TreeMap<Long, Long> highestByTime = new TreeMap<>();
        Set<Long> results = new HashSet<>();
        for (Operation<JsonNode, JsonNode> call : calls) {
            long value = HistoryFormat.requireLong(RawJsonFormat.responseOf(call), "value");
            boolean increments = call.input().path("f").asText().equals("increment");
            long min = valueOrZero(highestByTime.lowerEntry(call.invokedAt())) + (increments ? 1 : 0);
            long max = valueOrZero(startedByTime.floorEntry(call.returnedAt()));
            if (increments && !results.add(value)) {
                return RawJsonFormat.violationVerdict(call, "another increment has the same result");
            }
            if (value < min || value > max) {
                return RawJsonFormat.violationVerdict(call, "the result must be from " + min + " to " + max);
            }
            highestByTime.put(call.returnedAt(), Math.max(value, valueOrZero(highestByTime.lastEntry())));
        }
        return new Verdict.Linearizable(history.size());
    }

    private static long valueOrZero(Map.@Nullable Entry<Long, Long> entry) {
        return entry == null ? 0 : entry.getValue();
    }
}
