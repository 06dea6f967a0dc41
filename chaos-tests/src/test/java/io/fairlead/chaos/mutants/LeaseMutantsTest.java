package io.fairlead.chaos.mutants;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The key-value simulation finds each bug in {@code leases.bugs}, through the rule that its {@code breaks} line names. */
@Tag("exhaustive")
class LeaseMutantsTest {
    private static final int MAX_SEEDS = 200;
    private static final ProductionSources SOURCES =
            ProductionSources.readModules(List.of(Path.of("../kv-statemachine")));

    static List<Bug> bugs() {
        return BugFile.read(List.of("leases"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void every_injected_bug_is_found(Bug bug) {
        MutantClassLoader library =
                MutantClassLoader.fromSources(SOURCES.applyBug(bug), System.getProperty("java.class.path"));
        LongFunction<String> runner = SeedRunner.loadRunner(library, StoreRunner.class);

        RecordedSeed.assertFinds(bug, MAX_SEEDS, seed -> runner.apply(seed).startsWith(bug.violatedRules() + " "));
    }
}
