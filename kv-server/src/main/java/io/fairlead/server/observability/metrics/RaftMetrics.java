package io.fairlead.server.observability.metrics;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.server.common.DurationCounts;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/**
 * Exports the metrics of a Raft group to Prometheus: under etcd's names where they exist, otherwise as
 * {@code fairlead_raft_*}. The latency of each write stage is exported as {@code fairlead_stage_seconds}.
 *
 * <p><b>Threads:</b> any.
 */
public final class RaftMetrics implements Metrics {
    private static final double SHORTEST_SECONDS = 10e-6;
    private static final int BUCKETS = 18;
    private static final double NANOS = 1e-9;
    private static final long SLOW_APPLY_NANOS = 100_000_000;

    private final PrometheusRegistry registry;
    private final long observedGroup;

    /** @param observedGroup the only group whose metrics are exported */
    public RaftMetrics(PrometheusRegistry registry, long observedGroup) {
        this.registry = registry;
        this.observedGroup = observedGroup;
    }

    @Override
    public Recorder open(long groupId, ToLongFunction<Metric> gauges) {
        if (groupId != observedGroup) {
            return NONE.open(groupId, gauges);
        }
        Exports exports = new Exports(registry);
        for (Metric metric : Metric.values()) {
            if (metric.kind() == Metric.Kind.GAUGE) {
                double unit = metric.unit() == Metric.Unit.NANOSECONDS ? NANOS : 1;
                exports.doubleGauge(nameOf(metric), metric.help(), () -> gauges.applyAsLong(metric) * unit);
            }
        }
        exports.gauge(
                "etcd_server_has_leader",
                "1 if this member knows a leader, otherwise 0.",
                () -> gauges.applyAsLong(Metric.LEADER) == 0 ? 0 : 1);
        exports.gauge(
                "etcd_server_is_leader",
                "1 if this member is the leader, otherwise 0.",
                () -> gauges.applyAsLong(Metric.IS_LEADER));
        exports.counter(
                "etcd_server_proposals_committed",
                "Number of Raft log entries that this member knows to be committed (its commit index).",
                () -> gauges.applyAsLong(Metric.COMMIT_INDEX));
        exports.counter(
                "etcd_server_proposals_applied",
                "Number of Raft log entries that this member has applied to its store (its applied index).",
                () -> gauges.applyAsLong(Metric.APPLIED_INDEX));
        exports.gauge(
                "etcd_server_proposals_pending",
                "Number of writes proposed on this member that are waiting for their result.",
                () -> gauges.applyAsLong(Metric.PENDING_PROPOSALS));
        return new PrometheusRecorder(registry);
    }

    private static String nameOf(Metric metric) {
        return "fairlead_raft_" + metric.name('_') + (metric.unit() == Metric.Unit.NANOSECONDS ? "_seconds" : "");
    }

    private static final class PrometheusRecorder implements Recorder {
        private final Map<Metric, CounterDataPoint> counters = new EnumMap<>(Metric.class);
        private final Map<Metric, DistributionDataPoint> distributions = new EnumMap<>(Metric.class);
        private final Map<Metric, DurationCounts> aliases = new EnumMap<>(Metric.class);
        private final LongAdder logBytes = new LongAdder();
        private final Counter slowApplies;

