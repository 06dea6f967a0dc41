package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation of operators' faults finds each bug in {@code operations.bugs}. The search begins at the seed in the
 * bug's {@code hunt} line, and continues if a change of the library has given that seed another course.
 */
@Tag("extended")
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
        long first = Long.parseLong(bug.profile().orElseThrow());
        List<String> checks = List.of(bug.violatedRules().split(" ", -1));

        OptionalLong found = LongStream.range(first, first + MAX_SEEDS)
                .filter(seed -> checks.contains(withBug.apply(seed).split(" ", 2)[0]))
                .filter(seed -> new OperatorRunner().apply(seed).isEmpty())
                .findFirst();

        assertThat(found).as("a seed that fails %s only with the bug", checks).isPresent();
        if (found.getAsLong() != first) {
            System.out.printf("to save time, write 'hunt %d' for %s%n", found.getAsLong(), bug.id());
        }
    }
}
