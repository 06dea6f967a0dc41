package io.fairlead.cli.kvctl;

import io.fairlead.cli.kvctl.client.NettyPreloader;
import io.fairlead.cli.kvctl.command.AlarmCommands;
import io.fairlead.cli.kvctl.command.AnonymousCommands;
import io.fairlead.cli.kvctl.command.ApplyCommand;
import io.fairlead.cli.kvctl.command.AuthCommands;
import io.fairlead.cli.kvctl.command.BenchCommand;
import io.fairlead.cli.kvctl.command.BridgeCommand;
import io.fairlead.cli.kvctl.command.CanaryCommands;
import io.fairlead.cli.kvctl.command.ChangeRequestCommands;
import io.fairlead.cli.kvctl.command.CheckCommands;
import io.fairlead.cli.kvctl.command.ClusterCommands;
import io.fairlead.cli.kvctl.command.CommandContext;
import io.fairlead.cli.kvctl.command.CompactionCommand;
import io.fairlead.cli.kvctl.command.ConfigActivityCommands;
import io.fairlead.cli.kvctl.command.ConfigCommands;
import io.fairlead.cli.kvctl.command.DefragCommand;
import io.fairlead.cli.kvctl.command.DelCommand;
import io.fairlead.cli.kvctl.command.DiffCommand;
import io.fairlead.cli.kvctl.command.DowngradeCommands;
import io.fairlead.cli.kvctl.command.ElectCommand;
import io.fairlead.cli.kvctl.command.EndpointCommands;
import io.fairlead.cli.kvctl.command.ExplainCommand;
import io.fairlead.cli.kvctl.command.ExportCommand;
import io.fairlead.cli.kvctl.command.GetCommand;
import io.fairlead.cli.kvctl.command.GlobalOptions;
import io.fairlead.cli.kvctl.command.HashKvCommand;
import io.fairlead.cli.kvctl.command.HistoryCommand;
import io.fairlead.cli.kvctl.command.ImportCommand;
import io.fairlead.cli.kvctl.command.LeaseCommands;
import io.fairlead.cli.kvctl.command.LockCommand;
import io.fairlead.cli.kvctl.command.LoginCommands;
import io.fairlead.cli.kvctl.command.MakeMirrorCommand;
import io.fairlead.cli.kvctl.command.MemberCommands;
import io.fairlead.cli.kvctl.command.MemberReplaceCommand;
import io.fairlead.cli.kvctl.command.MoveLeaderCommand;
import io.fairlead.cli.kvctl.command.NamespaceCommands;
import io.fairlead.cli.kvctl.command.PutCommand;
import io.fairlead.cli.kvctl.command.QuotaCommands;
import io.fairlead.cli.kvctl.command.RecoverCommands;
import io.fairlead.cli.kvctl.command.RoleCommands;
import io.fairlead.cli.kvctl.command.RollbackCommand;
import io.fairlead.cli.kvctl.command.ServiceCommands;
import io.fairlead.cli.kvctl.command.SnapshotCommands;
import io.fairlead.cli.kvctl.command.SsoCommands;
import io.fairlead.cli.kvctl.command.StoreCommands;
import io.fairlead.cli.kvctl.command.TokenCommands;
import io.fairlead.cli.kvctl.command.TopCommand;
import io.fairlead.cli.kvctl.command.TxnCommand;
import io.fairlead.cli.kvctl.command.UserCommands;
import io.fairlead.cli.kvctl.command.VersionCommand;
import io.fairlead.cli.kvctl.command.WatchCommand;
import io.fairlead.cli.kvctl.command.WebhookCommands;
import io.fairlead.cli.kvctl.command.ZooKeeperCommands;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.Terminal;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * {@code bin/kvctl}: a command-line client for Fairlead and etcd clusters, with etcdctl's commands and additional ones.
 */
@Command(
        name = "kvctl",
        description = "Command-line client for Fairlead and etcd: reads and writes keys, and manages the cluster.",
        footer = {
            "  kvctl put greeting hello",
            "  kvctl get --prefix greet",
            "  kvctl --endpoints 10.0.0.1:2379,10.0.0.2:2379 endpoint status --cluster",
            "",
            "Run 'kvctl COMMAND --help' for details. Global options can also be set as environment variables,",
            "for example KVCTL_ENDPOINTS=10.0.0.1:2379 or ETCDCTL_ENDPOINTS=10.0.0.1:2379."
        })
