package io.fairlead.bench.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Collects pairs of measurements without and with watchers, and reports the pair with the median difference in CPU
 * time.
 */
final class WatchCostEstimator {
    /** The name of the metric for the CPU time per request without watchers. */
    static final String UNWATCHED_CPU = "unwatched_" + Outcome.CPU;

    private final List<MeasurementPair> turns = new ArrayList<>();

    private record MeasurementPair(Outcome unwatched, Outcome watched) {
        double difference() {
            return watched.value(Outcome.CPU) - unwatched.value(Outcome.CPU);
        }
    }

    void add(Outcome unwatched, Outcome watched) {
        turns.add(new MeasurementPair(unwatched, watched));
    }

    /** Returns the cost per request, both with and without watchers. */
    Outcome costPerRequest() {
        MeasurementPair turn = median();
        return turn.watched.withValues(Map.of(UNWATCHED_CPU, turn.unwatched.value(Outcome.CPU)));
    }

    /** Returns the cost of delivering one event to one watcher. */
    Outcome costPerEvent() {
        return costPerRequest().perEvent(median().unwatched);
    }

    private MeasurementPair median() {
        return turns.stream()
                .sorted(Comparator.comparingDouble(MeasurementPair::difference))
                .toList()
                .get(turns.size() / 2);
    }
}
