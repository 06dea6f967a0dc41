package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.formatDocumentCount;
import static io.fairlead.cli.kvctl.command.ConfigApi.formatDocumentName;
import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.TempPath;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.DocumentId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl config} command. */
@Command(
        name = "config",
        description = "Reads, publishes, rolls back, exports, imports and searches configuration documents.")
public final class ConfigCommands {
    private static final List<String> OUTCOMES = List.of("new", "changed", "unchanged", "skipped", "conflict");

    private final CommandContext context;

    /** The options that select the documents of a namespace or group. */
    static final class ScopeOptions extends NamespaceOptions {
        @Option(names = "--group", paramLabel = "NAME", description = "Only the documents of this group.")
        @Nullable String group;

        @Override
        @Nullable String group() {
            return group;
        }
    }

    /** The options that select the target of a clone or comparison. */
    static final class TargetOptions {
        @Option(names = "--to-namespace", paramLabel = "NAME", description = "The target namespace. Default: the same.")
        @Nullable String namespace;

        @Option(names = "--to-group", paramLabel = "NAME", description = "The target group. Default: the same.")
        @Nullable String group;

        String toQueryParameters() {
            if (namespace == null && group == null) {
                throw CommandException.badArguments("missing target: add --to-namespace or --to-group");
            }
            return queryParameter("toNamespace", namespace) + queryParameter("toGroup", group);
        }
    }

    /** The options of an import or a clone. */
    static final class TransferOptions {
        @Option(
                names = "--policy",
                paramLabel = "POLICY",
                description = "What to do if the target has a document in another state: abort (change nothing), skip"
                        + " or overwrite. Default: abort.")
        String policy = "abort";

        @Mixin
        ConfigApi.Confirmation confirmation = new ConfigApi.Confirmation();
    }

    public ConfigCommands(CommandContext context) {
        this.context = context;
    }

    @Command(description = "Lists documents with their descriptions and tags.", footer = "  kvctl config list -n prod")
    void list(@Mixin ScopeOptions scope) {
        ConfigApi api = new ConfigApi(context);
        JsonNode found = api.get("/documents" + scope.toQueryString());
        List<JsonNode> rows = found.path("documents")
                .valueStream()
                .<JsonNode>map(item -> printableRow(item, "group", "document", "version", "type", "tags", "description")
                        .put(
                                "canary",
                                item.has("gray")
                                        ? "canary " + item.at("/gray/version").asText()
                                        : ""))
                .toList();
        api.printer().printRows(found, rows, "group", "document", "version", "type", "tags", "description", "canary");
    }

    @Command(description = "Publishes a file as a document.", footer = "  kvctl config put orders.yml -n prod")
    void put(@Mixin DocumentPublisher publication) {
        publication.run(context);
    }

    @Command(
            description = "Prints the content of a document.",
            footer = "  kvctl config get orders.yml -n prod > orders.yml")
    void get(
            @Mixin DocumentRef document,
            @Option(names = "--version", paramLabel = "N", description = "A version from the history.") @Nullable Long version,
            @Option(names = "--canary", description = "The content of the canary release.") boolean isCanary,
            @Option(
                            names = "--stale",
                            description = "Without a quorum, print the member's own data, which may be outdated.")
                    boolean acceptsStale) {
        document.printContent(context, version, isCanary, acceptsStale);
    }

    @Command(
            description =
                    "Opens a document in $VISUAL or $EDITOR, shows the changes and asks before it publishes them.",
            footer = "  kvctl config edit orders.yml -n prod --comment 'larger pool'")
    void edit(
            @Mixin DocumentChange change,
            @Option(names = "--no-validate", description = "Skip the syntax check.") boolean skipsValidation) {
        change.edit(context, !skipsValidation, false);
    }

