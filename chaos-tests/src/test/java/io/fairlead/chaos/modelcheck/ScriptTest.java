package io.fairlead.chaos.modelcheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs scripted scenarios. Each file contains commands, each followed by its expected output.
 * {@code -DupdateScripts=true} rewrites the files with the actual output; review the diff afterwards.
 *
 * <p>Each command starts a line, and its expected output follows, indented. Nothing happens without a command;
 * {@code settle} persists and delivers until nothing changes.
 */
class ScriptTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/scripts");
    private static final boolean UPDATE = Boolean.getBoolean("updateScripts");
    private static final String OUTPUT_INDENT = "  ";

    static List<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void script_produces_its_expected_output(Path script) throws IOException {
        String expected = Files.readString(script);
        String actual = runScript(expected);
        if (UPDATE) {
            Files.writeString(script, actual);
        } else {
            assertThat(actual).as(script.toString()).isEqualTo(expected);
        }
    }

    /**
     * Runs a script, and returns it with the actual output. Indented lines are output; other lines are commands,
     * comments or blank.
     */
    private static String runScript(String script) {
        ScriptedCluster cluster = new ScriptedCluster();
        StringBuilder played = new StringBuilder();
        for (String line : script.lines()
                .filter(element -> !element.startsWith(OUTPUT_INDENT))
                .toList()) {
            played.append(line).append('\n');
            if (!line.isBlank() && !line.startsWith("#")) {
                cluster.runScriptCommand(line)
                        .lines()
                        .forEach(response ->
                                played.append(OUTPUT_INDENT).append(response).append('\n'));
            }
        }
        return played.toString();
    }

    @Test
    void at_least_20_scripts_exist() throws IOException {
        assertThat(scripts()).hasSizeGreaterThanOrEqualTo(20);
    }
}
