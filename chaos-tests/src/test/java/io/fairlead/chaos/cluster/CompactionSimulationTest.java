package io.fairlead.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulation of crashes during log compaction. {@code -Dcompaction.seeds=N} sets the number of seeds. */
@Tag("extended")
class CompactionSimulationTest {
    @Test
    void all_invariants_hold_when_members_crash_during_compaction_and_snapshot_installation() {
        LongStream.range(0, Long.getLong("compaction.seeds", 10)).forEach(CompactionSimulationTest::assertSeedPasses);
    }

    private static void assertSeedPasses(long seed) {
        assertThatCode(() -> CompactionSimulation.run(seed)).as("seed %d", seed).doesNotThrowAnyException();
    }
}
