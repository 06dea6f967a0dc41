package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.QuorumMonitor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ChangeResult;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigClient;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** REST routes to publish, read and watch documents: {@code /config/v1/documents/...}. */
public final class ConfigRoutes {
    private static final String ROOT = "/config/v1";
    private static final String DOCUMENTS = ROOT + "/documents";
    private static final String DOCUMENT = DOCUMENTS + "/{document}";
    private static final String GRAY = DOCUMENT + "/gray";
    private static final String CONTENT_PARAMETERS = " type validate description tags application";

    private final ConfigCenter center;
    private final MemoryBudget memory;
    private final QuorumMonitor quorum;

    /** Thousands of clients request the same content after a change, so it is encoded and compressed once. */
    private volatile @Nullable EncodedContent lastEncoded;

    private record EncodedContent(DocumentVersion version, HttpBody content) {}

    /** Creates the routes for {@code center}. */
    public ConfigRoutes(ConfigCenter center, Replica replica) {
        this.memory = replica.memory();
        this.quorum = replica.staleReads().quorum();
        this.center = center;
    }

    /** Adds the routes. */
    public void addTo(WebRoutes routes) {
        addRead(routes, ROOT + "/events", this::events);
        addRead(routes, DOCUMENTS, this::list);
        addRead(routes, DOCUMENT, this::read);
        addRead(routes, DOCUMENT + "/content", this::readAsJson);
        addChange(routes.forDocuments(), "PUT", DOCUMENT, CONTENT_PARAMETERS + " knownCanary", this::publish);
        addChange(
                routes,
                "DELETE",
                DOCUMENT,
                " knownCanary",
                configRequest -> changeResponse(center.delete(configRequest.edit())));
        addRead(routes, DOCUMENT + "/events", this::events);
        addRead(routes, DOCUMENT + "/history", this::history);
        addRead(routes, DOCUMENT + "/history/{version}", this::version);
        addRead(routes, DOCUMENT + "/diff", this::diff);
        addChange(routes, "POST", DOCUMENT + "/rollback", " to knownCanary", this::rollback);
        addChange(
                routes.forDocuments(),
                "PUT",
                GRAY,
                CONTENT_PARAMETERS + " label address percent base",
                this::releaseGray);
        addChange(
                routes,
                "DELETE",
                GRAY,
                " base",
                configRequest -> changeResponse(center.withdrawGray(configRequest.withBase(configRequest.edit()))));
        addChange(
                routes,
                "POST",
                GRAY + "/promote",
                " base",
                configRequest -> changeResponse(center.promoteGray(configRequest.withBase(configRequest.edit()))));
        routes.add("GET", GRAY + "/promote", EnvironmentRoutes.accepting("namespace group", this::previewPromotion));
        routes.forDocuments()
                .add(
                        "POST",
                        DOCUMENT + "/merge",
                        EnvironmentRoutes.accepting("namespace group type from canary", this::merge));
    }

    private static void addRead(
            WebRoutes routes, String path, Function<ConfigRequest, CompletionStage<WebResponse>> handler) {
        routes.withStaleReads(Duration.ZERO)
                .add("GET", path, ConfigErrors.withErrorMapping(request -> handler.apply(new ConfigRequest(request))));
    }

    private static void addChange(
            WebRoutes routes,
            String method,
            String path,
            String moreParameters,
            Function<ConfigRequest, CompletionStage<WebResponse>> handler) {
        routes.add(method, path, ConfigErrors.withErrorMapping(request -> {
            UnknownInput.checkParameters(request, "namespace group comment known client format" + moreParameters);
            return handler.apply(new ConfigRequest(request));
        }));
    }

    private CompletionStage<WebResponse> publish(ConfigRequest configRequest) {
        return configRequest
                .draft(center)
                .thenCompose(draft -> center.publish(configRequest.publication(), draft)
                        .thenApply(changed -> changeResponse(changed, draft)));
    }

    private CompletionStage<WebResponse> releaseGray(ConfigRequest configRequest) {
        return configRequest
                .draft(center)
                .thenCompose(draft -> center.releaseGray(
                                configRequest.withBase(configRequest.publication()), draft, configRequest.grayRule())
                        .thenApply(changed -> changeResponse(changed, draft)));
    }

