package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs nodes whose logs are larger than their heap, with the default limits. */
@Tag("exhaustive")
class SmallHeapTest {
    @ParameterizedTest(name = "{1} groups with {2} commands of {3} bytes in {0} MiB")
    @CsvSource({"128,6,300,100000", "128,6,4,7500000", "256,1000,6,50000"})
    void node_restarts_in_the_heap_in_which_it_ran(
            int heap, String groups, String commands, String bytes, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heap + "m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""),
                        SmallHeapProcess.class.getName(),
                        directory.resolve("data").toString(),
                        groups,
                        commands,
                        bytes)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int status = process.waitFor();
            String text = Files.readString(output);
            assertThat(status)
                    .as("%s", text.substring(Math.max(0, text.length() - 4_000)))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
