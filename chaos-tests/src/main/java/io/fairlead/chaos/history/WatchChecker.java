package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks watch events, given that each put has a unique revision and value. A watcher must receive every change from
 * its start revision exactly once and in order. Every event must match a put, and all watchers must agree on it.
 * A snapshot may replace earlier events. It must consist of the last change of each key up to its revision.
 */
final class WatchChecker {
    static final RawJsonFormat FORMAT = new RawJsonFormat(Map.of("put", Set.of("revision"), "watch", Set.of("events")));

    /** The value written at each revision, collected from put responses and watch events. */
    private final TreeMap<Long, JsonNode> changes = new TreeMap<>();

    /** The key of each value that may have been written. */
    private final Map<JsonNode, JsonNode> possiblyWritten = new HashMap<>();

    private final Set<JsonNode> seen = new HashSet<>();

    private WatchChecker() {}

    static Verdict check(List<Operation<JsonNode, JsonNode>> history) {
        Verdict violation = new WatchChecker().findViolation(history);
        return violation == null ? new Verdict.Linearizable(history.size()) : violation;
    }

    private @Nullable Verdict findViolation(List<Operation<JsonNode, JsonNode>> history) {
        RawJsonFormat.possiblyAppliedCalls(history, "put")
                .forEach(put -> possiblyWritten.put(
                        put.input().path("value"), put.input().path("key")));
        for (Operation<JsonNode, JsonNode> put : RawJsonFormat.successfulCalls(history, "put")) {
            Verdict violation = recordAndCheckChange(
                    put,
                    RawJsonFormat.responseOf(put).path("revision").longValue(),
                    put.input().path("value"));
            if (violation != null) {
                return violation;
            }
        }
        List<Operation<JsonNode, JsonNode>> watches = RawJsonFormat.successfulCalls(history, "watch");
        for (Operation<JsonNode, JsonNode> watch : watches) {
            for (JsonNode event : RawJsonFormat.responseOf(watch).path("events")) {
                Verdict violation = recordAndCheckChange(watch, event.path(0).longValue(), event.path(1));
                if (violation != null) {
                    return violation;
                }
            }
        }
        for (Operation<JsonNode, JsonNode> watch : watches) {
            List<Long> received = new ArrayList<>();
            RawJsonFormat.responseOf(watch)
                    .path("events")
                    .forEach(event -> received.add(event.path(0).longValue()));
            long from = HistoryFormat.requireLong(watch.input(), "from");
            if (RawJsonFormat.responseOf(watch).has("snapshot")) {
                Verdict violation = checkSnapshot(watch, from, received);
                if (violation != null) {
                    return violation;
                }
            } else if (!received.isEmpty()) {
                long last = received.get(received.size() - 1);
                List<Long> expected = last < from
                        ? List.of()
                        : List.copyOf(changes.subMap(from, true, last, true).keySet());
                if (!received.equals(expected)) {
                    return RawJsonFormat.violationVerdict(
                            watch, "the watcher received the revisions " + received + " instead of " + expected);
                }
            }
        }
        return null;
    }

    private @Nullable Verdict checkSnapshot(Operation<JsonNode, JsonNode> watch, long from, List<Long> received) {
        long revision = HistoryFormat.requireLong(RawJsonFormat.responseOf(watch), "snapshot");
        if (revision < from - 1) {
            return RawJsonFormat.violationVerdict(watch, "the snapshot is older than what the watcher knows");
        }
        Map<JsonNode, Long> lastByKey = new HashMap<>();
        changes.headMap(revision, true)
                .forEach((changedAt, value) -> lastByKey.put(possiblyWritten.get(value), changedAt));
        List<Long> expected = lastByKey.values().stream().sorted().toList();
        return received.stream().sorted().toList().equals(expected)
                ? null
                : RawJsonFormat.violationVerdict(
                        watch, "the snapshot has the revisions " + received + " instead of " + expected);
    }

    private @Nullable Verdict recordAndCheckChange(Operation<JsonNode, JsonNode> call, long revision, JsonNode value) {
        JsonNode known = changes.putIfAbsent(revision, value);
        if (known != null && !known.equals(value)) {
            return RawJsonFormat.violationVerdict(call, "revision " + revision + " is both " + known + " and " + value);
        }
        if (!possiblyWritten.containsKey(value) || (known == null && !seen.add(value))) {
            return RawJsonFormat.violationVerdict(
                    call,
                    value + (possiblyWritten.containsKey(value) ? " appears at two revisions" : " was never put"));
        }
        return null;
    }
}
