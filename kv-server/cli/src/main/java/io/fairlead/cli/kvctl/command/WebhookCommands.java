package io.fairlead.cli.kvctl.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl webhook} command. */
@Command(name = "webhook", description = "Sends the events of a namespace to a URL or a chat tool.")
public final class WebhookCommands {
    private static final String HOST_SYNTAX = "A name, *.DOMAIN, * or an IP address, with an optional :PORT.";
    private static final String[] COLUMNS = {
        "namespace", "name", "receiver", "format", "events", "state", "pending", "delivered", "dropped", "error"
    };

    private final CommandContext context;

    public WebhookCommands(CommandContext context) {
        this.context = context;
    }

    /** The arguments that identify a webhook. */
    static final class Ref extends NamespaceOptions {
        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the webhook.")
        String name = "";

        @Override
        @Nullable String group() {
            return null;
        }

        String path(String suffix) {
            return "/webhooks/" + AccessApi.encodePathSegment("NAME", name) + suffix + toQueryString();
        }
    }

    /** The options of {@code set}. */
    static final class Fields {
        @Option(names = "--url", paramLabel = "URL", description = "The receiver. Required for a new webhook.")
        @Nullable String url;

        @Option(
                names = "--url-file",
                paramLabel = "FILE",
                description = "A file with the URL, which keeps it out of the shell's history.")
        @Nullable String urlFile;

        @Option(
                names = "--events",
                paramLabel = "EVENT",
                split = ",",
                description =
                        "request, document, service, or single events such as request.waiting and service.down. Default: all.")
        @Nullable List<String> events;

        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description =
                        "json, slack, mattermost, teams, discord, google-chat, dingtalk, feishu or wecom. Default: auto, which uses the URL.")
        @Nullable String format;

        @Option(
                names = "--secret-file",
                paramLabel = "FILE",
                description = "A file with the signing secret (whsec_...). By default, one is generated.")
        @Nullable String secretFile;

        @Option(names = "--rotate-secret", description = "Generate another signing secret, and print it.")
        boolean rotatesSecret;

        @Option(
                names = "--bot-secret-file",
                paramLabel = "FILE",
                description = "A file with the secret of a DingTalk or Feishu bot. '' removes the secret.")
        @Nullable String botSecretFile;

