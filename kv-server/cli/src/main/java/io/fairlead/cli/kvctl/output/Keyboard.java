package io.fairlead.cli.kvctl.output;

import io.fairlead.cli.kvctl.common.Sleeps;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads single keystrokes, without echo and without waiting for Enter. Closing it restores the terminal's settings. */
public final class Keyboard implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    private final Terminal terminal;
    private final Thread shutdownHook = new Thread(Keyboard::restoreTerminalSettings, "keyboard");

    public Keyboard(Terminal terminal) {
        this.terminal = terminal;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        runStty("-icanon", "-echo");
    }

    /**
     * Waits until the user presses the given key, and discards all other keys. Returns false if the timeout expires
     * first.
     */
    public boolean awaitKey(char key, Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        try {
            while (System.nanoTime() - deadline < 0) {
                while (terminal.in().available() > 0) {
                    if (terminal.in().read() == key) {
                        return true;
                    }
                }
                Sleeps.sleepMillis(POLL_MILLIS);
            }
        } catch (IOException e) {
            Sleeps.sleepMillis(time.toMillis()); // Standard input cannot be read, so just wait for the timeout.
        }
        return false;
    }

    private static void restoreTerminalSettings() {
        runStty("icanon", "echo");
    }

    @Override
    public void close() {
        restoreTerminalSettings();
        try {
            boolean unused = Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook restores the terminal again.
        }
    }

    /** Runs {@code stty} on standard input. Has no effect if standard input is not a terminal.
     *
     * @return false if there is no {@code stty}, as in the container image
     */
    static boolean runStty(String... settings) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(settings));
        try {
            int unused = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }
}