    private CompletionStage<WebResponse> previewPromotion(WebRequest request) {
        return center.merger()
                .promotion(request.caller(), new ConfigRequest(request).documentId())
                .thenApply(merged -> RegistryJson.response(ConfigJson.of(merged)));
    }

    private CompletionStage<WebResponse> merge(WebRequest request) {
        ConfigRequest configRequest = new ConfigRequest(request);
        return configRequest
                .uncheckedDraft(center)
                .thenCompose(draft -> {
                    long from = request.query().number("from", -1, 0, Long.MAX_VALUE);
                    if (from < 0) {
                        throw new WebException(
                                400, "missing parameter 'from': add the version that the text started from");
                    }
                    return center.merger()
                            .merge(
                                    request.caller(),
                                    configRequest.documentId(),
                                    from,
                                    draft,
                                    request.query().isEnabled("canary"));
                })
                .thenApply(merged -> RegistryJson.response(ConfigJson.of(merged)));
    }

    private CompletionStage<WebResponse> rollback(ConfigRequest configRequest) {
        long to = configRequest.request().query().number("to", 0, 1, Long.MAX_VALUE);
        if (to == 0) {
            throw new WebException(
                    400,
                    "missing parameter 'to': add the version to restore, for example to=7;"
                            + " GET .../history lists the versions");
        }
        return center.rollback(configRequest.edit(), to).thenApply(result -> {
            ObjectNode json = ConfigJson.of(result.change());
            if (result.wasGray()) {
                json.put("note", "version " + to + " was a canary (gray) release, and is now published to all clients");
            }
            return RegistryJson.response(json)
                    .withHeader("etag", etag(result.change().version()));
        });
    }

    private static CompletionStage<WebResponse> changeResponse(CompletionStage<ChangeResult> change) {
        return change.thenApply(
                changed -> RegistryJson.response(ConfigJson.of(changed)).withHeader("etag", etag(changed.version())));
    }

    /** Reports a charset other than UTF-8, so that the user can notice a wrong detection. */
    private static WebResponse changeResponse(ChangeResult changed, DocumentDraft draft) {
        ObjectNode json = ConfigJson.of(changed);
        if (changed.id().name().matches(".*\\.(?!yml$|yaml$|properties$)(?i:yml|yaml|properties)")) {
            json.put("note", "Spring clients find a document only if its extension is in lower case");
        }
        if (!draft.charset().equals(StandardCharsets.UTF_8)) {
            json.put("charset", draft.charset().name());
        }
        return RegistryJson.response(json).withHeader("etag", etag(changed.version()));
    }

    /** A long poll waits until the client's version differs from the one that it has. */
    private CompletionStage<DocumentSnapshot> awaitVersion(
            ConfigRequest configRequest, ConfigClient client, OptionalLong known) {
        return center.awaitChange(
                configRequest.request().caller(),
                configRequest.documentId(),
                now -> known.orElse(0)
                        != (now.isPublished() ? now.forClient(client).number() : 0),
                client.heapBytes(),
                configRequest.waitTimeout());
    }

    /** Generated clients decode by media type, so they reject a bare YAML document and parse a JSON one. */
    private CompletionStage<WebResponse> readAsJson(ConfigRequest configRequest) {
        ConfigClient client = configRequest.client();
        return awaitVersion(configRequest, client, configRequest.knownVersion("if-none-match"))
                .thenCompose(now -> {
                    DocumentVersion version = now.forClient(client);
                    center.versionTracker().recordRead(now.id(), client, version.number());
                    return CostlyWork.render(memory, version.heapBytes(), () -> {
                        ObjectNode json = ConfigJson.of(now.id()).put("revision", now.revision());
                        json.setAll(ConfigJson.of(version).put("content", version.content()));
                        return RegistryJson.response(json).withHeader("cache-control", "no-cache");
                    });
                });
    }

    private CompletionStage<WebResponse> read(ConfigRequest configRequest) {
        OptionalLong known = configRequest.knownVersion("if-none-match");
        ConfigClient client = configRequest.client();
        return awaitVersion(configRequest, client, known).thenCompose(now -> {
            if (configRequest.wantsJson()) {

                return CostlyWork.render(memory, now.heapBytes(), () -> jsonResponse(now));
            }
            DocumentVersion version = now.forClient(client);
            center.versionTracker().recordRead(now.id(), client, version.number());
            return textResponse(version, known).toFuture();
        });
    }

