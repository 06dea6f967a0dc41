package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.Leases.Function;
import io.fairlead.chaos.history.Leases.Input;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that leases expire neither too early nor too late. A call takes effect at an unknown time between its
 * invocation and its response, so only results that are impossible for every such time are violations:
 *
 * <ul>
 *   <li>A lease is missing although it was renewed less than one TTL ago and was not revoked.
 *   <li>A lease exists although it was never granted, or was not renewed for longer than its TTL plus the grace period.
 *   <li>A lease exists or is renewed after it was revoked or expired, without a new grant.
 * </ul>
 */
final class LeaseRules {
    private final Spans grants = new Spans();
    private final Spans signs = new Spans();
    private final Spans heard = new Spans();
    private final Spans revokes = new Spans();
    private final Spans ends = new Spans();
    private long shortest = Long.MAX_VALUE / 4;
    private long longest;
    private long grace;

    private LeaseRules(JsonNode lease, List<Operation<Input, Set<JsonNode>>> calls) {
        for (Operation<Input, Set<JsonNode>> call : calls) {
            Input input = call.input();
            if (call.outcome() == Outcome.FAILED) {
                continue;
            }
            Set<JsonNode> alive = call.output();
            boolean gone = alive != null && !alive.contains(lease);
            switch (input.function()) {
                case GRANT -> {
                    grants.add(call);
                    shortest = Math.min(shortest, input.ttl());
                    longest = Math.max(longest, input.ttl());
                    grace = input.grace() < 0 ? Long.MAX_VALUE / 4 : Math.max(grace, input.grace());
                }
                case REVOKE -> revokes.add(call);
                default -> {}
            }
            boolean renews = input.function() == Function.GRANT || input.function() == Function.RENEW;
            if (renews && !gone) {
                signs.add(call);
            }
            if (renews && alive != null && !gone) {
                heard.add(call);
            }
            if (gone) { // A successful revocation also reports the lease as gone.
                ends.add(call);
            }
        }
    }

    static Verdict check(List<Operation<Input, Set<JsonNode>>> history) {
        List<Operation<Input, Set<JsonNode>>> byEnd = new ArrayList<>(history);
        byEnd.sort(Comparator.comparingLong(Operation::returnedAt));
        Map<JsonNode, List<Operation<Input, Set<JsonNode>>>> byLease = new LinkedHashMap<>();
        List<Operation<Input, Set<JsonNode>>> lists = new ArrayList<>();
        for (Operation<Input, Set<JsonNode>> call : byEnd) {
            if (call.input().function() == Function.LIST) {
                lists.add(call);
                Set<JsonNode> alive = call.output();
                (alive == null ? Set.<JsonNode>of() : alive)
                        .forEach(lease -> byLease.computeIfAbsent(lease, any -> new ArrayList<>()));
            } else {
                byLease.computeIfAbsent(call.input().lease(), any -> new ArrayList<>())
                        .add(call);
            }
        }
        for (Map.Entry<JsonNode, List<Operation<Input, Set<JsonNode>>>> each : byLease.entrySet()) {
            List<Operation<Input, Set<JsonNode>>> calls = each.getValue();
            calls.addAll(lists);
            calls.sort(Comparator.comparingLong(Operation::returnedAt));
            LeaseRules rules = new LeaseRules(each.getKey(), calls);
            for (Operation<Input, Set<JsonNode>> call : calls) {
                String wrong = rules.judge(each.getKey(), call);
                if (wrong != null) {
                    return wrong(each.getKey() + " " + wrong, calls, call);
                }
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static Verdict wrong(
            String what, List<Operation<Input, Set<JsonNode>>> calls, Operation<Input, Set<JsonNode>> breaking) {
        List<WrongHistory.Step> before = new ArrayList<>();
        for (Operation<Input, Set<JsonNode>> call : calls.subList(0, calls.indexOf(breaking))) {
            before.add(new WrongHistory.Step(call, ""));
        }
        WrongHistory evidence = new WrongHistory(new ArrayList<>(calls), before, breaking);
        return new Verdict.NotLinearizable(what + "\n" + evidence, Optional.of(evidence));
    }

    private @Nullable String judge(JsonNode lease, Operation<Input, Set<JsonNode>> call) {
        Set<JsonNode> alive = call.output();
        Function function = call.input().function();
        if (alive == null || function == Function.GRANT || function == Function.REVOKE) {
            return null;
        }
        return alive.contains(lease) ? judgeAlive(call, function) : judgeGone(call);
    }

    private @Nullable String judgeGone(Operation<?, ?> call) {
        long renewed = heard.lastBegunOfEndedBefore(call.invokedAt());
        boolean revoked = revokes.lastEndOfBegunBy(call.returnedAt()) >= renewed;
        return renewed != Spans.NEVER && !revoked && call.returnedAt() < renewed + shortest
                ? "expired too early: it was renewed at " + renewed + " or later"
                : null;
    }

    private @Nullable String judgeAlive(Operation<?, ?> call, Function function) {
        long granted = grants.lastEndOfBegunBy(call.returnedAt());
        if (granted == Spans.NEVER) {
            return "exists, but was never granted";
        }
        if (granted < ends.lastBegunOfEndedBefore(call.invokedAt())) {
            return "reappeared without a new grant";
        }
        long renewed = Math.min(call.returnedAt(), signs.lastEndOfBegunBy(call.returnedAt()));
        return function != Function.RENEW && call.invokedAt() - renewed > longest + grace
                ? "did not expire in time: it was renewed at " + renewed + " at the latest"
                : null;
    }
}
