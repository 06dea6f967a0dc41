package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the counter example in a runtime image built by {@code jlink}, which requires every dependency to be an explicit
 * module.
 */
@Tag("extended")
class LinkedProgramTest {
    private static final Path COUNTER =
            Path.of("..", "docs", "examples", "counter", "src", "main", "java", "io", "fairlead", "examples");

    @TempDir
    Path directory;

    @Test
    void example_runs_in_minimal_jlink_image() throws Exception {
        String modules = System.getProperty("jdk.module.path");
        Path descriptor = Files.writeString(
                directory.resolve("module-info.java"), "module counter { requires io.fairlead.raft.netty; }");
        String counter = directory.resolve("counter").toString();
        String java = directory.resolve("java").toString();
        runJdkTool("javac", "-p", modules, "-d", counter, descriptor.toString(), COUNTER.resolve("Counter.java") + "");
        runJdkTool("jlink", "-p", modules + File.pathSeparator + counter, "--add-modules", "counter", "--output", java);

        Process process = new ProcessBuilder(
                        Path.of(java, "bin", "java").toString(),
                        "-m",
                        "counter/io.fairlead.examples.Counter",
                        "1",
                        "127.0.0.1:" + FreeAddress.nextPort())
                .directory(directory.toFile())
                .redirectError(directory.resolve("log").toFile())
                .start();
        try (PrintStream in = new PrintStream(process.getOutputStream(), true);
                BufferedReader out = process.inputReader()) {
            in.println("40 2");

            assertThat(out.readLine()).isEqualTo("sum 40, leader 1");
            assertThat(out.readLine()).isEqualTo("sum 42, leader 1");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static void runJdkTool(String tool, String... arguments) {
        StringWriter output = new StringWriter();
        int status = ToolProvider.findFirst(tool)
                .orElseThrow()
                .run(new PrintWriter(output), new PrintWriter(output), arguments);
        assertThat(status).as("%s says: %s", tool, output).isZero();
    }
}
