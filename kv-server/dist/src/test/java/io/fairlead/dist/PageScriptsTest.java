package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.backup.BackupTool;
import io.fairlead.cli.kvctl.Kvctl;
import io.fairlead.cli.raftlog.RaftLogTool;
import io.fairlead.cli.recovery.ForceNewCluster;
import io.fairlead.server.DocumentationShell;
import io.fairlead.server.Main;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the {@code sh} blocks of {@code docs/DIR/PAGE.md} within the script {@code manual/DIR/PAGE.sh} of the test
 * resources, which has the setup and the checks. {@code manual/functions.bash} describes the format.
 */
@Tag("exhaustive")
class PageScriptsTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/manual");
    private static final String RUN = "# run: ";
    private static final Pattern PORT = Pattern.compile("\\b([1-5]?23(79|80|81)|2181|8500|8600|8761)\\b");
    private static final Map<String, String> PROGRAMS = Map.of(
            "kv-server", Main.class.getName(),
            "kvctl", Kvctl.class.getName(),
            "kv-backup", BackupTool.class.getName(),
            "raftlog", RaftLogTool.class.getName(),
            "force-new-cluster", ForceNewCluster.class.getName());

    /** Returns the script's path for a page, which is named relative to {@code docs}. */
    static Path scriptOf(String page) {
        return SCRIPTS.resolve(page.replace(".md", ".sh"));
    }

    /** The environment variable {@code MANUAL_PAGES} selects pages with a regular expression. */
    static List<String> pages() throws IOException {
        Pattern selected = Pattern.compile(System.getenv().getOrDefault("MANUAL_PAGES", ""));
        try (Stream<Path> files = Files.walk(SCRIPTS)) {
            return files.map(file -> SCRIPTS.relativize(file).toString())
                    .filter(name -> name.endsWith(".sh"))
                    .map(name -> name.replace(".sh", ".md"))
                    .filter(selected.asPredicate())
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void commands_of_a_page_print_the_expected_output(String page, @TempDir Path directory) throws Exception {
        List<String> lines = Files.readAllLines(scriptOf(page));
        for (String programs : directives(lines, "needs")) {
            DocumentationShell.assumeInstalled(programs.split(" "));
        }
        DocumentationShell.assumeInstalled("curl");
        String script = insertBlocks(lines, new ArrayDeque<>(DocumentationShell.readShellBlocks(page)));
        for (String replacement : directives(lines, "replace")) {
            String[] sides = replacement.split(" => ", 2);
            script = script.replace(sides[0], sides[1]);
        }
        Map<String, String> ports = new HashMap<>();
        script = PORT.matcher(Files.readString(SCRIPTS.resolve("functions.bash")) + script)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), unused -> String.valueOf(FreePort.next())));

        String output = new DocumentationShell(directory, PROGRAMS).runScript(script);

        assertThat(output).as(page).containsSubsequence(directives(lines, "expect"));
        directives(lines, "reject").forEach(text -> assertThat(output).as(page).doesNotContain(text));
    }

    private static String insertBlocks(List<String> lines, Queue<String> blocks) {
        StringBuilder script = new StringBuilder();
        for (String line : lines) {
            if (line.startsWith(RUN)) {
                String block;
                do {
                    assertThat(blocks).as("remaining blocks for '%s'", line).isNotEmpty();
                    block = blocks.remove();
                    script.append(block);
                } while (!block.contains(line.substring(RUN.length())));
            } else if (!line.startsWith("# ")) {
                script.append(line).append('\n');
            }
        }
        return script + String.join("", blocks);
    }

    private static List<String> directives(List<String> lines, String name) {
        String prefix = "# " + name + ": ";
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).replace("\\n", "\n"))
                .toList();
    }
}
