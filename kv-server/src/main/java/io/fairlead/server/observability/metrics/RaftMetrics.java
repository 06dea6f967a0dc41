package io.fairlead.server.observability.metrics;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.server.common.DurationCounts;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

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
        return new PrometheusRecorder(exports);
    }

    private static String nameOf(Metric metric) {
        return "fairlead_raft_" + metric.name('_') + (metric.unit() == Metric.Unit.NANOSECONDS ? "_seconds" : "");
    }

    /** Every write records several values on each member, so they are plain sums, which are converted for a scrape. */
    private static final class PrometheusRecorder implements Recorder {
        private static final List<Map.Entry<Metric, String>> STAGES = List.of(
                Map.entry(Metric.PROPOSAL_GATHER_TIME, "gather"),
                Map.entry(Metric.PROPOSAL_QUORUM_TIME, "quorum"),
                Map.entry(Metric.PROPOSAL_WAIT_TIME, "wait"),
                Map.entry(Metric.PROPOSAL_APPLY_TIME, "apply"),
                Map.entry(Metric.PROPOSAL_ANSWER_TIME, "answer"),
                Map.entry(Metric.LOG_WRITE_TIME, "log-write"),
                Map.entry(Metric.ROUND_TRIP_TIME, "network"));

        private final Exports exports;
        private final LongAdder slowApplies = new LongAdder();

        // Not changed after the constructor.
        private final Map<Metric, LongAdder> counters = new EnumMap<>(Metric.class);
        private final Map<Metric, DurationCounts> distributions = new EnumMap<>(Metric.class);
        private final Map<Metric, DurationCounts> aliases = new EnumMap<>(Metric.class);

        PrometheusRecorder(Exports exports) {
            this.exports = exports;
            Map<String, DurationCounts> stages = new TreeMap<>();
            STAGES.forEach(stage -> stages.put(stage.getValue(), create(stage.getKey())));
            exports.histograms(
                    "fairlead_stage_seconds",
                    "Write latency in seconds, by stage. One write in 64 is timed on the member that"
                            + " received it: gather (until it reaches the leader), quorum (until"
                            + " it is committed), wait (until applying starts), apply, and answer"
                            + " (until the caller is notified). Measured separately: log-write"
                            + " (writing a batch to the Raft log) and network (heartbeat round"
                            + " trip, on the leader).",
                    series -> stages.forEach(
                            (stage, counts) -> series.accept(Labels.of("stage", stage), List.of(counts))));
            export(
                    create(Metric.LOG_SYNC_TIME),
                    "etcd_disk_wal_fsync_duration_seconds",
                    "Time to fsync a batch of entries in the Raft log (WAL), in seconds.");
            export(
                    create(Metric.APPLY_TIME),
                    "etcd_disk_backend_commit_duration_seconds",
                    "Time to apply a batch of writes to the store and return their results, in seconds.");
            exports.counter(
                    "etcd_server_leader_changes_seen",
                    "Number of leader changes that this member has seen.",
                    counter(Metric.LEADER_CHANGES)::sum);
            exports.counter(
                    "etcd_server_slow_apply",
                    "Number of batches of writes that took over 100 ms to apply.",
                    slowApplies::sum);
            exports.gauge(
                    "etcd_disk_wal_write_bytes_total",
                    "Bytes written to the Raft log (WAL).",
                    counter(Metric.LOG_BYTES)::sum);
            alias(
                    Metric.LOG_WRITE_TIME,
                    "etcd_disk_wal_write_duration_seconds",
                    "Time to write a batch of entries to the Raft log (WAL), in seconds.");
            alias(
                    Metric.SNAPSHOT_TAKE_TIME,
                    "etcd_debugging_snap_save_total_duration_seconds",
                    "Time to take a snapshot for another member, in seconds.");
            alias(
                    Metric.SNAPSHOT_INSTALL_TIME,
                    "etcd_snap_db_save_total_duration_seconds",
                    "Time to fetch and install a snapshot, in seconds.");
            for (Metric metric : Metric.values()) {
                if (metric.kind() == Metric.Kind.COUNTER && metric != Metric.LEADER_CHANGES) {
                    exports.counter(nameOf(metric), metric.help(), counter(metric)::sum);
                } else if (metric.kind() == Metric.Kind.DISTRIBUTION && !distributions.containsKey(metric)) {
                    export(create(metric), nameOf(metric), metric.help());
                }
            }
        }

        private LongAdder counter(Metric metric) {
            return counters.computeIfAbsent(metric, any -> new LongAdder());
        }

        private DurationCounts create(Metric metric) {
            DurationCounts counts = metric.unit() == Metric.Unit.NANOSECONDS
                    ? DurationCounts.doubling(SHORTEST_SECONDS, BUCKETS)
                    : DurationCounts.ofNumbers(BUCKETS);
            distributions.put(metric, counts);
            return counts;
        }

        /** Exports a distribution that has a name of its own under etcd's name, too. */
        private void alias(Metric metric, String name, String help) {
            DurationCounts counts = DurationCounts.doubling(0.001, 14);
            aliases.put(metric, counts);
            export(counts, name, help);
        }

        private void export(DurationCounts counts, String name, String help) {
            exports.histograms(name, help, series -> series.accept(Labels.EMPTY, List.of(counts)));
        }

        @Override
        public void add(Metric counter, long amount) {
            LongAdder sum = counters.get(counter);
            if (sum != null) {
                sum.add(amount);
            }
        }

        @Override
        public void record(Metric distribution, long value) {
            if (distribution == Metric.APPLY_TIME && value > SLOW_APPLY_NANOS) {
                slowApplies.increment();
            }
            record(distributions.get(distribution), value);
            record(aliases.get(distribution), value);
        }

        private static void record(@Nullable DurationCounts counts, long value) {
            if (counts != null) {
                counts.record(value);
            }
        }

        @Override
        public void close() {
            // The registry lives as long as the server.
        }
    }
}
