package io.fairlead.bench.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Runs the benchmark's steps, which depend on how the consensus core sends messages. */
class CoreStepTest {
    @Test
    void every_step_commits_its_entries() {
        CoreStep benchmark = new CoreStep();
        benchmark.createMembersAndElectLeader();
        long first = benchmark.many();
        for (int step = 1; step <= 1000; step++) {
            assertThat(benchmark.many()).isEqualTo(first + 64L * step);
        }
    }
}
