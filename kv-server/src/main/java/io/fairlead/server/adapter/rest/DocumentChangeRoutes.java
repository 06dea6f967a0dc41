package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryLimits;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The routes for the recent changes of all documents, and for checking a text before it is published. */
record DocumentChangeRoutes(ConfigCenter center, ChangeFeed feed, Registry registry, MemoryBudget memory) {
    void addTo(WebRoutes routes) {
        routes.add(
                "GET",
                "/config/v1/changes",
                EnvironmentRoutes.accepting("namespace allNamespaces from limit", this::changes));
        routes.forDocuments()
                .add(
                        "POST",
                        "/config/v1/documents/{document}/validate",
                        EnvironmentRoutes.accepting("namespace group type", this::validate));
    }

    private CompletionStage<WebResponse> changes(WebRequest request) {
        Optional<String> namespace = ListQuery.namespaceOf(request);
        int limit = (int) request.query().number("limit", 100, 1, RegistryLimits.HISTORY_EVENTS.max());
        return new PointInTimeParser(registry)
                .keptRevision(request, "from")
                .thenCompose(from -> feed.since(request.caller(), namespace, from.revision(), limit)
                        .thenCompose(changes -> JsonStream.text(from.describe())
                                .add("changes", () -> changes, DocumentChangeRoutes::toJson)
                                .toResponse(
                                        memory,
                                        changes.stream()
                                                .mapToLong(one -> one.version().heapBytes())
                                                .sum())));
    }

    private static ObjectNode toJson(ChangeFeed.Change change) {
        return ConfigJson.of(change.id()).put("revision", change.revision()).setAll(ConfigJson.of(change.version()));
    }

    /** An invalid text is the expected result here, and not an error of the request. */
    private CompletionStage<WebResponse> validate(WebRequest request) {
        return new ConfigRequest(request)
                .uncheckedDraft(center)
                .thenCompose(draft -> CostlyWork.run(request.body().plain().length, () -> {
                    Optional<String> problem = center.syntaxProblem(draft);
                    ObjectNode json = RegistryJson.object().put("valid", problem.isEmpty());
                    problem.ifPresent(text -> json.put("problem", text));
                    return RegistryJson.response(json);
                }));
    }
}
