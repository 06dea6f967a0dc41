package io.fairlead.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.invariant.Invariant;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.chaos.workload.MapMachine;
import io.fairlead.chaos.workload.Subject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests shrinking and failure reports. A deliberately false invariant takes the place of a bug. */
class ShrinkerTest {
    /** A time limit that is never reached, so that the result of shrinking does not depend on the machine's speed. */
    private static final long BUDGET = TimeUnit.DAYS.toNanos(1);

    /** A deliberately false invariant that limits how often a member may start. */
    private static final class LimitedStarts extends Invariant implements Invariant.StartObserver {
        private final int maxStarts;

        LimitedStarts(int maxStarts) {
            super("X1", "limited starts");
            this.maxStarts = maxStarts;
        }

        @Override
        public void onStarted(MemberView member) {
            if (member.processRun() > maxStarts) {
                throw violation("member " + member.id() + " starts process run " + member.processRun());
            }
        }
    }

    private static SimulationResult runWithRestartLimit(Scenario scenario, int maxStarts) {
        Subject<MapMachine.Result> map = Subject.map(scenario.load());
        Subject<MapMachine.Result> watched = new Subject<>(map.machines(), cluster -> {
            cluster.invariants().add(new LimitedStarts(maxStarts));
            return map.workload().apply(cluster);
        });
        return Simulation.run(scenario, watched, false);
    }

    /** Finds a scenario with many faults in which a member starts more than the given number of times. */
    private static Scenario findFailingScenario(int maxStarts) {
        for (long seed = 1; seed < 100; seed++) {
            Scenario scenario = Scenario.of(seed);
            boolean big = scenario.plan().faults().size() > 50;
            if (big && runWithRestartLimit(scenario, maxStarts).failure().isPresent()) {
                return scenario;
            }
        }
        throw new AssertionError("no seed restarts a member");
    }

    @Test
    @Tag("extended")
    void failure_caused_by_one_restart_shrinks_to_one_fault() {
        Scenario scenario = findFailingScenario(1);
        Shrinker.Shrunk shrunk = Shrinker.shrink(
                scenario, runWithRestartLimit(scenario, 1), candidate -> runWithRestartLimit(candidate, 1), BUDGET);
        assertThat(shrunk.scenario().plan().faults()).hasSize(1);
        assertThat(shrunk.scenario().plan().faults().get(0).kind().id()).containsAnyOf("proc.", "disk.");
        assertThat(shrunk.result().failure().map(FailureReport::id)).contains("X1");
    }

    @Test
    @Tag("extended")
    void shrunk_plan_still_fails_and_needs_each_of_its_faults() {
        Scenario scenario = findFailingScenario(3);
        Shrinker.Shrunk shrunk = Shrinker.shrink(
                scenario, runWithRestartLimit(scenario, 3), candidate -> runWithRestartLimit(candidate, 3), BUDGET);
        assertThat(runWithRestartLimit(shrunk.scenario(), 3).hash())
                .isEqualTo(shrunk.result().hash());
        assertThat(shrunk.scenario().plan().faults().size())
                .isLessThan(scenario.plan().faults().size());
        var numbers =
                shrunk.scenario().plan().faults().stream().map(Fault::number).toList();
        for (Integer number : numbers) {
            var others = numbers.stream().filter(other -> !other.equals(number)).toList();
            Scenario smaller = scenario.withPlan(scenario.plan().keeping(others));
            assertThat(runWithRestartLimit(smaller, 3).failure().map(FailureReport::id))
                    .as("without fault %d", number)
                    .isNotEqualTo(shrunk.result().failure().map(FailureReport::id));
        }
    }

    @Test
    void replay_command_includes_limits_and_kept_faults() {
        Scenario scenario = Scenario.of(3, new Scenario.Limits(3, 5, Set.of(FaultKind.PROC_CRASH)));
        assertThat(scenario.replay())
                .isEqualTo(
                        "chaos-tests/bin/chaos simulate --seeds 1 --start 3 --nodes 3..5 --faults proc.crash --trace");
        assertThat(scenario.withPlan(scenario.plan().keeping(List.of(0, 2))).replay())
                .contains("--keep 0,2 ");
        assertThat(Scenario.of(3).replay()).isEqualTo("chaos-tests/bin/chaos simulate --seeds 1 --start 3 --trace");
    }

    @Test
    void shrinking_a_passing_run_is_rejected() {
        Scenario calm = Scenario.of(0, new Scenario.Limits(3, 3, Set.of()));
        SimulationResult passed = Simulation.run(calm, false);
        assertThatThrownBy(() -> Shrinker.shrink(calm, passed, candidate -> passed, BUDGET))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void failure_report_contains_violation_member_states_and_replay_command() {
        Scenario scenario = findFailingScenario(1);
        FailureReport report = runWithRestartLimit(scenario, 1).failure().orElseThrow();
        assertThat(report.id()).isEqualTo("X1");
        assertThat(report.text())
                .startsWith("X1 limited starts: member ")
                .contains("seed " + scenario.seed() + " profile " + scenario.profile())
                .contains("replay: " + scenario.replay())
                .contains("last events:")
                .contains("FAILED:");
        for (int id = 1; id <= scenario.voters(); id++) {
            assertThat(report.text()).containsPattern("(?m)^n" + id + " run \\d+");
        }
        assertThat(report.page())
                .startsWith("<!DOCTYPE html>")
                .contains("X1 limited starts")
                .doesNotContain("http");
    }
}
