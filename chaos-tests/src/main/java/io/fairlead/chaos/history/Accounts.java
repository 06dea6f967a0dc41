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
final class Accounts {
    static final Lines NOTATION =
            new Lines(Map.of("open", Set.of(), "transfer", Set.of("done"), "read", Set.of("value")));

    private Accounts() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        List<Operation<JsonNode, JsonNode>> opened = Lines.answered(history, "open");
        if (opened.size() != 1) {
            return new Verdict.Unknown("accounts must be opened exactly once, not " + opened.size() + " times");
        }
        long money = sum(opened.get(0).input().path("value"));
        for (Operation<JsonNode, JsonNode> read : Lines.answered(history, "read")) {
            JsonNode balances = Lines.answer(read).path("value");
            if (sum(balances) != money) {
                return Lines.wrong(read, "the balances add up to " + sum(balances) + " instead of " + money);
            }
            for (JsonNode balance : balances) {
                if (balance.longValue() < 0) {
                    return Lines.wrong(read, "an account has a negative balance");
                }
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static long sum(JsonNode balances) {
        long sum = 0;
        for (JsonNode balance : balances) {
            sum += balance.longValue();
        }
        return sum;
    }
}
