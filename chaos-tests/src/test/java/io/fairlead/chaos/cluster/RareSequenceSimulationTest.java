package io.fairlead.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulations of rare event sequences. {@code -Dsequence.seeds=N} sets the number of seeds. */
@Tag("extended")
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