    private WebResponse textResponse(DocumentVersion version, OptionalLong known) {
        return known.isPresent() && known.getAsLong() == version.number()
                ? WebResponse.empty(304).withHeader("etag", etag(version))
                : textResponse(version);
    }

    private WebResponse textResponse(DocumentVersion version) {
        EncodedContent encoded = lastEncoded;
        if (encoded == null || encoded.version != version) {
            encoded = new EncodedContent(version, HttpBody.of(version.content()));
            lastEncoded = encoded;
        }
        return WebResponse.of(200, version.type().mediaType() + "; charset=utf-8", encoded.content)
                .withHeader("etag", etag(version))
                .withHeader("cache-control", "no-cache");
    }

    private static String etag(DocumentVersion version) {
        return "\"" + version.number() + "\"";
    }

    /** The response for editors: both the current version and the gray release, with content. */
    private static WebResponse jsonResponse(DocumentSnapshot now) {
        Document document = now.requireDocument();
        ObjectNode json = ConfigJson.of(now).put("content", document.current().content());
        document.grayRelease().ifPresent(gray -> json.withObject("/gray").put("content", gray.content()));
        return RegistryJson.response(json).withHeader("etag", etag(document.current()));
    }

    private CompletionStage<WebResponse> version(ConfigRequest configRequest) {
        WebRequest request = configRequest.request();
        String number = request.parameter("version");
        if (!number.matches("\\d{1,18}")) {
            throw new WebException(400, "the version must be an integer, not '" + number + "'");
        }
        return center.version(request.caller(), configRequest.documentId(), Long.parseLong(number))
                .thenApply(version -> configRequest.wantsJson() || !version.hasContent()
                        ? RegistryJson.response(ConfigJson.of(version).put("content", version.content()))
                        : textResponse(version));
    }

    private CompletionStage<WebResponse> history(ConfigRequest configRequest) {
        return center.history(configRequest.request().caller(), configRequest.documentId())
                .thenCompose(versions -> {
                    if (versions.isEmpty()) {
                        throw new WebException(
                                404,
                                "no history found for document "
                                        + configRequest.documentId().name());
                    }
                    return JsonStream.text(ConfigJson.of(configRequest.documentId()))
                            .add("versions", () -> versions, ConfigJson::of)
                            .toResponse(
                                    memory,
                                    versions.stream()
                                            .mapToLong(DocumentVersion::heapBytes)
                                            .sum());
                });
    }

    /** {@code to} defaults to the last publication, and {@code from} to the publication before {@code to}. */
    private CompletionStage<WebResponse> diff(ConfigRequest configRequest) {
        WebRequest request = configRequest.request();
        long from = request.query().number("from", 0, 1, Long.MAX_VALUE);
        long to = request.query().number("to", 0, 1, Long.MAX_VALUE);
        return center.diff(request.caller(), configRequest.documentId(), from, to)
                .thenApply(diff -> WebResponse.of(200, "text/x-diff; charset=utf-8", HttpBody.of(diff)));
    }

    private CompletionStage<WebResponse> list(ConfigRequest configRequest) {
        long asOf = configRequest.request().query().number("revision", 0, 1, Long.MAX_VALUE);
        return new DocumentListSource(center.scan(configRequest.request().caller(), configRequest.scope(), asOf))
                .toResponse();
    }

    /**
     * Streams the changes after {@code Last-Event-ID}, else after {@code ?after}, else from now on. A future revision
     * comes from another store, for example before a restore; the stream then starts from the beginning.
     */
    private CompletionStage<WebResponse> events(ConfigRequest configRequest) {
        WebRequest request = configRequest.request();
        Caller caller = request.caller();
        DocumentScope scope = configRequest.scope();
        long after = request.query().number("after", -1, 0, Long.MAX_VALUE);
        long lastEventId = request.headers().number("last-event-id", after, 0, Long.MAX_VALUE);
        return center.revision(caller, scope)
                .thenCompose(now -> ConfigEventStream.streamAfter(
                        lastEventId < 0 ? now : lastEventId > now ? 0 : lastEventId, center, quorum, caller, scope));
    }
}
