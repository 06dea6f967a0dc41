package io.fairlead.cli.kvctl;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The exit code and output of a command.
 *
 * @param out the standard output, decoded without losing any byte
 */
record CommandRun(int exitCode, String out, String err) {
    private static final long TIMEOUT_SECONDS = 60;

    /** Runs kvctl in this process. */
    static CommandRun runKvctl(Map<String, String> environment, String input, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(LosslessUtf8.encode(input).toByteArray()),
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                false,
                false,
                false);
        int exitCode = Kvctl.run(terminal, withLongTimeouts(environment), arguments);
        return new CommandRun(exitCode, decodeOutput(out.toByteArray()), decodeOutput(err.toByteArray()));
    }

    /** Runs a program. */
    static CommandRun runProgram(Map<String, String> environment, String input, List<String> command)
            throws IOException, InterruptedException {
        Path in = Files.createTempFile("in", ".txt");
        Path out = Files.createTempFile("out", ".txt");
        Path err = Files.createTempFile("err", ".txt");
        try {
            Files.write(in, LosslessUtf8.encode(input).toByteArray());
            ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command))
                    .redirectInput(in.toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile());
            builder.environment().putAll(environment);
            Process process = builder.start();
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("timed out: " + command);
            }
            return new CommandRun(
                    process.exitValue(), decodeOutput(Files.readAllBytes(out)), decodeOutput(Files.readAllBytes(err)));
        } finally {
            for (Path file : List.of(in, out, err)) {
                Files.delete(file);
            }
        }
    }

    /** Adds timeouts to kvctl's environment that a busy machine does not exceed. */
    static Map<String, String> withLongTimeouts(Map<String, String> environment) {
        Map<String, String> result = new HashMap<>(environment);
        for (String name : List.of("KVCTL_DIAL_TIMEOUT", "KVCTL_COMMAND_TIMEOUT", "KVCTL_KEEPALIVE_TIMEOUT")) {
            result.putIfAbsent(name, TIMEOUT_SECONDS + "s");
        }
        return result;
    }

    private static String decodeOutput(byte[] bytes) {
        return LosslessUtf8.decode(ByteString.copyFrom(bytes));
    }
}
