package io.fairlead.chaos.mutants;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of joins finds each bug in {@code joins.bugs}, through the rule that its {@code breaks} line names. */
@Tag("exhaustive")
class JoinMutantsTest {
    private static final int MAX_SEEDS = 300;
    private static final ProductionSources SOURCES = ProductionSources.read();

    static List<Bug> bugs() {
        return BugFile.read(List.of("joins"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void every_injected_bug_is_found(Bug bug) {
        LongFunction<String> withBug =
                SeedRunner.loadRunner(MutantClassLoader.fromSources(SOURCES.applyBug(bug)), JoinRunner.class);

        RecordedSeed.assertFinds(
                bug,
                MAX_SEEDS,
                seed -> withBug.apply(seed).startsWith(bug.violatedRules() + " ")
                        && new JoinRunner().apply(seed).isEmpty());
    }
}
