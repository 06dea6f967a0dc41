package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.formatDocumentCount;
import static io.fairlead.cli.kvctl.command.ConfigApi.formatDocumentName;
import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl namespace} command. */
@Command(name = "namespace", description = "Lists, describes, protects and deletes namespaces.")
public final class NamespaceCommands {
    private static final String[] COLUMNS = {"namespace", "displayName", "documents", "description"};
    private static final String[] LIST_COLUMNS = {
        "namespace", "displayName", "documents", "services", "instances", "description"
    };

    private final CommandContext context;

    public NamespaceCommands(CommandContext context) {
        this.context = context;
    }

    private static String namespacePath(String id) {
        return "/namespaces/" + AccessApi.encodePathSegment("NAMESPACE", id);
    }

    @Command(
            description =
                    "Lists the namespaces with their descriptions and numbers of documents, services and instances.",
            footer = "  kvctl namespace list")
    void list() {
        ConfigApi api = new ConfigApi(context);
        JsonNode found = api.get("/namespaces?details");
        if (found.at("/namespaces/0").isTextual()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the endpoint does not support this command: it is an older release of Fairlead");
        }
        Map<String, ObjectNode> all = new TreeMap<>();
        JsonNode ofServices = new AccessApi(context, RegistryApi.ROOT).get("/namespaces");
        Stream.of(found, ofServices)
                .flatMap(list -> list.path("namespaces").valueStream())
                .forEach(item -> all.computeIfAbsent(
                                item.path("namespace").asText(),
                                id -> Json.MAPPER
                                        .createObjectNode()
                                        .put("namespace", id)
                                        .put("displayName", id)
                                        .put("description", "")
                                        .put("documents", 0)
                                        .put("services", 0)
                                        .put("instances", 0))
                        .setAll((ObjectNode) item));
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.putArray("namespaces").addAll(all.values());
        printNamespaces(api, json, json.path("namespaces").valueStream(), LIST_COLUMNS);
    }

    @Command(
            description = "Lists the users, groups and role tokens with access to a namespace that you administer.",
            footer = "  kvctl namespace access prod -w table")
    void access(@Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String id) {
        AccessApi api = new AccessApi(context);
        JsonNode found = api.get("/access?namespace=" + AccessApi.encodePathSegment("NAMESPACE", id));
        String[] columns = {"name", "kind", "state", "grants", "roles", "groups"};
        api.printRows(
                found,
                found.path("holders")
                        .valueStream()
                        .<JsonNode>map(one -> ConfigCommands.printableRow(one, columns))
                        .toList(),
                columns);
        if (!found.path("enforced").asBoolean()) {
            context.terminal().warn("Warning: authentication is disabled, so every client has full access");
        }
    }

    private static void printNamespaces(ConfigApi api, JsonNode json, Stream<JsonNode> namespaces, String... columns) {
        api.printer()
                .printRows(
                        json,
                        namespaces
                                .<JsonNode>map(item -> ConfigCommands.printableRow(item, columns))
                                .toList(),
                        columns);
    }

    @Command(
            description =
                    "Shows a namespace. With an option, changes its description first, and creates it if necessary.",
            footer = "  kvctl namespace describe prod --display-name Production --description 'Changes need a ticket'")
    void describe(
            @Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String id,
            @Option(names = "--display-name", paramLabel = "TEXT", description = "The name to show in lists.") @Nullable String displayName,
            @Option(names = "--description", paramLabel = "TEXT", description = "What the namespace is for.") @Nullable String description) {
        ConfigApi api = new ConfigApi(context);
        String changes = queryParameter("displayName", displayName) + queryParameter("description", description);
        JsonNode found = changes.isEmpty()
                ? api.get(namespacePath(id))
                : api.printer().sendWriteRequest("PUT", namespacePath(id) + "?" + changes, null);
        printNamespaces(api, found, Stream.of(found), COLUMNS);
    }

    @Command(
            description =
                    "Deletes a namespace with all its documents. Shows them and asks for confirmation. Their history"
                            + " is kept, so each can be rolled back.",
            footer = "  kvctl namespace delete feature-12 --yes")
    void delete(
            @Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String id,
            @Mixin ConfigApi.Confirmation confirmation) {
        ConfigApi api = new ConfigApi(context);
        Function<JsonNode, String> description = result -> "namespace " + id + " with "
                + formatDocumentCount(result.path("documents").size());
        api.previewAndApply(
                        "DELETE",
                        namespacePath(id) + "?",
                        new byte[0],
                        confirmation,
                        result -> api.printer()
                                .printLines(
                                        result,
                                        result.path("documents").valueStream().toList(),
                                        item -> "delete      " + formatDocumentName(item),
                                        "group",
                                        "document"),
                        preview -> "Delete " + description.apply(preview) + "?")
                .ifPresent(result -> api.printIfSimpleFormat("Deleted " + description.apply(result) + "."));
    }

    @Command(
            description = "Requires an approved change request for changes of a namespace's documents. Only root may.",
            footer = "  kvctl namespace protect prod")
    void protect(@Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String id) {
        changeProtection("PUT", id, "is protected: changes need the approval of a second person.");
        new ConfigApi(context).warnAboutProtection(id);
    }

    @Command(
            description = "Allows changes without an approval again. Only root may.",
            footer = "  kvctl namespace unprotect prod")
    void unprotect(@Parameters(paramLabel = "NAMESPACE", description = "The name that clients use.") String id) {
        changeProtection("DELETE", id, "is not protected.");
    }

    private void changeProtection(String method, String id, String result) {
        AccessApi api = new AccessApi(context, ConfigApi.ROOT);
        api.printSingleResult(
                api.sendWriteRequest(
                        method, "/protection?namespace=" + AccessApi.encodePathSegment("NAMESPACE", id), null),
                "Namespace " + id + " " + result);
    }
}
