package io.fairlead.server.observability.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.server.replica.SlowCalls;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests that a stage is reported as the cause of a slow request only if it took at least half of the request's time.
 */
class LatencyTrackerTest {
    private static final long MILLI = 1_000_000;

    private final AtomicLong now = new AtomicLong();
    private final LatencyTracker tracker = new LatencyTracker(Metrics.NONE, 1, now::get);
    private final Metrics.Recorder recorder = tracker.open(1, gauge -> 1);

    private void recordStage(Metric stage, long fromMillis, long toMillis) {
        now.set(toMillis * MILLI);
        recorder.record(stage, (toMillis - fromMillis) * MILLI);
    }

    private String slowestStageBetween(long fromMillis, long toMillis) {
        now.set(toMillis * MILLI);
        return tracker.slowestStageSince(fromMillis * MILLI);
    }

    @Test
    void short_or_barely_overlapping_stages_are_not_reported_as_the_cause() {
        recordStage(Metric.APPLY_TIME, 0, 3_100);
        recorder.add(Metric.LEADER_CHANGES, 1);
        recordStage(Metric.LOG_SYNC_TIME, 4_000, 4_012);

        assertThat(slowestStageBetween(3_000, 5_149)).isEqualTo(SlowCalls.UNEXPLAINED);
    }

    @Test
    void slow_disk_is_reported_instead_of_an_earlier_stall_or_an_enclosing_stage() {
        recordStage(Metric.LOG_SYNC_TIME, 0, 2_000);
        recordStage(Metric.LOG_SYNC_TIME, 3_000, 3_790);
        recordStage(Metric.PROPOSAL_QUORUM_TIME, 3_000, 3_800);

        assertThat(slowestStageBetween(3_000, 3_812)).isEqualTo("this member's disk took 790 ms to sync the log");
    }

    @Test
    void slow_follower_is_reported_only_if_no_other_follower_responded() {
        recordStage(Metric.ROUND_TRIP_TIME, 950, 951);
        recordStage(Metric.ROUND_TRIP_TIME, 0, 1_000);
        assertThat(slowestStageBetween(0, 1_000)).isEqualTo(SlowCalls.UNEXPLAINED);

        recordStage(Metric.ROUND_TRIP_TIME, 1_000, 2_000);
        assertThat(slowestStageBetween(1_000, 2_000)).startsWith("a follower took 1000 ms");
    }
}
