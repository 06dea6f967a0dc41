package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.firststart.FirstStartCheck;
import io.fairlead.chaos.firststart.FirstStartCheckTest;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The seeds of the quick test find each bug in {@code first-start.bugs}, through the rule that its {@code breaks} line names. */
@Tag("exhaustive")
class FirstStartMutantsTest {
    private static final ProductionSources SOURCES =
            ProductionSources.readModules(List.of(Path.of("../kv-server"), Path.of("../kv-statemachine/store")));

    static List<Bug> bugs() {
        return BugFile.read(List.of("first-start"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void every_injected_bug_is_found(Bug bug) {
        MutantClassLoader classes =
                MutantClassLoader.fromSources(SOURCES.applyBug(bug), System.getProperty("java.class.path"));
        LongFunction<String> withBug = SeedRunner.loadRunner(classes, FirstStartRunner.class);

        assertThat(LongStream.range(0, FirstStartCheckTest.SEEDS)
                        .filter(seed -> FirstStartCheck.setupOf(seed)
                                .equals(bug.profile().orElseThrow()))
                        .filter(seed -> withBug.apply(seed).startsWith(bug.violatedRules() + " "))
                        .findFirst())
                .as("a seed that violates %s", bug.violatedRules())
                .isPresent();
    }
}
