package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.history.RevisionStore.Answer;
import io.fairlead.chaos.history.RevisionStore.Function;
import io.fairlead.chaos.history.RevisionStore.Input;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the calls of a {@link RevisionStore} by revision. A revision that no write returned must come from a write with
 * an unknown outcome. It is assigned to the write whose value was read at that revision, or else to the first write
 * that no response contradicts. This heuristic is rarely wrong, but the caller must verify the order.
 */
final class RevisionOrder {
    private static final Comparator<Placed> BY_REVISION = Comparator.comparingLong(Placed::revision)
            .thenComparing(each -> !each.changes())
            .thenComparing(each -> each.call().invokedAt());

    private record Placed(Operation<Input, Answer> call, long revision, boolean changes) {}

    private record Written(JsonNode key, JsonNode value) {}

    private final List<Placed> placed = new ArrayList<>();
    private final List<Operation<Input, Answer>> unanswered = new ArrayList<>();
    private final Map<Long, Placed> changes = new HashMap<>();
    private final Map<Long, Written> read = new HashMap<>();
    private final Map<JsonNode, TreeMap<Long, List<Placed>>> byKey = new HashMap<>();
    private final Map<JsonNode, Long> modified = new HashMap<>();
    private long last = 1;

    private RevisionOrder(List<Operation<Input, Answer>> history) {
        for (Operation<Input, Answer> call : history) {
            Answer answer = call.output();
            if (answer != null) {
                add(call, answer);
            } else if (call.outcome() == Operation.Outcome.UNKNOWN
                    && call.input().function() != Function.GET) {
                unanswered.add(call);
            }
        }
        unanswered.sort(Comparator.comparingLong(Operation::invokedAt));
    }

    /**
     * Returns the calls in a likely order of execution. Writes with an unknown outcome and no assigned revision come
     * last.
     */
    static List<Operation<Input, Answer>> of(List<Operation<Input, Answer>> history) {
        RevisionOrder order = new RevisionOrder(history);
        order.placeWhatWasRead();
        order.placeWhatWasNot();
        order.placed.sort(BY_REVISION);
        List<Operation<Input, Answer>> calls = new ArrayList<>();
        order.placed.forEach(each -> calls.add(each.call()));
        calls.addAll(order.unanswered);
        return calls;
    }

    private void add(Operation<Input, Answer> call, Answer answer) {
        Input input = call.input();
        Placed added = new Placed(call, answer.revision(), input.function() != Function.GET && answer.done());
        place(added);
        last = Math.max(last, answer.revision());
        if (answer.found().modified() > 0) {
            read.put(
                    answer.found().modified(),
                    new Written(input.key(), answer.found().value()));
        }
    }

    private void place(Placed added) {
        placed.add(added);
        byKey.computeIfAbsent(added.call().input().key(), key -> new TreeMap<>())
                .computeIfAbsent(2 * added.revision() + (added.changes() ? 0 : 1), slot -> new ArrayList<>())
                .add(added);
        if (added.changes()) {
            changes.put(added.revision(), added);
        }
    }

    private void placeWhatWasRead() {
        Map<Written, Long> wanted = new HashMap<>();
        read.forEach((revision, written) -> {
            if (!changes.containsKey(revision)) {
                wanted.put(written, revision);
            }
        });
        unanswered.removeIf(call -> {
            Long revision =
                    wanted.remove(new Written(call.input().key(), call.input().value()));
            if (revision != null) {
                place(new Placed(call, revision, true));
            }
            return revision != null;
        });
    }

    private void placeWhatWasNot() {
        for (long revision = 2; revision <= last; revision++) {
            Placed change = changes.get(revision);
            if (change == null) {
                change = takeOne(revision);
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
    private @Nullable Placed takeOne(long revision) {
        JsonNode urgent = mostUrgent(revision);
        Operation<Input, Answer> best = null;
        long until = 0;
        for (Operation<Input, Answer> call : unanswered) {
            Input input = call.input();
            if (!canTakeEffect(input) || (urgent != null && !urgent.equals(input.key()))) {
                continue;
            }
            Placed seen = contradiction(input.key(), input.function() == Function.DELETE ? 0 : revision, revision);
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
        unanswered.remove(best);
        Placed taken = new Placed(best, revision, true);
        place(taken);
        return taken;
    }

    /** Returns the key with the earliest observed change that no known write explains, or null. */
    private @Nullable JsonNode mostUrgent(long revision) {
        JsonNode urgent = null;
        long soonest = Long.MAX_VALUE;
        for (JsonNode key : byKey.keySet()) {
            Placed seen = contradiction(key, modified.getOrDefault(key, 0L), revision);
            boolean canBeNow =
                    contradiction(key, revision, revision) == null || contradiction(key, 0, revision) == null;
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
        long there = modified.getOrDefault(input.key(), 0L);
        return switch (input.function()) {
            case DELETE -> there > 0;
            case CAS -> there == input.modified();
            default -> true;
        };
    }

    /**
     * Returns the first call that contradicts the assumption that the key was last modified at revision
     * {@code written}. Searches from {@code revision} to the key's next known write, and returns null if there is no
     * such call.
     */
    private @Nullable Placed contradiction(JsonNode key, long written, long revision) {
        for (List<Placed> seen : byKey.getOrDefault(key, new TreeMap<>())
                .tailMap(2 * revision + 1)
                .values()) {
            for (Placed next : seen) {
                if (!agrees(next, written)) {
                    return next;
                }
                if (next.changes()) {
                    return null;
                }
            }
        }
        return null;
    }

    private static boolean agrees(Placed next, long written) {
        Input input = next.call().input();
        Answer answer = next.call().output();
        return switch (input.function()) {
            case GET -> answer == null || answer.found().modified() == written;
            case PUT -> true;
            case DELETE -> next.changes() == written > 0;
            case CAS -> next.changes() == (input.modified() == written);
        };
    }
}
