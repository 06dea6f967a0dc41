package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the state-space explorer detects injected bugs in elections, replication and durability. */
@Tag("exhaustive")
class ExplorerFindsBugsTest {
    private static final long STATES = 400_000;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "two-votes",
                "vote-unwritten",
                "vote-sent-early",
                "candidacy-sent-early",
                "refusal-counts",
                "sent-is-held",
                "leader-counts-unsynced",
                "acknowledged-before-sync",
            })
    void explorer_detects_injected_bug(String id) {
        Bug bug = BugFile.readAll().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
        MutantClassLoader library =
                MutantClassLoader.fromSources(ProductionSources.read().applyBug(bug));
        LongFunction<String> explorer = SeedRunner.loadRunner(library, ExplorerRunner.class);
        assertThat(explorer.apply(STATES))
                .as("violation found within %d states for: %s", STATES, bug)
                .isNotEmpty();
    }
}
