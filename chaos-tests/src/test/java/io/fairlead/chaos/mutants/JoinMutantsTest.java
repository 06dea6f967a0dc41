package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of joins finds each bug in {@code joins.bugs}, through the rule that its {@code breaks} line names. */
@Tag("extended")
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

        assertThat(LongStream.range(0, MAX_SEEDS)
                        .filter(seed -> withBug.apply(seed).startsWith(bug.violatedRules() + " "))
                        .filter(seed -> new JoinRunner().apply(seed).isEmpty())
                        .findFirst())
                .as("a seed that violates %s only with the bug", bug.violatedRules())
                .isPresent();
    }
}