        PrometheusRecorder(PrometheusRegistry registry) {
            Histogram stages = seconds(
                            "fairlead_stage_seconds",
                            "Write latency in seconds, by stage. One write in 64 is timed on the member that"
                                    + " received it: gather (until it reaches the leader), quorum (until"
                                    + " it is committed), wait (until applying starts), apply, and answer"
                                    + " (until the caller is notified). Measured separately: log-write"
                                    + " (writing a batch to the Raft log) and network (heartbeat round"
                                    + " trip, on the leader).")
                    .labelNames("stage")
                    .register(registry);
            distributions.put(Metric.PROPOSAL_GATHER_TIME, stages.labelValues("gather"));
            distributions.put(Metric.PROPOSAL_QUORUM_TIME, stages.labelValues("quorum"));
            distributions.put(Metric.PROPOSAL_WAIT_TIME, stages.labelValues("wait"));
            distributions.put(Metric.PROPOSAL_APPLY_TIME, stages.labelValues("apply"));
            distributions.put(Metric.PROPOSAL_ANSWER_TIME, stages.labelValues("answer"));
            distributions.put(Metric.LOG_WRITE_TIME, stages.labelValues("log-write"));
            distributions.put(Metric.ROUND_TRIP_TIME, stages.labelValues("network"));
            distributions.put(
                    Metric.LOG_SYNC_TIME,
                    seconds(
                                    "etcd_disk_wal_fsync_duration_seconds",
                                    "Time to fsync a batch of entries in the Raft log (WAL), in seconds.")
                            .register(registry));
            distributions.put(
                    Metric.APPLY_TIME,
                    seconds(
                                    "etcd_disk_backend_commit_duration_seconds",
                                    "Time to apply a batch of writes to the store and return their"
                                            + " results, in seconds.")
                            .register(registry));
            counters.put(
                    Metric.LEADER_CHANGES,
                    counter(
                            registry,
                            "etcd_server_leader_changes_seen",
                            "Number of leader changes that this member has seen."));
            slowApplies = counter(
                    registry, "etcd_server_slow_apply", "Number of batches of writes that took over 100 ms to apply.");
            new Exports(registry)
                    .gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the Raft log (WAL).", logBytes::sum);
            alias(
                    registry,
                    Metric.LOG_WRITE_TIME,
                    "etcd_disk_wal_write_duration_seconds",
                    "Time to write a batch of entries to the Raft log (WAL), in seconds.");
            alias(
                    registry,
                    Metric.SNAPSHOT_TAKE_TIME,
                    "etcd_debugging_snap_save_total_duration_seconds",
                    "Time to take a snapshot for another member, in seconds.");
            alias(
                    registry,
                    Metric.SNAPSHOT_INSTALL_TIME,
                    "etcd_snap_db_save_total_duration_seconds",
                    "Time to fetch and install a snapshot, in seconds.");
            for (Metric metric : Metric.values()) {
                if (metric.kind() == Metric.Kind.COUNTER) {
                    counters.computeIfAbsent(metric, any -> counter(registry, nameOf(metric), metric.help()));
                } else if (metric.kind() == Metric.Kind.DISTRIBUTION) {
                    distributions.computeIfAbsent(metric, any -> distribution(registry, metric));
                }
            }
        }

        /** Exports a distribution that has a name of its own under etcd's name, too. */
        private void alias(PrometheusRegistry registry, Metric metric, String name, String help) {
            DurationCounts durations = DurationCounts.doubling(0.001, 14);
            aliases.put(metric, durations);
            new Exports(registry).histograms(name, help, series -> series.accept(Labels.EMPTY, List.of(durations)));
        }

        private static DistributionDataPoint distribution(PrometheusRegistry registry, Metric metric) {
            return metric.unit() == Metric.Unit.NANOSECONDS
                    ? seconds(nameOf(metric), metric.help()).register(registry)
                    : histogram(nameOf(metric), metric.help(), 1).register(registry);
        }

        private static Counter counter(PrometheusRegistry registry, String name, String help) {
            return Counter.builder().withoutExemplars().name(name).help(help).register(registry);
        }

        private static Histogram.Builder seconds(String name, String help) {
            return histogram(name, help, SHORTEST_SECONDS);
        }

        private static Histogram.Builder histogram(String name, String help, double smallest) {
            return Histogram.builder()
                    .withoutExemplars()
                    .name(name)
                    .help(help)
                    .classicOnly()
                    .classicExponentialUpperBounds(smallest, 2, BUCKETS);
        }

        @Override
        public void add(Metric counter, long amount) {
            if (counter == Metric.LOG_BYTES) {
                logBytes.add(amount);
            }
            CounterDataPoint dataPoint = counters.get(counter);
            if (dataPoint != null) {
                dataPoint.inc(amount);
            }
        }

        @Override
        public void record(Metric distribution, long value) {
            if (distribution == Metric.APPLY_TIME && value > SLOW_APPLY_NANOS) {
                slowApplies.inc();
            }
            DurationCounts alias = aliases.get(distribution);
            if (alias != null) {
                alias.record(value);
            }
            DistributionDataPoint dataPoint = distributions.get(distribution);
            if (dataPoint != null) {
                dataPoint.observe(distribution.unit() == Metric.Unit.NANOSECONDS ? value * NANOS : value);
            }
        }

        @Override
        public void close() {
            // The registry lives as long as the server.
        }
    }
}
