package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.observability.metrics.WebhookMetrics;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.sso.SsoOption;
import io.fairlead.server.service.webhook.DeliveryStatus;
import io.fairlead.server.service.webhook.EventType;
import io.fairlead.server.service.webhook.Webhook;
import io.fairlead.server.service.webhook.WebhookEdit;
import io.fairlead.server.service.webhook.WebhookId;
import io.fairlead.server.service.webhook.Webhooks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** REST routes for webhooks and their allowed hosts: {@code /config/v1/webhooks} and {@code /config/v1/webhook-hosts}. */
final class WebhookRoutes {
    static final Option CONSOLE_URL = Option.of(
            "webhook-console-url",
            ValueType.TEXT,
            "",
            "Console URL for the links in webhook events, such as https://fairlead.example.com/ui/. By default, --oidc-redirect-url or the leader's advertised client URL.");

    private static final String ALL = "/config/v1/webhooks";
    private static final String ONE = ALL + "/{webhook}";
    private static final String HOST = "/config/v1/webhook-hosts/{host}";
    private static final List<String> FIELDS =
            List.of("url", "format", "events", "secret", "rotateSecret", "botSecret", "ca", "known");

    private final Replica replica;
    private final Webhooks webhooks;

    WebhookRoutes(AdapterContext context) {
        replica = context.replica();
        webhooks = new Webhooks(
                replica,
                context.registry(),
                context.jobs(),
                context.outbound(),
                () -> consoleUrl(context),
                context.clock());
        WebhookMetrics.register(context.metrics(), webhooks.dispatcher());
    }

    static void validate(OptionValues values, List<String> problems) {
        if (!values.text(CONSOLE_URL).matches("(https?://[^\\s?#@]+/ui/)?")) {
            problems.add("--" + CONSOLE_URL.label() + " must be an http or https URL that ends with /ui/");
        }
    }

    private static String consoleUrl(AdapterContext context) {
        return Stream.of(context.options().text(CONSOLE_URL), context.options().text(SsoOption.REDIRECT_URL))
                .filter(url -> !url.isEmpty())
                .findFirst()
                .orElseGet(() -> context.peers().members().stream()
                                .sorted(Comparator.comparing(member ->
                                        member.getID() != context.replica().memberId()))
                                .flatMap(member -> member.getClientURLsList().stream())
                                .filter(url -> url.startsWith("http"))
                                .findFirst()
                                .orElse("")
                        + "/ui/");
    }

    void addTo(WebRoutes routes) {
        routes.add("GET", ALL, ConfigErrors.withErrorMapping(this::list));
        routes.add(
                "PUT",
                ONE,
                forAdministrator(
                        (request, id) -> new RequestBodies(replica).parse(request, body -> set(request, id, body))));
        routes.add("DELETE", ONE, forAdministrator((request, id) -> noContent(webhooks.remove(request.caller(), id))));
        routes.add(
                "POST",
                ONE + "/test",
                forAdministrator((request, id) -> webhooks.test(request.caller(), id)
                        .thenApply(error -> RegistryJson.response(RegistryJson.object()
                                .put("delivered", error.isEmpty())
                                .put("error", error)))));
        routes.add("PUT", HOST, forRoot(webhooks::allow));
        routes.add("DELETE", HOST, forRoot(webhooks::disallow));
    }

    private WebHandler forAdministrator(BiFunction<WebRequest, WebhookId, CompletionStage<WebResponse>> handler) {
        return ConfigErrors.withErrorMapping(request -> {
            String namespace = request.query()
                    .find("namespace")
                    .filter(name -> !name.isEmpty())
                    .orElse(DocumentId.DEFAULT_NAMESPACE);
            return replica.require(request.caller(), Webhooks.administering(namespace))
                    .thenCompose(allowed -> {
                        UnknownInput.checkParameters(request, "namespace");
                        return handler.apply(request, new WebhookId(namespace, request.parameter("webhook")));
                    });
        });
    }

