package io.fairlead.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CheckCommandTest {
    private static final String WRITTEN = """
            {"type":"invoke","process":1,"f":"write","key":"x","value":"<script>"}
            {"type":"ok","process":1}
            {"type":"invoke","process":2,"f":"read","key":"x"}
            """;

    private final StringWriter out = new StringWriter();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void valid_history_passes() throws IOException {
        assertThat(runCheckCommand("register", WRITTEN + "{\"type\":\"ok\",\"process\":2,\"value\":\"<script>\"}"))
                .isZero();
        assertThat(out).hasToString(String.format("passed: 2 calls%n"));
    }

    @Test
    void invalid_history_produces_html_report_with_escaped_values() throws IOException {
        assertThat(runCheckCommand("register", WRITTEN + "{\"type\":\"ok\",\"process\":2,\"value\":\"</title><img>\"}"))
                .isEqualTo(1);

        assertThat(out.toString()).startsWith("failed: ").contains("read(\"x\") -> \"</title><img>\"");
        assertThat(directory.resolve("pages/history.jsonl.html"))
                .content()
                .contains("class=\"wrong\"", "&lt;script&gt;", "&lt;/title&gt;&lt;img&gt;")
                .doesNotContain("<script", "<img");
    }

    @Test
    void malformed_file_is_rejected_with_line_number() throws IOException {
        assertThat(runCheckCommand("register", WRITTEN + "{\"type\":\"done\",\"process\":2}"))
                .isEqualTo(2);
        assertThat(out.toString()).contains("history.jsonl: line 4: \"type\" is \"done\", must be one of: invoke, ok");
    }

    private int runCheckCommand(String model, String history) throws IOException {
        Path file = Files.writeString(directory.resolve("history.jsonl"), history);
        PrintWriter writer = new PrintWriter(out, true);
        return new CommandLine(new CheckCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(writer)
                .setErr(writer)
                .execute("--model", model, "--pages", directory.resolve("pages").toString(), file.toString());
    }
}
