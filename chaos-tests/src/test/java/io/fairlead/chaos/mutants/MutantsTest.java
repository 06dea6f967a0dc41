package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies that the simulator detects every injected bug with its seed in {@code found.txt}; see {@link RecordedSeed}. */
@Tag("exhaustive")
class MutantsTest {
    private static final ProductionSources SOURCES = ProductionSources.read();
    private static final Map<String, Detection> FINDINGS = Detection.readAll();

    static List<Bug> bugs() {
        return BugFile.readAll();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void simulator_detects_every_injected_bug(Bug bug) {
        SeedSearch search = new SeedSearch(bug, SOURCES);
        Optional<Detection> before = Optional.ofNullable(FINDINGS.get(bug.id()));
        Optional<Detection> found = before.flatMap(finding -> search.trySeed(finding.seed(), 1));
        assertThat(found)
                .as("the recorded seed must find %s; run Survey to record another", bug.id())
                .isPresent();
    }

    @Test
    void at_least_forty_injected_bugs_exist_with_unique_ids() {
        assertThat(bugs().stream().map(Bug::id).collect(Collectors.toSet()))
                .hasSize(bugs().size())
                .hasSizeGreaterThanOrEqualTo(40);
    }

    @Test
    void mutant_table_in_documentation_is_up_to_date() {
        assertThat(MutantTable.readTableFromDocs())
                .as("mutants/README.md; run Survey to regenerate it")
                .isEqualTo(MutantTable.renderMarkdown(bugs(), FINDINGS));
        assertThat(FINDINGS.keySet())
                .as("bugs that were found at the last survey")
                .isEqualTo(bugs().stream().map(Bug::id).collect(Collectors.toSet()));
    }
}