    private WebHandler forRoot(BiFunction<Caller, String, CompletionStage<?>> change) {
        return ConfigErrors.withErrorMapping(request -> replica.require(request.caller(), Need.ROOT)
                .thenCompose(allowed -> {
                    UnknownInput.checkParameters(request, "");
                    return noContent(change.apply(request.caller(), request.parameter("host")));
                }));
    }

    private static CompletionStage<WebResponse> noContent(CompletionStage<?> done) {
        return done.thenApply(any -> WebResponse.empty(204));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        return webhooks.list(request.caller(), request.query().find("namespace").orElse(""))
                .thenApply(found -> JsonStream.text(RegistryJson.object())
                        .add("webhooks", found::webhooks, WebhookRoutes::toJson)
                        .add("allowedHosts", found::hosts, TextNode::valueOf)
                        .toResponse());
    }

    private CompletionStage<WebResponse> set(WebRequest request, WebhookId id, ObjectNode body) {
        RegistryJson.rejectUnknownFields(body, FIELDS);
        WebhookEdit edit = new WebhookEdit(
                text(body, "url"),
                text(body, "format"),
                field(body, "events", JsonNode::isArray, "an array")
                        .map(names -> names.valueStream()
                                .flatMap(name -> EventType.matching(name.asText()).stream())
                                .toList())
                        .orElse(null),
                text(body, "secret"),
                field(body, "rotateSecret", JsonNode::isBoolean, "true or false")
                        .map(JsonNode::asBoolean)
                        .orElse(false),
                text(body, "botSecret"),
                text(body, "ca"),
                field(body, "known", JsonNode::isIntegralNumber, "a whole number").stream()
                        .mapToLong(JsonNode::asLong)
                        .findFirst());
        return webhooks.set(request.caller(), id, edit).thenApply(saved -> {
            ObjectNode json = toJson(saved.view());
            if (saved.hasGeneratedSecret()) {
                json.put("secret", saved.view().hook().secret());
            }
            return WebResponse.json(saved.isNew() ? 201 : 200, json + "\n").withHeader("cache-control", "no-store");
        });
    }

    private static @Nullable String text(ObjectNode body, String name) {
        return field(body, name, JsonNode::isTextual, "a string")
                .map(value -> value.asText().strip())
                .orElse(null);
    }

    private static Optional<JsonNode> field(
            ObjectNode body, String name, Predicate<JsonNode> isValid, String expected) {
        if (body.hasNonNull(name) && !isValid.test(body.path(name))) {
            throw ConfigException.invalid("'" + name + "' must be " + expected);
        }
        return Optional.of(body.path(name)).filter(isValid);
    }

    private static ObjectNode toJson(Webhooks.View view) {
        Webhook hook = view.hook();
        DeliveryStatus status = view.status();
        boolean isBlocked = !view.refusal().isEmpty();
        ObjectNode json = RegistryJson.object()
                .put("namespace", hook.id().namespace())
                .put("name", hook.id().name())
                .put("receiver", hook.origin())
                .put("format", hook.format().label());
        ArrayNode events = json.putArray("events");
        hook.events().keySet().stream().sorted().forEach(type -> events.add(type.label()));
        return json.put("hasCa", !hook.ca().isEmpty())
                .put("hasBotSecret", !hook.botSecret().isEmpty())
                .put("updatedBy", hook.updatedBy())
                .put("revision", view.revision())
                .put(
                        "state",
                        isBlocked
                                ? "blocked"
                                : !status.error().isEmpty() ? "failing" : status.delivered() == 0 ? "new" : "ok")
                .put("error", isBlocked ? view.refusal() : status.error())
                .put("pending", view.pending())
                .put("delivered", status.delivered())
                .put("dropped", status.dropped())
                .put("lastDeliveryMillis", status.lastDeliveryMillis())
                .put("failingSinceMillis", status.failingSinceMillis());
    }
}
