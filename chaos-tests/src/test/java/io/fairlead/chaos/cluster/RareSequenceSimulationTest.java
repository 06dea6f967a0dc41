package io.fairlead.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

/** {@code -Dsequence.seeds=N} runs more seeds. */
class RareSequenceSimulationTest {
    @Test
    void all_invariants_hold_in_each_scripted_rare_sequence() {
        for (long seed = 0; seed < Long.getLong("sequence.seeds", 10L * RareSequenceSimulation.COUNT); seed++) {
            long current = seed;
            assertThatCode(() -> RareSequenceSimulation.run(current))
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
    }
}
