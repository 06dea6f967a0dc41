package io.fairlead.server.observability.metrics;

import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.server.common.DurationCounts;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** Registers metrics whose values are read when they are scraped. A counter's name is given without {@code _total}. */
record Exports(PrometheusRegistry registry) {
    /** Receives the value of each series of a metric. */
    interface Series {
        void add(long value, String... labelValues);
    }

    void gauge(String name, String help, LongSupplier value) {
        gauges(name, help, List.of(), series -> series.add(value.getAsLong()));
    }

    void doubleGauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(unlessStoreIsClosed(callback -> callback.call(value.getAsDouble())))
                .register(registry);
    }

    void counter(String name, String help, LongSupplier value) {
        counters(name, help, List.of(), series -> series.add(value.getAsLong()));
    }

    void gauges(String name, String help, List<String> labels, Consumer<Series> values) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .callback(unlessStoreIsClosed(
                        callback -> values.accept((value, names) -> callback.call((double) value, names))))
                .register(registry);
    }

    void counters(String name, String help, List<String> labels, Consumer<Series> values) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .callback(unlessStoreIsClosed(
                        callback -> values.accept((value, names) -> callback.call((double) value, names))))
                .register(registry);
    }

    /** Omits a metric while the store is closed, instead of failing the scrape. */
    private static <T> Consumer<T> unlessStoreIsClosed(Consumer<T> metric) {
        return callback -> {
            try {
                metric.accept(callback);
            } catch (StoreClosedException e) {
                // During a repair and after a failure, the other metrics are still needed.
            }
        };
    }

    /** Each series is the sum of one or more histograms with the same bounds. */
    void histograms(String name, String help, Consumer<BiConsumer<Labels, List<DurationCounts>>> values) {
        Collector collector = () -> {
            HistogramSnapshot.Builder snapshot =
                    HistogramSnapshot.builder().name(name).help(help);
            values.accept((labels, parts) -> snapshot.dataPoint(dataPoint(labels, parts)));
            return snapshot.build();
        };
        registry.register(collector);
    }

    private static HistogramDataPointSnapshot dataPoint(Labels labels, List<DurationCounts> parts) {
        double[] bounds = parts.get(0).upperBounds();
        long[] sums = new long[bounds.length];
        for (DurationCounts part : parts) {
            long[] counts = part.counts();
            Arrays.setAll(sums, i -> sums[i] + counts[i]);
        }
        return HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, sums))
                .sum(parts.stream().mapToDouble(DurationCounts::sumSeconds).sum())
                .build();
    }
}
