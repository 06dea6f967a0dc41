package io.fairlead.chaos.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.workload.Subject;
import java.io.IOException;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the real leader jobs through failovers, in virtual time. */
class LeaderJobsSimulationTest {
    private static final Scenario.Limits FAILOVERS = new Scenario.Limits(
            3,
            3,
            Set.of(FaultKind.CONFIG_TRANSFER, FaultKind.PROC_CRASH, FaultKind.PROC_PAUSE, FaultKind.PART_ISOLATE));

    static LongStream seeds() {
        return LongStream.of(0, 1, 18);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("extended")
    void jobs_finish_their_work_without_a_false_alarm_and_a_second_run_has_the_same_events(long seed)
            throws IOException {
        SimulationResult first = simulate(seed);

        assertThat(first.failure().map(FailureReport::text)).isEmpty();
        assertThat(simulate(seed).hash()).isEqualTo(first.hash());
    }

    @Test
    void jobs_finish_their_work_with_the_first_seed() throws IOException {
        assertThat(simulate(0).failure().map(FailureReport::text)).isEmpty();
    }

    private static SimulationResult simulate(long seed) throws IOException {
        Scenario scenario = RegistrySimulation.generateScenario(seed, FAILOVERS);
        try (Servers servers = new Servers(seed, LeaderJobsWorkload.RETENTION)) {
            return Simulation.run(
                    scenario,
                    new Subject<>(
                            servers::openStoreAndScheduleServer,
                            cluster -> new LeaderJobsWorkload(scenario, cluster, servers)),
                    false);
        }
    }
}
