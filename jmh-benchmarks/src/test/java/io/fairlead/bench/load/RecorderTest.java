package io.fairlead.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Percentage.withPercentage;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class RecorderTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Recorder recorder = new Recorder();

    @Test
    void percentiles_match_recorded_latencies() {
        recorder.start(0);
        for (int i = 1; i <= 1000; i++) {
            recorder.recordSuccess(Operation.GET, 0, 0, i * MS, true);
        }

        Histogram total = recorder.combinedLatencyHistogram();

        assertThat(total.getValueAtPercentile(50)).isCloseTo(500 * MS, withPercentage(0.2));
        assertThat(total.getValueAtPercentile(99.9)).isCloseTo(999 * MS, withPercentage(0.2));
        assertThat(total.getMaxValue()).isCloseTo(1000 * MS, withPercentage(0.2));
        assertThat(recorder.latencyHistogram(Operation.PUT).getTotalCount()).isZero();
    }

    @Test
    void responses_are_grouped_by_second_of_arrival() {
        recorder.start(5000 * MS);
        recorder.recordSuccess(Operation.PUT, 5000 * MS, 5000 * MS, 5999 * MS, true);
        recorder.recordSuccess(Operation.PUT, 5000 * MS, 5000 * MS, 8000 * MS, true);

        assertThat(recorder.perSecondHistograms())
                .extracting(Histogram::getTotalCount)
                .containsExactly(1L, 0L, 0L, 1L);
    }

    @Test
    void longest_gap_is_the_longest_time_without_a_success() {
        recorder.start(0);
        recorder.recordSuccess(Operation.PUT, 0, 0, 10 * MS, true);
        recorder.recordSuccess(Operation.PUT, 0, 0, 200 * MS, true);
        recorder.recordSuccess(Operation.PUT, 0, 0, 210 * MS, true);

        assertThat(recorder.longestGapNanos()).isEqualTo(190 * MS);
        recorder.endRecording(1000 * MS);
        assertThat(recorder.longestGapNanos()).isEqualTo(790 * MS);
    }

    @Test
    void merging_recorders_adds_latencies_and_errors() {
        Recorder other = new Recorder();
        recorder.recordSuccess(Operation.PUT, 0, 0, MS, true);
        recorder.recordError("put: late");
        other.recordSuccess(Operation.PUT, 0, 0, 1500 * MS, false);
        other.recordError("put: late");

        recorder.mergeFrom(other);

        assertThat(recorder.combinedLatencyHistogram().getTotalCount()).isEqualTo(2);
        assertThat(recorder.errorCountsByMessage()).containsEntry("put: late", 2L);
        assertThat(recorder.notFoundCount()).isEqualTo(1);
        assertThat(recorder.perSecondHistograms()).hasSize(2);
    }
}
