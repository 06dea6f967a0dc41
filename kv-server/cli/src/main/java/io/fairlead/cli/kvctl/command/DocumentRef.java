package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.service.configcenter.TextDiff;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that identify one document, and the read-only operations on that document. */
final class DocumentRef {
    @Parameters(index = "0", paramLabel = "DOCUMENT", description = "The name of the document.")
    String name = "";

    @Mixin
    LocationOptions location = new LocationOptions();

    String requestPath(String suffix) {
        return "/documents/" + AccessApi.encodePathSegment("DOCUMENT", name) + suffix + location.toQueryString();
    }

    @Override
    public String toString() {
        return location.describeWithNamespace(name);
    }

    /** Fetches the document's published version and its canary release, including their content. */
    JsonNode fetchCurrent(ConfigApi api) {
        return api.get(requestPath("") + "&format=json");
    }

    JsonNode fetchVersion(ConfigApi api, long version) {
        return api.get(requestPath("/history/" + version) + "&format=json");
    }

    JsonNode requireCanary(JsonNode document) {
        if (!document.has("gray")) {
            throw new CommandException(CommandException.FAILED, this + " has no canary release");
        }
        return document.path("gray");
    }

    /** Prints the content unchanged, so that it can be redirected to a file. A terminal gets no control characters. */
    void printContent(CommandContext context, @Nullable Long version, boolean isCanary, boolean acceptsStale) {
        if (isCanary && version != null) {
            throw CommandException.badArguments("use either --version or --canary");
        }
        ConfigApi api = new ConfigApi(context);
        JsonNode read = api.get(requestPath(version == null ? "" : "/history/" + version) + "&format=json"
                + (acceptsStale ? "&stale" : ""));
        JsonNode found = isCanary ? requireCanary(read) : read;
        if (!context.options().outputFormat.equals("simple")) {
            api.printer()
                    .printRows(
                            found,
                            List.of(ConfigCommands.printableRow(
                                    found, "version", "type", "time", "user", "comment", "content")),
                            "version",
                            "type",
                            "time",
                            "user",
                            "comment",
                            "content");
        } else if (context.terminal().isStdoutTty()) {
            found.path("content")
                    .asText()
                    .lines()
                    .forEach(line -> context.terminal().println(replaceControlCharacters(line)));
        } else {
            context.terminal().out().writeBytes(found.path("content").asText().getBytes(StandardCharsets.UTF_8));
        }
    }

    void printHistory(ConfigApi api) {
        JsonNode found = api.get(requestPath("/history"));
        api.printer()
                .printRows(
                        found,
                        found.path("versions")
                                .valueStream()
                                .<JsonNode>map(item -> ConfigCommands.printableRow(
                                                item, "version", "time", "user", "address", "comment")
                                        .put(
                                                "action",
                                                item.has("labels")
                                                        ? "canary for " + describeCanaryRule(item)
                                                        : item.path("action").asText()))
                                .toList(),
                        "version",
                        "action",
                        "time",
                        "user",
                        "address",
                        "comment");
    }

    static String describeCanaryRule(JsonNode canary) {
        return replaceControlCharacters(Stream.of(
                        canary.path("labels").valueStream().map(label -> "label " + label.asText()),
                        canary.path("addresses").valueStream().map(JsonNode::asText),
                        Stream.of(canary.path("percent").asInt())
                                .filter(percent -> percent > 0)
                                .map(percent -> percent + "%"))
                .flatMap(Function.identity())
                .collect(Collectors.joining(" or ")));
    }

    /** Compares two versions, or the published version with a file. */
    void printDiff(
            CommandContext context, @Nullable Long from, @Nullable Long to, @Nullable Path file, boolean showsSecrets) {
        if (file != null && to != null) {
            throw CommandException.badArguments("use either --to or --file");
        }
        ConfigApi api = new ConfigApi(context);
        JsonNode before;
        String label;
        String text;
        if (file == null) {
            long newer = to == null ? publicationBefore(api, Long.MAX_VALUE) : to;
            before = fetchVersion(api, from == null ? publicationBefore(api, newer) : from);
            label = name + "\tversion " + newer;
            text = fetchVersion(api, newer).path("content").asText();
        } else {
            before = from == null ? fetchCurrent(api) : fetchVersion(api, from);
            label = file.toString();
            text = DocumentPublisher.readFile(context, file, "", true);
        }
        api.printDiff(
                showsSecrets
                        ? TextDiff.of(labelOf(before), before.path("content").asText(), label, text)
                        : unifiedDiff(before, label, text));
    }

    long publicationBefore(ConfigApi api, long number) {
        return api.get(requestPath("/history"))
                .path("versions")
                .valueStream()
                .filter(item -> item.path("action").asText().equals("published"))
                .mapToLong(item -> item.path("version").asLong())
                .filter(version -> version < number)
                .max()
                .orElseThrow(() ->
                        new CommandException(CommandException.FAILED, this + " has no earlier published version"));
    }

    private String labelOf(JsonNode version) {
        return name + "\tversion " + version.path("version").asLong();
    }

    /** Returns the masked diff from a document version to a text, or an empty string if no line differs. */
    String unifiedDiff(JsonNode version, String textName, String text) {
        return TextDiff.masked(labelOf(version), version.path("content").asText(), textName, text);
    }

    /** Returns the masked diff from the published version to the result of a merge. */
    String mergeDiff(JsonNode merge, String textName) {
        return TextDiff.masked(
                labelOf(merge),
                merge.path("published").asText(),
                textName,
                merge.path("content").asText());
    }
}