    @Command(
            description =
                    "Shows the lines that the last publication changed, or that differ between versions or from a file.",
            footer = {
                "  kvctl config diff orders.yml -n prod --from 3",
                "  kvctl config diff orders.yml -n prod --file new.yml"
            })
    void diff(
            @Mixin DocumentRef document,
            @Option(names = "--from", paramLabel = "N", description = "The older version.") @Nullable Long from,
            @Option(names = "--to", paramLabel = "N", description = "The newer version. Default: the published one.")
                    @Nullable Long to,
            @Option(
                            names = {"-f", "--file"},
                            paramLabel = "FILE",
                            description = "Compare with this file.")
                    @Nullable Path file,
            @Option(names = "--show-secrets", description = "Do not mask passwords in the diff.")
                    boolean showsSecrets) {
        document.printDiff(context, from, to, file, showsSecrets);
    }

    @Command(
            description = "Encrypts a value from standard input with the key of a document, and prints it.",
            footer = "  kvctl config encrypt orders.yml -n prod < password.txt")
    void encrypt(@Mixin DocumentRef document) {
        new DocumentSecrets(context, document).encrypt();
    }

    @Command(
            description = "Lists the passwords and other secrets of a document, and whether each is encrypted.",
            footer = "  kvctl config secrets orders.yml -n prod")
    void secrets(@Mixin DocumentRef document) {
        new DocumentSecrets(context, document).list();
    }

    @Command(
            description = "Lists the versions of a document, the newest first.",
            footer = "  kvctl config history orders.yml -n prod")
    void history(@Mixin DocumentRef document) {
        document.printHistory(new ConfigApi(context));
    }

    @Command(
            description =
                    "Publishes an earlier version again, also of a deleted document. Shows the changes and asks first.",
            footer = "  kvctl config rollback orders.yml --to 3 -n prod")
    void rollback(
            @Mixin DocumentChange change,
            @Option(
                            names = "--to",
                            paramLabel = "N",
                            description = "The version to restore. Default for a deleted document: its last one.")
                    @Nullable Long version) {
        change.rollBack(context, version);
    }

    @Command(
            description = "Deletes a document and its canary release. Its history is kept.",
            footer = "  kvctl config delete old.yml -n prod")
    void delete(@Mixin DocumentChange change) {
        change.delete(context);
    }

    static ObjectNode printableRow(JsonNode json, String... fields) {
        ObjectNode row = Json.MAPPER.createObjectNode();
        for (String field : fields) {
            JsonNode value = json.path(field);
            row.put(field, replaceControlCharacters(value.isArray() ? join(value, " ") : value.asText()));
        }
        return row;
    }

