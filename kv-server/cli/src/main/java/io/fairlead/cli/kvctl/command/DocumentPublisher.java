package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.SourceFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Declares the options of {@code kvctl config put}, and runs it. */
final class DocumentPublisher {
    @Parameters(paramLabel = "FILE", description = "The file to publish.")
    Path file = Path.of("");

    @Option(names = "--name", paramLabel = "NAME", description = "The name of the document. Default: that of the file.")
    @Nullable String name;

    @Mixin
    LocationOptions location = new LocationOptions();

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "yaml, json, properties, toml or text. Default: by the extension of the name.")
    @Nullable String type;

    @Option(names = "--comment", paramLabel = "TEXT", description = "The reason, which is stored in the history.")
    @Nullable String comment;

    @Option(
            names = "--charset",
            paramLabel = "NAME",
            description = "The charset of the file, such as GBK or ISO-8859-1. By default it is detected.")
    String charset = "";

    @Option(names = "--no-validate", description = "Skip the syntax check.")
    boolean skipsValidation;

    @Option(
            names = "--base",
            paramLabel = "N",
            description =
                    "The version that the file started from. Later changes are merged into it; a conflict changes nothing.")
    @Nullable Long base;

    /** Reads a file in any charset; {@code charset} is empty to detect it. */
    static String readFile(CommandContext context, Path file, String charset, boolean validates) {
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw CommandException.badArguments("not a file: " + file);
        }
        try {
            return new SourceFile(file, charset, validates, context.terminal()::warn).readText();
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        }
    }

    void run(CommandContext context) {
        String text = readFile(context, file, charset, !skipsValidation);
        ConfigApi api = new ConfigApi(context);
        String document = name == null ? String.valueOf(file.getFileName()) : name;
        if (base != null) {
            DocumentChange change = new DocumentChange();
            change.document.name = document;
            change.document.location = location;
            change.confirmation.isConfirmed = true;
            change.confirmation.comment = comment;
            change.mergeAndPublish(context, new DocumentChange.Draft(text, type, base, !skipsValidation), null);
            return;
        }
        JsonNode published = api.put(
                "/documents/" + HttpApiClient.urlEncode(document)
                        + location.toQueryString() + "&validate=" + !skipsValidation + queryParameter("type", type)
                        + queryParameter("comment", comment),
                text.getBytes(StandardCharsets.UTF_8));
        api.printChangeResult(
                published,
                location.describeWithNamespace(document) + " is at version "
                        + published.path("version").asLong() + ".");
    }
}
