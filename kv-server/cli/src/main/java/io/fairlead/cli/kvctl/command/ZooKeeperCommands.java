package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.cli.kvctl.zookeeper.DataFiles;
import io.fairlead.cli.kvctl.zookeeper.SourceLoader;
import io.fairlead.cli.kvctl.zookeeper.TreeImport;
import io.fairlead.kv.proto.TreeOp.OnConflict;
import io.fairlead.kv.tree.TreePaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl zookeeper} command. */
@Command(name = "zookeeper", description = "Imports the data of a ZooKeeper server.")
public final class ZooKeeperCommands {
    private static final int LISTED_PATHS = 20;

    private final CommandContext context;

    static final class ImportOptions {
        @Option(names = "--log-dir", paramLabel = "DIR", description = "ZooKeeper's dataLogDir, if it is separate.")
        @Nullable Path logDirectory;

        @Option(names = "--no-log", description = "Import the snapshot alone, without the writes after it.")
        boolean skipsLog;

        @Option(names = "--exclude", paramLabel = "PATH", description = "Leave out a subtree. Can be repeated.")
        List<String> excluded = new ArrayList<>();

        @Option(
                names = "--policy",
                paramLabel = "POLICY",
                description = "What to do if the cluster has a different znode at a path: abort (change nothing), skip"
                        + " or overwrite. Default: abort.")
        String policy = "abort";

        @Option(names = "--dry-run", description = "Show the changes without applying them.")
        boolean isDryRun;

        @Option(
                names = "--yes",
                description = "Skip the confirmation prompt. Required when standard error is not a terminal.")
        boolean isConfirmed;

        OnConflict parseConflictPolicy() {
            return switch (policy) {
                case "abort" -> OnConflict.FAIL;
                case "skip" -> OnConflict.KEEP;
                case "overwrite" -> OnConflict.REPLACE;
                default ->
                    throw new CommandException(
                            CommandException.BAD_OPTION,
                            "invalid --policy '" + policy + "': use abort, skip or overwrite");
            };
        }

        void validate() {
            if (skipsLog && logDirectory != null) {
                throw CommandException.badArguments("use either --log-dir or --no-log");
            }
            for (String path : excluded) {
                if (!TreePaths.isValid(path) || path.equals("/")) {
                    throw new CommandException(
                            CommandException.BAD_OPTION, "invalid --exclude '" + path + "': use a path such as /old");
                }
            }
        }
    }

    public ZooKeeperCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "import",
            description = "Imports a ZooKeeper snapshot and its transaction log, after a preview. Znodes keep their"
                    + " data, ACLs, Stat and sequence counters. An interrupted import can be run again.",
            footer = {
                "  kvctl zookeeper import /var/lib/zookeeper --dry-run",
                "  kvctl zookeeper import /data --log-dir /datalog",
                "  kvctl zookeeper import /etc/zookeeper/zoo.cfg --exclude /old --yes"
            })
    void importFiles(
            @Parameters(
                            paramLabel = "SOURCE",
                            description = "ZooKeeper's dataDir, its version-2 directory, a zoo.cfg or a snapshot file.")
                    Path source,
            @Mixin ImportOptions options) {
        options.validate();
        OnConflict policy = options.parseConflictPolicy();
        AccessApi printer = new AccessApi(context);
        HttpApiClient http = new HttpApiClient(context.options().clientConfig(context.terminal()));
        TreeImport transfer;
        JsonNode capacity;
        try {
            DataFiles files = DataFiles.find(source, options.logDirectory);
            capacity = TreeImport.fetchCapacity(http);
            transfer = new TreeImport(
                    new SourceLoader(files, context.terminal()).load(!options.skipsLog),
                    policy,
                    http,
                    context.terminal());
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        }
        ObjectNode report = transfer.preview(capacity, options.excluded);
        boolean isSimpleFormat = context.options().outputFormat.equals("simple");
        if (isSimpleFormat) {
            printPreview(report, options.policy);
        }
        try {
            String outcome = confirmAndImport(transfer, report, options);
            if (isSimpleFormat) {
                context.terminal().println(outcome);
            }
        } finally {
            if (!isSimpleFormat) {
                printer.printRows(report, List.of(report), "applied", "new", "unchanged", "excluded", "nextRevision");
            }
        }
    }

    private String confirmAndImport(TreeImport transfer, ObjectNode report, ImportOptions options) {
        int conflicts = report.path("conflicts").size();
        if (!report.path("problems").isEmpty()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: the cluster cannot hold all znodes\n  raise the limit, change the znode in"
                            + " ZooKeeper, or leave it out with --exclude PATH");
        }
        if (conflicts > 0 && options.parseConflictPolicy() == OnConflict.FAIL) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: the cluster has " + formatZnodeCount(conflicts) + " in another state\n"
                            + "  choose --policy skip or --policy overwrite");
        }
        if (options.isDryRun) {
            return "Nothing was changed (dry run).";
        }
        long written =
                report.path("new").asLong() + (options.parseConflictPolicy() == OnConflict.REPLACE ? conflicts : 0);
        ConfirmationPrompt.confirm(
                context.terminal(), options.isConfirmed, "Import " + formatZnodeCount(written) + "?");
        transfer.apply();
        report.put("applied", true);
        return "Imported " + formatZnodeCount(written) + ".";
    }

    private void printPreview(JsonNode report, String policy) {
        JsonNode source = report.path("source");
        long transactions = source.path("transactions").asLong();
        printLabeledLine("snapshot", source.path("snapshot").asText());
        printLabeledLine(
                "log",
                transactions + (transactions == 1 ? " transaction" : " transactions") + ", up to zxid "
                        + source.path("lastZxid").asText()
                        + (source.has("lastTime")
                                ? " of " + source.path("lastTime").asText()
                                : ""));
        printLabeledLine("digest", source.path("digest").asText());
        for (String count : List.of("new", "unchanged", "excluded")) {
            printLabeledLine(count, formatZnodeCount(report.path(count).asLong()));
        }
        printPaths("ephemeral", report.path("ephemeral"), "left out");
        printPaths("reserved", report.path("reserved"), "left out; quotas are not supported");
        printPaths("conflict", report.path("conflicts"), "policy: " + policy);
        printPaths("problem", report.path("problems"), "cannot be imported");
        long revision = report.path("revision").asLong();
        long next = report.path("nextRevision").asLong();
        if (next > revision + 1) {
            printLabeledLine(
                    "revision",
                    "advances from " + revision + " to " + next + " (zxid 0x" + Long.toHexString(next) + ")");
        }
    }

    private void printPaths(String label, JsonNode items, String remark) {
        if (items.isEmpty()) {
            return;
        }
        printLabeledLine(label, formatZnodeCount(items.size()) + " (" + remark + ")");
        items.valueStream()
                .limit(LISTED_PATHS)
                .map(item -> item.isTextual()
                        ? item.asText()
                        : item.path("path").asText() + " ("
                                + item.path("reason").asText() + ")")
                .forEach(text -> printLabeledLine("", text));
        if (items.size() > LISTED_PATHS) {
            printLabeledLine("", "and " + (items.size() - LISTED_PATHS) + " more; -w json lists all");
        }
    }

    private void printLabeledLine(String label, String text) {
        context.terminal()
                .println(String.format(Locale.ROOT, "%-11s %s", label, ConfigApi.replaceControlCharacters(text)));
    }

    private static String formatZnodeCount(long count) {
        return count + (count == 1 ? " znode" : " znodes");
    }
}
