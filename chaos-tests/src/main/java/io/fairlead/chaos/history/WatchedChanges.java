package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks watch events, given that each put has a unique revision and value. A watcher must receive every change from
 * its start revision exactly once and in order. Every event must match a put, and all watchers must agree on it.
 */
final class WatchedChanges {
    static final Lines NOTATION = new Lines(Map.of("put", Set.of("revision"), "watch", Set.of("events")));

    /** The value written at each revision, collected from put responses and watch events. */
    private final TreeMap<Long, JsonNode> changes = new TreeMap<>();

    private final Set<JsonNode> possible = new HashSet<>();
    private final Set<JsonNode> seen = new HashSet<>();

    private WatchedChanges() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        Verdict wrong = new WatchedChanges().judge(history);
        return wrong == null ? new Verdict.Linearizable(history.size()) : wrong;
    }

    private @Nullable Verdict judge(List<Operation<JsonNode, JsonNode>> history) {
        Lines.possible(history, "put").forEach(put -> possible.add(put.input().path("value")));
        for (Operation<JsonNode, JsonNode> put : Lines.answered(history, "put")) {
            Verdict wrong = learn(
                    put,
                    Lines.answer(put).path("revision").longValue(),
                    put.input().path("value"));
            if (wrong != null) {
                return wrong;
            }
        }
        List<Operation<JsonNode, JsonNode>> watches = Lines.answered(history, "watch");
        for (Operation<JsonNode, JsonNode> watch : watches) {
            for (JsonNode event : Lines.answer(watch).path("events")) {
                Verdict wrong = learn(watch, event.path(0).longValue(), event.path(1));
                if (wrong != null) {
                    return wrong;
                }
            }
        }
        for (Operation<JsonNode, JsonNode> watch : watches) {
            List<Long> told = new ArrayList<>();
            Lines.answer(watch)
                    .path("events")
                    .forEach(event -> told.add(event.path(0).longValue()));
            long from = Notation.number(watch.input(), "from");
            if (!told.isEmpty()) {
                long last = told.get(told.size() - 1);
                List<Long> due = last < from
                        ? List.of()
                        : List.copyOf(changes.subMap(from, true, last, true).keySet());
                if (!told.equals(due)) {
                    return Lines.wrong(watch, "the watcher received the revisions " + told + " instead of " + due);
                }
            }
        }
        return null;
    }

    private @Nullable Verdict learn(Operation<JsonNode, JsonNode> call, long revision, JsonNode value) {
        JsonNode known = changes.putIfAbsent(revision, value);
        if (known != null && !known.equals(value)) {
            return Lines.wrong(call, "revision " + revision + " is both " + known + " and " + value);
        }
        if (!possible.contains(value) || (known == null && !seen.add(value))) {
            return Lines.wrong(
                    call, value + (possible.contains(value) ? " appears at two revisions" : " was never put"));
        }
        return null;
    }
}
