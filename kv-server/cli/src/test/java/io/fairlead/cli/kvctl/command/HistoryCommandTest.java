package io.fairlead.cli.kvctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.Screen;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the kvctl commands history, diff, rollback, export and import. */
class HistoryCommandTest {
    private static final byte[] BINARY = {0, 1, -1, '\n', '%', ' '};

    @TempDir
    Path directory;

    private TestMember member;
    private Screen screen;

    @BeforeEach
    void start() throws IOException {
        member = new TestMember();
        screen = new Screen(member.port());
        put("/shop/colour", "red"); // This first write creates revision 2.
        put("/shop/size", "10");
        put("/shop/colour", "blue");
        assertThat(screen.runKvctl("del", "/shop/size").exitCode()).isZero();
        put("/shop/name", "corner\nshop"); // This last write creates revision 6.
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    private void put(String key, String value) {
        assertThat(screen.runKvctl("put", key, value).text()).isEqualTo("OK\n");
    }

    private String runKvctlForOutput(String... arguments) {
        return screen.runKvctl(arguments).text();
    }

    @Test
    void history_lists_all_changes_newest_first() {
        assertThat(runKvctlForOutput("history", "/shop/colour").lines())
                .hasSize(3)
                .satisfiesExactly(
                        header -> assertThat(header).matches("REVISION +TIME +CHANGE +VALUE"),
                        newest -> assertThat(newest)
                                .matches("4 +\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d +changed +blue"),
                        oldest -> assertThat(oldest).matches("2 .* created +red"));
        assertThat(runKvctlForOutput("history", "--prefix", "/shop/", "--limit", "2")
                        .lines()
                        .skip(1))
                .satisfiesExactly(
                        newest -> assertThat(newest).matches("6 .* created +/shop/name +corner\\\\nshop"),
                        before -> assertThat(before).matches("5 .* deleted +/shop/size"));
    }

    @Test
    void history_starts_at_the_compaction_revision() {
        assertThat(screen.runKvctl("compaction", "4").exitCode()).isZero();

        assertThat(runKvctlForOutput("history", "/shop/colour").lines().skip(1))
                .singleElement()
                .satisfies(newest -> assertThat(newest).startsWith("4 "));
        assertThat(screen.runKvctl("get", "/shop/colour", "--at", "3").text()).contains("compacted");
    }

    @Test
    void key_can_be_read_as_it_was_at_a_revision_or_a_time() {
        assertThat(runKvctlForOutput("get", "/shop/colour", "--at", "3")).isEqualTo("/shop/colour\nred\n");
        assertThat(runKvctlForOutput("get", "/shop/colour", "--at", "0 seconds ago"))
                .isEqualTo("/shop/colour\nblue\n");
        assertThat(runKvctlForOutput("get", "/shop/colour", "--at", "2 days ago"))
                .isEmpty();
        assertThat(runKvctlForOutput("get", "/shop/colour", "--at", "noon")).contains("invalid point in time 'noon'");
    }

    @Test
    void diff_shows_changed_created_and_deleted_keys() {
        assertThat(runKvctlForOutput("diff", "3", "now", "/shop/")).isEqualTo("""
                        @@ /shop/colour
                        - red
                        + blue
                        @@ /shop/name
                        + corner\\nshop
                        @@ /shop/size
                        - 10
                        """);
        assertThat(runKvctlForOutput("diff", "4", "5", "/shop/c")).isEmpty();
    }

    @Test
    void confirmed_rollback_restores_a_prefix_in_one_revision() {
        assertThat(screen.runKvctl("rollback", "/shop/", "--to", "3").text()).contains("add --yes");
        assertThat(screen.runInteractively("n", "rollback", "/shop/", "--to", "3")
                        .text())
                .contains("Change 3 keys?", "canceled: nothing was changed");
        assertThat(runKvctlForOutput("get", "/shop/colour")).contains("blue");

        assertThat(screen.runInteractively("y", "rollback", "/shop/", "--to", "3")
                        .text())
                .contains("Rolled back 3 keys to revision 3. The new revision is 7.");

        assertThat(runKvctlForOutput("get", "--prefix", "/shop/")).isEqualTo("/shop/colour\nred\n/shop/size\n10\n");
        assertThat(runKvctlForOutput("rollback", "/shop/", "--to", "3"))
                .isEqualTo("Nothing to roll back: the keys already match revision 3.\n");
    }

    @Test
    void rollback_skips_keys_whose_lease_has_ended() {
        assertThat(screen.runKvctl("lease", "grant", "600", "-w", "json").exitCode())
                .isZero();
        String lease =
                runKvctlForOutput("lease", "list").lines().skip(1).findFirst().orElseThrow();
        assertThat(screen.runKvctl("put", "/shop/open", "yes", "--lease", lease).exitCode())
                .isZero();
        assertThat(screen.runKvctl("lease", "revoke", lease).exitCode()).isZero();

        assertThat(runKvctlForOutput("rollback", "/shop/", "--to", "7", "--yes"))
                .isEqualTo("""
                        skipped a key whose lease has ended: /shop/open
                        Nothing to roll back: the keys already match revision 7.
                        """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys.jsonl", "keys.yaml", "keys"})
    void export_and_import_preserve_bytes_and_reimport_changes_nothing(String name) throws IOException {
        Path binary = Files.write(directory.resolve("binary"), BINARY);
        String file = directory.resolve(name).toString();
        put("/shop/", "");
        put("/shop/colour/dark", " 08: #x\n  y\n");
        put("/shop/%é/.. /", "~");
        assertThat(screen.runKvctl("import", "/shop/raw/", directory.toString()).text())
                .isEqualTo("Changed 1 of 1 key.\n");
        Files.delete(binary);

        assertThat(runKvctlForOutput("export", "/shop/", file))
                .contains("Exported 6 keys at revision 10 to " + file + ".");
        assertThat(runKvctlForOutput("import", "/copy/", file)).isEqualTo("Changed 6 of 6 keys.\n");
        assertThat(runKvctlForOutput("import", "/copy/", file)).isEqualTo("Changed 0 of 6 keys.\n");

        assertThat(runKvctlForOutput("get", "--prefix", "/copy/", "-w", "fields")
                        .lines()
                        .filter(HistoryCommandTest::isKeyOrValueField))
                .containsExactlyElementsOf(runKvctlForOutput("get", "--prefix", "/shop/", "-w", "fields")
                        .lines()
                        .filter(HistoryCommandTest::isKeyOrValueField)
                        .map(line -> line.replace("/shop/", "/copy/"))
                        .toList());
    }

    private static boolean isKeyOrValueField(String line) {
        return line.startsWith("\"Key\"") || line.startsWith("\"Value\"");
    }

    @Test
    void import_keeps_last_value_of_duplicate_key_across_batches() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 2_000; i++) {
            lines.append("{\"key\":\"")
                    .append(i % 7 == 0 ? 0 : i)
                    .append("\",\"value\":\"")
                    .append(i)
                    .append("\"}\n");
        }
        String file = Files.writeString(directory.resolve("many.jsonl"), lines).toString();

        assertThat(runKvctlForOutput("import", "/many/", file)).contains(" of 2000 keys.");

        assertThat(runKvctlForOutput("get", "/many/0")).isEqualTo("/many/0\n1995\n");
        assertThat(runKvctlForOutput("get", "--prefix", "/many/", "--count-only"))
                .isEqualTo("1715\n");
    }

    @Test
    void file_that_cannot_be_imported_changes_nothing_and_the_error_says_why() throws IOException {
        String text = Files.writeString(directory.resolve("notes.txt"), "a=1\n").toString();
        String yaml = Files.writeString(directory.resolve("list.yaml"), "colour: green\nsizes: [1, 2]\n")
                .toString();

        assertThat(screen.runKvctl("import", "/shop/", text).text())
                .contains("notes.txt is not a .jsonl, .yaml or .properties file or a directory", "kvctl put KEY <");
        assertThat(screen.runKvctl("import", "/shop/", yaml).text()).contains("list.yaml, line 2: expected a mapping");
        assertThat(screen.runKvctl(
                                "export",
                                "/shop/",
                                directory.resolve("no/where.yaml").toString())
                        .text())
                .contains("no such directory: " + directory.resolve("no"));

        assertThat(runKvctlForOutput("get", "/shop/colour")).isEqualTo("/shop/colour\nblue\n");
    }

    @Test
    void properties_export_rejects_binary_values_and_leaves_no_partial_file() throws IOException {
        String file = directory.resolve("shop.properties").toString();

        assertThat(runKvctlForOutput("export", "/shop/", file, "--at", "4"))
                .contains("Exported 2 keys at revision 4 to " + file + ".");
        assertThat(Path.of(file)).hasContent("colour=blue\nsize=10\n");

        Files.write(directory.resolve("binary"), BINARY);
        assertThat(screen.runKvctl("import", "/shop/", directory.toString()).exitCode())
                .isZero();
        String other = directory.resolve("other.properties").toString();
        assertThat(runKvctlForOutput("export", "/shop/", other))
                .contains("is not valid UTF-8")
                .contains("use .jsonl");
        try (var files = Files.list(directory)) {
            assertThat(files.map(Path::getFileName).map(Path::toString))
                    .containsExactlyInAnyOrder("binary", "shop.properties");
        }
    }
}
