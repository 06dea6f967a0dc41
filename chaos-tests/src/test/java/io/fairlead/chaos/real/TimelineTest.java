package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.report.ExperimentPage;
import io.fairlead.chaos.report.ExperimentSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a timeline in which the leader fails at 1.0 s, and no call succeeds between 0.9 s and 1.3 s. */
class TimelineTest {
    private final Timeline timeline = new Timeline(Duration.ofMillis(100));

    @BeforeEach
    void recordFailover() {
        recordCall(880, 900, Outcome.OK);
        recordCall(950, 1_200, Outcome.UNKNOWN);
        recordCall(1_250, 1_300, Outcome.OK);
        recordCall(1_305, 1_310, Outcome.OK);
    }

    private void recordCall(long startedAt, long ended, Outcome outcome) {
        timeline.recordCall(startedAt * 1_000_000, ended * 1_000_000, outcome);
    }

    private static Fault faultBetween(long fromMillis, long toMillis) {
        return new Fault("kill", "kills members", fromMillis * 1_000_000, toMillis * 1_000_000);
    }

    /** Adds an outage from 1.31 s to 5.25 s, which has no majority from 1.4 s to 5.0 s. */
    private Fault recordMajorityLoss() {
        timeline.recordMajorityAvailability(1_400_000_000L, false);
        timeline.recordMajorityAvailability(2_000_000_000L, false);
        timeline.recordMajorityAvailability(5_000_000_000L, true);
        timeline.recordMajorityAvailability(5_100_000_000L, true);
        recordCall(5_200, 5_250, Outcome.OK);
        return faultBetween(1_350, 4_000);
    }

    @Test
    void outage_is_split_where_the_majority_is_lost_and_regained() {
        assertThat(timeline.outagesDuring(recordMajorityLoss()))
                .containsExactly(
                        new Timeline.Outage(1_310_000_000L, 1_400_000_000L, true),
                        new Timeline.Outage(1_400_000_000L, 5_000_000_000L, false),
                        new Timeline.Outage(5_000_000_000L, 5_250_000_000L, true));
    }

    @Test
    void summary_and_html_report_separate_outages_with_and_without_a_majority() {
        List<Fault> faults = List.of(faultBetween(1_000, 1_200), recordMajorityLoss());
        Map<String, Verdict> verdicts = Map.of("linearizability", new Verdict.Linearizable(5));
        Report report = new Report(
                timeline,
                List.of(),
                new CallStatistics().rate(1, 1),
                faults,
                Map.of(),
                2,
                verdicts,
                Map.of(),
                List.of(),
                Path.of("unused"));

        assertThat(ExperimentSummary.of(report))
                .contains(
                        "kill: injected 2 times",
                        "outage with a majority available: in 2 of 2 injections, median 400 ms, max 400 ms",
                        "outage without a majority (expected): in 1 of 2 injections, median 3,600 ms, max 3,600 ms",
                        "linearizability: passed");
        assertThat(new ExperimentPage("title", report).renderHtml())
                .contains("<td>400 ms</td><td>0 ms</td>", "<td>250 ms</td><td>3,600 ms</td>", "250 ms with a majority")
                .containsOnlyOnce("<rect class=\"no-majority\"");
    }

    @Test
    void outage_that_overlaps_a_fault_is_attributed_to_it() {
        assertThat(timeline.longestOutage(faultBetween(1_000, 2_000), true)).isEqualTo(Duration.ofMillis(400));
    }

    @Test
    void short_pause_between_calls_is_not_an_outage() {
        assertThat(timeline.outagesDuring(faultBetween(1_301, 2_000))).isEmpty();
    }

    @Test
    void calls_are_counted_in_the_slice_in_which_they_complete() {
        assertThat(timeline.slices().get(9).countCalls(Outcome.OK)).isOne();
        assertThat(timeline.slices().get(12).countCalls(Outcome.UNKNOWN)).isOne();
        assertThat(timeline.countCalls(Outcome.OK)).isEqualTo(3);
    }
}
