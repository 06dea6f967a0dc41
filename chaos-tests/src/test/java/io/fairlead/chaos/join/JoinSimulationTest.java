package io.fairlead.chaos.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.FaultKind;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code chaos-tests/bin/chaos simulate --store joins} runs more seeds, and traces one. */
class JoinSimulationTest {
    private static SimulationResult run(long seed, StepCoverage coverage) {
        return JoinSimulation.run(JoinSimulation.generateScenario(seed, Scenario.Limits.NONE), false, coverage);
    }

    @Test
    @Tag("extended")
    void all_rules_hold_while_every_role_crashes() {
        StepCoverage coverage = new StepCoverage();
        for (long seed = 0; seed < 50; seed++) {
            assertThat(run(seed, coverage).failure().map(FailureReport::text)).isEmpty();
        }

        assertThat(Role.values()).allMatch(role -> coverage.crashCount(role) > 10);
        assertThat(List.of(
                        "join: succeeded",
                        "leave: succeeded",
                        "changeMembership: succeeded",
                        "transferLeadership: succeeded",
                        "checkpoint restored"))
                .allMatch(outcome -> coverage.outcomeCount(outcome) > 20);
    }

    @Test
    @Tag("extended")
    void files_are_deleted_after_disk_errors() {
        Scenario.Limits limits = new Scenario.Limits(
                1, 7, Set.of(FaultKind.DISK_ERROR, FaultKind.DISK_READ_ERROR, FaultKind.DISK_FULL, FaultKind.SNAPSHOT));
        for (long seed = 0; seed < 25; seed++) {
            SimulationResult result =
                    JoinSimulation.run(JoinSimulation.generateScenario(seed, limits), false, new StepCoverage());
            assertThat(result.failure().map(FailureReport::text)).isEmpty();
        }
    }

    @Test
    void member_that_joins_again_does_not_stop_at_its_earlier_removal() {
        assertThat(run(8326744106387676L, new StepCoverage()).failure().map(FailureReport::text))
                .isEmpty();
    }

    @Test
    void download_that_finishes_after_its_cancellation_is_not_deleted_as_obsolete() {
        assertThat(run(7299888472447087L, new StepCoverage()).failure().map(FailureReport::text))
                .isEmpty();
    }

    @Test
    void leader_keeps_reading_an_uncommitted_entry_after_read_errors() {
        assertThat(run(8909960890079501L, new StepCoverage()).failure().map(FailureReport::text))
                .isEmpty();
    }

    @Test
    @Tag("extended")
    void second_run_of_a_seed_has_the_same_events() {
        for (long seed = 0; seed < 10; seed++) {
            assertThat(run(seed, new StepCoverage()).hash())
                    .isEqualTo(run(seed, new StepCoverage()).hash());
        }
    }

    @Test
    void fault_that_is_not_simulated_is_rejected() {
        Scenario.Limits limits = new Scenario.Limits(3, 3, Set.of(FaultKind.LOSS_DISK));

        assertThatThrownBy(() -> JoinSimulation.generateScenario(0, limits)).hasMessageContaining("loss.disk");
    }
}
