package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Metric;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.ProposalTimes;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.spi.Metrics;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the counters, gauges and distributions that a group reports to a metrics library. */
class MetricsListenerTest {
    private static final class RecordingMetrics implements Metrics {
        final Map<Metric, Long> counters = new ConcurrentHashMap<>();
        final Map<Metric, Queue<Long>> distributions = new ConcurrentHashMap<>();
        final CountDownLatch closed = new CountDownLatch(1);
        volatile ToLongFunction<Metric> gauges = gauge -> -1;

        @Override
        public Recorder open(long groupId, ToLongFunction<Metric> values) {
            gauges = values;
            return new Recorder() {
                @Override
                public void add(Metric counter, long increment) {
                    assertThat(counter.kind()).isEqualTo(Metric.Kind.COUNTER);
                    counters.merge(counter, increment, Long::sum);
                }

                @Override
                public void record(Metric distribution, long value) {
                    assertThat(distribution.kind()).isEqualTo(Metric.Kind.DISTRIBUTION);
                    distributions
                            .computeIfAbsent(distribution, any -> new ConcurrentLinkedQueue<>())
                            .add(value);
                }

                @Override
                public void close() {
                    closed.countDown();
                }
            };
        }

        long sumOfRecordedValues(Metric distribution) {
            return distributions.getOrDefault(distribution, new ConcurrentLinkedQueue<>()).stream()
                    .mapToLong(Long::longValue)
                    .sum();
        }
    }

    @Test
    void group_reports_counters_gauges_and_latencies() throws Exception {
        RecordingMetrics metrics = new RecordingMetrics();
        TestCluster cluster = new TestCluster(1, TestCluster.testConfigBuilder().build());
        cluster.metrics = metrics;
        try (cluster) {
            cluster.startMember(1);
            for (int i = 0; i < 200; i++) {
                awaitResult(cluster.group(1).propose(incrementCommand(1)));
            }
            long snapshot = awaitResult(cluster.group(1).takeSnapshot());
            cluster.await(() -> metrics.sumOfRecordedValues(Metric.APPLY_BATCH) == 200);

            assertThat(metrics.gauges.applyAsLong(Metric.APPLIED_INDEX)).isEqualTo(snapshot);
            assertThat(metrics.gauges.applyAsLong(Metric.IS_LEADER)).isEqualTo(1);
            assertThat(metrics.gauges.applyAsLong(Metric.LEADER)).isEqualTo(1);
            assertThat(metrics.gauges.applyAsLong(Metric.PENDING_PROPOSALS)).isZero();
            for (Metric gauge : Metric.values()) {
                if (gauge.kind() == Metric.Kind.GAUGE) {
                    assertThat(metrics.gauges.applyAsLong(gauge))
                            .as("%s", gauge)
                            .isNotNegative();
                }
            }
            assertThat(metrics.counters)
                    .containsEntry(Metric.ELECTIONS, 1L)
                    .containsEntry(Metric.LEADER_CHANGES, 1L)
                    .containsEntry(Metric.COMMANDS_APPLIED, 200L)
                    .containsEntry(Metric.LOG_ENTRIES, 201L)
                    .containsEntry(Metric.SNAPSHOTS_TAKEN, 1L)
                    .doesNotContainKey(Metric.PROPOSALS_REFUSED);
            assertThat(metrics.counters.get(Metric.LOG_BYTES)).isGreaterThan(201 * 8);
            assertThat(metrics.distributions)
                    .containsKeys(
                            Metric.LOG_WRITE_TIME,
                            Metric.LOG_SYNC_TIME,
                            Metric.APPLY_TIME,
                            Metric.PROPOSAL_QUORUM_TIME,
                            Metric.PROPOSAL_WAIT_TIME,
                            Metric.SNAPSHOT_TAKE_TIME);
        }
        metrics.closed.await();
    }

    @Test
    void proposal_stage_latencies_and_round_trip_times_are_reported() {
        RecordingMetrics metrics = new RecordingMetrics();
        Queue<ProposalTimes> timed = new ConcurrentLinkedQueue<>();
        TestCluster cluster = new TestCluster(
                3,
                TestCluster.testConfigBuilder()
                        .shutdownTransferTimeout(Duration.ofMillis(100))
                        .build());
        cluster.metrics = metrics;
        try (cluster) {
            for (long id = 1; id <= 3; id++) {
                cluster.startMember(id).group().addListener(new RaftListener() {
                    @Override
                    public void onProposalTimed(ProposalTimes times) {
                        timed.add(times);
                    }
                });
            }
            long startNanos = System.nanoTime();
            do { // Use two members, so that at least one of them is a follower.
                awaitResult(cluster.group(1).propose(incrementCommand(1)));
                awaitResult(cluster.group(2).propose(incrementCommand(1)));
            } while (timed.size() < 2);
            long ended = System.nanoTime();

            for (ProposalTimes times : timed) {
                long[] stages = {
                    times.batchNanos(),
                    times.quorumNanos(),
                    times.waitNanos(),
                    times.applyNanos(),
                    times.responseNanos()
                };
                assertThat(LongStream.of(stages)).allMatch(nanos -> nanos >= 0);
                assertThat(LongStream.of(stages).sum()).isPositive().isLessThanOrEqualTo(ended - startNanos);
            }
            cluster.await(() -> metrics.distributions.containsKey(Metric.ROUND_TRIP_TIME));
        }
    }

    @Test
    void proposals_rejected_for_overload_are_counted() {
        RecordingMetrics metrics = new RecordingMetrics();
        TestCluster cluster = new TestCluster(
                3, TestCluster.testConfigBuilder().maxPendingProposals(1).build());
        cluster.metrics = metrics;
        try (cluster) {
            cluster.startMember(1); // One member of three cannot commit, so the first proposal stays pending.
            cluster.group(1).propose(incrementCommand(1));
            for (int i = 0; i < 10; i++) {
                assertThat(cluster.group(1).propose(incrementCommand(1)))
                        .failsWithin(Duration.ofSeconds(60))
                        .withThrowableThat()
                        .withCauseInstanceOf(NotAcceptedException.class);
            }
            cluster.await(() -> metrics.counters.getOrDefault(Metric.PROPOSALS_REFUSED, 0L) == 10);
            assertThat(metrics.gauges.applyAsLong(Metric.PENDING_PROPOSALS)).isEqualTo(1);
        }
    }
}
