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

    private void stage(Metric stage, long fromMillis, long toMillis) {
        now.set(toMillis * MILLI);
        recorder.record(stage, (toMillis - fromMillis) * MILLI);
    }

    private String cause(long fromMillis, long toMillis) {
        now.set(toMillis * MILLI);
        return tracker.slowestStageSince(fromMillis * MILLI);
    }

    @Test
    void short_stage_and_events_at_the_start_of_a_request_are_not_named() {
        stage(Metric.APPLY_TIME, 0, 3_100);
        recorder.add(Metric.LEADER_CHANGES, 1);
        stage(Metric.LOG_SYNC_TIME, 4_000, 4_012);

        assertThat(cause(3_000, 5_149)).isEqualTo(SlowCalls.UNEXPLAINED);
    }

    @Test
    void slow_disk_is_named_despite_an_earlier_longer_stall_and_a_stage_that_includes_it() {
        stage(Metric.LOG_SYNC_TIME, 0, 2_000);
        stage(Metric.LOG_SYNC_TIME, 3_000, 3_790);
        stage(Metric.PROPOSAL_QUORUM_TIME, 3_000, 3_800);

        assertThat(cause(3_000, 3_812)).isEqualTo("this member's disk took 790 ms to sync the log");
    }

    @Test
    void slow_follower_is_named_only_if_no_other_has_responded() {
        stage(Metric.ROUND_TRIP_TIME, 950, 951);
        stage(Metric.ROUND_TRIP_TIME, 0, 1_000);
        assertThat(cause(0, 1_000)).isEqualTo(SlowCalls.UNEXPLAINED);

        stage(Metric.ROUND_TRIP_TIME, 1_000, 2_000);
        assertThat(cause(1_000, 2_000)).startsWith("a follower took 1000 ms");
    }
}
