package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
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
import java.util.List;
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
                .addRestResultRoutes(
                        "GET",
                        request -> detail(request)
                                .thenApply(found -> orMissing(request, found.map(json -> json.without("content")), "")),
                        configs + "/catalog");
        String admin = "/v3/admin/cs/config";
        String console = "/v3/console/cs/config";
        ConfigSearch search = new ConfigSearch(replica, documents.center());
        for (String base : List.of(admin, console)) {
            api.addResultRoutes(
                            "GET",
                            request -> detail(request)
                                    .thenApply(found -> orMissing(
                                            request, found, "Config not exist, please publish Config first.")),
                            base)
                    .addResultRoutes("POST", this::publishChecked, base)
                    .addResultRoutes("DELETE", this::removeOne, base)
                    .addResultRoutes("GET", search::list, base + "/list")
                    .addResultRoutes(
                            "GET",
                            request -> beta(request)
                                    .thenApply(found -> orMissing(request, found, "Config is not in beta.")),
                            base + "/beta")
                    .addResultRoutes("DELETE", this::stopBeta, base + "/beta")
                    .add(
                            "POST",
                            base + "/import",
                            request -> transfers.importUpload(request).thenApply(NacosHttpApi::jsonResponse))
                    .add(
                            "POST",
                            base + "/clone",
                            request -> transfers.copy(request).thenApply(NacosHttpApi::jsonResponse));
        }
        api.addResultRoutes("GET", search::list, console + "/searchDetail")
                .addResultRoutes("DELETE", transfers::removeByIds, admin + "/batch", console + "/batchDelete")
                .add("GET", admin + "/export", transfers::export)
                .add("GET", console + "/export2", transfers::export)
                .addResultRoutes(
                        "PUT",
                        request -> documents
                                .describe(
                                        request.caller(),
                                        request.documentId(),
                                        NacosConfigService.details(request.form()::get))
                                .thenApply(any -> true),
                        admin + "/metadata");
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
            return beta(request)
                    .thenApply(found ->
                            NacosHttpApi.jsonResponse(NacosHttpApi.envelope(200, "query beta ok", found.orElse(null))));
        }
        return readOrThrow(request)
                .thenApply(version -> request.param("show").equals("all")
                        ? NacosHttpApi.jsonResponse(ConfigJson.of(request).document(request.documentId(), version))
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
        if (request.version() > 1 && request.form().find("content").isEmpty()) {
            throw request.missing("content");
        }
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
            return transfers.removeByIds(request).thenApply(any -> NacosHttpApi.envelope(200, "", true));
        }
        if (request.booleanParam("beta")) {
            return stopBeta(request).thenApply(any -> NacosHttpApi.envelope(200, "stop beta ok", true));
        }
        return removeOne(request);
    }

    private CompletionStage<Boolean> removeOne(NacosHttpRequest request) {
        return documents
                .remove(request.caller(), request.documentId(), request.param("tag"))
                .thenApply(any -> true);
    }

    private CompletionStage<Boolean> stopBeta(NacosHttpRequest request) {
        return documents
                .withdrawGray(request.caller(), request.documentId(), NacosConfigRoutes::isBeta)
                .thenApply(any -> true);
    }

    private CompletionStage<Optional<ObjectNode>> beta(NacosHttpRequest request) {
        DocumentId id = request.documentId();
        return documents
                .readGray(request.caller(), id)
                .thenApply(gray -> gray.filter(NacosConfigRoutes::isBeta)
                        .map(version -> ConfigJson.of(request).beta(id, version)));
    }

    /** The published document as its editors see it: never a gray release, and with its first author. */
    private CompletionStage<Optional<ObjectNode>> detail(NacosHttpRequest request) {
        DocumentId id = request.documentId();
        return documents.center().read(request.caller(), id).thenCompose(found -> {
            if (!found.isPublished()) {
                return completedFuture(Optional.empty());
            }
            DocumentVersion current = found.requireDocument().current();
            return documents
                    .center()
                    .history(request.caller(), id)
                    .thenApply(all -> Optional.of(ConfigJson.withCreation(
                            ConfigJson.of(request).document(id, current),
                            all.stream()
                                    .takeWhile(one -> one.action() != DocumentVersion.Action.DELETED)
                                    .reduce(current, (newer, older) -> older))));
        });
    }

    /** The admin API reports a missing document as an error, and the console API as null. */
    private static JsonNode orMissing(NacosHttpRequest request, Optional<ObjectNode> found, String message) {
        if (found.isEmpty() && request.path().startsWith("/v3/admin/")) {
            throw NacosError.NOT_FOUND.failure(message);
        }
        return found.isPresent() ? found.get() : NullNode.getInstance();
    }

    private CompletionStage<Boolean> publishChecked(NacosHttpRequest request) {
        DocumentId id = request.documentId();
        checkName("dataId", id.name());
        checkName("group", id.group());
        return publish(request);
    }

    private static void checkName(String field, String name) {
        if (!name.chars().allMatch(c -> Character.isLetterOrDigit(c) || "_-.:".indexOf(c) >= 0)) {
            throw NacosError.PARAMETER_INVALID.failure("invalid " + field + " : " + name);
        }
    }
}
