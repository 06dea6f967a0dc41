package io.fairlead.cli.kvctl.output;

import java.io.Console;

/** Reads a password from the terminal without echo. */
public final class PasswordPrompt {
    private PasswordPrompt() {}

    /** Reads a password without showing it. */
    public static String read(Terminal terminal, String question) {
        terminal.out().flush();
        // Disable echo before the prompt, so that early keystrokes are not shown.
        Console console = Keyboard.runStty("-echo") || !terminal.isStdoutTty() ? null : System.console();
        if (console != null) {
            char[] password = console.readPassword("%s", question);
            return password == null ? "" : new String(password);
        }
        terminal.err().print(question);
        terminal.err().flush();
        try {
            String line = terminal.readLine();
            return line == null ? "" : line;
        } finally {
            Keyboard.runStty("echo");
            terminal.err().println();
            terminal.err().flush();
        }
    }
}
