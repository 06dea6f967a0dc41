package io.fairlead.chaos.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates the key-value store under all faults, with a real RocksDB per member, and runs each seed twice.
 * {@code -Dstore.seeds=N} sets the number of seeds and {@code -Dstore.start=S} the first. Use
 * {@code chaos-tests/bin/chaos simulate --store kv} to investigate a failing seed.
 */
@Tag("extended")
class StoreSimulationTest {
    private static final int SEEDS = Integer.getInteger("store.seeds", 16);
    private static final long START = Long.getLong("store.start", 0);

    @Test
    void stores_match_the_model_and_runs_are_deterministic() {
        LongStream.range(START, START + SEEDS).parallel().forEach(seed -> {
            SimulationResult first = StoreSimulation.run(Scenario.of(seed), false);
            assertThat(first.failure().map(FailureReport::text).orElse(""))
                    .as("seed %d", seed)
                    .isEmpty();
            assertThat(StoreSimulation.run(Scenario.of(seed), false).hash())
                    .as("events of seed %d, run twice", seed)
                    .isEqualTo(first.hash());
        });
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "350887203758134, the checker: a leader left a joint configuration and lost that entry in one step",
        "8568339031458448, the lease keeper does not read a store that was closed while its write was in flight",
        "8568339031458415, the checker allows for jumps of a monotonic clock",
        "4025, the checker compares hashes by the compaction that each response names"
    })
    void previously_failing_seeds_pass(long seed, String description) {
        assertThat(StoreSimulation.run(Scenario.of(seed), false).failure().map(FailureReport::text))
                .as(description)
                .isEmpty();
    }
}
