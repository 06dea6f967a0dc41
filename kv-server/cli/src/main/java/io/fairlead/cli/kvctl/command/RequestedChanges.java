package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.ErrorHints;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.DocumentId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the changes of a change request. */
final class RequestedChanges {
    @Option(names = "--name", paramLabel = "NAME", description = "The name of the document. Default: that of the file.")
    @Nullable String name;

    @Option(
            names = "--base",
            paramLabel = "N",
            description = "The version that the change is based on; 0 for a new document.")
    @Nullable Long base;

    @Option(names = "--delete", paramLabel = "DOCUMENT", description = "Delete this document. May be repeated.")
    List<String> deletions = new ArrayList<>();

    @Option(
            names = "--promote",
            paramLabel = "DOCUMENT",
            description = "Promote the canary release of this document. May be repeated.")
    List<String> promotions = new ArrayList<>();

    @Option(
            names = "--label",
            split = ",",
            paramLabel = "LABEL",
            description = "Make the files a canary release for clients with this label.")
    List<String> labels = new ArrayList<>();

    @Option(
            names = "--address",
            split = ",",
            paramLabel = "CIDR",
            description = "Make the files a canary release for this IP address or range.")
    List<String> addresses = new ArrayList<>();

    @Option(
            names = "--percent",
            paramLabel = "N",
            description = "Make the files a canary release for this percentage of clients.")
    @Nullable Integer percent;

    @Option(names = "--comment", paramLabel = "TEXT", description = "The reason, for the reviewer and the history.")
    @Nullable String comment;

    @Option(
            names = "--charset",
            paramLabel = "NAME",
            description = "The charset of the files, such as GBK. By default it is detected.")
    String charset = "";

    @Option(names = "--no-validate", description = "Skip the syntax check.")
    boolean skipsValidation;

    /** Returns the changes in the form of the API. Those of files have an action only if they are canary releases. */
    List<ObjectNode> read(CommandContext context, @Nullable List<Path> givenFiles, @Nullable String group) {
        List<Path> files = Objects.requireNonNullElse(givenFiles, List.of());
        boolean isCanary = !labels.isEmpty() || !addresses.isEmpty() || percent != null;
        require(name == null || files.size() == 1, "--name needs exactly one FILE");
        require(!isCanary || !files.isEmpty(), "--label, --address and --percent need a FILE");
        List<ObjectNode> changes = new ArrayList<>();
        for (Path file : files) {
            ObjectNode change = change(group, name == null ? String.valueOf(file.getFileName()) : name)
                    .put("content", DocumentPublisher.readFile(context, file, charset, !skipsValidation));
            if (isCanary) {
                ObjectNode rule =
                        change.put("action", "canary").putObject("rule").put("percent", percent == null ? 0 : percent);
                labels.forEach(rule.putArray("labels")::add);
                addresses.forEach(rule.putArray("addresses")::add);
            }
            changes.add(change);
        }
        deletions.forEach(document -> changes.add(change(group, document).put("action", "delete")));
        promotions.forEach(document -> changes.add(change(group, document).put("action", "promote")));
        if (base != null) {
            require(changes.size() == 1, "--base needs exactly one document");
            changes.get(0).put("base", base);
        }
        return changes;
    }

    /**
     * Returns the changes of a request without the dropped documents, and with new changes. Unless it states a base, a change
     * keeps that of the one that it replaces. A new text keeps the other fields too.
     */
    static List<ObjectNode> addTo(
            JsonNode request, List<ObjectNode> changes, @Nullable String group, List<String> dropped) {
        Map<List<JsonNode>, ObjectNode> all = new LinkedHashMap<>();
        for (JsonNode old : request.path("changes")) {
            ObjectNode copy = old.deepCopy();
            copy.retain(
                    "group",
                    "name",
                    "base",
                    "action",
                    "canary",
                    "content",
                    "type",
                    "rule",
                    "description",
                    "tags",
                    "application");
            all.put(keyOf(old), isDeletion(copy) ? copy.remove(List.of("content", "type")) : copy);
        }
        for (String document : dropped) {
            require(
                    all.remove(keyOf(change(group, document))) != null,
                    "--drop: the request has no document " + document + " in this group");
        }
        require(!all.isEmpty() || !changes.isEmpty(), "no change would be left: use 'kvctl config request close'");
        for (ObjectNode change : changes) {
            ObjectNode replaced = all.get(keyOf(change));
            if (replaced != null && change.has("base")) {
                replaced.remove("canary"); // The author has seen the present state of the document.
            } else if (replaced != null) {
                requireCurrent(request, change);
            }
            all.merge(
                    keyOf(change),
                    change,
                    (old, now) -> (isDeletion(old) || now.has("action") ? old.retain("base") : old).setAll(now));
        }
        return List.copyOf(all.values());
    }

    private static void requireCurrent(JsonNode request, JsonNode change) {
        if (request.path("changes")
                .valueStream()
                .anyMatch(old ->
                        keyOf(old).equals(keyOf(change)) && old.path("stale").asBoolean())) {
            throw new CommandException(
                    CommandException.FAILED,
                    "version conflict: " + change.path("name").asText()
                            + " has changed since the request was written\n  " + ErrorHints.RESOLVE_CONFLICT);
        }
    }

    private static List<JsonNode> keyOf(JsonNode change) {
        return List.of(change.path("group"), change.path("name"));
    }

    private static boolean isDeletion(JsonNode change) {
        return change.path("action").asText().equals("delete");
    }

    private static ObjectNode change(@Nullable String group, String document) {
        return Json.MAPPER
                .createObjectNode()
                .put("group", Objects.requireNonNullElse(group, DocumentId.DEFAULT_GROUP))
                .put("name", document);
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw CommandException.badArguments(message);
        }
    }
}
