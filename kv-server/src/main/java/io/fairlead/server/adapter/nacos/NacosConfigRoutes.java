package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for configuration. */
record NacosConfigRoutes(Replica replica, NacosConfigService documents, ZipImporter imports) {
    private static final String NOT_FOUND_MESSAGE = "config data not exist";

    void addTo(NacosHttpApi api) {
        String configs = "/v1/cs/configs";
        api.add("GET", configs, this::get)
                .addResultRoutes(
                        "POST",
                        request -> request.booleanParam("import") ? imports.importUpload(request) : publish(request),
                        configs)
                .addResultRoutes("POST", this::publish, "/v2/cs/config")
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

    private CompletionStage<WebResponse> get(NacosHttpRequest request) {
        if (!request.param("search").isEmpty()) {
            return new ConfigSearch(replica, documents.center()).search(request);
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
                        ? NacosHttpApi.jsonResponse(toJson(request.documentId(), version))
                        : contentResponse(request.reader(), version));
    }

    private static boolean isBeta(DocumentVersion version) {
        return version.rule() != null && !version.rule().addresses().isEmpty();
    }

    private static WebResponse contentResponse(NacosConfigClient reader, DocumentVersion version) {
        WebResponse response = WebResponse.of(200, "text/plain;charset=UTF-8", HttpBody.of(version.content()))
                .withHeader("Content-MD5", version.md5())
                .withHeader("Config-Type", version.type().label())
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
        NacosConfigService.Publication publication = new NacosConfigService.Publication(
                requireNonNullElse(request.form().get("content"), ""),
                request.param("type"),
                request.header("casMd5"),
                request.form().find("betaIps").orElseGet(() -> request.longHeader("betaIps")),
                request.param("tag"));
        return documents
                .publish(request.caller(), request.documentId(), publication)
                .thenApply(any -> true);
    }

    private CompletionStage<?> remove(NacosHttpRequest request) {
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

    static ObjectNode toJson(DocumentId id, DocumentVersion version) {
        String time = Instant.ofEpochMilli(version.time()).toString();
        ObjectNode row = NacosHttpApi.object()
                .put("id", Long.toString(version.number()))
                .put("dataId", id.name())
                .put("group", id.group())
                .put("tenant", id.namespace())
                .put("content", version.content())
                .put("md5", version.md5())
                .put("type", version.type().label())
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
