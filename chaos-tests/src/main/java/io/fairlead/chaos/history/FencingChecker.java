package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks writes that are protected by a lock or an election. Each owner has a fencing token greater than those of all
 * earlier owners. After an owner has written, no earlier owner may write.
 */
final class FencingChecker {
    static final RawJsonFormat FORMAT = new RawJsonFormat(
            Map.of("acquire", Set.of("fence"), "write", Set.of("fence", "revision"), "release", Set.of()));

    private FencingChecker() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        for (List<Operation<JsonNode, JsonNode>> calls :
                RawJsonFormat.groupByKey(history).values()) {
            long fence = Long.MIN_VALUE;
            for (Operation<JsonNode, JsonNode> write : RawJsonFormat.successfulCalls(calls, "write").stream()
                    .filter(write ->
                            RawJsonFormat.responseOf(write).path("done").asBoolean(true))
                    .sorted(Comparator.comparingLong(write -> numericResponseField(write, "revision")))
                    .toList()) {
                if (numericResponseField(write, "fence") < fence) {
                    return RawJsonFormat.violationVerdict(
                            write, "a later owner with fencing token " + fence + " had already written");
                }
                fence = numericResponseField(write, "fence");
            }
            long acquired = Long.MIN_VALUE;
            for (Operation<JsonNode, JsonNode> acquire : RawJsonFormat.successfulCalls(calls, "acquire").stream()
                    .sorted(Comparator.comparingLong(acquire -> numericResponseField(acquire, "fence")))
                    .toList()) {
                if (numericResponseField(acquire, "fence") == acquired) {
                    return RawJsonFormat.violationVerdict(acquire, "another owner has the same fencing token");
                }
                acquired = numericResponseField(acquire, "fence");
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static long numericResponseField(Operation<JsonNode, JsonNode> call, String field) {
        return RawJsonFormat.responseOf(call).path(field).longValue();
    }
}
