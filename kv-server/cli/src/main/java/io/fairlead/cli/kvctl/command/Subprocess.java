package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.common.CommandException;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;

/** Runs another program, which inherits this process's standard output and standard error. */
final class Subprocess {
    static final Redirect NO_INPUT = Redirect.from(new File("/dev/null"));

    private Subprocess() {}

    /**
     * Runs a program and returns its exit code.
     *
     * @param environment variables to add to the inherited environment
     */
    static int run(List<String> command, Map<String, String> environment, Redirect input) {
        ProcessBuilder program = new ProcessBuilder(command).inheritIO().redirectInput(input);
        program.environment().putAll(environment);
        try {
            return program.start().waitFor();
        } catch (IOException e) {
            throw new CommandException(
                    CommandException.FAILED, "'" + command.get(0) + "' cannot be run: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        }
    }
}
