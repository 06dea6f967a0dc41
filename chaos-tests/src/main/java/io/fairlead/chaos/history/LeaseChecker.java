package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.LeaseFormat.Function;
import io.fairlead.chaos.history.LeaseFormat.Input;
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
final class LeaseChecker {
    private final CallIntervals grants = new CallIntervals();
    private final CallIntervals possibleRenewals = new CallIntervals();
    private final CallIntervals acknowledgedRenewals = new CallIntervals();
    private final CallIntervals revokes = new CallIntervals();
    private final CallIntervals ends = new CallIntervals();
    private long minTtl = Long.MAX_VALUE / 4;
    private long maxTtl;
    private long grace;

    private LeaseChecker(JsonNode lease, List<Operation<Input, Set<JsonNode>>> calls) {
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
                    minTtl = Math.min(minTtl, input.ttl());
                    maxTtl = Math.max(maxTtl, input.ttl());
                    grace = input.grace() < 0 ? Long.MAX_VALUE / 4 : Math.max(grace, input.grace());
                }
                case REVOKE -> revokes.add(call);
                default -> {}
            }
            boolean renews = input.function() == Function.GRANT || input.function() == Function.RENEW;
            if (renews && !gone) {
                possibleRenewals.add(call);
            }
            if (renews && alive != null && !gone) {
                acknowledgedRenewals.add(call);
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
            LeaseChecker checker = new LeaseChecker(each.getKey(), calls);
            for (Operation<Input, Set<JsonNode>> call : calls) {
                String problem = checker.checkCall(each.getKey(), call);
                if (problem != null) {
                    return violationVerdict(each.getKey() + " " + problem, calls, call);
                }
            }
        }
        return new Verdict.Linearizable(history.size());
    }

    private static Verdict violationVerdict(
            String description,
            List<Operation<Input, Set<JsonNode>>> calls,
            Operation<Input, Set<JsonNode>> violatingCall) {
        List<WrongHistory.Step> before = new ArrayList<>();
        for (Operation<Input, Set<JsonNode>> call : calls.subList(0, calls.indexOf(violatingCall))) {
            before.add(new WrongHistory.Step(call, ""));
        }
        WrongHistory evidence = new WrongHistory(new ArrayList<>(calls), before, violatingCall);
        return new Verdict.NotLinearizable(description + "\n" + evidence, Optional.of(evidence));
    }

    private @Nullable String checkCall(JsonNode lease, Operation<Input, Set<JsonNode>> call) {
        Set<JsonNode> alive = call.output();
        Function function = call.input().function();
        if (alive == null || function == Function.GRANT || function == Function.REVOKE) {
            return null;
        }
        return alive.contains(lease) ? checkLeaseMayBeAlive(call, function) : checkLeaseMayBeGone(call);
    }

    private @Nullable String checkLeaseMayBeGone(Operation<?, ?> call) {
        long renewed = acknowledgedRenewals.latestStartOfCallsEndedBefore(call.invokedAt());
        boolean revoked = revokes.latestEndOfCallsStartedBy(call.returnedAt()) >= renewed;
        return renewed != CallIntervals.NEVER && !revoked && call.returnedAt() < renewed + minTtl
                ? "expired too early: it was renewed at " + renewed + " or later"
                : null;
    }

    private @Nullable String checkLeaseMayBeAlive(Operation<?, ?> call, Function function) {
        long granted = grants.latestEndOfCallsStartedBy(call.returnedAt());
        if (granted == CallIntervals.NEVER) {
            return "exists, but was never granted";
        }
        if (granted < ends.latestStartOfCallsEndedBefore(call.invokedAt())) {
            return "reappeared without a new grant";
        }
        long renewed = Math.min(call.returnedAt(), possibleRenewals.latestEndOfCallsStartedBy(call.returnedAt()));
        return function != Function.RENEW && call.invokedAt() - renewed > maxTtl + grace
                ? "did not expire in time: it was renewed at " + renewed + " at the latest"
                : null;
    }
}
