package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.RevisionStore.Answer;
import io.fairlead.chaos.history.RevisionStore.Function;
import io.fairlead.chaos.history.RevisionStore.Input;
import io.fairlead.chaos.history.RevisionStore.State;
import io.fairlead.chaos.history.RevisionStore.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history of a {@link RevisionStore}, usually in the time it takes to sort it. The history passes if revision
 * order is a valid linearization. It fails if responses contradict each other regardless of the calls with unknown
 * outcomes. Otherwise, the general linearizability search decides.
 */
final class RevisionCheck {
    private static final RevisionStore STORE = new RevisionStore();

    private final List<Operation<Input, Answer>> answered = new ArrayList<>();
    private final List<Input> unanswered = new ArrayList<>();
    private final Map<Long, Input> changes = new HashMap<>();
    private final Map<JsonNode, TreeMap<Long, Input>> changesOfKey = new HashMap<>();

    private RevisionCheck(List<Operation<Input, Answer>> history) {
        for (Operation<Input, Answer> call : history) {
            if (call.outcome() == Outcome.OK) {
                answered.add(call);
            } else if (call.outcome() == Outcome.UNKNOWN && call.input().function() != Function.GET) {
                unanswered.add(call.input());
            }
        }
    }

    static Verdict check(List<Operation<Input, Answer>> history) {
        if (explain(history) != null) {
            return new Verdict.Linearizable(history.size());
        }
        if (!new RevisionCheck(history).isContradictory()) {
            return new LinearizabilityChecker<>(STORE).check(history);
        }
        return new Verdict.NotLinearizable(WrongHistory.find(history, seen -> {
            List<WrongHistory.Step> steps = explain(seen);
            return steps != null ? steps : new RevisionCheck(seen).isContradictory() ? null : List.of();
        }));
    }

    /** Replays the calls in revision order. Returns null if that order is not a valid linearization. */
    private static @Nullable List<WrongHistory.Step> explain(List<Operation<Input, Answer>> history) {
        List<WrongHistory.Step> steps = new ArrayList<>();
        State state = STORE.initial();
        long now = Long.MIN_VALUE;
        for (Operation<Input, Answer> call : RevisionOrder.of(history)) {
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

    private boolean isContradictory() {
        long last = 1;
        for (Operation<Input, Answer> call : answered) {
            Answer answer = answer(call);
            last = Math.max(last, answer.revision());
            if (changes(call)) {
                if (changes.put(answer.revision(), call.input()) != null) {
                    return true; // Two writes returned the same revision.
                }
                changesOfKey
                        .computeIfAbsent(call.input().key(), key -> new TreeMap<>())
                        .put(answer.revision(), call.input());
            }
        }
        return last - 1 - changes.size() > unanswered.size()
                || goesBack()
                || answered.stream().anyMatch(this::isBelied);
    }

    private static Answer answer(Operation<Input, Answer> call) {
        return Objects.requireNonNull(call.output());
    }

    private static boolean changes(Operation<Input, Answer> call) {
        return call.input().function() != Function.GET && answer(call).done();
    }

    /** Returns a call's sort key in revision order. Reads of a revision sort after the write that created it. */
    private static long place(Operation<Input, Answer> call) {
        return 2 * answer(call).revision() + (changes(call) ? 0 : 1);
    }

    /** Returns whether a call observed an older revision than a call that had completed before it began. */
    private boolean goesBack() {
        List<Operation<Input, Answer>> byEnd = new ArrayList<>(answered);
        byEnd.sort(Comparator.comparingLong(Operation::returnedAt));
        answered.sort(Comparator.comparingLong(Operation::invokedAt));
        int ended = 0;
        long seen = 0;
        for (Operation<Input, Answer> call : answered) {
            for (; byEnd.get(ended).returnedAt() < call.invokedAt(); ended++) {
                seen = Math.max(seen, place(byEnd.get(ended)));
            }
            if (place(call) < seen) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a read returned a version that had been overwritten or was never written. */
    private boolean isBelied(Operation<Input, Answer> call) {
        Answer answer = answer(call);
        Version found = answer.found();
        if (call.input().function() != Function.GET || found.modified() == 0) {
            return false;
        }
        JsonNode key = call.input().key();
        Long latest = changesOfKey.getOrDefault(key, new TreeMap<>()).floorKey(answer.revision());
        if (found.modified() > answer.revision() || (latest != null && found.modified() < latest)) {
            return true;
        }
        Input writer = changes.get(found.modified());
        return writer == null
                ? unanswered.stream().noneMatch(input -> isWriteOf(input, key, found))
                : !isWriteOf(writer, key, found);
    }

    private static boolean isWriteOf(Input input, JsonNode key, Version found) {
        return input.function() != Function.DELETE
                && input.key().equals(key)
                && input.value().equals(found.value());
    }
}
