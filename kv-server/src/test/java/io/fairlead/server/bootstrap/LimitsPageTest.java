package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Generates the tables of the manual's page of limits, and checks that the page contains the same tables. */
class LimitsPageTest {
    private static final Path PAGE = Path.of("../docs/reference/limits.md");
    private static final Path EXPECTED = Path.of("target/limits.md");
    private static final String START = "<!-- Generated from the server's limits by LimitsPageTest. Do not edit. -->\n";
    private static final String END = "<!-- End of the generated tables. -->\n";

    @Test
    void limits_page_lists_every_declared_limit() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).containsSubsequence(START, END);

        String expected =
                page.substring(0, page.indexOf(START)) + START + renderTables() + page.substring(page.indexOf(END));
        Files.writeString(EXPECTED, expected);

        assertThat(PAGE)
                .as("the page is out of date; copy kv-server/%s to docs/reference", EXPECTED)
                .hasContent(expected);
    }

    @Test
    void names_of_limits_are_unique() {
        assertThat(AllLimits.GROUPS.stream()
                        .flatMap(group -> group.limits().stream())
                        .map(Limit::name))
                .doesNotHaveDuplicates();
    }

    private static String renderTables() {
        StringBuilder tables = new StringBuilder();
        for (LimitGroup group : AllLimits.GROUPS) {
            tables.append("\n## ").append(group.title()).append("\n\n");
            tables.append("| Limit | Maximum | Above the limit | Name |\n|---|---|---|---|\n");
            group.limits().forEach(limit -> tables.append(renderRow(limit)).append('\n'));
        }
        return tables.append('\n').toString();
    }

    private static String renderRow(Limit limit) {
        String above = limit.remark().isEmpty() ? "Rejected" : limit.remark();
        return "| %s | %s | %s | `%s` |".formatted(limit.description(), limit.maxText(), above, limit.name());
    }
}
