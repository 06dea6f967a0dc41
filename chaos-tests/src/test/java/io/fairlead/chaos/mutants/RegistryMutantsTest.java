package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of the registry finds the bugs in {@code registry.bugs}, each through a rule that its {@code breaks} line names. {@code -Dbug=REGEX} selects bugs. */
@Tag("extended")
class RegistryMutantsTest {
    private static final int MAX_SEEDS = 400;
    private static final ProductionSources SOURCES =
            ProductionSources.readModules(List.of(Path.of("../kv-statemachine"), Path.of("../kv-server")));

    static List<Bug> bugs() {
        return BugFile.read(List.of("registry")).stream()
                .filter(bug -> bug.id().matches(System.getProperty("bug", ".*")))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void every_injected_bug_is_found(Bug bug) {
        MutantClassLoader library =
                MutantClassLoader.fromSources(SOURCES.applyBug(bug), System.getProperty("java.class.path"));
        LongFunction<String> runner = SeedRunner.loadRunner(library, RegistryRunner.class);

        long firstSeed = Long.parseLong(bug.profile().orElse("0"));
        long seed = firstSeed;
        String firstFailure = runner.apply(seed);
        while (firstFailure.isEmpty() && seed < firstSeed + MAX_SEEDS) {
            firstFailure = runner.apply(++seed);
        }
        if (seed != firstSeed && !firstFailure.isEmpty()) {
            System.out.printf("%s: record 'hunt %d' to shorten this test%n", bug.id(), seed);
        }

        assertThat(firstFailure.split(" ", 2)[0])
                .as("the rule of the first failure, %s", firstFailure)
                .isIn(List.of(bug.violatedRules().split(", ", -1)));
    }
}
