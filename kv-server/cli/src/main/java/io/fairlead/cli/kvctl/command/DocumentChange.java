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

    private boolean confirm(CommandContext context, String diff, String question) {
        ConfigApi api = new ConfigApi(context);
        diff.lines().forEach(line -> api.printIfSimpleFormat(replaceControlCharacters(line)));
        if (confirmation.isDryRun) {
            api.printIfSimpleFormat("Nothing was changed (dry run).");
            return false;
        }
        ConfirmationPrompt.confirm(context.terminal(), confirmation.isConfirmed, question);
        return true;
    }

    private JsonNode send(ConfigApi api, String method, String suffix, String parameters, JsonNode known, String body) {
        return api.apply(
                method,
                ConfigApi.ROOT + document.path(suffix) + parameters + "&known="
                        + known.path("version").asLong() + queryParameter("comment", confirmation.comment),
                body.getBytes(StandardCharsets.UTF_8));
    }

    private void reportVersion(CommandContext context, JsonNode result) {
        new ConfigApi(context)
                .reportChange(
                        result,
                        document + " is at version " + result.path("version").asLong() + ".");
    }

    private JsonNode readIfPublished(ConfigApi api) {
        try {
            return document.read(api);
        } catch (CallException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return MissingNode.getInstance();
        }
    }

    void rollBack(CommandContext context, long version) {
        ConfigApi api = new ConfigApi(context);
        JsonNode now = readIfPublished(api);
        String content = document.readVersion(api, version).path("content").asText();
        if (confirm(
                context,
                document.diff(now, "version " + version, content),
                "Publish version " + version + " of " + document + " to all clients?")) {
            reportVersion(context, send(api, "POST", "/rollback", "&to=" + version, now, ""));
        }
    }

    void delete(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode now = document.read(api);
        if (confirm(context, "", "Delete " + document + "?")) {
            api.reportChange(send(api, "DELETE", "", "", now, ""), "Deleted " + document + ". Its history is kept.");
        }
    }

    void promote(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode now = document.read(api);
        JsonNode canary = document.requireCanary(now);
        if (confirm(
                context,
                document.diff(now, "canary release", canary.path("content").asText()),
                "Publish the canary release of " + document + " to all clients?")) {
            reportVersion(context, send(api, "POST", "/gray/promote", "", canary, ""));
        }
    }

    void withdraw(CommandContext context) {
        ConfigApi api = new ConfigApi(context);
        JsonNode canary = document.requireCanary(document.read(api));
        if (confirm(
                context,
                "",
                "Withdraw the canary release of " + document + " for " + DocumentRef.describeCanaryRule(canary)
                        + "?")) {
            api.reportChange(
                    send(api, "DELETE", "/gray", "", canary, ""), "Withdrew the canary release of " + document + ".");
        }
    }

    void startCanary(CommandContext context, Path file, JsonNode rule, boolean validates) {
        ConfigApi api = new ConfigApi(context);
        String text = DocumentPublisher.readFile(context, file, "", validates);
        JsonNode now = document.read(api);
        String clients = DocumentRef.describeCanaryRule(rule);
        String parameters = "&validate=" + validates
                + queryParameter("type", now.path("type").asText())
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
        String question =
                (now.has("gray") ? "Replace the canary release of " : "Publish ") + document + " for " + clients + "?";
        if (confirm(context, document.diff(now, file.toString(), text), question)) {
            JsonNode result = send(api, "PUT", "/gray", parameters, now.path("gray"), text);
            api.reportChange(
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
        JsonNode now = readIfPublished(api);
        try {
            // The temporary file is readable only by its owner. It keeps the document's extension for syntax
            // highlighting.
            String name = document.name.replaceAll("[^\\w.-]", "_");
            Path file = Files.createTempFile("kvctl-", "-" + name.substring(Math.max(0, name.length() - 64)));
            Files.writeString(file, now.path("content").asText());
            boolean isKept = true;
            try {
                // Run the editor through the shell, as git does, because VISUAL and EDITOR may contain options.
                if (Subprocess.run(
                                List.of("sh", "-c", context.editor() + " \"$1\"", "sh", file.toString()),
                                Map.of(),
                                ProcessBuilder.Redirect.INHERIT)
                        != 0) {
                    throw new CommandException(
                            CommandException.FAILED,
                            "nothing was changed: the editor '" + context.editor() + "' failed");
                }
                String text = DocumentPublisher.readFile(context, file, "", validates);
                if (text.equals(now.path("content").asText())) {
                    api.printIfSimpleFormat("Nothing was changed.");
                    isKept = false;
                } else if (confirm(
                        context, document.diff(now, "edited", text), "Publish " + document + " to all clients?")) {
                    String type = now.isMissingNode()
                            ? ""
                            : queryParameter("type", now.path("type").asText());
                    reportVersion(context, send(api, "PUT", "", "&validate=" + validates + type, now, text));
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
