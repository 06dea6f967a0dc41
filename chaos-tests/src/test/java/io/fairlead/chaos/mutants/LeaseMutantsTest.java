package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The key-value simulation finds each bug in {@code leases.bugs}, through the rule that its {@code breaks} line names. */
@Tag("extended")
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

        long firstSeed = Long.parseLong(bug.profile().orElse("0"));
        long seed = firstSeed;
        String failure = runner.apply(seed);
        while (failure.isEmpty() && seed < firstSeed + MAX_SEEDS) {
            failure = runner.apply(++seed);
        }
        if (seed != firstSeed && !failure.isEmpty()) {
            System.out.printf("%s: record 'hunt %d' to shorten this test%n", bug.id(), seed);
        }

        assertThat(failure).startsWith(bug.violatedRules() + " ");
    }
}