public final class Kvctl {
    /** The command names, in the order in which the help lists them. */
    private static final List<String> COMMANDS = List.of(
            "get",
            "put",
            "del",
            "history",
            "diff",
            "rollback",
            "export",
            "import",
            "txn",
            "watch",
            "lease",
            "lock",
            "elect",
            "endpoint",
            "explain",
            "top",
            "bench",
            "snapshot",
            "recover",
            "hashkv",
            "cluster",
            "member",
            "move-leader",
            "alarm",
            "compaction",
            "defrag",
            "make-mirror",
            "check",
            "service",
            "config",
            "namespace",
            "quota",
            "webhook",
            "store",
            "zookeeper",
            "bridge",
            "downgrade",
            "login",
            "logout",
            "whoami",
            "auth",
            "user",
            "role",
            "token",
            "anonymous",
            "sso",
            "version",
            "completion");

    /** The abbreviations that were unique in a release, and that now also match a newer command. */
    private static final Map<String, String> ABBREVIATIONS = Map.ofEntries(
            Map.entry("b", "bench"),
            Map.entry("lo", "lock"),
            Map.entry("w", "watch"),
            Map.entry("cluster r", "renew"),
            Map.entry("cluster re", "renew"),
            Map.entry("config cl", "clone"),
            Map.entry("config de", "delete"),
            Map.entry("config del", "delete"),
            Map.entry("config dele", "delete"),
            Map.entry("config delet", "delete"),
            Map.entry("config r", "rollback"),
            Map.entry("config s", "search"),
            Map.entry("config se", "search"));

    private final CommandContext session;
    private final List<String> arguments;

    private Kvctl(CommandContext session, String... arguments) {
        this.session = session;
        this.arguments = new ArrayList<>(List.of(arguments));
    }

