package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Generates the tables of the manual's page of limits, and checks that the page contains the same tables. */
class LimitsPageTest {
    private static final Path PAGE = Path.of("../docs/reference/limits.md");
    private static final Path EXPECTED = Path.of("target/limits.md");
    private static final String START = "<!-- Generated from the server's limits by LimitsPageTest. Do not edit. -->\n";
    private static final String END = "<!-- End of the generated tables. -->\n";

    /** The limits that users meet most often, with labels that need no section heading. */
    private static final List<Map.Entry<String, String>> COMMON = List.of(
            Map.entry("store_bytes", "Size of the store"),
            Map.entry("store_write_bytes", "Size of a key with its value"),
            Map.entry("store_txn_operations", "Operations in a transaction"),
            Map.entry("store_request_seconds", "Duration of a request"),
            Map.entry("config_document_bytes", "Size of a document"),
            Map.entry("config_versions", "Versions kept of a document"),
            Map.entry("config_name_characters", "Name of a document"),
            Map.entry("config_wait_minutes", "Duration of a long poll"),
            Map.entry("release_changes", "Changes in an atomic release"),
            Map.entry("instances_keys", "Service instances"),
            Map.entry("instances_item", "Size of an instance"),
            Map.entry("index_memory_bytes", "Memory for instances and znodes"),
            Map.entry("registry_name_characters", "Name of a service"),
            Map.entry("registry_checks", "Health checks of an instance"),
            Map.entry("consul_value_bytes", "Size of a Consul value"),
            Map.entry("zookeeper_request_bytes", "Size of a ZooKeeper request"),
            Map.entry("zookeeper_session_timeout_milliseconds", "ZooKeeper session timeout"),
            Map.entry("auth_password_bytes", "Size of a password"),
            Map.entry("cluster_learners", "Learners"),
            Map.entry("connections", "Client connections of a member"));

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
        StringBuilder tables = new StringBuilder("\n## Common limits\n\n| Limit | Maximum |\n|---|---|\n");
        for (Map.Entry<String, String> common : COMMON) {
            Limit limit = AllLimits.GROUPS.stream()
                    .flatMap(group -> group.limits().stream())
                    .filter(candidate -> candidate.name().equals(common.getKey()))
                    .findFirst()
                    .orElseThrow();
            tables.append("| " + common.getValue() + " | " + limit.maxText() + " |\n");
        }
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
