package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs for the container tests. */
final class Commands {
    record Result(int status, String output) {
        String successful() {
            assertThat(status).as(output).isZero();
            return output;
        }
    }

    private Commands() {}

    /** Splits a line at spaces, and appends arguments that may contain spaces. */
    static List<String> words(String line, Object... more) {
        List<String> words = new ArrayList<>(List.of(line.split(" +")));
        Stream.of(more).forEach(word -> words.add(word.toString()));
        return words;
    }

    static String run(String line, Object... more) throws Exception {
        return attempt(new ProcessBuilder(words(line, more))).successful();
    }

    /** Collects standard error and, unless it is redirected, standard output. */
    static Result attempt(ProcessBuilder command) throws Exception {
        boolean isPiped = command.redirectOutput().file() == null;
        Path output = Files.createTempFile("command", ".log");
        Process process = (isPiped
                        ? command.redirectErrorStream(true).redirectOutput(output.toFile())
                        : command.redirectError(output.toFile()))
                .start();
        try {
            assertThat(process.waitFor(6, TimeUnit.MINUTES))
                    .as("%s ends", command.command())
                    .isTrue();
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.delete(output);
        }
    }

    static void until(String description, Callable<Boolean> condition) {
        await(description)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofMinutes(3))
                .until(condition);
    }
}
