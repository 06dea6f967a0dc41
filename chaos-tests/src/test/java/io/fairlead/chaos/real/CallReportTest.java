package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.report.ExperimentSummary;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests what the summary says about failed calls, the rate and the cases of a check. */
class CallReportTest {
    private static final long MILLI = 1_000_000;

    private final CallStatistics statistics = new CallStatistics();

    private String summary(int askedRate) {
        return ExperimentSummary.of(new Report(
                new Timeline(Duration.ofSeconds(1)),
                statistics.operationsOf("lease"),
                statistics.rate(askedRate, 1),
                List.of(),
                Map.of(),
                0,
                Map.of("expiry", new Verdict.Linearizable(0)),
                Map.of("expiry", Map.of("get", 1_200L)),
                List.of(),
                Path.of("unused")));
    }

    private void recordFailure(Throwable failure) {
        statistics.end(
                statistics.start("lease", "get", true, 0), FailureCause.describe(new ExecutionException(failure)), 0);
    }

    /** Records 10 s of faults without a call, and then 10 s with ten paced calls and ten others per second. */
    private void recordCallsThatTake(long millis) {
        statistics.enter(Phase.FAULT, 0);
        statistics.enter(Phase.AFTER_FAULTS, 10_000 * MILLI);
        for (long start = 10_000 * MILLI; start < 20_000 * MILLI; start += 100 * MILLI) {
            statistics.end(statistics.start("lease", "get", false, start), null, start);
            statistics.end(statistics.start("lease", "get", true, start), null, start + millis * MILLI);
        }
        statistics.enter(Phase.NO_LOAD, 20_000 * MILLI);
    }

    @Test
    void failed_calls_are_counted_by_operation_and_cause() {
        statistics.enter(Phase.FAULT, 0);
        recordFailure(new IOException("HTTP 503 lease 1001 at 127.0.0.1:2379 has no leader"));
        recordFailure(new IllegalStateException(new IOException("HTTP 503 lease 7a at 127.0.0.2:80 has no leader")));
        recordFailure(new ConnectException());
        statistics.enter(Phase.AFTER_FAULTS, 0);
        recordFailure(new TimeoutException());

        assertThat(summary(10)).contains("""
                        failed     lease get: 4 of 4 calls, 1 outside faults
                                   2 x IOException: HTTP 503 lease # at #:# has no leader
                                   1 x ConnectException
                                   1 x TimeoutException
                        """, "expiry: passed\n           cases: get 1,200\n");
    }

    @Test
    void number_of_causes_is_limited_without_losing_a_call() {
        for (int i = 1; i <= 50; i++) {
            recordFailure(new IOException("x".repeat(i)));
        }
        assertThat(statistics.operationsOf("lease").get(0).causes())
                .hasSize(11)
                .startsWith(Map.entry("other causes", 40L));
    }

    @Test
    void rate_is_measured_outside_faults_and_slow_responses_explain_a_miss() {
        recordCallsThatTake(90);

        assertThat(summary(10))
                .contains("rate       10 of 10 calls per second, in 10.0 s outside faults")
                .doesNotContain("MISSED");
        assertThat(summary(20)).contains("MISSED: 10 of 20", "waited for responses 90% of the time, 90 ms per call");
    }

    @Test
    void missed_rate_with_fast_responses_is_attributed_to_the_clients() {
        recordCallsThatTake(10);

        assertThat(summary(20)).contains("MISSED: 10 of 20", "spent 90% of the time between calls");
    }
}
