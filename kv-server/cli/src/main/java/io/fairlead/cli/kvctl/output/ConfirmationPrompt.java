package io.fairlead.cli.kvctl.output;

import io.fairlead.cli.kvctl.common.CommandException;
import java.util.regex.Pattern;

/** Asks the user to confirm an operation. */
public final class ConfirmationPrompt {
    private static final Pattern YES = Pattern.compile("\\s*y(es)?\\s*", Pattern.CASE_INSENSITIVE);

    private ConfirmationPrompt() {}

    /**
     * Prompts for confirmation, and throws if the user declines. Without a terminal, {@code --yes} is required instead.
     */
    public static void confirm(Terminal terminal, boolean isConfirmed, String question) {
        if (isConfirmed) {
            return;
        }
        terminal.flush();
        if (!terminal.isStderrTty()) {
            throw new CommandException(
                    CommandException.FAILED, "nothing was changed: add --yes to confirm without a prompt");
        }
        terminal.err().print(question + " [y/N] ");
        terminal.err().flush();
        String response = terminal.readLine();
        if (response == null || !YES.matcher(response).matches()) {
            throw new CommandException(CommandException.FAILED, "canceled: nothing was changed");
        }
    }
}
