package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Terminal;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state that the commands of one invocation share: the global options, the terminal and the client. */
public final class CommandContext implements AutoCloseable {
    private final Terminal terminal;
    private final Map<String, String> environment;
    private final GlobalOptions options = new GlobalOptions();
    private @Nullable ClusterClient client;

    public CommandContext(Terminal terminal, Map<String, String> environment) {
        this.terminal = terminal;
        this.environment = environment;
        options.savedSessions = new SavedSessions(environment);
    }

    /** Returns the message to print for a failed command. */
    public String explain(CommandException failure) {
        return options.savedSessions.explain(String.valueOf(failure.getMessage()));
    }

    public Terminal terminal() {
        return terminal;
    }

    public GlobalOptions options() {
        return options;
    }

    /**
     * Returns the environment variable with the prefix {@code KVCTL_}, or else the one with {@code ETCDCTL_}, or null.
     */
    public @Nullable String prefixedEnvironmentVariable(String name) {
        String own = environment.get("KVCTL_" + name);
        return own == null ? environment.get("ETCDCTL_" + name) : own;
    }

    /** Returns the user's editor command: {@code VISUAL}, {@code EDITOR} or vi. */
    String editorCommand() {
        return Stream.of("VISUAL", "EDITOR")
                .map(name -> environment.getOrDefault(name, ""))
                .filter(command -> !command.isBlank())
                .findFirst()
                .orElse("vi");
    }

    /** Returns the cluster client, creating it on first use. */
    synchronized ClusterClient client() {
        if (client == null) {
            client = new ClusterClient(options.clientConfig(terminal));
        }
        return client;
    }

    /** Reads the next line of standard input, and fails at the end of input. */
    String readRequiredInputLine() {
        String line = terminal.readLine();
        if (line == null) {
            throw new CommandException(CommandException.BAD_INPUT, "unexpected end of standard input: EOF");
        }
        return line;
    }

    /** Prints a result in the selected output format. Synchronized because watches print from their own threads. */
    synchronized void print(CommandResult result) {
        switch (options.outputFormat) {
            case "simple" -> result.printSimple(terminal);
            case "table" -> result.toTable().printFramed(terminal);
            case "fields" -> result.printFields(new FieldPrinter(terminal, options.hex));
            case "json" -> terminal.println(GoJson.encode(result.toJson()));
            case "protobuf" -> terminal.out().writeBytes(result.toProtobuf().toByteArray());
            default -> throw new CommandException(CommandException.BAD_OPTION, "unsupported output format");
        }
        terminal.flush();
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
