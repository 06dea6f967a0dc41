package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a history of bank transfers: every read of all accounts must show the initial total and no negative balance.
 */
final class AccountsChecker {
    static final RawJsonFormat FORMAT =
            new RawJsonFormat(Map.of("open", Set.of(), "transfer", Set.of("done"), "read", Set.of("value")));

    private AccountsChecker() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        List<Operation<JsonNode, JsonNode>> opened = RawJsonFormat.successfulCalls(history, "open");
        if (opened.size() != 1) {
            return new Verdict.Unknown("accounts must be opened exactly once, not " + opened.size() + " times");
        }
        long total = sumBalances(opened.get(0).input().path("value"));
        for (Operation<JsonNode, JsonNode> read : RawJsonFormat.successfulCalls(history, "read")) {
            JsonNode balances = RawJsonFormat.responseOf(read).path("value");
            if (sumBalances(balances) != total) {
                return RawJsonFormat.violationVerdict(
                        read, "the balances add up to " + sumBalances(balances) + " instead of " + total);
            }
            for (JsonNode balance : balances) {
                if (balance.longValue() < 0) {
                    return RawJsonFormat.violationVerdict(read, "an account has a negative balance");
                }
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static long sumBalances(JsonNode balances) {
        long sum = 0;
        for (JsonNode balance : balances) {
            sum += balance.longValue();
        }
        return sum;
    }
}
