package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.DocumentId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl config request} command. */
@Command(name = "request", description = "Creates, reviews and publishes change requests.")
public final class ChangeRequestCommands {
    static final String PATH = "/change-requests";

    private final CommandContext context;

    /** The arguments that identify a change request. */
    static final class RequestRef {
        @Parameters(index = "0", paramLabel = "ID", description = "The number of the change request.")
        long id;

        @Option(
                names = "--revision",
                paramLabel = "N",
                description = "Fail unless the request is still at this revision.")
        @Nullable Long revision;

        JsonNode fetch(ConfigApi api) {
            JsonNode request = api.get(PATH + "/" + id);
            long current = request.path("revision").asLong();
            if (revision != null && revision != current) {
                throw new CommandException(
                        CommandException.FAILED,
                        "change request " + id + " is at revision " + current + ", not " + revision
                                + "; review it again with 'kvctl config request show " + id + "'");
            }
            return request;
        }
    }

    public ChangeRequestCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Proposes changes of documents, which are later published together.",
            footer = "  kvctl config request create orders.yml --delete old.yml -n prod --comment 'larger pool'")
    void create(
            @Parameters(paramLabel = "FILE", arity = "0..*", description = "The files to publish.") @Nullable List<Path> files,
            @Mixin LocationOptions location,
            @Mixin RequestedChanges options) {
        List<ObjectNode> changes = options.read(context, files, location.group);
        RequestedChanges.require(!changes.isEmpty(), "missing change: add a FILE, --delete or --promote");
        ConfigApi api = new ConfigApi(context);
        printDetails(api, open(api, location.namespace, options.comment, changes, !options.skipsValidation));
    }

    /** Opens a change request, or finds the caller's open one with the same changes. */
    static JsonNode open(
            ConfigApi api,
            @Nullable String namespace,
            @Nullable String comment,
            Iterable<? extends JsonNode> changes,
            boolean validates) {
        ObjectNode body = bodyWith("comment", comment)
                .put("namespace", Objects.requireNonNullElse(namespace, DocumentId.DEFAULT_NAMESPACE));
        changes.forEach(change -> body.withArray("changes").add(change));
        return send(api, "POST", "?validate=" + validates, body);
    }

    @Command(description = "Lists change requests, the newest first.", footer = "  kvctl config request list -n prod")
    void list(
            @Option(
                            names = {"-n", "--namespace"},
                            paramLabel = "NAME",
                            description = "The namespace. Default: all.")
                    @Nullable String namespace,
            @Option(names = "--state", paramLabel = "STATE", description = "open (the default), closed or all.")
                    @Nullable String state,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "The maximum number of requests. Default: 100.")
                    int limit) {
        ConfigApi api = new ConfigApi(context);
        JsonNode found = api.get(
                PATH + "?limit=" + limit + queryParameter("namespace", namespace) + queryParameter("state", state));
        ConfigActivityCommands.printRows(
                api, found, "requests", "id", "namespace", "state", "author", "updated", "comment");
        ConfigActivityCommands.warnIfPartial(context, found, "requests");
        if (namespace != null && !namespace.isBlank()) {
            api.warnAboutProtection(namespace);
        }
    }

    @Command(description = "Shows a change request with its diff.", footer = "  kvctl config request show 12")
    void show(
            @Mixin RequestRef reference,
            @Option(names = "--show-secrets", description = "Do not mask passwords in the diff.")
                    boolean showsSecrets) {
        RequestedChanges.require(
                !showsSecrets || context.options().outputFormat.equals("simple"), "--show-secrets needs -w simple");
        ConfigApi api = new ConfigApi(context);
        JsonNode request = reference.fetch(api);
        api.printIfSimpleFormat(ChangeRequestText.details(request, showsSecrets));
        printStatus(api, request);
    }

    @Command(
            description = "Adds or replaces changes of a request, and keeps its others. This voids an approval.",
            footer = {
                "  kvctl config request update 12 orders.yml",
                "  kvctl config request update 12 orders.yml --base 7"
            })
    void update(
            @Mixin RequestRef reference,
            @Parameters(index = "1..*", paramLabel = "FILE", arity = "0..*", description = "The files to publish.")
                    @Nullable List<Path> files,
            @Option(names = "--group", paramLabel = "NAME", description = "The group. Default: DEFAULT_GROUP.")
                    @Nullable String group,
            @Option(
                            names = "--drop",
                            paramLabel = "DOCUMENT",
                            description = "Take this document out of the request. May be repeated.")
                    @Nullable List<String> dropped,
            @Mixin RequestedChanges options) {
        List<ObjectNode> changes = options.read(context, files, group);
        RequestedChanges.require(
                !changes.isEmpty() || dropped != null || options.comment != null,
                "missing change: add a FILE, --delete, --promote, --drop or --comment");
        ConfigApi api = new ConfigApi(context);
        JsonNode request = reference.fetch(api);
        ObjectNode body = bodyWith("comment", options.comment).set("revision", request.path("revision"));
        if (!changes.isEmpty() || dropped != null) {
            body.putArray("changes")
                    .addAll(RequestedChanges.addTo(
                            request, changes, group, Objects.requireNonNullElse(dropped, List.of())));
        }
        printDetails(api, send(api, "PUT", "/" + reference.id + "?validate=" + !options.skipsValidation, body));
    }

    @Command(
            description = "Merges later publications into a change request. This voids an approval.",
            footer = "  kvctl config request rebase 12")
    void rebase(@Mixin RequestRef reference) {
        ConfigApi api = new ConfigApi(context);
        JsonNode request = reference.fetch(api);
        boolean isCurrent = !request.has("closing") && !request.path("stale").asBoolean();
        // A rebase is an edit, which would void an approval, or bar a reviewer, for nothing. Otherwise it is sent,
        // because scripts expect the next revision.
        boolean harmsReview = request.has("approval")
                || !request.path("approvals").isEmpty()
                || request.path("mayApprove").asBoolean();
        printDetails(
                api, isCurrent && harmsReview ? request : act(api, request, "rebase", Json.MAPPER.createObjectNode()));
    }

    @Command(
            description = "Approves another person's change request. Shows the diff and asks first.",
            footer = {"  kvctl config request approve 12", "  kvctl config request approve 12 --revision 1 --yes"})
    void approve(
            @Mixin RequestRef reference,
            @Option(names = "--comment", paramLabel = "TEXT", description = "A remark for the author.") @Nullable String comment,
            @Option(
                            names = "--yes",
                            description = "Skip the confirmation prompt. An edited request also needs --revision.")
                    boolean isConfirmed) {
        ConfigApi api = new ConfigApi(context);
        JsonNode request = reference.fetch(api);
        RequestedChanges.require(
                !isConfirmed
                        || reference.revision != null
                        || request.path("revision").asLong() == 1,
                "change request " + reference.id
                        + " has been edited: add --revision with the revision that you reviewed");
        confirm(api, request, isConfirmed, "Approve these changes");
        printStatus(api, act(api, request, "approve", bodyWith("comment", comment)));
    }

    @Command(
            description = "Publishes a change request atomically. Shows the diff and asks first.",
            footer = {
                "  kvctl config request publish 12",
                "  kvctl --user root config request publish 12 --override 'incident 4711'"
            })
    void publish(
            @Mixin RequestRef reference,
            @Option(
                            names = "--override",
                            paramLabel = "REASON",
                            description = "Publish without an approval. Only root may, and it is audited.")
                    @Nullable String override,
            @Option(names = "--yes", description = "Skip the confirmation prompt.") boolean isConfirmed) {
        ConfigApi api = new ConfigApi(context);
        JsonNode request = reference.fetch(api);
        confirm(api, request, isConfirmed, override == null ? "Publish these changes" : "Publish without an approval");
        printStatus(api, act(api, request, "publish", bodyWith("override", override)));
    }

    @Command(
            description = "Rejects or withdraws a change request.",
            footer = "  kvctl config request close 12 --comment 'not needed'")
    void close(
            @Mixin RequestRef reference,
            @Option(names = "--comment", paramLabel = "TEXT", description = "The reason.") @Nullable String comment) {
        ConfigApi api = new ConfigApi(context);
        printStatus(api, act(api, reference.fetch(api), "close", bodyWith("comment", comment)));
    }

    private void confirm(ConfigApi api, JsonNode request, boolean isConfirmed, String question) {
        if (isConfirmed || context.options().outputFormat.equals("simple")) {
            api.printIfSimpleFormat(ChangeRequestText.details(request, false));
        } else {
            context.terminal().warn(ChangeRequestText.details(request, false));
        }
        ConfirmationPrompt.confirm(
                context.terminal(),
                isConfirmed,
                question + " in namespace "
                        + replaceControlCharacters(request.path("namespace").asText()) + "?");
    }

    private static ObjectNode bodyWith(String field, @Nullable String value) {
        ObjectNode body = Json.MAPPER.createObjectNode();
        return value == null ? body : body.put(field, value);
    }

    private static JsonNode act(ConfigApi api, JsonNode request, String action, ObjectNode body) {
        return send(
                api,
                "POST",
                "/" + request.path("id").asLong() + "/" + action,
                body.set("revision", request.path("revision")));
    }

    static JsonNode send(ConfigApi api, String method, String suffix, ObjectNode body) {
        return api.sendChangeWithoutRetry(
                method, ConfigApi.ROOT + PATH + suffix, body.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void printDetails(ConfigApi api, JsonNode request) {
        api.printIfSimpleFormat(ChangeRequestText.details(request, false));
        printStatus(api, request);
    }

    static void printStatus(ConfigApi api, JsonNode request) {
        // The output ends up in CI logs, so it has only the masked diffs.
        request.path("changes").forEach(change -> ((ObjectNode) change).remove(List.of("content", "baseContent")));
        String[] columns = {"id", "revision", "namespace", "state", "author", "comment"};
        api.printer()
                .printLines(
                        request,
                        List.of(ConfigCommands.printableRow(request, columns)),
                        row -> ChangeRequestText.status(request),
                        columns);
    }
}
