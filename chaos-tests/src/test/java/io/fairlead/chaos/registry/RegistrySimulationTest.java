package io.fairlead.chaos.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.registry.DeadAddressChecker.Reason;
import io.fairlead.kv.FeatureLevel;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The registry on simulated members. {@code chaos-tests/bin/chaos simulate --store registry} runs more seeds, and traces one. */
class RegistrySimulationTest {
    static LongStream seeds() {
        // The first two run deployments.
        return LongStream.of(503058, 201097, 3, 11, 19, 1035);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("extended")
    void all_rules_hold_and_a_second_run_has_the_same_events(long seed) {
        Scenario scenario = RegistrySimulation.generateScenario(seed, Scenario.Limits.NONE);

        SimulationResult first = RegistrySimulation.run(scenario, false);

        assertThat(first.failure().map(FailureReport::text)).isEmpty();
        assertThat(first.acknowledged()).as("requests that were answered").isGreaterThan(50);
        assertThat(RegistrySimulation.run(scenario, false).hash()).isEqualTo(first.hash());
    }

    @Test
    void all_rules_hold_with_and_without_deployments() {
        for (long seed : List.of(503058, 3, 11)) {
            Scenario scenario = RegistrySimulation.generateScenario(seed, Scenario.Limits.NONE);
            assertThat(RegistrySimulation.run(scenario, false).failure().map(FailureReport::text))
                    .isEmpty();
        }
    }

    /** If a change of the simulation makes a case disappear, find a seed for it in the totals of {@code chaos simulate}. */
    @Test
    void every_deployment_occurs_and_both_of_its_rules_check_all_their_cases() {
        Set<String> counted = new TreeSet<>();
        for (long seed : List.of(5, 52, 54, 64, 98, 105, 118, 148, 74)) {
            Scenario scenario = RegistrySimulation.generateScenario(seed, Scenario.Limits.NONE);

            SimulationResult result = RegistrySimulation.run(scenario, false, (what, times) -> counted.add(what));

            assertThat(result.failure().map(FailureReport::text)).isEmpty();
        }

        assertThat(counted)
                .containsAll(named("deployments: ", List.of(Deployment.Kind.values())))
                .containsAll(named("deployments of instances: ", List.of(InstanceKind.values())))
                .containsAll(named("runs at feature level ", List.of(2, 3, 4, FeatureLevel.SUPPORTED)))
                .containsAll(named(
                        "R14 dead instances: ",
                        List.of(Reason.ENOUGH_LIVE, Reason.REPLACED, Reason.TAKEN, Reason.REFUSED)))
                .containsAll(named("R14 lookups: ", List.of(Api.values())))
                .containsAll(named("R15 lookups: ", List.of(Api.values())))
                .contains("R15 instances offered throughout", "R15 instances offered again");
    }

    private static List<String> named(String prefix, List<?> cases) {
        return cases.stream().map(one -> prefix + one).toList();
    }

    @Test
    void fault_that_is_not_simulated_is_rejected() {
        Scenario.Limits limits = new Scenario.Limits(3, 3, Set.of(FaultKind.DISK_WIPE));

        assertThatThrownBy(() -> RegistrySimulation.generateScenario(0, limits))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("proc.crash");
    }
}
