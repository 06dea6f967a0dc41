package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;

/**
 * Implements the commands that change one document after showing a diff and a confirmation prompt. Each request is
 * conditional on the version that was shown, so it fails after a concurrent publication.
 */
final class DocumentChange {
    @Mixin
    DocumentRef document = new DocumentRef();

    @Mixin
    ConfigApi.Confirmation confirmation = new ConfigApi.Confirmation();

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
                ConfigApi.ROOT + document.requestPath(suffix) + parameters + "&known="
                        + known.path("version").asLong() + queryParameter("comment", confirmation.comment),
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

    void rollBack(CommandContext context, long version) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = readIfPublished(api);
        String content = document.fetchVersion(api, version).path("content").asText();
        if (showDiffAndConfirm(
                context,
                document.unifiedDiff(current, "version " + version, content),
                "Publish version " + version + " of " + document + " to all clients?")) {
            printNewVersion(context, sendIfVersionUnchanged(api, "POST", "/rollback", "&to=" + version, current, ""));
        }
    }

    void delete(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = document.fetchCurrent(api);
        if (showDiffAndConfirm(context, "", "Delete " + document + "?")) {
            api.printChangeResult(
                    sendIfVersionUnchanged(api, "DELETE", "", "", current, ""),
                    "Deleted " + document + ". Its history is kept.");
        }
    }

    void promoteCanary(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = document.fetchCurrent(api);
        JsonNode canary = document.requireCanary(current);
        if (showDiffAndConfirm(
                context,
                document.unifiedDiff(
                        current, "canary release", canary.path("content").asText()),
                "Publish the canary release of " + document + " to all clients?")) {
            printNewVersion(context, sendIfVersionUnchanged(api, "POST", "/gray/promote", "", canary, ""));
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
                    sendIfVersionUnchanged(api, "DELETE", "/gray", "", canary, ""),
                    "Withdrew the canary release of " + document + ".");
        }
    }

    void startCanary(CommandContext context, Path file, JsonNode rule, boolean validates) {
        ConfigApi api = new ConfigApi(context);
        String text = DocumentPublisher.readFile(context, file, "", validates);
        JsonNode current = document.fetchCurrent(api);
        String clients = DocumentRef.describeCanaryRule(rule);
        String parameters = "&validate=" + validates
                + queryParameter("type", current.path("type").asText())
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
        String question = (current.has("gray") ? "Replace the canary release of " : "Publish ") + document + " for "
                + clients + "?";
        if (showDiffAndConfirm(context, document.unifiedDiff(current, file.toString(), text), question)) {
            JsonNode result = sendIfVersionUnchanged(api, "PUT", "/gray", parameters, current.path("gray"), text);
            api.printChangeResult(
                    result,
                    "Version " + result.path("version").asLong() + " of " + document + " is a canary release for "
                            + clients + ".");
        }
    }

    /**
     * Opens the document in an editor and publishes the result. The edited file is kept if publishing fails or is
     * declined.
     */
    void edit(CommandContext context, boolean validates) {
        ConfigApi api = new ConfigApi(context);
        JsonNode current = readIfPublished(api);
        try {
            // The temporary file is readable only by its owner. It keeps the document's extension for syntax
            // highlighting.
            String name = document.name.replaceAll("[^\\w.-]", "_");
            Path file = Files.createTempFile("kvctl-", "-" + name.substring(Math.max(0, name.length() - 64)));
            Files.writeString(file, current.path("content").asText());
            boolean isKept = true;
            try {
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
                String text = DocumentPublisher.readFile(context, file, "", validates);
                if (text.equals(current.path("content").asText())) {
                    api.printIfSimpleFormat("Nothing was changed.");
                    isKept = false;
                } else if (showDiffAndConfirm(
                        context,
                        document.unifiedDiff(current, "edited", text),
                        "Publish " + document + " to all clients?")) {
                    String type = current.isMissingNode()
                            ? ""
                            : queryParameter("type", current.path("type").asText());
                    printNewVersion(
                            context,
                            sendIfVersionUnchanged(api, "PUT", "", "&validate=" + validates + type, current, text));
                    isKept = false;
                }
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
}