    /** Creates a command by name. Only the invoked command's class is loaded, which shortens startup. */
    private Object createCommand(String name) {
        return switch (name) {
            case "get" -> new GetCommand(session);
            case "put" -> new PutCommand(session);
            case "del" -> new DelCommand(session);
            case "history" -> new HistoryCommand(session);
            case "diff" -> new DiffCommand(session);
            case "rollback" -> new RollbackCommand(session);
            case "export" -> new ExportCommand(session);
            case "import" -> new ImportCommand(session);
            case "txn" -> new TxnCommand(session);
            case "watch" -> new WatchCommand(session, extractSubprocessArguments());
            case "lease" -> new LeaseCommands(session);
            case "endpoint" -> new EndpointCommands(session);
            case "explain" -> new ExplainCommand(session);
            case "top" -> new TopCommand(session);
            case "bench" -> new BenchCommand(session);
            case "snapshot" -> new SnapshotCommands(session);
            case "recover" -> new RecoverCommands(session);
            case "hashkv" -> new HashKvCommand(session);
            case "member" ->
                new CommandLine(new MemberCommands(session))
                        .addSubcommand("replace", new MemberReplaceCommand(session));
            case "cluster" -> new ClusterCommands(session);
            case "move-leader" -> new MoveLeaderCommand(session);
            case "alarm" -> new AlarmCommands(session);
            case "compaction" -> new CompactionCommand(session);
            case "defrag" -> new DefragCommand(session);
            case "auth" -> new AuthCommands(session);
            case "login" -> new LoginCommands(session).new Login();
            case "logout" -> new LoginCommands(session).new Logout();
            case "whoami" -> new LoginCommands(session).new Whoami();
            case "user" ->
                new CommandLine(new UserCommands(session))
                        .addSubcommand(new LoginCommands(session).new ListSessions())
                        .addSubcommand(new LoginCommands(session).new EndSessions());
            case "role" -> new RoleCommands(session);
            case "service" -> new ServiceCommands(session);
            case "config" ->
                new ConfigActivityCommands(session)
                        .addTo(new CommandLine(new ConfigCommands(session)))
                        .addSubcommand("apply", new ApplyCommand(session))
                        .addSubcommand("request", new ChangeRequestCommands(session))
                        .addSubcommand("canary", new CanaryCommands(session));
            case "namespace" -> new NamespaceCommands(session);
            case "quota" -> new QuotaCommands(session);
            case "webhook" -> new WebhookCommands(session);
            case "store" -> new StoreCommands(session);
            case "zookeeper" -> new ZooKeeperCommands(session);
            case "bridge" -> new BridgeCommand(session);
            case "token" -> new TokenCommands(session);
            case "anonymous" -> new AnonymousCommands(session);
            case "sso" -> new SsoCommands(session);
            case "lock" -> new LockCommand(session, extractSubprocessArguments());
            case "elect" -> new ElectCommand(session);
            case "check" -> new CheckCommands(session);
            case "make-mirror" -> new MakeMirrorCommand(session);
            case "downgrade" -> new DowngradeCommands(session);
            case "version" -> new VersionCommand(session);
            case "completion" -> new CompletionCommand(session, () -> buildCommandLine(COMMANDS));
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** The entry point. */
    public static void main(String[] arguments) {
        useJdkLogging();
        NettyPreloader.start();
        Map<String, String> environment = System.getenv();
        System.exit(
                run(Terminal.ofProcess(environment), environment, LosslessUtf8.rereadUndecodableArguments(arguments)));
    }

    /** Makes Netty use JDK logging, because initializing the server's logging would take longer than most commands. */
    static void useJdkLogging() {
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    /** Runs one command and returns the exit code. */
    static int run(Terminal terminal, Map<String, String> environment, String... arguments) {
        try (CommandContext session = new CommandContext(terminal, environment)) {
            Kvctl kvctl = new Kvctl(session, arguments);
            try {
                return kvctl.run();
            } catch (CommandException e) {
                return kvctl.printErrorAndGetExitCode(e);
            }
        } finally {
            terminal.flush();
        }
    }

    /** Builds the complete command tree, for inspection by tests. */
    static CommandLine fullCommandLine() {
        Map<String, String> environment = Map.of();
        return new Kvctl(new CommandContext(Terminal.ofProcess(environment), environment)).buildCommandLine(COMMANDS);
    }

    /** Returns the arguments as the parser gets them, for inspection by tests. */
    static String[] expanded(String... arguments) {
        Kvctl kvctl = new Kvctl(new CommandContext(Terminal.ofProcess(Map.of()), Map.of()), arguments);
        kvctl.expandAbbreviations();
        return kvctl.arguments.toArray(String[]::new);
    }

    private int run() {
        if (arguments.isEmpty()) {
            arguments.add("--help");
        } else if (arguments.get(0).equals("help")) {
            arguments.remove(0);
            arguments.add("--help");
        }
        CommandLine root = buildCommandLine(expandAbbreviations());
        if (arguments.contains("--help") || arguments.contains("-h")) {
            HelpFormatter.configure(root); // This is slow, so it is done only for help output.
        }
        return root.setAbbreviatedSubcommandsAllowed(true)
                .setExpandAtFiles(false)
                .setOut(session.terminal().helpWriter())
                .setColorScheme(session.terminal().colorScheme())
                .setDefaultValueProvider(
                        argument -> argument instanceof OptionSpec option && GlobalOptions.isGlobal(option)
                                ? globalOptionDefault(option)
                                : null)
                .setParameterExceptionHandler((error, all) -> handleUsageError(error))
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (failure instanceof CommandException known) {
                        return printErrorAndGetExitCode(known);
                    }
                    throw failure;
                })
                .execute(arguments.toArray(String[]::new));
    }

    /**
     * Returns a global option's value from the environment. For defrag, which can take minutes, the timeout defaults to
     * 10 minutes.
     */
    private @Nullable String globalOptionDefault(OptionSpec option) {
        String value = environmentValue(option);
        return value == null
                        && option.longestName().equals("--command-timeout")
                        && matchingCommands(commandName()).equals(List.of("defrag"))
                ? "10m"
                : value;
    }

    private CommandLine buildCommandLine(List<String> names) {
        CommandLine root = new CommandLine(this);
        root.addMixin("options", session.options());
        names.forEach(name -> root.addSubcommand(name, createCommand(name)));
        return root;
    }

    /** Returns the commands that the arguments can mean. */
    private List<String> expandAbbreviations() {
        int first = nextOperand(0);
        expandAbbreviation("", first);
        List<String> matching = matchingCommands(commandName());
        if (matching.size() == 1) {
            expandAbbreviation(matching.get(0) + " ", nextOperand(first + 1));
        }
        return matching;
    }

    private void expandAbbreviation(String parent, int index) {
        if (index < arguments.size()) {
            arguments.set(index, ABBREVIATIONS.getOrDefault(parent + arguments.get(index), arguments.get(index)));
        }
    }

    private String commandName() {
        int index = nextOperand(0);
        return index < arguments.size() ? arguments.get(index) : "";
    }

    /** Returns the index of the next argument that is neither an option nor its value, or else the number of arguments. */
    private int nextOperand(int from) {
        for (int i = from; i < arguments.size(); i++) {
            if (!arguments.get(i).startsWith("-")) {
                return i;
            }
            OptionSpec option =
                    CommandSpec.forAnnotatedObject(session.options()).findOption(arguments.get(i));
            if (option != null && option.arity().min() > 0) {
                i++;
            }
        }
        return arguments.size();
    }

    /** Returns the command that matches the name exactly or by a unique prefix, or else all commands. */
    private static List<String> matchingCommands(String typedName) {
        if (COMMANDS.contains(typedName)) {
            return List.of(typedName);
        }
        List<String> candidates =
                COMMANDS.stream().filter(name -> name.startsWith(typedName)).toList();

        return candidates.size() == 1 ? candidates : COMMANDS;
    }

    /** Removes and returns the arguments after {@code --}, which are the command line of a child process. */
    private List<String> extractSubprocessArguments() {
        int separator = arguments.indexOf("--");
        if (separator < 0) {
            return List.of();
        }
        List<String> tail = arguments.subList(separator, arguments.size());
        List<String> program = List.copyOf(tail.subList(1, tail.size()));
        tail.clear();
        if (program.isEmpty()) {
            throw CommandException.badArguments("bad number of arguments (found separator --, but no commands)");
        }
        return program;
    }

    /**
     * Returns an option's value from the environment, or null. A {@code --token} on the command line hides a user in
     * the environment, and {@code --user} hides a token.
     */
    private @Nullable String environmentValue(OptionSpec option) {
        String name = option.longestName();
        List<String> credentials = List.of("--user", "--token", "--token-file");
        boolean isOverridden =
                credentials.contains(name) && credentials.stream().anyMatch(this::isOnCommandLine);
        return isOverridden ? null : session.prefixedEnvironmentVariable(environmentVariableName(option));
    }

    private boolean isOnCommandLine(String option) {
        return arguments.stream().anyMatch(argument -> argument.equals(option) || argument.startsWith(option + "="));
    }

    private static String environmentVariableName(OptionSpec option) {
        return option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private int handleUsageError(ParameterException error) {
        CommandLine command = error.getCommandLine();
        if (error instanceof UnmatchedArgumentException unmatched) {
            return printErrorAndGetExitCode(
                    CommandException.FAILED,
                    describeUnmatchedArgument(unmatched, command) + "\n  " + usageHint(command));
        }
        if (!command.getSubcommands().isEmpty() && !(command.getCommand() instanceof BridgeCommand)) {
            HelpFormatter.configure(command);
            command.usage(command.getOut());
            return 0;
        }
        return printErrorAndGetExitCode(
                CommandException.BAD_ARGUMENTS, error.getMessage() + "\n  " + usageHint(command));
    }

    private static String describeUnmatchedArgument(UnmatchedArgumentException unmatched, CommandLine command) {
        String first = unmatched.getUnmatched().get(0);
        if (unmatched.isUnknownOption()) {
            return "unknown option " + first;
        }
        if (command.getSubcommands().isEmpty()) {
            return "unexpected argument '" + first + "'";
        }
        List<String> candidates = unmatched.getSuggestions();
        return "unknown command '" + first + "'"
                + (candidates.isEmpty() ? "" : "; did you mean " + candidates.get(0) + "?");
    }

    private static String usageHint(CommandLine command) {
        return "run '" + command.getCommandSpec().qualifiedName() + " --help' for usage and examples";
    }

    private int printErrorAndGetExitCode(CommandException failure) {
        return printErrorAndGetExitCode(failure.exitCode(), session.explain(failure));
    }

    private int printErrorAndGetExitCode(int code, String message) {
        session.terminal().warn("Error: " + message);
        return code;
    }
}
