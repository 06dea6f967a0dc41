package io.fairlead.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutcomeTest {
    @Test
    void cost_per_event_subtracts_cost_without_watchers() {
        Outcome unwatched = new Outcome("etcd", "put-one-key", 1, Map.of(Outcome.CPU, 500.0), false);
        Outcome watched = new Outcome(
                "etcd",
                "watch-100",
                1,
                Map.of(Outcome.OPS, 400.0, Outcome.CPU, 1600.0, "events_per_op", 100.0, "delivery_p99_us", 900.0),
                false);

        Outcome event = watched.toPerWatchEventMetrics(unwatched);

        assertThat(event.metricValue(Outcome.CPU)).isEqualTo(11);
        assertThat(event.metricValue(Outcome.OPS)).isEqualTo(40_000);
        assertThat(event.metricValue(Outcome.P99)).isEqualTo(900);
        assertThat(event.metricValue("put_" + Outcome.CPU)).isEqualTo(1600);
    }

    @Test
    void watch_cost_uses_median_pair_and_ignores_outliers() {
        WatchCostEstimator turns = new WatchCostEstimator();
        turns.addMeasurementPair(outcomeWithCpu(1000), outcomeWithCpu(1900));
        turns.addMeasurementPair(outcomeWithCpu(1600), outcomeWithCpu(1200));
        turns.addMeasurementPair(outcomeWithCpu(1500), outcomeWithCpu(1700));

        assertThat(turns.costPerEvent().metricValue(Outcome.CPU)).isEqualTo(2);
        assertThat(turns.costPerRequest().metricValue(Outcome.CPU)).isEqualTo(1700);
        assertThat(turns.costPerRequest().metricValue(WatchCostEstimator.UNWATCHED_CPU))
                .isEqualTo(1500);
    }

    @Test
    void merged_result_includes_cpu_and_errors_of_all_measurements() {
        Outcome all = Outcome.merge(List.of(
                outcomeWithMetrics(400, 10, 1, 0),
                outcomeWithMetrics(400, 10, 2, 1),
                outcomeWithMetrics(200, 60, 9, 2)));

        assertThat(all.metricValue(Outcome.CPU)).isEqualTo(20);
        assertThat(all.metricValue(Outcome.OPS)).isEqualTo(1000 / 3.0);
        assertThat(all.metricValue(Outcome.P50)).isEqualTo(2);
        assertThat(all.metricValue("errors")).isEqualTo(3);
    }

    private static Outcome outcomeWithMetrics(double ops, double cpu, double p50, double errors) {
        Map<String, Double> values = Map.of(Outcome.OPS, ops, Outcome.CPU, cpu, Outcome.P50, p50, "errors", errors);
        return new Outcome("etcd", "put-100", 1, values, false);
    }

    private static Outcome outcomeWithCpu(double cpu) {
        return new Outcome("etcd", "watch-100", 1, Map.of(Outcome.CPU, cpu, "events_per_op", 100.0), false);
    }
}
