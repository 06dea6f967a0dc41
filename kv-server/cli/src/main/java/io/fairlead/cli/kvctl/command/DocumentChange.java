package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.DocumentId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/**
 * Implements the commands that change one document after showing a diff and a confirmation prompt. Each request is
 * conditional on the version that was shown, so after a concurrent publication the change is merged and shown again.
 */
final class DocumentChange {
    private static final int MAX_ATTEMPTS = 5;

    /**
     * A text, and the version that it started from.
     *
     * @param replaces the canary release that the text replaces without a merge; 0 for none
     */
    record Draft(String text, @Nullable String type, long from, long replaces, boolean validates) {
        Draft(String text, @Nullable String type, long from, boolean validates) {
            this(text, type, from, 0, validates);
        }

        /** Returns the draft after the user has resolved the conflicts of a merge. */
        Draft resolved(JsonNode merge, String newText) {
            boolean includesCanary = merge.path("from").equals(merge.path("version"));
            return new Draft(
                    newText,
                    type,
                    merge.path("from").asLong(),
                    includesCanary ? merge.path("canaryVersion").asLong() : 0,
                    validates);
        }
    }

    @Mixin
    DocumentRef document = new DocumentRef();

    @Mixin
    ConfigApi.Confirmation confirmation = new ConfigApi.Confirmation();

    /** Whether the edited text goes into a change request, because the namespace is protected. */
    private boolean opensRequest;

    private boolean showDiffAndConfirm(CommandContext context, String diff, String question) {
        ConfigApi api = new ConfigApi(context);
        diff.lines().forEach(line -> api.printIfSimpleFormat(replaceControlCharacters(line)));
        if (confirmation.isDryRun) {
            api.printIfSimpleFormat("Nothing was changed (dry run).");
            return false;
        }
        ConfirmationPrompt.confirm(context.terminal(), confirmation.isConfirmed, question);
        return true;
    }

    private JsonNode sendIfVersionUnchanged(
            ConfigApi api, String method, String suffix, String parameters, JsonNode known, String body) {
        return api.sendChangeWithoutRetry(
                method,
                ConfigApi.ROOT + document.requestPath(suffix) + parameters + "&known=" + known.asLong()
                        + queryParameter("comment", confirmation.comment),
                body.getBytes(StandardCharsets.UTF_8));
    }

    private void printNewVersion(CommandContext context, JsonNode result) {
        new ConfigApi(context)
                .printChangeResult(
                        result,
                        document + " is at version " + result.path("version").asLong() + ".");
    }

    private JsonNode readIfPublished(ConfigApi api) {
        try {
            return document.fetchCurrent(api);
        } catch (CallException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return MissingNode.getInstance();
        }
    }

