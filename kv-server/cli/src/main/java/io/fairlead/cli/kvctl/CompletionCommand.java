package io.fairlead.cli.kvctl;

import io.fairlead.cli.kvctl.command.CommandContext;
import io.fairlead.cli.kvctl.common.CommandException;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl completion} command. */
@Command(
        name = "completion",
        description = "Prints a shell completion script for bash or zsh.",
        footer = {
            "  source <(kvctl completion bash)",
            "  kvctl completion bash > /etc/bash_completion.d/kvctl",
            "  autoload -U compinit; compinit; source <(kvctl completion zsh)"
        })
final class CompletionCommand implements Runnable {
    private final CommandContext session;
    private final Supplier<CommandLine> commandTree;

    @Parameters(paramLabel = "bash|zsh", description = "The shell to generate the script for.")
    private String shell = "";

    /**
     * Creates the command.
     *
     * @param commandTree builds the complete command tree
     */
    CompletionCommand(CommandContext session, Supplier<CommandLine> commandTree) {
        this.session = session;
        this.commandTree = commandTree;
    }

    @Override
    public void run() {
        if (!shell.equals("bash") && !shell.equals("zsh")) {
            throw CommandException.badArguments("unsupported shell '" + shell + "': use bash or zsh");
        }
        session.terminal().println(AutoComplete.bash("kvctl", commandTree.get()));
    }
}
