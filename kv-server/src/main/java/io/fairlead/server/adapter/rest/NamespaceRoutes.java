package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.environment.Namespace;
import io.fairlead.server.service.environment.NamespaceStore;
import io.fairlead.server.service.environment.TransferOptions;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** REST routes to list, describe and delete namespaces: {@code /config/v1/namespaces/...}. */
record NamespaceRoutes(NamespaceStore namespaces, MemoryBudget memory) {
    private static final String ALL = "/config/v1/namespaces";
    private static final String ONE = ALL + "/{namespace}";

    void addTo(WebRoutes routes) {
        routes.withStaleReads(Duration.ZERO).add("GET", ALL, ConfigErrors.withErrorMapping(this::list));
        routes.add("GET", ONE, ConfigErrors.withErrorMapping(this::get));
        routes.add("PUT", ONE, EnvironmentRoutes.accepting("displayName description", this::describe));
        routes.add("DELETE", ONE, EnvironmentRoutes.accepting("apply plan comment", this::delete));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        boolean hasDetails = request.query().isEnabled("details");
        return namespaces
                .center()
                .namespaces(request.caller())
                .thenCompose(used -> namespaces.list(request.caller(), used))
                .thenCompose(all -> JsonStream.text(RegistryJson.object())
                        .add(
                                "namespaces",
                                () -> all.stream().filter(Namespace::exists).toList(),
                                one -> hasDetails ? toJson(one) : TextNode.valueOf(one.id()))
                        .toResponse(
                                memory,
                                all.stream().mapToLong(Namespace::heapBytes).sum()));
    }

    private CompletionStage<WebResponse> get(WebRequest request) {
        String id = request.parameter("namespace");
        return namespaces
                .find(request.caller(), id)
                .thenApply(found -> RegistryJson.response(
                        toJson(found.filter(Namespace::exists).orElseThrow(() -> NamespaceStore.notFound(id)))));
    }

    private CompletionStage<WebResponse> describe(WebRequest request) {
        if (request.body().plain().length > 0) {
            throw ConfigException.invalid(
                    "this route takes no body: send the query parameters displayName and description");
        }
        return namespaces
                .describe(
                        request.caller(),
                        request.parameter("namespace"),
                        request.query().get("displayName"),
                        request.query().get("description"))
                .thenCompose(any -> get(request));
    }

    private CompletionStage<WebResponse> delete(WebRequest request) {
        TransferOptions options = EnvironmentRoutes.options(request.query(), "deleted with the namespace");
        return namespaces
                .delete(request.caller(), request.parameter("namespace"), options)
                .thenCompose(deletion -> JsonStream.text(RegistryJson.object()
                                .put("applied", options.applies())
                                .put("plan", deletion.plan()))
                        .add("documents", deletion::documents, one -> ConfigJson.of(one.id()))
                        .toResponse(
                                memory,
                                deletion.documents().stream()
                                        .mapToLong(DocumentSummary::heapBytes)
                                        .sum()));
    }

    private static ObjectNode toJson(Namespace namespace) {
        return RegistryJson.object()
                .put("namespace", namespace.id())
                .put("displayName", namespace.displayName())
                .put("description", namespace.description())
                .put("documents", namespace.documents());
    }
}
