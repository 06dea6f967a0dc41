package io.fairlead.chaos.mutants;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of operators' faults finds each bug in {@code operations.bugs}. */
@Tag("exhaustive")
class OperatorMutantsTest {
    private static final int MAX_SEEDS = 5_000;
    private static final ProductionSources SOURCES = ProductionSources.read();

    static List<Bug> bugs() {
        return BugFile.read(List.of("operations"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void every_injected_bug_is_found(Bug bug) {
        LongFunction<String> withBug =
                SeedRunner.loadRunner(MutantClassLoader.fromSources(SOURCES.applyBug(bug)), OperatorRunner.class);
        List<String> checks = List.of(bug.violatedRules().split(" ", -1));

        RecordedSeed.assertFinds(
                bug,
                MAX_SEEDS,
                seed -> checks.contains(withBug.apply(seed).split(" ", 2)[0])
                        && new OperatorRunner().apply(seed).isEmpty());
    }
}
