package io.fairlead.chaos.mutants;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of the registry finds the bugs in {@code registry.bugs}, each through a rule that its {@code breaks} line names. {@code -Dbug=REGEX} selects bugs. */
@Tag("exhaustive")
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

        List<String> rules = List.of(bug.violatedRules().split(", ", -1));
        RecordedSeed.assertFinds(
                bug, MAX_SEEDS, seed -> rules.contains(runner.apply(seed).split(" ", 2)[0]));
    }
}
