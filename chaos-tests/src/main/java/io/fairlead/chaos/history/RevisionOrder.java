package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.history.RevisionStoreModel.Function;
import io.fairlead.chaos.history.RevisionStoreModel.Input;
import io.fairlead.chaos.history.RevisionStoreModel.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the calls of a {@link RevisionStoreModel} by revision. A revision that no write returned must come from a write with
 * an unknown outcome. It is assigned to the write whose value was read at that revision, or else to the first write
 * that no response contradicts. This heuristic is rarely wrong, but the caller must verify the order.
 */
final class RevisionOrder {
    private static final Comparator<OrderedCall> BY_REVISION = Comparator.comparingLong(OrderedCall::revision)
            .thenComparing(each -> !each.changes())
            .thenComparingLong(each -> each.call().invokedAt());

    private record OrderedCall(Operation<Input, Response> call, long revision, boolean changes) {}

    private record KeyValue(JsonNode key, JsonNode value) {}

    private final List<OrderedCall> placed = new ArrayList<>();
    private final List<Operation<Input, Response>> indeterminate = new ArrayList<>();
    private final Map<Long, OrderedCall> changes = new HashMap<>();
    private final Map<Long, KeyValue> read = new HashMap<>();
    private final Map<JsonNode, TreeMap<Long, List<OrderedCall>>> byKey = new HashMap<>();
    private final Map<JsonNode, Long> modified = new HashMap<>();
    private long last = 1;

    private RevisionOrder(List<Operation<Input, Response>> history) {
        for (Operation<Input, Response> call : history) {
            Response response = call.output();
            if (response != null) {
                addCompletedCall(call, response);
            } else if (call.outcome() == Operation.Outcome.UNKNOWN
                    && call.input().function() != Function.GET) {
                indeterminate.add(call);
            }
        }
        indeterminate.sort(Comparator.comparingLong(Operation::invokedAt));
    }

    /**
     * Returns the calls in a likely order of execution. Writes with an unknown outcome and no assigned revision come
     * last.
     */
    static List<Operation<Input, Response>> sortByRevision(List<Operation<Input, Response>> history) {
        RevisionOrder order = new RevisionOrder(history);
        order.orderObservedWrites();
        order.orderUnobservedWrites();
        order.placed.sort(BY_REVISION);
        List<Operation<Input, Response>> calls = new ArrayList<>();
        order.placed.forEach(each -> calls.add(each.call()));
        calls.addAll(order.indeterminate);
        return calls;
    }

    private void addCompletedCall(Operation<Input, Response> call, Response response) {
        Input input = call.input();
        OrderedCall added =
                new OrderedCall(call, response.revision(), input.function() != Function.GET && response.done());
        indexOrderedCall(added);
        last = Math.max(last, response.revision());
        if (response.found().modified() > 0) {
            read.put(
                    response.found().modified(),
                    new KeyValue(input.key(), response.found().value()));
        }
    }

    private void indexOrderedCall(OrderedCall added) {
        placed.add(added);
        byKey.computeIfAbsent(added.call().input().key(), key -> new TreeMap<>())
                .computeIfAbsent(2 * added.revision() + (added.changes() ? 0 : 1), slot -> new ArrayList<>())
                .add(added);
        if (added.changes()) {
            changes.put(added.revision(), added);
        }
    }

    private void orderObservedWrites() {
        Map<KeyValue, Long> wanted = new HashMap<>();
        read.forEach((revision, written) -> {
            if (!changes.containsKey(revision)) {
                wanted.put(written, revision);
            }
        });
        indeterminate.removeIf(call -> {
            Long revision =
                    wanted.remove(new KeyValue(call.input().key(), call.input().value()));
            if (revision != null) {
                indexOrderedCall(new OrderedCall(call, revision, true));
            }
            return revision != null;
        });
    }

    private void orderUnobservedWrites() {
        for (long revision = 2; revision <= last; revision++) {
            OrderedCall change = changes.get(revision);
            if (change == null) {
                change = assignRevisionToWrite(revision);
            }
            if (change != null) {
                Input input = change.call().input();
                modified.put(input.key(), input.function() == Function.DELETE ? 0 : revision);
            }
        }
    }

    /**
     * Assigns a revision to a write with an unknown outcome. If responses contradict every candidate, picks the one
     * that is contradicted latest, because another write may still be placed in between.
     */
    private @Nullable OrderedCall assignRevisionToWrite(long revision) {
        JsonNode urgent = keyWithEarliestUnexplainedChange(revision);
        Operation<Input, Response> best = null;
        long until = 0;
        for (Operation<Input, Response> call : indeterminate) {
            Input input = call.input();
            if (!canTakeEffect(input) || (urgent != null && !urgent.equals(input.key()))) {
                continue;
            }
            OrderedCall seen =
                    findContradiction(input.key(), input.function() == Function.DELETE ? 0 : revision, revision);
            long fits = seen == null ? Long.MAX_VALUE : seen.revision();
            if (fits > until) {
                best = call;
                until = fits;
            }
            if (seen == null) {
                break;
            }
        }
        if (best == null) {
            return null;
        }
        indeterminate.remove(best);
        OrderedCall taken = new OrderedCall(best, revision, true);
        indexOrderedCall(taken);
        return taken;
    }

    /** Returns the key with the earliest observed change that no known write explains, or null. */
    private @Nullable JsonNode keyWithEarliestUnexplainedChange(long revision) {
        JsonNode urgent = null;
        long soonest = Long.MAX_VALUE;
        for (JsonNode key : byKey.keySet()) {
            OrderedCall seen = findContradiction(key, modified.getOrDefault(key, 0L), revision);
            boolean canBeNow =
                    findContradiction(key, revision, revision) == null || findContradiction(key, 0, revision) == null;
            if (seen == null || !canBeNow) {
                continue;
            }
            long until = seen.call().input().modified() == revision ? revision : seen.revision();
            if (until < soonest) {
                soonest = until;
                urgent = key;
            }
        }
        return urgent;
    }

    private boolean canTakeEffect(Input input) {
        long modRevision = modified.getOrDefault(input.key(), 0L);
        return switch (input.function()) {
            case DELETE -> modRevision > 0;
            case CAS -> modRevision == input.modified();
            default -> true;
        };
    }

    /**
     * Returns the first call that contradicts the assumption that the key was last modified at revision
     * {@code written}. Searches from {@code revision} to the key's next known write, and returns null if there is no
     * such call.
     */
    private @Nullable OrderedCall findContradiction(JsonNode key, long written, long revision) {
        for (List<OrderedCall> seen : byKey.getOrDefault(key, new TreeMap<>())
                .tailMap(2 * revision + 1)
                .values()) {
            for (OrderedCall next : seen) {
                if (!isConsistentWithModRevision(next, written)) {
                    return next;
                }
                if (next.changes()) {
                    return null;
                }
            }
        }
        return null;
    }

    private static boolean isConsistentWithModRevision(OrderedCall next, long written) {
        Input input = next.call().input();
        Response response = next.call().output();
        return switch (input.function()) {
            case GET -> response == null || response.found().modified() == written;
            case PUT -> true;
            case DELETE -> next.changes() == written > 0;
            case CAS -> next.changes() == (input.modified() == written);
        };
    }
}
