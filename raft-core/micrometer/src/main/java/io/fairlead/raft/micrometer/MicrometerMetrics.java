package io.fairlead.raft.micrometer;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Publishes every {@link Metric} of every group to Micrometer. The meter names start with {@code fairlead.raft.}, and
 * the tag {@code group} has the group ID.
 *
 * <pre>{@code
 * RaftNode.builder().metrics(new MicrometerMetrics(registry))
 * }</pre>
 *
 * <p>Distributions of times are timers, so the registry's configuration determines the quantiles. When a group stops,
 * its meters are removed.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class MicrometerMetrics implements Metrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final MeterRegistry registry;
    private final Tags tags;

    /**
     * Creates metrics that are published to a registry.
     *
     * @param registry the registry for the meters
     * @param tags tags for all meters, such as the member's name
     */
    public MicrometerMetrics(MeterRegistry registry, Tag... tags) {
        this.registry = registry;
        this.tags = Tags.of(tags);
    }

    @Override
    public Recorder open(long groupId, ToLongFunction<Metric> gauges) {
        return new GroupRecorder(registry, tags.and("group", Long.toString(groupId)), gauges);
    }

    private static String meterName(Metric metric) {
        return "fairlead.raft." + metric.name('.');
    }

    private static final class GroupRecorder implements Recorder {
        private final MeterRegistry registry;
        private final List<Gauge> gauges;
        private final Map<Metric, Counter> counters = new EnumMap<>(Metric.class);
        private final Map<Metric, Timer> timers = new EnumMap<>(Metric.class);
        private final Map<Metric, DistributionSummary> summaries = new EnumMap<>(Metric.class);

        GroupRecorder(MeterRegistry registry, Tags tags, ToLongFunction<Metric> values) {
            this.registry = registry;
            this.gauges = List.of(Metric.values()).stream()
                    .filter(metric -> metric.kind() == Metric.Kind.GAUGE)
                    .map(metric -> registerGauge(metric, tags, values))
                    .toList();
            for (Metric metric : Metric.values()) {
                if (metric.kind() == Metric.Kind.COUNTER) {
                    counters.put(
                            metric,
                            Counter.builder(meterName(metric))
                                    .tags(tags)
                                    .description(metric.help())
                                    .baseUnit(metric.unit() == Metric.Unit.BYTES ? "bytes" : null)
                                    .register(registry));
                } else if (metric.kind() == Metric.Kind.DISTRIBUTION && metric.unit() == Metric.Unit.NANOSECONDS) {
                    timers.put(
                            metric,
                            Timer.builder(meterName(metric))
                                    .tags(tags)
                                    .description(metric.help())
                                    .register(registry));
                } else if (metric.kind() == Metric.Kind.DISTRIBUTION) {
                    summaries.put(
                            metric,
                            DistributionSummary.builder(meterName(metric))
                                    .tags(tags)
                                    .description(metric.help())
                                    .register(registry));
                }
            }
        }

        private Gauge registerGauge(Metric metric, Tags tags, ToLongFunction<Metric> values) {
            boolean isTime = metric.unit() == Metric.Unit.NANOSECONDS;
            double unit = isTime ? NANOS_PER_SECOND : 1;
            return Gauge.builder(meterName(metric), () -> values.applyAsLong(metric) / unit)
                    .tags(tags)
                    .description(metric.help())
                    .baseUnit(isTime ? "seconds" : null)
                    .register(registry);
        }

        @Override
        public void add(Metric counter, long more) {
            Counter meter = counters.get(counter);
            if (meter != null) {
                meter.increment((double) more);
            }
        }

        @Override
        public void record(Metric distribution, long value) {
            Timer timer = timers.get(distribution);
            if (timer != null) {
                timer.record(value, TimeUnit.NANOSECONDS);
                return;
            }
            DistributionSummary summary = summaries.get(distribution);
            if (summary != null) {
                summary.record((double) value);
            }
        }

        @Override
        public void close() {
            gauges.forEach(this::unregisterMeter);
            counters.values().forEach(this::unregisterMeter);
            timers.values().forEach(this::unregisterMeter);
            summaries.values().forEach(this::unregisterMeter);
        }

        private void unregisterMeter(Meter meter) {
            registry.remove(meter);
        }
    }
}
