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

    private final List<MeasurementPair> pairs = new ArrayList<>();

    private record MeasurementPair(Outcome unwatched, Outcome watched) {
        double cpuTimeDifference() {
            return watched.metricValue(Outcome.CPU) - unwatched.metricValue(Outcome.CPU);
        }
    }

    void addMeasurementPair(Outcome unwatched, Outcome watched) {
        pairs.add(new MeasurementPair(unwatched, watched));
    }

    /** Returns the cost per request, both with and without watchers. */
    Outcome costPerRequest() {
        MeasurementPair pair = medianMeasurementPair();
        return pair.watched.withMetrics(Map.of(UNWATCHED_CPU, pair.unwatched.metricValue(Outcome.CPU)));
    }

    /** Returns the cost of delivering one event to one watcher. */
    Outcome costPerEvent() {
        return costPerRequest().toPerWatchEventMetrics(medianMeasurementPair().unwatched);
    }

    private MeasurementPair medianMeasurementPair() {
        return pairs.stream()
                .sorted(Comparator.comparingDouble(MeasurementPair::cpuTimeDifference))
                .toList()
                .get(pairs.size() / 2);
    }
}
