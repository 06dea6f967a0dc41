package io.fairlead.bench.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Collects pairs of measurements without and with watchers, and reports the pair with the median difference in CPU
 * time.
 */
final class Turns {
    /** The name of the metric for the CPU time per request without watchers. */
    static final String UNWATCHED_CPU = "unwatched_" + Outcome.CPU;

    private final List<Turn> turns = new ArrayList<>();

    private record Turn(Outcome unwatched, Outcome watched) {
        double difference() {
            return watched.value(Outcome.CPU) - unwatched.value(Outcome.CPU);
        }
    }

    void add(Outcome unwatched, Outcome watched) {
        turns.add(new Turn(unwatched, watched));
    }

    /** Returns the cost per request, both with and without watchers. */
    Outcome perRequest() {
        Turn turn = median();
        return turn.watched.with(Map.of(UNWATCHED_CPU, turn.unwatched.value(Outcome.CPU)));
    }

    /** Returns the cost of delivering one event to one watcher. */
    Outcome perEvent() {
        return perRequest().perEvent(median().unwatched);
    }

    private Turn median() {
        return turns.stream()
                .sorted(Comparator.comparingDouble(Turn::difference))
                .toList()
                .get(turns.size() / 2);
    }
}
