package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.fairlead.kv.KvError;
import io.fairlead.server.CapturedLog;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class JobHealthTest {
    private final Throwable failure = new CompletionException(RefusedException.of(KvError.CORRUPT, "broken"));

    @RegisterExtension
    final CapturedLog log = new CapturedLog(LeaderJobs.class.getName(), Level.INFO);

    private long term = 1;
    private long nanos = -5;
    private final JobHealth health =
            new JobHealth("sample", () -> term, () -> nanos, Clock.fixed(Instant.ofEpochMilli(77), ZoneOffset.UTC));

    private List<String> lines() {
        return log.linesWith("job=sample");
    }

    private void advanceSeconds(long seconds) {
        nanos += Duration.ofSeconds(seconds).toNanos();
    }

    private void failEverySecond(int times) {
        for (int i = 0; i < times; i++) {
            long runTerm = health.onStart();
            advanceSeconds(1);
            health.onEnd(runTerm, failure);
        }
    }

    @Test
    void repeated_failures_are_logged_once_a_minute_until_the_job_recovers() {
        failEverySecond(4);
        assertThat(health.status().isFailing()).isFalse();

        failEverySecond(61);
        assertThat(health.status()).isEqualTo(new LeaderJobs.Status("sample", 0, 65, Duration.ofSeconds(65), "broken"));

        health.onEnd(health.onStart(), null);
        assertThat(health.status()).isEqualTo(new LeaderJobs.Status("sample", 77, 0, Duration.ZERO, ""));
        assertThat(lines())
                .containsExactly(
                        "[WARN] leader job keeps failing: job=sample failures=5 seconds=5 cause=broken",
                        "[WARN] leader job keeps failing: job=sample failures=65 seconds=65 cause=broken",
                        "[INFO] leader job has recovered: job=sample");
    }

    @Test
    void job_is_not_stalled_between_its_runs() {
        advanceSeconds(3_600);
        assertThat(health.status().stalled()).isZero();

        health.onEnd(health.onStart(), null);
        advanceSeconds(3_600);
        assertThat(health.status().stalled()).isZero();
    }

    @Test
    void run_is_reported_after_a_minute_without_progress() {
        long runTerm = health.onStart();
        advanceSeconds(59);
        health.onProgress(runTerm);
        advanceSeconds(59);
        health.warnIfFailing();
        assertThat(lines()).isEmpty();

        advanceSeconds(1);
        health.warnIfFailing();
        assertThat(lines()).singleElement().asString().endsWith("seconds=60 cause=the current run makes no progress");
    }

    @Test
    void progress_does_not_hide_that_every_run_fails() {
        failEverySecond(10);
        health.onProgress(health.onStart());

        assertThat(health.status().stalled()).hasSeconds(10);
    }

    @Test
    void losing_the_leadership_is_not_a_failure() {
        failEverySecond(4);
        long runTerm = health.onStart();
        term = 0;
        advanceSeconds(600);

        assertThat(health.status().stalled()).isZero();
        assertThat(health.onProgress(runTerm)).isFalse();
        assertThat(health.onEnd(runTerm, failure)).isFalse();
        assertThat(health.onStart()).isZero();
        term = 3;
        assertThat(health.status()).isEqualTo(new LeaderJobs.Status("sample", 0, 0, Duration.ZERO, ""));
        assertThat(lines()).isEmpty();
    }

    @Test
    void run_that_hangs_since_an_earlier_term_is_reported_in_the_new_one() {
        assertThat(health.onStart()).isEqualTo(1);
        advanceSeconds(600);
        term = 3;
        assertThat(health.status().stalled()).isZero();

        advanceSeconds(60);
        assertThat(health.status().isFailing()).isTrue();
    }
}
