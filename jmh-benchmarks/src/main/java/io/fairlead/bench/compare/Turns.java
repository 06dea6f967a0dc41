package io.fairlead.bench.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The same requests without and with watchers, again and again. The turn counts in which watchers made the median difference. */
final class Turns {
    /** The processor time of a request just before, when nobody watched. */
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

    /** What a request costs beside watchers, and without. */
    Outcome perRequest() {
        Turn turn = median();
        return turn.watched.with(Map.of(UNWATCHED_CPU, turn.unwatched.value(Outcome.CPU)));
    }

    /** What it costs to tell one watcher of one request. */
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
