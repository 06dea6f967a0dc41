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
final class FencedWrites {
    static final Lines NOTATION =
            new Lines(Map.of("acquire", Set.of("fence"), "write", Set.of("fence", "revision"), "release", Set.of()));

    private FencedWrites() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        for (List<Operation<JsonNode, JsonNode>> calls : Lines.byKey(history).values()) {
            long fence = Long.MIN_VALUE;
            for (Operation<JsonNode, JsonNode> write : Lines.answered(calls, "write").stream()
                    .filter(write -> Lines.answer(write).path("done").asBoolean(true))
                    .sorted(Comparator.comparingLong(write -> number(write, "revision")))
                    .toList()) {
                if (number(write, "fence") < fence) {
                    return Lines.wrong(write, "a later owner with fencing token " + fence + " had already written");
                }
                fence = number(write, "fence");
            }
            long acquired = Long.MIN_VALUE;
            for (Operation<JsonNode, JsonNode> acquire : Lines.answered(calls, "acquire").stream()
                    .sorted(Comparator.comparingLong(acquire -> number(acquire, "fence")))
                    .toList()) {
                if (number(acquire, "fence") == acquired) {
                    return Lines.wrong(acquire, "another owner has the same fencing token");
                }
                acquired = number(acquire, "fence");
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static long number(Operation<JsonNode, JsonNode> call, String member) {
        return Lines.answer(call).path(member).longValue();
    }
}
