package io.fairlead.cli.kvctl.output;

/** Reads a password from the terminal without echo. */
public final class PasswordPrompt {
    private PasswordPrompt() {}

    /** Reads a password without showing it. */
    public static String read(Terminal terminal, String question) {
        terminal.out().flush();
        Keyboard.runStty("-echo"); // Disable echo before the prompt, so that early keystrokes are not shown.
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