        @Option(
                names = "--ca-file",
                paramLabel = "FILE",
                description = "A PEM file with the receiver's private CA. '' removes the CA.")
        @Nullable String caFile;
    }

    private AccessApi api() {
        return new AccessApi(context, ConfigApi.ROOT);
    }

    @Command(
            description = "Creates a webhook, or changes the given settings of one. The FILE - is standard input.",
            footer = "  kvctl webhook set reviews -n orders --url-file slack.url --events request")
    void set(@Mixin Ref ref, @Mixin Fields fields) {
        if (fields.url != null && fields.urlFile != null) {
            throw CommandException.badArguments("give either --url or --url-file");
        }
        ObjectNode body = Json.MAPPER
                .createObjectNode()
                .put("url", fields.url != null ? fields.url : read(fields.urlFile))
                .put("format", fields.format)
                .put("secret", read(fields.secretFile))
                .put("rotateSecret", fields.rotatesSecret)
                .put("botSecret", read(fields.botSecretFile))
                .put("ca", read(fields.caFile));
        if (fields.events != null) {
            fields.events.forEach(body.putArray("events")::add);
        }
        AccessApi api = api();
        JsonNode result = api.sendWriteRequest(
                "PUT",
                ref.path(""),
                body,
                "run the command again, with --rotate-secret if you need the signing secret");
        api.printSingleResult(
                result,
                "Webhook " + ref.name + " saved: " + result.path("format").asText() + " to "
                        + result.path("receiver").asText()
                        + (result.has("secret")
                                ? "\nSigning secret (shown only once): "
                                        + result.path("secret").asText()
                                : ""));
    }

    private @Nullable String read(@Nullable String file) {
        if (file == null || file.isEmpty()) {
            return file;
        }
        try {
            String text = new String(
                            file.equals("-")
                                    ? context.terminal().in().readAllBytes()
                                    : Files.readAllBytes(Path.of(file)),
                            UTF_8)
                    .replace("\uFEFF", "");
            if (text.isBlank()) {
                throw new CommandException(CommandException.BAD_INPUT, "the file " + file + " is empty");
            }
            return text;
        } catch (IOException e) {
            throw new CommandException(
                    CommandException.BAD_INPUT, "cannot read " + file + ": " + FileErrors.describe(e));
        }
    }

    @Command(
            description = "Shows the webhooks that you administer, and the state of their deliveries.",
            footer = "  kvctl webhook list -w table")
    void list(
            @Option(
                            names = {"-n", "--namespace"},
                            paramLabel = "NAME",
                            description = "The namespace. Default: all.")
                    @Nullable String namespace) {
        AccessApi api = api();
        JsonNode found = api.get("/webhooks?" + ConfigApi.queryParameter("namespace", namespace));
        api.printLines(
                found,
                found.path("webhooks").valueStream().map(WebhookCommands::toRow).toList(),
                WebhookCommands::toLine,
                COLUMNS);
    }

    private static JsonNode toRow(JsonNode webhook) {
        ObjectNode row = ConfigCommands.printableRow(webhook, COLUMNS);
        long seconds = webhook.path("failingSinceMillis").asLong() / 1000;
        return seconds == 0
                ? row
                : row.put(
                        "error",
                        row.path("error").asText() + " (failing since " + Instant.ofEpochSecond(seconds) + ")");
    }

    private static String toLine(JsonNode row) {
        Object[] values = Stream.of(
                        "namespace",
                        "name",
                        "state",
                        "pending",
                        "delivered",
                        "dropped",
                        "format",
                        "receiver",
                        "events",
                        "error")
                .map(field -> row.path(field).asText())
                .toArray();
        return "%s/%s: %s, %s pending, %s delivered, %s dropped\n  %s to %s: %s\n  %s"
                .formatted(values)
                .stripTrailing();
    }

    @Command(
            description = "Sends a test event, and fails unless the receiver acknowledges it.",
            footer = "  kvctl webhook test reviews -n orders")
    void test(@Mixin Ref ref) {
        AccessApi api = api();
        JsonNode result = new HttpApiClient(context.options().clientConfig(context.terminal()))
                .sendWithLongTimeout("POST", ConfigApi.ROOT + ref.path("/test"), new byte[0], false);
        if (!result.path("delivered").asBoolean()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the test event was not delivered: "
                            + ConfigApi.replaceControlCharacters(
                                    result.path("error").asText()));
        }
        api.printSingleResult(result, "The receiver acknowledged the test event.");
    }

    @Command(
            description = "Removes a webhook with its pending events.",
            footer = "  kvctl webhook remove reviews -n orders")
    void remove(@Mixin Ref ref) {
        change("DELETE", ref.path(""), "removed", "Webhook", ref.name);
    }

    @Command(
            description = "Lets webhooks call a host. Only root may.",
            footer = "  kvctl webhook allow hooks.slack.com")
    void allow(@Parameters(paramLabel = "HOST", description = HOST_SYNTAX) String host) {
        change("PUT", hostPath(host), "allowed", "Host", host);
    }

    @Command(
            description = "Removes an entry from the allowed hosts. Only root may.",
            footer = "  kvctl webhook disallow hooks.slack.com")
    void disallow(@Parameters(paramLabel = "HOST", description = HOST_SYNTAX) String host) {
        change("DELETE", hostPath(host), "removed", "Host", host);
    }

    private static String hostPath(String host) {
        if (host.contains("/")) {
            // A pasted URL is a credential, and paths are logged.
            throw CommandException.badArguments(
                    "HOST must not have a scheme, path or prefix length. Use for example hooks.slack.com");
        }
        return "/webhook-hosts/" + AccessApi.encodePathSegment("HOST", host);
    }

    private void change(String method, String path, String result, String kind, String name) {
        AccessApi api = api();
        api.sendWriteRequest(method, path, null);
        api.printSingleResult(Json.MAPPER.createObjectNode().put(result, name), kind + " " + name + " " + result + ".");
    }

    @Command(description = "Lists the hosts that webhooks may call.", footer = "  kvctl webhook hosts")
    void hosts() {
        AccessApi api = api();
        JsonNode hosts = api.get("/webhooks").path("allowedHosts");
        api.printRows(
                Json.MAPPER.createObjectNode().set("allowedHosts", hosts),
                hosts.valueStream()
                        .<JsonNode>map(host -> Json.MAPPER
                                .createObjectNode()
                                .put("host", ConfigApi.replaceControlCharacters(host.asText())))
                        .toList(),
                "host");
    }
}
