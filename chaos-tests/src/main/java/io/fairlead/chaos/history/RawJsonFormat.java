package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A history format that keeps requests and responses as raw JSON, for checkers that read only a few fields.
 *
 * @param functions the allowed operations, each with the fields that its response must have
 */
record RawJsonFormat(Map<String, Set<String>> functions) implements HistoryFormat<JsonNode, JsonNode> {
    @Override
    public JsonNode parseRequest(JsonNode line) {
        String function = HistoryFormat.requireField(line, "f").asText();
        if (!functions.containsKey(function)) {
            throw new IllegalArgumentException("\"f\" is \"" + function + "\", must be one of: "
                    + String.join(", ", functions.keySet().stream().sorted().toList()));
        }
        return line;
    }

    @Override
    public JsonNode parseResponse(JsonNode input, JsonNode line) {
        functions
                .getOrDefault(operationName(input), Set.of())
                .forEach(field -> HistoryFormat.requireField(line, field));
        return line;
    }

    private static String operationName(JsonNode input) {
        return input.path("f").asText();
    }

    /** Returns the successful calls of an operation, in invocation order. */
    static List<Operation<JsonNode, JsonNode>> successfulCalls(
            List<Operation<JsonNode, JsonNode>> history, String function) {
        return history.stream()
                .filter(call -> call.outcome() == Outcome.OK
                        && operationName(call.input()).equals(function))
                .toList();
    }

    /** Returns the response line of a successful call. */
    static JsonNode responseOf(Operation<JsonNode, JsonNode> call) {
        return Objects.requireNonNull(call.output());
    }

    /** Returns the calls of an operation that succeeded or have an unknown outcome. */
    static List<Operation<JsonNode, JsonNode>> possiblyAppliedCalls(
            List<Operation<JsonNode, JsonNode>> history, String function) {
        return history.stream()
                .filter(call -> call.outcome() != Outcome.FAILED
                        && operationName(call.input()).equals(function))
                .toList();
    }

    /** Groups the calls by key. Calls without a key form one group. */
    static Map<JsonNode, List<Operation<JsonNode, JsonNode>>> groupByKey(List<Operation<JsonNode, JsonNode>> history) {
        Map<JsonNode, List<Operation<JsonNode, JsonNode>>> byKey = new LinkedHashMap<>();
        for (Operation<JsonNode, JsonNode> call : history) {
            byKey.computeIfAbsent(call.input().path("key"), any -> new ArrayList<>())
                    .add(call);
        }
        return byKey;
    }

    static Verdict.NotLinearizable violationVerdict(Operation<JsonNode, JsonNode> call, String problem) {
        String text = call.toString();
        return new Verdict.NotLinearizable(problem + ": " + (text.length() < 1_000 ? text : text.substring(0, 1_000)));
    }
}
