package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for configuration. */
record NacosConfigRoutes(Replica replica, NacosConfigService documents, NacosTransferRoutes transfers) {
    private static final String NOT_FOUND_MESSAGE = "config data not exist";

    void addTo(NacosHttpApi api) {
        String configs = "/v1/cs/configs";
        api.add("GET", configs, this::get)
                .addResultRoutes("POST", this::post, configs)
                .addResultRoutes("POST", this::publish, "/v2/cs/config")
                .add("GET", "/v2/cs/config/searchDetail", this::search)
                .addResultRoutes("DELETE", this::remove, configs, "/v2/cs/config")
                .addResultRoutes(
                        "GET", request -> readOrThrow(request).thenApply(DocumentVersion::content), "/v2/cs/config")
                .add("GET", "/v3/client/cs/config", this::getWrapped)
                .addResultRoutes(
                        "GET",
                        request -> request.param("nid").isEmpty() ? history(request) : version(request),
                        "/v1/cs/history",
                        "/v2/cs/history",
                        "/v2/cs/history/list")
                .addResultRoutes("GET", this::previous, "/v1/cs/history/previous", "/v2/cs/history/previous");
    }

    private CompletionStage<Optional<DocumentVersion>> read(NacosHttpRequest request) {
        return documents.read(
                request.reader(), request.documentId(), !request.param("tag").isEmpty());
    }

    private CompletionStage<DocumentVersion> readOrThrow(NacosHttpRequest request) {
        return read(request)
                .thenApply(found -> found.orElseThrow(() -> new WebException(404, NOT_FOUND_MESSAGE + "\n")));
    }

    private CompletionStage<?> post(NacosHttpRequest request) {
        if (request.booleanParam("import")) {
            return transfers.importUpload(request);
        }
        return request.booleanParam("clone") ? transfers.copy(request) : publish(request);
    }

    private CompletionStage<WebResponse> search(NacosHttpRequest request) {
        return new ConfigSearch(replica, documents.center()).search(request);
    }

    private CompletionStage<WebResponse> get(NacosHttpRequest request) {
        if (request.booleanParam("export") || request.booleanParam("exportV2")) {
            return transfers.export(request);
        }
        if (!request.param("search").isEmpty()) {
            return search(request);
        }
        if (request.booleanParam("beta")) {
            return documents
                    .readGray(request.caller(), request.documentId())
                    .thenApply(gray -> NacosHttpApi.jsonResponse(NacosHttpApi.envelope(
                            200,
                            "query beta ok",
                            gray.filter(NacosConfigRoutes::isBeta)
                                    .map(version -> toJson(request.documentId(), version))
                                    .orElse(null))));
        }
        return readOrThrow(request)
                .thenApply(version -> request.param("show").equals("all")
                        ? NacosHttpApi.jsonResponse(toDocumentJson(request.documentId(), version))
                        : contentResponse(request.reader(), version));
    }

    private static boolean isBeta(DocumentVersion version) {
        return version.rule() != null && !version.rule().addresses().isEmpty();
    }

    private static WebResponse contentResponse(NacosConfigClient reader, DocumentVersion version) {
        WebResponse response = WebResponse.of(200, "text/plain;charset=UTF-8", HttpBody.of(version.content()))
                .withHeader("Content-MD5", version.md5())
                .withHeader("Config-Type", version.declaredType())
                .withHeader("Cache-Control", "no-cache,no-store")
                .withHeader(
                        "Last-Modified",
                        DateTimeFormatter.RFC_1123_DATE_TIME.format(
                                Instant.ofEpochMilli(version.time()).atOffset(ZoneOffset.UTC)));
        if (reader.hasTagOf(version)) {
            return response.withHeader("tag", URLEncoder.encode(reader.tag(), UTF_8));
        }
        return reader.isBeta(version) ? response.withHeader("isBeta", "true") : response;
    }

    private CompletionStage<WebResponse> getWrapped(NacosHttpRequest request) {
        return read(request)
                .thenApply(found -> NacosHttpApi.jsonResponse(found.map(version -> NacosHttpApi.envelope(
                                0,
                                "success",
                                ConfigRpcHandler.queryResponse(request.reader(), version)
                                        .json()))
                        .orElseGet(() -> NacosHttpApi.envelope(20004, NOT_FOUND_MESSAGE, null))));
    }

