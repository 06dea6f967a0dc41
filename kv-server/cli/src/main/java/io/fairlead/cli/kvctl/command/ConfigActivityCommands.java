package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code kvctl config} that list clients, recent changes and deleted documents. */
public final class ConfigActivityCommands {
    private final CommandContext context;

    /** The options that select a part of a list. */
    static final class PageOptions {
        @Option(names = "--limit", paramLabel = "N", description = "The maximum number of rows. Default: 100.")
        int limit = 100;

        @Option(names = "--offset", paramLabel = "N", description = "The number of rows to skip.")
        int offset;

        String toQueryParameters() {
            return "&limit=" + limit + "&offset=" + offset;
        }
    }

    public ConfigActivityCommands(CommandContext context) {
        this.context = context;
    }

    /** Adds the subcommands to {@code config}, and returns it. */
    public CommandLine addTo(CommandLine config) {
        return config.addSubcommand("clients", new Clients())
                .addSubcommand("events", new Events())
                .addSubcommand("deleted", new Deleted());
    }

    @Command(
            description = "Lists the clients of a document with their versions, the outdated ones first.",
            footer = "  kvctl config clients orders.yml -n prod --state outdated")
    final class Clients implements Runnable {
        @Mixin
        DocumentRef document = new DocumentRef();

        @Option(names = "--state", paramLabel = "STATE", description = "Only outdated, canary or current clients.")
        @Nullable String state;

        @Mixin
        PageOptions page = new PageOptions();

        @Override
        public void run() {
            ConfigApi api = new ConfigApi(context);
            JsonNode found = api.get(
                    document.requestPath("/clients") + queryParameter("state", state) + page.toQueryParameters());
            for (JsonNode client : found.path("clients")) {
                if (client.path("atMillis").asLong() > 0) {
                    ((ObjectNode) client)
                            .put(
                                    "time",
                                    Instant.ofEpochMilli(client.path("atMillis").asLong())
                                            .toString());
                }
            }
            printRows(api, found, "clients", "client", "address", "version", "state", "time");
            warnIfPartial(context, found, "clients");
        }
    }

    @Command(
            description = "Lists the recent publications, canary releases and deletions of a namespace.",
            footer = "  kvctl config events -n prod --since 2h")
    final class Events implements Runnable {
        @Option(
                names = {"-n", "--namespace"},
                paramLabel = "NAME",
                description = "The namespace. Default: public.")
        @Nullable String namespace;

        @Option(
                names = {"-A", "--all-namespaces"},
                description = "The documents of every namespace.")
        boolean allNamespaces;

        @Option(
                names = "--since",
                paramLabel = "WHEN",
                defaultValue = "24h",
                description = "A duration such as 2h, a time or a revision. Default: 24h.")
        String since = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "100",
                description = "The maximum number of changes. Default: 100.")
        int limit;

        @Override
        public void run() {
            ConfigApi api = new ConfigApi(context);
            JsonNode found = api.get("/changes?limit=" + limit + queryParameter("from", since)
                    + queryParameter("namespace", namespace) + (allNamespaces ? "&allNamespaces" : ""));
            printRows(
                    api,
                    found,
                    "changes",
                    "time",
                    "action",
                    "namespace",
                    "group",
                    "document",
                    "version",
                    "user",
                    "comment");
            if (found.path("changes").size() == limit) {
                context.terminal().warn("Note: only the newest " + limit + " changes are shown; see --limit");
            } else if (found.path("compactedRevision").asLong() > 1) {
                context.terminal().warn("Note: earlier changes have been compacted; see 'kvctl config history'");
            }
        }
    }

    @Command(
            description = "Lists deleted documents. 'kvctl config rollback' restores one.",
            footer = "  kvctl config deleted -n prod")
    final class Deleted implements Runnable {
        @Parameters(paramLabel = "TEXT", arity = "0..1", description = "A part of the name.")
        @Nullable String text;

        @Mixin
        ConfigCommands.ScopeOptions scope = new ConfigCommands.ScopeOptions();

        @Mixin
        PageOptions page = new PageOptions();

        @Override
        public void run() {
            ConfigApi api = new ConfigApi(context);
            JsonNode found = api.get("/summary" + scope.toQueryString() + "&state=deleted" + queryParameter("q", text)
                    + page.toQueryParameters());
            printRows(api, found, "documents", "group", "document", "time", "user", "comment");
            warnIfPartial(context, found, "documents");
        }
    }

    static void printRows(ConfigApi api, JsonNode response, String list, String... columns) {
        api.printer()
                .printRows(
                        response,
                        response.path(list)
                                .valueStream()
                                .<JsonNode>map(row -> ConfigCommands.printableRow(row, columns))
                                .toList(),
                        columns);
    }

    static void warnIfPartial(CommandContext context, JsonNode response, String list) {
        int shown = response.path(list).size();
        if (shown < response.path("total").asLong()) {
            context.terminal()
                    .warn("Note: " + shown + " of " + response.path("total") + " " + list + " are shown; see --limit");
        }
    }
}