    void rollBack(CommandContext context, @Nullable Long to) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = readIfPublished(api);
        if (to == null && current.path("version").asLong() > 0) {
            // With a default, repeating the command would undo the rollback.
            throw CommandException.badArguments("missing --to: choose a version from 'kvctl config history'");
        }
        long version = to == null ? document.publicationBefore(api, Long.MAX_VALUE) : to;
        JsonNode old = document.fetchVersion(api, version);
        String content = old.path("content").asText();
        if (showDiffAndConfirm(
                context,
                document.unifiedDiff(current, "version " + version, content),
                "Publish version " + version + " of " + document + " to all clients?")) {
            try {
                printNewVersion(
                        context,
                        sendIfVersionUnchanged(
                                api, "POST", "/rollback", "&to=" + version, current.path("version"), ""));
            } catch (CallException e) {
                reportConcurrentChange(context, e, 1);
                mergeAndPublish(
                        context,
                        new Draft(
                                content,
                                old.path("type").asText(),
                                current.path("version").asLong(),
                                false),
                        null);
            }
        }
    }

    void delete(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = document.fetchCurrent(api);
        if (showDiffAndConfirm(
                context, "", "Delete " + document + (current.has("gray") ? " and its canary release?" : "?"))) {
            api.printChangeResult(
                    sendIfVersionUnchanged(
                            api,
                            "DELETE",
                            "",
                            "&knownCanary=" + current.at("/gray/version").asLong(),
                            current.path("version"),
                            ""),
                    "Deleted " + document + ". Its history is kept.");
        }
    }

    /** Returns only if the failure is a version conflict and another attempt is left. */
    private void reportConcurrentChange(CommandContext context, CallException failure, int attempt) {
        if (!failure.reason().startsWith("version conflict") || attempt == MAX_ATTEMPTS) {
            throw failure;
        }
        context.terminal().warn(document + " has changed meanwhile; merging.");
    }

    private JsonNode merge(ConfigApi api, Draft draft, boolean isCanary) {
        JsonNode merge = api.preview(
                document.requestPath("/merge") + "&from=" + draft.from + "&canary=" + (isCanary && draft.replaces == 0)
                        + queryParameter("type", draft.type),
                draft.text);
        if (isCanary && draft.replaces > 0) {
            requireSameCanary(merge, draft.replaces);
        }
        return merge;
    }

    private void requireSameCanary(JsonNode merge, long version) {
        if (merge.path("canaryVersion").asLong() != version) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: the canary release of " + document + " has changed meanwhile");
        }
    }

    private void requireClean(ConfigApi api, JsonNode merge, String remedy) {
        if (!merge.path("clean").asBoolean()) {
            document.mergeDiff(merge, "conflict")
                    .lines()
                    .forEach(line -> api.printIfSimpleFormat(replaceControlCharacters(line)));
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: conflict in " + document + ": "
                            + replaceControlCharacters(merge.path("problem").asText()) + "\n  " + remedy);
        }
    }

    /**
     * Merges later changes into a draft, shows the result and publishes it. Returns false for a dry run.
     *
     * @param canaryRule selects the clients; null for all
     */
    boolean mergeAndPublish(CommandContext context, Draft draft, @Nullable Supplier<JsonNode> canaryRule) {
        ConfigApi api = new ConfigApi(context);
        for (int attempt = 1; ; attempt++) {
            JsonNode merge = merge(api, draft, canaryRule != null);
            long from = merge.path("from").asLong();
            requireClean(
                    api,
                    merge,
                    "add all changes of version " + from + " that you want to keep to your file, then use config "
                            + (canaryRule == null ? "put" : "canary start") + " with --base " + from);
            JsonNode rule = canaryRule == null ? null : canaryRule.get();
            String text = merge.path("content").asText();
            String parameters = "&validate=" + draft.validates
                    + queryParameter("type", merge.path("type").asText());
            if (!showDiffAndConfirm(
                    context,
                    document.mergeDiff(merge, text.equals(draft.text) ? "edited" : "merged"),
                    (opensRequest ? "Open a change request to publish " : "Publish ")
                            + document
                            + (rule == null
                                    ? " to all clients?"
                                    : " for " + DocumentRef.describeCanaryRule(rule) + "?"))) {
                return false;
            }
            try {
                if (opensRequest) {
                    openRequest(api, merge, rule, draft.validates);
                } else if (rule == null) {
                    printNewVersion(
                            context, sendIfVersionUnchanged(api, "PUT", "", parameters, merge.path("version"), text));
                } else {
                    sendCanary(
                            api,
                            parameters + "&base=" + merge.path("version").asLong(),
                            rule,
                            merge.path("canaryVersion"),
                            text);
                }
                return true;
            } catch (CallException e) {
                reportConcurrentChange(context, e, attempt);
            }
        }
    }

    private void openRequest(ConfigApi api, JsonNode merge, @Nullable JsonNode canaryRule, boolean validates) {
        ObjectNode change = Json.MAPPER
                .createObjectNode()
                .put("group", document.location.group)
                .put("name", document.name)
                .put("base", merge.path("version").asLong())
                .put("content", merge.path("content").asText());
        if (canaryRule != null) {
            change.put("action", "canary")
                    .put("canary", merge.path("canaryVersion").asLong())
                    .put("type", merge.path("type").asText())
                    .set("rule", canaryRule.<ObjectNode>deepCopy().retain("labels", "addresses", "percent"));
        }
        ChangeRequestCommands.printStatus(
                api,
                ChangeRequestCommands.open(
                        api, document.location.namespace, confirmation.comment, List.of(change), validates));
    }

    /** Merges publications that arrive meanwhile, but never promotes another canary release than the one shown first. */
    void promoteCanary(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode canary = document.requireCanary(document.fetchCurrent(api));
        for (int attempt = 1; ; attempt++) {
            JsonNode merge = api.get(document.requestPath("/gray/promote"));
            requireSameCanary(merge, canary.path("version").asLong());
            requireClean(api, merge, "resolve it with config canary edit, then promote again");
            try {
                if (showDiffAndConfirm(
                        context,
                        document.mergeDiff(merge, "canary release"),
                        "Publish the canary release of " + document + " to all clients?")) {
                    printNewVersion(
                            context,
                            sendIfVersionUnchanged(
                                    api,
                                    "POST",
                                    "/gray/promote",
                                    "&base=" + merge.path("version").asLong(),
                                    canary.path("version"),
                                    ""));
                }
                return;
            } catch (CallException e) {
                reportConcurrentChange(context, e, attempt);
            }
        }
    }

    void withdrawCanary(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode canary = document.requireCanary(document.fetchCurrent(api));
        if (showDiffAndConfirm(
                context,
                "",
                "Withdraw the canary release of " + document + " for " + DocumentRef.describeCanaryRule(canary)
                        + "?")) {
            api.printChangeResult(
                    sendIfVersionUnchanged(api, "DELETE", "/gray", "", canary.path("version"), ""),
                    "Withdrew the canary release of " + document + ".");
        }
    }

    void startCanary(CommandContext context, Path file, JsonNode rule, @Nullable Long base, boolean validates) {
        ConfigApi api = new ConfigApi(context);
        String text = DocumentPublisher.readFile(context, file, "", validates);
        JsonNode current = document.fetchCurrent(api);
        String type = current.path("type").asText();
        boolean editsCanary = base != null && document.fetchVersion(api, base).has("labels");
        long replaced = editsCanary ? 0 : current.at("/gray/version").asLong();
        if (replaced > 0) {
            api.printIfSimpleFormat("This replaces the canary release with version " + replaced + ".");
            document.unifiedDiff(current.path("gray"), file.toString(), text)
                    .lines()
                    .forEach(line -> api.printIfSimpleFormat(replaceControlCharacters(line)));
        }
        if (base != null || replaced == 0) {
            mergeAndPublish(
                    context,
                    new Draft(text, type, base == null ? current.path("version").asLong() : base, replaced, validates),
                    () -> rule);
        } else if (showDiffAndConfirm(
                context,
                document.unifiedDiff(current, file.toString(), text),
                "Replace the canary release of " + document + " for " + DocumentRef.describeCanaryRule(rule) + "?")) {
            // The file may be older than the last publication, so the canary release keeps its base.
            sendCanary(
                    api,
                    "&validate=" + validates + queryParameter("type", type),
                    rule,
                    current.at("/gray/version"),
                    text);
        }
    }

    private void sendCanary(ConfigApi api, String options, JsonNode rule, JsonNode known, String text) {
        String parameters = options
                + rule.path("labels")
                        .valueStream()
                        .map(item -> queryParameter("label", item.asText()))
                        .collect(Collectors.joining())
                + rule.path("addresses")
                        .valueStream()
                        .map(item -> queryParameter("address", item.asText()))
                        .collect(Collectors.joining())
                + (rule.hasNonNull("percent")
                        ? "&percent=" + rule.path("percent").asInt()
                        : "");
        JsonNode result = sendIfVersionUnchanged(api, "PUT", "/gray", parameters, known, text);
        api.printChangeResult(
                result,
                "Version " + result.path("version").asLong() + " of " + document + " is a canary release for "
                        + DocumentRef.describeCanaryRule(rule) + ".");
    }

    /** Returns the rule as it is now, because it may have changed while the editor was open. */
    private JsonNode activeRule(ConfigApi api) {
        ObjectNode canary = (ObjectNode) document.requireCanary(document.fetchCurrent(api));
        return canary.path("percent").asInt() == 0 ? canary.without("percent") : canary;
    }

    /**
     * Opens the document in an editor and publishes the result. The edited file is kept if publishing fails or is
     * declined.
     */
    void edit(CommandContext context, boolean validates, boolean isCanary) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = isCanary ? document.requireCanary(document.fetchCurrent(api)) : readIfPublished(api);
        opensRequest =
                api.isProtected(Objects.requireNonNullElse(document.location.namespace, DocumentId.DEFAULT_NAMESPACE));
        if (opensRequest) {
            context.terminal().warn("Note: the namespace is protected, so your edit becomes a change request.");
        }
        Draft draft = new Draft(
                current.path("content").asText(),
                current.path("type").textValue(),
                current.path("version").asLong(),
                validates);
        if (isCanary) {
            JsonNode merge = merge(api, draft, true);
            draft = merge.path("clean").asBoolean()
                    ? draft
                    : draft.resolved(merge, merge.path("content").asText());
        }
        try {
            // The temporary file is readable only by its owner. It keeps the document's extension for syntax
            // highlighting.
            String name = document.name.replaceAll("[^\\w.-]", "_");
            Path file = Files.createTempFile("kvctl-", "-" + name.substring(Math.max(0, name.length() - 64)));
            Files.writeString(file, draft.text);
            boolean isKept = true;
            try {
                String text = runEditor(context, file, validates);
                if (!isCanary && text.equals(current.path("content").asText())) {
                    api.printIfSimpleFormat("Nothing was changed.");
                    isKept = false;
                    return;
                }
                draft = new Draft(text, draft.type, draft.from, draft.replaces, validates);
                for (JsonNode merge = merge(api, draft, isCanary);
                        !merge.path("clean").asBoolean();
                        merge = merge(api, draft, isCanary)) {
                    Files.writeString(file, merge.path("content").asText());
                    if (confirmation.isConfirmed || !context.terminal().isStderrTty()) {
                        break;
                    }
                    ConfirmationPrompt.confirm(
                            context.terminal(),
                            false,
                            "Conflict: "
                                    + replaceControlCharacters(
                                            merge.path("problem").asText()) + ". Resolve it in the editor?");
                    draft = draft.resolved(merge, runEditor(context, file, validates));
                }
                isKept = !mergeAndPublish(context, draft, isCanary ? () -> activeRule(api) : null);
            } finally {
                if (isKept) {
                    context.terminal().warn("Your text is in " + file);
                } else {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new CommandException(
                    CommandException.FAILED, "cannot use a temporary file: " + FileErrors.describe(e));
        }
    }

    private static String runEditor(CommandContext context, Path file, boolean validates) {
        // Run the editor through the shell, as git does, because VISUAL and EDITOR may contain options.
        if (Subprocess.run(
                        List.of("sh", "-c", context.editorCommand() + " \"$1\"", "sh", file.toString()),
                        Map.of(),
                        ProcessBuilder.Redirect.INHERIT)
                != 0) {
            throw new CommandException(
                    CommandException.FAILED,
                    "nothing was changed: the editor '" + context.editorCommand() + "' failed");
        }
        return DocumentPublisher.readFile(context, file, "", validates);
    }
}
