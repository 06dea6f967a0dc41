package io.fairlead.bench.compare;

import io.fairlead.bench.load.LoadResult;
import io.fairlead.bench.measure.ProcessSample;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The result of one product in one case and round.
 *
 * @param product the product's name
 * @param caseName the case's name
 * @param round the round number
 * @param values the metrics by name
 * @param throttled whether the disk was throttled before or after the measurement
 */
public record Outcome(String product, String caseName, int round, Map<String, Double> values, boolean throttled) {
    /** The name of the metric for successful operations per second. */
    public static final String OPS = "ops_per_second";
    /** The name of the metric for the CPU time of all members per operation, in microseconds. */
    public static final String CPU = "server_cpu_us_per_op";
    /** The name of the metric for the median latency in microseconds. */
    public static final String P50 = "p50_us";
    /** The name of the metric for the 99th percentile latency in microseconds. */
    public static final String P99 = "p99_us";
    /** The name of the metric for the highest resident memory of any member, in MiB. */
    public static final String RSS = "resident_mib";

    private static final String MAX = "max_us";
    private static final String ERRORS = "errors";
    private static final String LOAD_CPU = "load_cpu_us_per_op";
    private static final String EVENTS = "events_per_op";
    private static final String DELIVERY_P50 = "delivery_p50_us";
    private static final String DELIVERY_P99 = "delivery_p99_us";
    private static final double NANOS_PER_MICRO = 1000.0;

    /** Creates a result with an immutable copy of the metrics. */
    public Outcome {
        values = Map.copyOf(values);
    }

    static Outcome of(String product, String caseName, int round, LoadResult result) {
        Histogram latency = result.recorder().combinedLatencyHistogram();
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(OPS, result.opsPerSecond());
        values.put(CPU, result.cpuMicrosPerOp());
        values.put(P50, latency.getValueAtPercentile(50) / NANOS_PER_MICRO);
        values.put(P99, latency.getValueAtPercentile(99) / NANOS_PER_MICRO);
        values.put("p99.9_us", latency.getValueAtPercentile(99.9) / NANOS_PER_MICRO);
        values.put(MAX, latency.getMaxValue() / NANOS_PER_MICRO);
        values.put(RSS, (double) (result.processes().stream()
                        .mapToLong(ProcessSample::residentBytes)
                        .max()
                        .orElse(0)
                >> 20));
        values.put(ERRORS, (double)
                (result.recorder().errorCount() + result.watchStats().lost()));
        values.put(LOAD_CPU, result.averagePerOperation(result.ownCpuMicros()));
        if (result.watchStats().events() > 0) {
            Histogram delays = result.watchStats().delays();
            values.put(EVENTS, result.averagePerOperation(result.watchStats().events()));
            values.put(DELIVERY_P50, delays.getValueAtPercentile(50) / NANOS_PER_MICRO);
            values.put(DELIVERY_P99, delays.getValueAtPercentile(99) / NANOS_PER_MICRO);
        }
        return new Outcome(product, caseName, round, values, false);
    }

    /**
     * Merges measurements of equal duration. CPU costs are averaged over all operations, because flushes and garbage
     * collections occur in only some measurements. Latency percentiles are medians.
     */
    static Outcome merge(List<Outcome> turns) {
        Outcome last = turns.get(turns.size() - 1);
        double allOps =
                turns.stream().mapToDouble(turn -> turn.metricValue(OPS)).sum();
        Map<String, Double> values = new LinkedHashMap<>();
        for (String name : last.values.keySet()) {
            double[] sorted = turns.stream()
                    .mapToDouble(turn -> turn.metricValue(name))
                    .sorted()
                    .toArray();
            values.put(
                    name,
                    switch (name) {
                        case OPS -> allOps / turns.size();
                        case CPU, LOAD_CPU ->
                            turns.stream()
                                            .mapToDouble(turn -> turn.metricValue(name) * turn.metricValue(OPS))
                                            .sum()
                                    / allOps;
                        case ERRORS -> Arrays.stream(sorted).sum();
                        case RSS, MAX -> sorted[sorted.length - 1];
                        default -> sorted[sorted.length / 2];
                    });
        }
        return new Outcome(
                last.product, last.caseName, last.round, values, turns.stream().anyMatch(Outcome::throttled));
    }

    /** Returns a copy with the disk's sync rates before and after the measurement. */
    Outcome withDiskSyncRates(double syncsBefore, double syncsAfter, boolean wasThrottled) {
        return withMetrics(
                Map.of("disk_syncs_per_second_before", syncsBefore, "disk_syncs_per_second_after", syncsAfter),
                wasThrottled);
    }

    /** Returns a copy with the given metrics added or replaced. */
    Outcome withMetrics(Map<String, Double> more) {
        return withMetrics(more, throttled);
    }

    private Outcome withMetrics(Map<String, Double> more, boolean wasThrottled) {
        Map<String, Double> all = new LinkedHashMap<>(values);
        all.putAll(more);
        return new Outcome(product, caseName, round, all, wasThrottled);
    }

    /**
     * Converts the metrics from per request to per delivered watch event: the event rate, the delay from writer to
     * watcher, and the CPU time above that of a run without watchers.
     */
    Outcome toPerWatchEventMetrics(Outcome unwatched) {
        Map<String, Double> perEvent = new LinkedHashMap<>();
        perEvent.put("put_" + CPU, metricValue(CPU));
        perEvent.put("put_" + P99, metricValue(P99));
        perEvent.put(OPS, metricValue(OPS) * metricValue(EVENTS));
        perEvent.put(CPU, (metricValue(CPU) - unwatched.metricValue(CPU)) / metricValue(EVENTS));
        perEvent.put(P50, metricValue(DELIVERY_P50));
        perEvent.put(P99, metricValue(DELIVERY_P99));
        return withMetrics(perEvent, throttled || unwatched.throttled);
    }

    /** Returns a metric, or NaN if there is none with this name. */
    public double metricValue(String name) {
        return values.getOrDefault(name, Double.NaN);
    }

    /** Returns a one-line summary of the main metrics. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "  %-17s %9s ops/s  %7s us CPU/op  p50 %8s us  p99 %8s us  %6s MiB  errors %.0f%s%s",
                caseName,
                formatValue("%,.0f", metricValue(OPS)),
                formatValue("%.1f", metricValue(CPU)),
                formatValue("%,.0f", metricValue(P50)),
                formatValue("%,.0f", metricValue(P99)),
                formatValue("%,.0f", metricValue(RSS)),
                metricValue(ERRORS),
                values.containsKey(WatchCostEstimator.UNWATCHED_CPU)
                        ? formatValue("  without watchers %.1f us", metricValue(WatchCostEstimator.UNWATCHED_CPU))
                        : "",
                throttled ? "  throttled disk" : "");
    }

    /** Formats a number, or returns a dash for NaN. */
    static String formatValue(String format, double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, format, value);
    }

    /** Returns all fields and metrics as a JSON object. */
    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("product", product);
        json.put("case", caseName);
        json.put("round", round);
        json.put("throttled", throttled);
        values.entrySet().stream().sorted(Map.Entry.comparingByKey()).forEach(e -> json.put(e.getKey(), e.getValue()));
        return json;
    }
}
