package io.fairlead.store;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** Collects the metrics of Raft across the repairs of a member. <b>Threads:</b> any. */
final class StoreMetrics implements Metrics, Metrics.Recorder {
    private final Map<Metric, Total> totals = new EnumMap<>(Metric.class);
    private volatile ToLongFunction<Metric> gauges = metric -> 0;

    private record Total(LongAdder count, LongAdder sum) {}

    StoreMetrics() {
        for (Metric metric : Metric.values()) {
            totals.put(metric, new Total(new LongAdder(), new LongAdder()));
        }
    }

    @Override
    public Recorder open(long groupId, ToLongFunction<Metric> source) {
        gauges = source;
        return this;
    }

    @Override
    public void add(Metric counter, long more) {
        Objects.requireNonNull(totals.get(counter)).sum().add(more);
    }

    @Override
    public void record(Metric distribution, long value) {
        Total total = Objects.requireNonNull(totals.get(distribution));
        total.count().increment();
        total.sum().add(value);
    }

    @Override
    public void close() {
        gauges = metric -> 0;
    }

    void addTo(Map<String, Number> values) {
        totals.forEach((metric, total) -> {
            String name = "raft." + metric.name('_') + (metric.unit() == Metric.Unit.NANOSECONDS ? "_nanos" : "");
            switch (metric.kind()) {
                case GAUGE -> values.put(name, gauges.applyAsLong(metric));
                case COUNTER -> values.put(name, total.sum().sum());
                case DISTRIBUTION -> {
                    values.put(name + ".count", total.count().sum());
                    values.put(name + ".sum", total.sum().sum());
                }
            }
        });
    }
}
