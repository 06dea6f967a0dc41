package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.server.common.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A client for the configuration API below {@code /config/v1}, which can preview changes before it applies them. */
final class ConfigApi {
    static final String ROOT = "/config/v1";

    private final CommandContext context;
    private final AccessApi printer;
    private final HttpApiClient http;

    /** The options of a change that is previewed first. */
    static final class Confirmation {
        @Option(names = "--dry-run", description = "Show the changes without applying them.")
        boolean isDryRun;

        @Option(
                names = "--yes",
                description = "Skip the confirmation prompt. Required when standard error is not a terminal.")
        boolean isConfirmed;

        @Option(names = "--comment", paramLabel = "TEXT", description = "The reason, which is stored in the history.")
        @Nullable String comment;
    }

    ConfigApi(CommandContext context) {
        this.context = context;
        this.printer = new AccessApi(context, ROOT);
        this.http = new HttpApiClient(context.options().clientConfig(context.terminal()));
    }

    AccessApi printer() {
        return printer;
    }

    /** Returns {@code &name=value}, or nothing if the value is null. */
    static String queryParameter(String name, @Nullable String value) {
        return value == null ? "" : "&" + name + "=" + HttpApiClient.urlEncode(value);
    }

    /** Replaces control characters, so that names and content written by other users cannot manipulate the terminal. */
    static String replaceControlCharacters(String text) {
        return text.replaceAll("[\\p{Cc}&&[^\\t]]", "?");
    }

    static String formatDocumentName(JsonNode document) {
        return replaceControlCharacters(document.path("group").asText() + "/"
                + document.path("document").asText());
    }

    static String formatDocumentCount(long count) {
        return count + (count == 1 ? " document" : " documents");
    }

    JsonNode get(String path) {
        JsonNode response = http.sendWithLongTimeout("GET", ROOT + path, new byte[0], true);
        http.staleSeconds()
                .ifPresent(age -> context.terminal()
                        .warn("Note: no quorum is reachable from this member; changes of the last " + age
                                + " s may be missing"));
        return response;
    }

    /** Sends a PUT request with retries, which are safe because publishing the same content again changes nothing. */
    JsonNode put(String path, byte[] body) {
        return http.sendWithLongTimeout("PUT", ROOT + path, body, true);
    }

    /** Sends a POST request that changes nothing, with retries. */
    JsonNode preview(String path, String text) {
        return http.sendWithLongTimeout("POST", ROOT + path, text.getBytes(StandardCharsets.UTF_8), true);
    }

    /** Returns the preview of an import or clone again, with the changes for a change request. */
    JsonNode previewWithChanges(String request, byte[] body) {
        return http.sendWithLongTimeout("POST", request + "&changes=true", body, true);
    }

    /** Returns the protection of a namespace; nothing if the member is too old to know it. */
    private JsonNode protection(String namespace) {
        try {
            return get("/protection?" + queryParameter("namespace", namespace));
        } catch (CallException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
            return Json.MAPPER.missingNode();
        }
    }

    boolean isProtected(String namespace) {
        return protection(namespace).path("protected").asBoolean();
    }

    /** Prints what weakens the protection of a namespace. The server tells only its administrators. */
    void warnAboutProtection(String namespace) {
        protection(namespace)
                .path("warnings")
                .forEach(warning -> context.terminal().warn("Warning: " + replaceControlCharacters(warning.asText())));
    }

    String getText(String path) {
        return http.download(ROOT + path, null);
    }

    void download(String path, Path file) {
        http.download(ROOT + path, file);
    }

    /**
     * Previews a change, asks for confirmation, and applies it if the preview is still valid. If target documents
     * have changed, it previews a merge and asks again. Machine-readable formats print only the last response.
     *
     * @param path the request path, which must already have a query string
     * @param print prints a response
     * @param promptFor returns the prompt for a preview, or an empty string if there is nothing to do
     * @return the response to the change, or empty if none was made
     */
    Optional<JsonNode> previewAndApply(
            String method,
            String path,
            byte[] body,
            Confirmation options,
            Consumer<JsonNode> print,
            Function<JsonNode, String> promptFor) {
        return previewAndApply(
                method,
                path,
                body,
                options,
                print,
                promptFor,
                request -> sendChangeWithoutRetry(method, request + "&apply", body));
    }

