package io.fairlead.cli.kvctl;

import io.fairlead.cli.kvctl.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs kvctl against one member, either like a script or like an interactive user. */
public record Screen(int port) {
    /** A command's exit code, and its combined standard output and standard error. */
    public record Output(int exitCode, String text) {}

    /** Runs a command without a terminal. */
    public Output runKvctl(String... arguments) {
        return runKvctl("", false, arguments);
    }

    /** Runs a command on a simulated terminal, and types the given reply to its prompt. */
    public Output runInteractively(String response, String... arguments) {
        return runKvctl(response + "\n", true, arguments);
    }

    private Output runKvctl(String input, boolean isTty, String... arguments) {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(shown, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, out, isTty, isTty, false);
        int exitCode = Kvctl.run(
                terminal, CommandRun.withLongTimeouts(Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + port)), arguments);
        return new Output(exitCode, shown.toString(StandardCharsets.UTF_8));
    }
}