    private CompletionStage<Boolean> publish(NacosHttpRequest request) {
        NacosConfigService.rejectUnsupported(request::param);
        // Clients send this header only for a beta release, whereas some always send the parameters.
        if (request.headers().get("betaIps") != null
                && request.longHeader("betaIps").isBlank()) {
            throw new IllegalArgumentException("the header betaIps is empty; leave it out to publish to all clients");
        }
        NacosConfigService.Publication publication = new NacosConfigService.Publication(
                requireNonNullElse(request.form().get("content"), ""),
                request.param("type"),
                request.header("casMd5"),
                request.longHeader("betaIps"),
                request.param("tag"),
                NacosConfigService.details(request.form()::get));
        return documents
                .publish(request.caller(), request.documentId(), publication)
                .thenApply(any -> true);
    }

    private CompletionStage<?> remove(NacosHttpRequest request) {
        if (request.param("delType").equals("ids")) {
            return transfers.removeByIds(request);
        }
        if (request.booleanParam("beta")) {
            return documents
                    .withdrawGray(request.caller(), request.documentId(), NacosConfigRoutes::isBeta)
                    .thenApply(any -> NacosHttpApi.envelope(200, "stop beta ok", true));
        }
        return documents
                .remove(request.caller(), request.documentId(), request.param("tag"))
                .thenApply(any -> true);
    }

    private CompletionStage<ObjectNode> history(NacosHttpRequest request) {
        return documents
                .center()
                .history(request.caller(), request.documentId())
                .thenApply(all -> pageHead(request, all.size())
                        .putPOJO(
                                "pageItems",
                                JsonRenderer.lazy(
                                        request.page(all), version -> toJson(request.documentId(), version))));
    }

    private CompletionStage<ObjectNode> version(NacosHttpRequest request) {
        return version(request, request.form().number("nid", 0, 1, Long.MAX_VALUE));
    }

    private CompletionStage<ObjectNode> version(NacosHttpRequest request, long number) {
        return documents
                .center()
                .version(request.caller(), request.documentId(), number)
                .thenApply(version -> toJson(request.documentId(), version));
    }

    private CompletionStage<ObjectNode> previous(NacosHttpRequest request) {
        return documents
                .center()
                .history(request.caller(), request.documentId())
                .thenCompose(all -> version(
                        request,
                        all.stream()
                                .filter(version -> version.action() == DocumentVersion.Action.PUBLISHED)
                                .skip(1)
                                .findFirst()
                                .orElseThrow(
                                        () -> new WebException(404, "the document has no earlier published version"))
                                .number()));
    }

    static ObjectNode pageHead(NacosHttpRequest request, int count) {
        return NacosHttpApi.object()
                .put("totalCount", count)
                .put("pageNumber", request.pageNumber())
                .put("pagesAvailable", (count + request.pageSize() - 1) / request.pageSize());
    }

    /** A published document. Unlike an entry of the history, it is identified by its own number. */
    static ObjectNode toDocumentJson(DocumentId id, DocumentVersion version) {
        DocumentDetails details = version.details();
        return toJson(id, version)
                .put("id", Long.toString(NacosConfigIds.of(id)))
                .put("desc", details.fields().get(DocumentDetails.DESCRIPTION))
                .put("configTags", details.fields().get(DocumentDetails.TAGS))
                .put("use", details.fields().get("use"))
                .put("effect", details.fields().get("effect"))
                .put("schema", details.fields().get("schema"))
                .put("modifyTime", version.time());
    }

    private static ObjectNode toJson(DocumentId id, DocumentVersion version) {
        String time = Instant.ofEpochMilli(version.time()).toString();
        ObjectNode row = NacosHttpApi.object()
                .put("id", Long.toString(version.number()))
                .put("dataId", id.name())
                .put("group", id.group())
                .put("tenant", id.namespace())
                .put("content", version.content())
                .put("md5", version.md5())
                .put("type", version.declaredType())
                .put("appName", version.details().get(DocumentDetails.APPLICATION))
                .put("srcUser", version.author().user())
                .put("srcIp", version.author().address())
                .put("opType", !version.hasContent() ? "D" : version.number() == 1 ? "I" : "U")
                .put(
                        "publishType",
                        version.rule() != null || version.action() == DocumentVersion.Action.WITHDRAWN
                                ? "gray"
                                : "formal")
                .put("createdTime", time)
                .put("lastModifiedTime", time);
        return version.rule() == null
                ? row
                : row.put("betaIps", String.join(",", version.rule().addresses()));
    }
}
