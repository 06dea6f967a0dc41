package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.workload.Workloads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a run is long enough for its checks, and that a check which was not applied does not pass. */
class RunLengthTest {
    private static Map<String, Workload> only(Workloads workload) {
        return Map.of(workload.toString(), workload.create());
    }

    private static HistoryRecorder newRecorder(Path directory) throws IOException {
        return new HistoryRecorder("w", directory.resolve("history"), new Load(new Timeline(Duration.ofSeconds(1)), 1));
    }

    @ParameterizedTest
    @CsvSource({
        "REGISTER, 60",
        "NACOS_REGISTRATION, 75",
        "CONSUL_REGISTRATION, 105",
        "ZOOKEEPER_REGISTRATION, 150",
        "CHURN, 600"
    })
    void default_duration_is_long_enough_for_all_checks(Workloads workload, long seconds) {
        assertThat(RunLength.of(null, only(workload))).isEqualTo(new RunLength(Duration.ofSeconds(seconds), List.of()));
    }

    @Test
    void short_duration_is_extended_only_if_a_check_needs_it() {
        Duration requested = Duration.ofSeconds(5);
        assertThat(RunLength.of(requested, only(Workloads.REGISTER))).isEqualTo(new RunLength(requested, List.of()));

        RunLength lease = RunLength.of(requested, only(Workloads.LEASE));
        assertThat(lease.duration()).hasSeconds(48);
        assertThat(lease.notices())
                .containsExactly(
                        "lease needs 48 s to check that abandoned TTLs expire during the run, so the run is extended");
    }

    @Test
    void check_that_needs_ten_minutes_is_named_and_undecided_in_a_shorter_run(@TempDir Path directory)
            throws IOException {
        RunLength length = RunLength.of(Duration.ofSeconds(30), only(Workloads.CHURN));
        assertThat(length.duration()).hasSeconds(30);
        assertThat(length.notices()).singleElement().asString().contains("resource usage", "undecided");

        try (HistoryRecorder recorder = newRecorder(directory)) {
            ActiveWorkload churn = new ActiveWorkload("churn", Workloads.CHURN.create(), recorder);
            assertThat(churn.checksNotAppliedIn(length.duration()))
                    .isEqualTo(Map.of(
                            "churn: resource usage stops growing",
                            new Verdict.Unknown("not applied, because it needs --duration 600s")));
            assertThat(churn.checksNotAppliedIn(Duration.ofMinutes(10))).isEmpty();
        }
    }

    @Test
    void valid_history_without_a_read_is_undecided(@TempDir Path directory) throws IOException {
        try (HistoryRecorder recorder = newRecorder(directory)) {
            ActiveWorkload set = new ActiveWorkload("set", Workloads.SET.create(), recorder);
            recorder.recordSuccess(
                    recorder.recordInvocation(1, Map.of("f", "add", "key", 0, "value", 7), true), Map.of());
            assertThat(set.checkHistory()).isEqualTo(new Verdict.Unknown("there was no case of: read"));

            recorder.recordSuccess(
                    recorder.recordInvocation(1, Map.of("f", "read", "key", 0), true), Map.of("value", List.of(7)));
            assertThat(set.checkHistory().isLinearizable()).isTrue();
        }
    }
}
