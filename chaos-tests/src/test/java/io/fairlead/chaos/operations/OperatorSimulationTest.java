package io.fairlead.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.operations.OperatorPlan.Storage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs simulations of operators' faults. {@code chaos simulate --store operations} runs more seeds. */
class OperatorSimulationTest {
    private static final int SEEDS = 300;

    @Test
    @Tag("extended")
    void operators_faults_lose_no_write_and_merge_no_histories() {
        Map<String, Long> counts = new TreeMap<>();
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result = OperatorSimulation.run(
                    OperatorPlan.of(seed), false, (what, times) -> counts.merge(what, times, Long::sum));

            assertThat(result.failure().map(FailureReport::text)).isEmpty();
        }

        assertThat(counts)
                .containsKeys(
                        "EMPTY",
                        "ROLL_BACK",
                        "REPLANT",
                        "REPLANT_WITH_DATABASE",
                        "LOSE_SEGMENT",
                        "LOSE_RAFT_FILES",
                        "OLD_DATABASE",
                        "RECOVER_WITH_DATABASE",
                        "EXCHANGE_ADDRESSES",
                        "ROLL_BACK_ALL",
                        "remedies by a forced recovery",
                        "remedies that keep the majority's data",
                        "repairs",
                        "stops and refused starts for a conflict");
        assertThat(counts.get("runs with unavoidable damage NONE"))
                .as("runs to which every check applies")
                .isGreaterThan(SEEDS * 3L / 4);
    }

    @Test
    void missing_segment_is_noticed_after_a_crash_at_its_creation() {
        OperatorPlan plan = new OperatorPlan(
                101_824,
                3,
                OperatorPlan.Beginning.SEED,
                Storage.DATABASE_WITH_ID,
                true,
                List.of(
                        new OperatorPlan.Step(1, Action.CRASH_SOON, 1, 397),
                        new OperatorPlan.Step(2, Action.CRASH_SOON, 3, 213),
                        new OperatorPlan.Step(3, Action.LOSE_SEGMENT, 3, 3)));

        assertThat(OperatorSimulation.run(plan).failure().map(FailureReport::text))
                .isEmpty();
    }

    @Test
    void same_seed_gives_the_same_run() {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(OperatorSimulation.run(OperatorPlan.of(seed)).hash())
                    .isEqualTo(OperatorSimulation.run(OperatorPlan.of(seed)).hash());
        }
    }

    @Test
    void every_single_move_passes_with_every_state_machine() {
        assertPasses(OperatorExplorer.explore(1, List.of(Storage.values()), 0), 200);
    }

    @Test
    @Tag("extended")
    void every_pair_of_moves_passes() {
        assertPasses(OperatorExplorer.explore(2, List.of(Storage.DATABASE_WITH_ID), 0), 1_900);
    }

    private static void assertPasses(OperatorExplorer.Result result, long minSequences) {
        assertThat(result.failure().map(FailureReport::text)).isEmpty();
        assertThat(result.sequences()).isGreaterThan(minSequences);
    }
}
