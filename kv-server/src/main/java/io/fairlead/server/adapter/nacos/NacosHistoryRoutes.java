package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for the history of documents. An entry has the content that its change published. */
record NacosHistoryRoutes(ConfigCenter center, DocumentScanner scanner) {
    void addTo(NacosHttpApi api) {
        api.addResultRoutes(
                        "GET",
                        request -> request.param("nid").isEmpty() ? list(request) : entry(request),
                        "/v1/cs/history",
                        "/v2/cs/history")
                .addResultRoutes("GET", this::entry, "/v3/admin/cs/history", "/v3/console/cs/history")
                .addResultRoutes("GET", this::change, "/v2/cs/history/detail");
        for (String version : List.of("/v1", "/v2", "/v3/admin", "/v3/console")) {
            String base = version + "/cs/history";
            api.addResultRoutes("GET", this::previous, base + "/previous")
                    .addResultRoutes("GET", this::documents, base + "/configs");
            if (!version.equals("/v1")) {
                api.addResultRoutes("GET", this::list, base + "/list");
            }
        }
    }

    private CompletionStage<ObjectNode> list(NacosHttpRequest request) {
        DocumentId id = request.documentId();
        return center.history(request.caller(), id)
                .thenApply(all ->
                        request.pageJson(all, version -> ConfigJson.of(request).entry(id, version)));
    }

    private static long number(NacosHttpRequest request) {
        request.requiredParam("nid");
        return request.form().number("nid", 0, 1, Long.MAX_VALUE);
    }

    private CompletionStage<ObjectNode> entry(NacosHttpRequest request) {
        return entry(request, number(request));
    }

    private CompletionStage<ObjectNode> entry(NacosHttpRequest request, long number) {
        DocumentId id = request.documentId();
        return center.version(request.caller(), id, number)
                .thenApply(version -> ConfigJson.of(request).entry(id, version));
    }

    /** An entry with the content before and after its change. */
    private CompletionStage<ObjectNode> change(NacosHttpRequest request) {
        long number = number(request);
        return center.history(request.caller(), request.documentId())
                .thenCompose(all -> all.stream()
                        .filter(one -> one.number() < number
                                && (isPublication(one) || one.action() == DocumentVersion.Action.DELETED))
                        .findFirst()
                        .map(before -> entry(request, before.number()))
                        .orElseGet(() -> completedFuture(NacosHttpApi.object())))
                .thenCombine(entry(request, number), (before, after) -> {
                    addSide(after, "original", before);
                    addSide(after, "updated", after);
                    return after.without(List.of("content", "md5"));
                });
    }

    private static void addSide(ObjectNode change, String side, ObjectNode entry) {
        String content = entry.path("content").asText("");
        change.put(side + "Content", content)
                .put(side + "Md5", content.isEmpty() ? "" : entry.path("md5").asText());
    }

    private static boolean isPublication(DocumentVersion version) {
        return version.action() == DocumentVersion.Action.PUBLISHED;
    }

    private CompletionStage<ObjectNode> previous(NacosHttpRequest request) {
        DocumentId id = request.documentId();
        if (request.version() == 3
                && NacosConfigIds.parse("id", request.requiredParam("id")) != NacosConfigIds.of(id)) {
            throw NacosError.NOT_FOUND.failure("id " + request.param("id") + " is not the id of " + id.path());
        }
        return center.history(request.caller(), id)
                .thenCompose(all -> entry(
                        request,
                        all.stream()
                                .filter(NacosHistoryRoutes::isPublication)
                                .skip(1)
                                .findFirst()
                                .orElseThrow(
                                        () -> new WebException(404, "the document has no earlier published version"))
                                .number()));
    }

    /** Despite its path, this lists the current documents of a namespace. */
    private CompletionStage<Object> documents(NacosHttpRequest request) {
        String namespace =
                NacosServiceName.namespace(request.presentParam(request.version() == 1 ? "tenant" : "namespaceId"));
        return scanner.list(request.caller(), List.of(DocumentScope.of(namespace)), any -> true)
                .thenApply(all -> ConfigSearch.toSummaries(request, all));
    }
}
