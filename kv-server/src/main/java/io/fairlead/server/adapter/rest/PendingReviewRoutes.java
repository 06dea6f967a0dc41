package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.review.ChangeRequests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The route that says which open change requests wait for the caller, and which are outdated. */
record PendingReviewRoutes(ChangeRequests requests) {
    /** The largest page of the list of requests. */
    private static final int MAX_REQUESTS = 1000;

    void addTo(WebRoutes routes) {
        routes.add("GET", "/config/v1/pending-reviews", EnvironmentRoutes.accepting("namespace", this::list));
    }

    private CompletionStage<WebResponse> list(WebRequest http) {
        String namespace = http.query().find("namespace").orElse("");
        return requests.list(http.caller(), namespace, one -> one.closing() == null, Long.MAX_VALUE, MAX_REQUESTS)
                .thenCompose(page -> classify(http.caller(), page));
    }

    private CompletionStage<WebResponse> classify(Caller caller, ChangeRequests.Page page) {
        ObjectNode json = RegistryJson.object().put("total", page.total());
        ArrayNode waiting = json.putArray("waiting");
        ArrayNode outdated = json.putArray("outdated");
        // One at a time, because every open console polls this route.
        CompletionStage<?> done = CompletableFuture.completedFuture(json);
        for (ChangeRequests.View view : page.requests()) {
            done = done.thenCompose(previous -> requests.staleDocuments(caller, view.request()))
                    .thenAccept(stale -> {
                        if (!stale.isEmpty()) {
                            outdated.add(view.request().id());
                        } else if (ChangeRequestJson.summary(view)
                                .required("mayApprove")
                                .asBoolean()) {
                            waiting.add(view.request().id());
                        }
                    });
        }
        return done.thenApply(all -> RegistryJson.response(json));
    }
}