    /** Like the other method, but {@code apply} makes the change, given the path of the confirmed preview. */
    Optional<JsonNode> previewAndApply(
            String method,
            String path,
            byte[] body,
            Confirmation options,
            Consumer<JsonNode> print,
            Function<JsonNode, String> promptFor,
            Function<String, JsonNode> apply) {
        String request = ROOT + path + queryParameter("comment", options.comment);
        JsonNode preview = http.sendWithLongTimeout(method, request, body, true);
        boolean isSimpleFormat = context.options().outputFormat.equals("simple");
        boolean isShown = isSimpleFormat || !options.isConfirmed || options.isDryRun;
        JsonNode last = preview;
        Map<String, Long> firstVersions = targetVersions(preview);
        String bases = "";
        try {
            while (true) {
                if (isShown) {
                    print.accept(last);
                }
                String prompt = promptFor.apply(last);
                if (options.isDryRun || prompt.isEmpty()) {
                    printIfSimpleFormat("Nothing was changed" + (options.isDryRun ? " (dry run)." : "."));
                    return Optional.empty();
                }
                ConfirmationPrompt.confirm(context.terminal(), options.isConfirmed, prompt);
                try {
                    last = apply.apply(
                            request + bases + "&plan=" + last.path("plan").asText());
                    return Optional.of(last);
                } catch (CommandException e) {
                    // After other conflicts, some batches may have been written.
                    if (firstVersions.isEmpty()
                            || !String.valueOf(e.getMessage()).contains("since the preview")) {
                        throw e;
                    }
                    Map<String, Long> now = targetVersions(http.sendWithLongTimeout(method, request, body, true));
                    if (now.equals(targetVersions(last)) || !now.keySet().equals(firstVersions.keySet())) {
                        throw e;
                    }
                    context.terminal().warn("Note: the target has changed since the preview; merging");
                    Map<String, Long> seen;
                    do { // Another document may change between the two previews.
                        seen = now;
                        bases = baseParameters(firstVersions, seen);
                        last = http.sendWithLongTimeout(method, request + bases, body, true);
                        now = targetVersions(last);
                    } while (!now.equals(seen));
                }
            }
        } finally {
            if (!isShown) {
                print.accept(last);
            }
        }
    }

    private static Map<String, Long> targetVersions(JsonNode preview) {
        Map<String, Long> versions = new HashMap<>();
        for (JsonNode one : preview.path("documents")) {
            if (one.has("targetVersion")) {
                versions.put(
                        one.path("group").asText() + "/" + one.path("document").asText(),
                        one.path("targetVersion").asLong());
            }
        }
        return versions;
    }

    /** Names only the changed documents, because the length of a URL is limited. */
    private static String baseParameters(Map<String, Long> first, Map<String, Long> now) {
        return first.entrySet().stream()
                .filter(one -> !one.getValue().equals(now.get(one.getKey())))
                .map(one -> queryParameter("targetBase", one.getKey() + "@" + one.getValue()))
                .collect(Collectors.joining());
    }

    /** Sends a conditional change without retrying, because a retry of an applied change would fail its condition. */
    JsonNode sendChangeWithoutRetry(String method, String request, byte[] body) {
        try {
            return http.sendWithLongTimeout(method, request, body, false);
        } catch (CallException e) {
            if (!http.hasUnknownOutcome()) {
                throw e;
            }
            throw new CommandException(
                    e.exitCode(),
                    e.getMessage() + "\n  some or all changes may have been applied: run the command again to see"
                            + " and apply the rest");
        }
    }

    /** Reports the result of a change, with the server's remarks, such as on a canary release that stays active. */
    void printChangeResult(JsonNode result, String line) {
        printer.printSingleResult(result, line);
        Stream.of("warning", "note")
                .filter(result::has)
                .forEach(field ->
                        context.terminal().warn("Note: " + result.path(field).asText()));
    }

    void printDiff(String diff) {
        printer.printSingleResult(
                Json.MAPPER.createObjectNode().put("diff", diff),
                diff.isEmpty()
                        ? "No lines differ."
                        : diff.lines().map(ConfigApi::replaceControlCharacters).collect(Collectors.joining("\n")));
    }

    /** Prints a line in the simple format only. */
    void printIfSimpleFormat(String line) {
        if (context.options().outputFormat.equals("simple")) {
            context.terminal().println(line);
        }
    }
}
