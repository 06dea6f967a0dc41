package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.RevisionStoreModel.Function;
import io.fairlead.chaos.history.RevisionStoreModel.Input;
import io.fairlead.chaos.history.RevisionStoreModel.Response;
import io.fairlead.chaos.history.RevisionStoreModel.State;
import io.fairlead.chaos.history.RevisionStoreModel.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history of a {@link RevisionStoreModel}, usually in the time it takes to sort it. The history passes if revision
 * order is a valid linearization. It fails if responses contradict each other regardless of the calls with unknown
 * outcomes. Otherwise, the general linearizability search decides.
 */
final class RevisionChecker {
    private static final RevisionStoreModel STORE = new RevisionStoreModel();

    private final List<Operation<Input, Response>> completed = new ArrayList<>();
    private final List<Input> indeterminate = new ArrayList<>();
    private final Map<Long, Input> changes = new HashMap<>();
    private final Map<JsonNode, TreeMap<Long, Input>> changesOfKey = new HashMap<>();

    private RevisionChecker(List<Operation<Input, Response>> history) {
        for (Operation<Input, Response> call : history) {
            if (call.outcome() == Outcome.OK) {
                completed.add(call);
            } else if (call.outcome() == Outcome.UNKNOWN && call.input().function() != Function.GET) {
                indeterminate.add(call.input());
            }
        }
    }

    static Verdict check(List<Operation<Input, Response>> history) {
        if (linearizeByRevision(history) != null) {
            return new Verdict.Linearizable(history.size());
        }
        if (!new RevisionChecker(history).detectContradiction()) {
            return new LinearizabilityChecker<>(STORE).check(history);
        }
        return new Verdict.NotLinearizable(WrongHistory.find(history, seen -> {
            List<WrongHistory.Step> steps = linearizeByRevision(seen);
            return steps != null ? steps : new RevisionChecker(seen).detectContradiction() ? null : List.of();
        }));
    }

    /** Replays the calls in revision order. Returns null if that order is not a valid linearization. */
    private static @Nullable List<WrongHistory.Step> linearizeByRevision(List<Operation<Input, Response>> history) {
        List<WrongHistory.Step> steps = new ArrayList<>();
        State state = STORE.initial();
        long now = Long.MIN_VALUE;
        for (Operation<Input, Response> call : RevisionOrder.sortByRevision(history)) {
            now = Math.max(now, call.invokedAt());
            State after = STORE.step(state, call.input(), call.output());
            if (after == null || now > call.returnedAt()) {
                return null;
            }
            state = after;
            steps.add(new WrongHistory.Step(call, state.toString()));
        }
        return steps;
    }

    private boolean detectContradiction() {
        long last = 1;
        for (Operation<Input, Response> call : completed) {
            Response response = responseOf(call);
            last = Math.max(last, response.revision());
            if (isMutation(call)) {
                if (changes.put(response.revision(), call.input()) != null) {
                    return true; // Two writes returned the same revision.
                }
                changesOfKey
                        .computeIfAbsent(call.input().key(), key -> new TreeMap<>())
                        .put(response.revision(), call.input());
            }
        }
        return last - 1 - changes.size() > indeterminate.size()
                || detectRevisionRegression()
                || completed.stream().anyMatch(this::isInvalidRead);
    }

    private static Response responseOf(Operation<Input, Response> call) {
        return Objects.requireNonNull(call.output());
    }

    private static boolean isMutation(Operation<Input, Response> call) {
        return call.input().function() != Function.GET && responseOf(call).done();
    }

    /** Returns a call's sort key in revision order. Reads of a revision sort after the write that created it. */
    private static long sortKey(Operation<Input, Response> call) {
        return 2 * responseOf(call).revision() + (isMutation(call) ? 0 : 1);
    }

    /** Returns whether a call observed an older revision than a call that had completed before it began. */
    private boolean detectRevisionRegression() {
        List<Operation<Input, Response>> byEnd = new ArrayList<>(completed);
        byEnd.sort(Comparator.comparingLong(Operation::returnedAt));
        completed.sort(Comparator.comparingLong(Operation::invokedAt));
        int ended = 0;
        long seen = 0;
        for (Operation<Input, Response> call : completed) {
            for (; byEnd.get(ended).returnedAt() < call.invokedAt(); ended++) {
                seen = Math.max(seen, sortKey(byEnd.get(ended)));
            }
            if (sortKey(call) < seen) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a read returned a version that had been overwritten or was never written. */
    private boolean isInvalidRead(Operation<Input, Response> call) {
        Response response = responseOf(call);
        Version found = response.found();
        if (call.input().function() != Function.GET || found.modified() == 0) {
            return false;
        }
        JsonNode key = call.input().key();
        Long latest = changesOfKey.getOrDefault(key, new TreeMap<>()).floorKey(response.revision());
        if (found.modified() > response.revision() || (latest != null && found.modified() < latest)) {
            return true;
        }
        Input writer = changes.get(found.modified());
        return writer == null
                ? indeterminate.stream().noneMatch(input -> isWriteOf(input, key, found))
                : !isWriteOf(writer, key, found);
    }

    private static boolean isWriteOf(Input input, JsonNode key, Version found) {
        return input.function() != Function.DELETE
                && input.key().equals(key)
                && input.value().equals(found.value());
    }
}