    private static String join(JsonNode texts, String separator) {
        return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(separator));
    }

    @Command(
            description = "Writes the documents of a namespace or group to a ZIP file that Nacos can import too.",
            footer = "  kvctl config export prod.zip -n prod")
    void export(
            @Parameters(paramLabel = "FILE", description = "The file to write.") Path file,
            @Mixin ScopeOptions scope,
            @Option(
                            names = "--format",
                            paramLabel = "VERSION",
                            description = "v2, or v1 for old Nacos servers, which lacks types, descriptions and tags."
                                    + " Default: v2.")
                    @Nullable String format) {
        ConfigApi api = new ConfigApi(context);
        try (TempPath partial = new TempPath(Path.of(file + ".part"))) {
            Files.createFile(partial.path());
            api.download("/export" + scope.toQueryString() + queryParameter("format", format), partial.path());
            long count;
            try (ZipFile zip = new ZipFile(partial.path().toFile())) {
                count = zip.stream()
                        .filter(entry -> entry.getName().contains("/"))
                        .count();
            }
            partial.moveTo(file);
            api.printer()
                    .printSingleResult(
                            Json.MAPPER
                                    .createObjectNode()
                                    .put("file", file.toString())
                                    .put("documents", count),
                            "Exported " + formatDocumentCount(count) + " to " + file + ".");
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, "cannot write " + file + ": " + FileErrors.describe(e));
        }
    }

    @Command(
            name = "import",
            description = "Imports a ZIP file that Fairlead or Nacos exported. Shows the changes and asks for"
                    + " confirmation. Existing documents keep their history.",
            footer = {
                "  kvctl config import export.zip -n test --dry-run",
                "  kvctl config import export.zip -n test --policy overwrite --yes"
            })
    void importArchive(
            @Parameters(paramLabel = "FILE", description = "The file to read.") Path file,
            @Mixin ScopeOptions scope,
            @Mixin TransferOptions options) {
        byte[] archive;
        try {
            archive = Files.readAllBytes(file);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, "cannot read " + file + ": " + FileErrors.describe(e));
        }
        importOrClone("/import" + scope.toQueryString(), archive, scope.namespace, options, "Imported");
    }

    @Command(
            name = "clone",
            description = "Copies documents to another namespace or group. Shows the changes and asks for confirmation."
                    + " Existing documents keep their history.",
            footer = {
                "  kvctl config clone -n test --to-namespace prod --policy skip",
                "  kvctl config clone orders.yml -n test --to-namespace prod --policy overwrite"
            })
    void cloneDocuments(
            @Parameters(paramLabel = "DOCUMENT", arity = "0..*", description = "The names to copy. Default: all.")
                    @Nullable List<String> names,
            @Mixin ScopeOptions scope,
            @Mixin TargetOptions target,
            @Mixin TransferOptions options) {
        String selection = names == null
                ? ""
                : names.stream().map(name -> queryParameter("document", name)).collect(Collectors.joining());
        importOrClone(
                "/clone" + scope.toQueryString() + target.toQueryParameters() + selection,
                new byte[0],
                target.namespace == null ? scope.namespace : target.namespace,
                options,
                "Cloned");
    }

    private void importOrClone(
            String path, byte[] body, @Nullable String target, TransferOptions options, String pastTenseVerb) {
        ConfigApi api = new ConfigApi(context);
        String namespace = Objects.requireNonNullElse(target, DocumentId.DEFAULT_NAMESPACE);
        boolean isProtected = !namespace.isBlank() && api.isProtected(namespace);
        String comment = Objects.requireNonNullElse(options.confirmation.comment, pastTenseVerb + " with kvctl");
        api.previewAndApply(
                        "POST",
                        path + queryParameter("policy", options.policy) + "&diff=true",
                        body,
                        options.confirmation,
                        report -> printTransferReport(api, report),
                        preview -> confirmationPrompt(preview, isProtected ? "Request a change of " : "Publish "),
                        request -> isProtected
                                ? openRequest(
                                        api, (ObjectNode) api.previewWithChanges(request, body), namespace, comment)
                                : api.sendChangeWithoutRetry("POST", request + "&apply", body))
                .filter(report -> !isProtected)
                .ifPresent(report -> api.printIfSimpleFormat(
                        pastTenseVerb + " " + formatDocumentCount(countNewAndChanged(report)) + "."));
    }

    /** Moves the unmasked changes of a report into a request. Like a direct transfer, it accepts any syntax. */
    private static JsonNode openRequest(ConfigApi api, ObjectNode report, String namespace, String comment) {
        JsonNode request = ChangeRequestCommands.open(api, namespace, comment, report.remove("changes"), false);
        api.printIfSimpleFormat(ChangeRequestText.status(request));
        report.putArray("changeRequests").add(request.path("id"));
        return report;
    }

    private static long countNewAndChanged(JsonNode report) {
        return report.at("/counts/new").asLong() + report.at("/counts/changed").asLong();
    }

    private static String confirmationPrompt(JsonNode preview, String action) {
        long conflicts = preview.at("/counts/conflict").asLong();
        if (conflicts > 0) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: the target has " + formatDocumentCount(conflicts) + " in another state"
                            + "\n  add --policy skip to keep the target's, or --policy overwrite to replace them");
        }
        return countNewAndChanged(preview) == 0 ? "" : action + formatDocumentCount(countNewAndChanged(preview)) + "?";
    }

    private static void printTransferReport(ConfigApi api, JsonNode report) {
        List<JsonNode> rows = report.path("documents")
                .valueStream()
                .filter(item -> !item.path("outcome").asText().equals("unchanged"))
                .toList();
        api.printer()
                .printLines(
                        report,
                        rows,
                        item -> formatDocumentLine("outcome", item),
                        "outcome",
                        "group",
                        "document",
                        "differences",
                        "notes");
        rows.stream()
                .filter(item -> item.path("outcome").asText().matches("changed|conflict"))
                .flatMap(item -> item.path("diff").asText().lines())
                .forEach(line -> api.printIfSimpleFormat(replaceControlCharacters(line)));
        report.path("ignored")
                .forEach(file -> api.printIfSimpleFormat("ignored     " + replaceControlCharacters(file.asText())));
        api.printIfSimpleFormat(OUTCOMES.stream()
                        .map(outcome -> report.path("counts").path(outcome).asLong() + " " + outcome)
                        .collect(Collectors.joining(", "))
                + ".");
    }

    private static String formatDocumentLine(String field, JsonNode document) {
        return String.format(Locale.ROOT, "%-12s%s", document.path(field).asText(), formatDocumentName(document))
                + (document.has("differences") ? " (" + join(document.path("differences"), ", ") + ")" : "")
                + (document.has("notes") ? ": " + replaceControlCharacters(join(document.path("notes"), "; ")) : "");
    }

    @Command(
            description = "Lists the documents that differ between two namespaces or groups. For one document, shows"
                    + " the lines that a clone would change in the target.",
            footer = {
                "  kvctl config compare -n test --to-namespace prod",
                "  kvctl config compare orders.yml -n test --to-namespace prod"
            })
    void compare(
            @Parameters(
                            paramLabel = "DOCUMENT",
                            arity = "0..1",
                            description = "One document, which is in DEFAULT_GROUP unless --group is given.")
                    @Nullable String name,
            @Mixin ScopeOptions scope,
            @Mixin TargetOptions target,
            @Option(names = "--show-secrets", description = "Do not mask passwords in the diff.")
                    boolean showsSecrets) {
        ConfigApi api = new ConfigApi(context);
        String route = "/compare" + scope.toQueryString() + target.toQueryParameters();
        if (name != null) {
            api.printDiff(api.getText("/documents/" + AccessApi.encodePathSegment("DOCUMENT", name) + route
                    + (showsSecrets ? "" : "&mask=true")));
            return;
        }
        JsonNode found = api.get(route);
        List<JsonNode> rows = found.path("documents").valueStream().toList();
        api.printer()
                .printLines(
                        found,
                        rows,
                        item -> formatDocumentLine("state", item),
                        "state",
                        "group",
                        "document",
                        "differences");
        api.printIfSimpleFormat(
                rows.size() + " not the same, " + found.path("same").asLong() + " the same.");
    }

    @Command(
            description = "Finds the documents whose content or description has a text, in any case.",
            footer = {
                "  kvctl config search db-old.internal --all-namespaces",
                "  kvctl config search --tag payments -n prod"
            })
    void search(
            @Parameters(paramLabel = "TEXT", arity = "0..1", description = "The text to look for.") @Nullable String text,
            @Mixin ScopeOptions scope,
            @Option(names = "--tag", paramLabel = "TAG", description = "Only documents with this tag. May be repeated.")
                    @Nullable List<String> tags,
            @Option(names = "--all-namespaces", description = "Search every namespace.") boolean allNamespaces) {
        ConfigApi api = new ConfigApi(context);
        JsonNode found = api.get("/search" + scope.toQueryString()
                + queryParameter("text", text)
                + queryParameter("tags", tags == null ? null : String.join(",", tags))
                + (allNamespaces ? "&allNamespaces" : ""));
        api.printer()
                .printLines(
                        found,
                        found.path("documents").valueStream().toList(),
                        ConfigCommands::formatMatches,
                        "namespace",
                        "group",
                        "document",
                        "lineCount");
    }

    private static String formatMatches(JsonNode match) {
        String name = replaceControlCharacters(match.path("namespace").asText()) + "/" + formatDocumentName(match);
        List<String> lines = new ArrayList<>();
        for (JsonNode line : match.path("lines")) {
            lines.add(name + (line.path("gray").asBoolean() ? " (canary):" : ":")
                    + line.path("line").asInt() + ": "
                    + replaceControlCharacters(line.path("text").asText()));
        }
        int more = match.path("lineCount").asInt() - lines.size();
        if (more > 0) {
            lines.add(name + ": and " + more + " more");
        }
        return lines.isEmpty() ? name : String.join("\n", lines);
    }
}
