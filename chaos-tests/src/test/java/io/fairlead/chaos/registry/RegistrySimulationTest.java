package io.fairlead.chaos.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.FaultKind;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The registry on simulated members. {@code chaos-tests/bin/chaos simulate --store registry} runs more seeds, and traces one. */
class RegistrySimulationTest {
    static LongStream seeds() {
        // In the last seed, a renewal arrives just after its deadline, and a short outage follows.
        return LongStream.concat(LongStream.range(0, 7), LongStream.of(1035));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void all_rules_hold_and_a_second_run_has_the_same_events(long seed) {
        Scenario scenario = RegistrySimulation.generateScenario(seed, Scenario.Limits.NONE);

        SimulationResult first = RegistrySimulation.run(scenario, false);

        assertThat(first.failure().map(FailureReport::text)).isEmpty();
        assertThat(first.acknowledged()).as("requests that were answered").isGreaterThan(50);
        assertThat(RegistrySimulation.run(scenario, false).hash()).isEqualTo(first.hash());
    }

    @Test
    void fault_that_is_not_simulated_is_rejected() {
        Scenario.Limits limits = new Scenario.Limits(3, 3, Set.of(FaultKind.DISK_WIPE));

        assertThatThrownBy(() -> RegistrySimulation.generateScenario(0, limits))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("proc.crash");
    }
}
