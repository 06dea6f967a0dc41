package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.configcenter.DocumentCatalog;
import io.fairlead.server.service.configcenter.DocumentCatalog.Entry;
import io.fairlead.server.service.configcenter.DocumentDetails;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The paged list of published and deleted documents. */
record DocumentSummaryRoutes(DocumentCatalog catalog, MemoryBudget memory) {
    private static final Comparator<Entry> BY_NAME = Comparator.comparing(
                    (Entry one) -> one.id().name(), ListQuery::compareNames)
            .thenComparing(one -> one.id().namespace())
            .thenComparing(one -> one.id().group());
    private static final Map<String, Comparator<Entry>> ORDERS = Map.of(
            "name",
            BY_NAME,
            "namespace",
            Comparator.comparing(one -> one.id().namespace()),
            "age",
            Comparator.comparingLong(one -> -one.version().time()));

    void addTo(WebRoutes routes) {
        routes.withStaleReads(Duration.ZERO)
                .add(
                        "GET",
                        "/config/v1/summary",
                        EnvironmentRoutes.accepting(
                                "namespace allNamespaces group q state sort offset limit stale", this::list));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        ListQuery query = ListQuery.of(request);
        return catalog.list(request.caller(), ListQuery.namespaceOf(request))
                .thenCompose(all -> WorkerPools.costly(BodySource.CHUNK_BYTES, () -> respond(query, all)));
    }

    private WebResponse respond(ListQuery query, List<Entry> all) {
        ObjectNode head = RegistryJson.object();
        List<Entry> found = query.inGroup(head, all, one -> one.id().group())
                .filter(one -> query.matches(
                        one.id().group() + "/" + one.id().name(),
                        one.version().details().get(DocumentDetails.DESCRIPTION),
                        one.version().details().get(DocumentDetails.TAGS)))
                .toList();
        List<Entry> page = query.page(
                head,
                found,
                List.of("published", "canary", "deleted"),
                (one, state) ->
                        state.equals("canary") ? one.gray() != null : one.isDeleted() == state.equals("deleted"),
                query.order("name", ORDERS).thenComparing(BY_NAME));
        return RegistryJson.response(JsonStream.text(head)
                .add("documents", () -> page, DocumentSummaryRoutes::toJson)
                .render(memory));
    }

    private static ObjectNode toJson(Entry entry) {
        ObjectNode json = ConfigJson.of(entry.id()).setAll(ConfigJson.of(entry.version()));
        Optional.ofNullable(entry.gray()).ifPresent(gray -> json.set("gray", ConfigJson.of(gray)));
        return json.put("deleted", entry.isDeleted());
    }
}
