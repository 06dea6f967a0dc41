package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl quota} command. */
@Command(name = "quota", description = "Shows and limits the instances, documents and bytes of namespaces.")
public final class QuotaCommands {
    private static final List<String> RESOURCES = List.of("instances", "documents", "bytes");
    private static final String UNITS = "KMGT";
    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+(?= ?[KMGT]))?) ?(?:([KMGT])I?)?B?");

    private final CommandContext context;

    public QuotaCommands(CommandContext context) {
        this.context = context;
    }

    private static String pathOf(String namespace) {
        return "/quotas/" + AccessApi.encodePathSegment("NAMESPACE", namespace);
    }

    @Command(
            description = "Sets the given quotas of a namespace, and keeps its others. Only root may.",
            footer = "  kvctl quota set orders --instances 500 --documents 200 --bytes 50MiB")
    void set(
            @Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String namespace,
            @Option(
                            names = "--instances",
                            paramLabel = "NUMBER",
                            description = "The number of service instances, or 'none'.")
                    @Nullable String instances,
            @Option(names = "--documents", paramLabel = "NUMBER", description = "The number of documents, or 'none'.")
                    @Nullable String documents,
            @Option(
                            names = "--bytes",
                            paramLabel = "SIZE",
                            description =
                                    "The size of the instances and documents with their history, such as 50MiB, or 'none'. Units are powers of 1024.")
                    @Nullable String bytes) {
        ObjectNode body = Json.MAPPER.createObjectNode();
        putAmount(body, "instances", instances);
        putAmount(body, "documents", documents);
        putAmount(body, "bytes", bytes);
        if (body.isEmpty()) {
            throw CommandException.badArguments("give at least one of --instances, --documents and --bytes");
        }
        AccessApi api = new AccessApi(context, ConfigApi.ROOT);
        JsonNode result = api.sendWriteRequest("PUT", pathOf(namespace), body);
        print(api, result, List.of(result), any -> "Quota of namespace " + namespace + " updated.");
        for (String resource : RESOURCES) {
            if (result.path("used").path(resource).asLong()
                    > result.path("quota").path(resource).asLong(Long.MAX_VALUE)) {
                context.terminal()
                        .warn("Warning: the namespace is above its quota of " + resource + " ("
                                + usage(result, resource) + "), and cannot add more");
            }
        }
    }

    private static void putAmount(ObjectNode body, String resource, @Nullable String given) {
        if (given == null) {
            return;
        }
        String text = given.strip().toUpperCase(Locale.ROOT);
        boolean isSize = resource.equals("bytes");
        Matcher size = SIZE.matcher(text);
        if (text.equals("NONE") || text.equals("UNLIMITED")) {
            body.put(resource, -1);
        } else if (size.matches() && (isSize || text.equals(size.group(1)))) {
            int power = size.group(2) == null ? 0 : UNITS.indexOf(size.group(2)) + 1;
            body.put(
                    resource,
                    new BigDecimal(size.group(1))
                            .multiply(BigDecimal.valueOf(1L << (10 * power)))
                            .toBigInteger());
        } else {
            throw CommandException.badArguments("invalid --" + resource + " '" + given + "': use "
                    + (isSize ? "a size such as 50MiB" : "a whole number") + ", or 'none'");
        }
    }

    @Command(
            description = "Shows the usage and the quotas of the namespaces that you can read.",
            footer = "  kvctl quota list -w table")
    void list(
            @Parameters(paramLabel = "NAMESPACE", arity = "0..1", description = "Shows only this namespace.") @Nullable String namespace) {
        AccessApi api = new AccessApi(context, ConfigApi.ROOT);
        JsonNode found = api.get("/quotas?" + ConfigApi.queryParameter("namespace", namespace));
        print(
                api,
                found,
                found.path("namespaces").valueStream().toList(),
                row -> row.path("namespace").asText() + ": "
                        + RESOURCES.stream()
                                .map(resource ->
                                        resource + " " + row.path(resource).asText())
                                .collect(Collectors.joining(", ")));
        if (found.path("more").asBoolean()) {
            context.terminal().warn("Warning: the list is incomplete; name a namespace to see it");
        }
    }

    @Command(description = "Removes all quotas of a namespace. Only root may.", footer = "  kvctl quota remove orders")
    void remove(@Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String namespace) {
        AccessApi api = new AccessApi(context, ConfigApi.ROOT);
        JsonNode result = api.sendWriteRequest("DELETE", pathOf(namespace), null);
        print(api, result, List.of(result), any -> "Quota of namespace " + namespace + " removed.");
    }

    private static void print(
            AccessApi api, JsonNode json, List<JsonNode> namespaces, Function<JsonNode, String> line) {
        api.printLines(
                json,
                namespaces.stream().map(QuotaCommands::toRow).toList(),
                line,
                "namespace",
                "instances",
                "documents",
                "bytes");
    }

    private static JsonNode toRow(JsonNode namespace) {
        ObjectNode row = ConfigCommands.printableRow(namespace, "namespace");
        RESOURCES.forEach(resource -> row.put(resource, usage(namespace, resource)));
        return row;
    }

    private static String usage(JsonNode namespace, String resource) {
        JsonNode quota = namespace.path("quota").path(resource);
        return format(resource, namespace.path("used").path(resource).asLong())
                + (quota.isNumber() ? " of " + format(resource, quota.asLong()) : "");
    }

    private static String format(String resource, long amount) {
        int power =
                resource.equals("bytes") ? Math.min(UNITS.length(), (63 - Long.numberOfLeadingZeros(amount)) / 10) : 0;
        return power == 0
                ? Long.toString(amount)
                : String.format(Locale.ROOT, "%.1f %siB", amount / Math.pow(1024, power), UNITS.charAt(power - 1))
                        .replace(".0", "");
    }
}
