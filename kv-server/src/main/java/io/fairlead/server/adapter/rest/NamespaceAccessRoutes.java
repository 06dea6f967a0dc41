package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.NamespaceAccess;
import io.fairlead.server.service.configcenter.DocumentId;
import java.time.Clock;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** The route that lists who has access to a namespace. */
record NamespaceAccessRoutes(Replica replica, Clock clock) {
    void addTo(WebRoutes routes) {
        routes.add("GET", "/auth/v1/access", EnvironmentRoutes.accepting("namespace", this::list));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        String namespace = request.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE);
        DocumentId.checkName("namespace", namespace);
        return NamespaceAccess.list(replica, request.caller(), namespace, clock.millis())
                .thenApply(all -> JsonStream.text(RegistryJson.object()
                                .put("namespace", namespace)
                                .put("enforced", replica.accounts().isEnabled()))
                        .add("holders", () -> all, NamespaceAccessRoutes::json)
                        .toResponse());
    }

    private static JsonNode json(NamespaceAccess.Holder holder) {
        ObjectNode json = RegistryJson.object()
                .put("name", holder.name())
                .put("kind", holder.kind().name().toLowerCase(Locale.ROOT))
                .put("state", holder.state());
        holder.grants().forEach(json.putArray("grants")::add);
        holder.roles().forEach(json.putArray("roles")::add);
        holder.groups().forEach(json.putArray("groups")::add);
        return json;
    }
}
