package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.common.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Calls the routes below {@code /auth/v1} and prints their results. All of them are safe to repeat after a failover. */
final class AccessApi {
    private final String root;
    private final CommandContext context;
    private final HttpApiClient http;

    AccessApi(CommandContext context) {
        this(context, "/auth/v1");
    }

    /** Creates a client for the routes below the given root path. */
    AccessApi(CommandContext context, String root) {
        this(context, root, context.options().clientConfig(context.terminal()));
    }

    AccessApi(CommandContext context, ClusterClient.Config config) {
        this(context, "/auth/v1", config);
    }

    private AccessApi(CommandContext context, String root, ClusterClient.Config config) {
        this.root = root;
        // Validate the output format before sending a request, because a newly created API token is returned only once.
        if (!Set.of("simple", "table", "json", "fields").contains(context.options().outputFormat)) {
            throw new CommandException(
                    CommandException.BAD_OPTION, "unsupported output format: use simple, table, json or fields");
        }
        this.context = context;
        this.http = new HttpApiClient(config);
    }

    /** Encodes an argument as a segment of a path. */
    static String encodePathSegment(String label, String argument) {
        if (argument.isEmpty() || argument.equals(".") || argument.equals("..")) {
            throw CommandException.badArguments("invalid " + label + " '" + argument + "'");
        }
        return HttpApiClient.urlEncode(argument);
    }

    JsonNode get(String path) {
        return http.send("GET", root + path, null);
    }

    /**
     * Sends a write request. If its outcome is unknown, the error message includes {@code remedy} as advice to the
     * user.
     */
    JsonNode sendWriteRequest(String method, String path, @Nullable JsonNode body, String remedy) {
        try {
            return http.send(method, root + path, body);
        } catch (CallException e) {
            if (!http.hasUnknownOutcome()) {
                throw e;
            }
            if (method.equals("DELETE") && e.isNotFound()) {
                context.terminal().warn("Note: a response was lost, and the retry found nothing left to remove");
                return Json.MAPPER.missingNode();
            }
            if (!e.canFailOver(true)) {
                throw e; // The change was not applied, because retrying an applied change would have succeeded.
            }
            throw new CommandException(
                    e.exitCode(), e.getMessage() + "\n  the change may have been applied: " + remedy);
        }
    }

    JsonNode sendWriteRequest(String method, String path, @Nullable JsonNode body) {
        return sendWriteRequest(method, path, body, "it is safe to run the command again");
    }

    /** Prints one JSON object in the selected output format. The simple format prints {@code line} instead. */
    void printSingleResult(JsonNode json, String line) {
        List<String> columns = json.propertyStream().map(Map.Entry::getKey).toList();
        context.print(new Result(json, List.of(json), columns, List.of(line)));
    }

    /** Prints {@code json} in the JSON format, and otherwise the given fields of {@code rows}. */
    void printRows(JsonNode json, Iterable<JsonNode> rows, String... columns) {
        context.print(new Result(json, rows, List.of(columns), null));
    }

    /** Like {@link #printRows}, but the simple format has a {@code line} for each row. */
    void printLines(JsonNode json, List<JsonNode> rows, Function<JsonNode, String> line, String... columns) {
        context.print(
                new Result(json, rows, List.of(columns), rows.stream().map(line).toList()));
    }

    private record Result(
            JsonNode json,
            Iterable<JsonNode> rows,
            List<String> columns,
            @Nullable List<String> lines) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            if (lines == null) {
                toTable().printSimple(terminal);
            } else {
                lines.forEach(terminal::println);
            }
        }

        @Override
        public void printFields(FieldPrinter fields) {
            for (JsonNode row : rows) {
                columns.forEach(column -> fields.printQuoted(column, formatCell(row.path(column))));
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return Json.MAPPER.convertValue(json, Object.class);
        }

        @Override
        public Table toTable() {
            Table table = new Table(columns.toArray(String[]::new)).alignLeft();
            rows.forEach(row -> table.addRow(
                    columns.stream().map(column -> formatCell(row.path(column))).toArray(String[]::new)));
            return table;
        }

        private static String formatCell(JsonNode value) {
            return value.isArray()
                    ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(" "))
                    : value.asText();
        }
    }
}
