package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Handles replication batches from Eureka servers. Messages for the same instance are applied in order, and the others
 * concurrently, because peers have a short timeout.
 */
record ReplicationBatchHandler(EurekaRegistrar registrations, MemoryBudget memory) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** The heap of parsed messages, as a multiple of their text. The limit on JSON tokens caps it. */
    private static final long HEAP_FACTOR = 12;

    private static final long MAX_HEAP_BYTES = 12 << 20;

    /** The outcome of one message, with this member's instance if the peer's copy is outdated. */
    private record Result(int status, @Nullable RegisteredInstance newer) {
        JsonNode toJson() {
            ObjectNode json = JSON.objectNode().put("statusCode", status);
            return newer == null ? json : json.set("responseEntity", InstanceInfoJson.full(newer, ActionType.MODIFIED));
        }
    }

    CompletionStage<WebResponse> respond(WebRequest request, RegistryScope scope) {
        byte[] body = request.body().plain();
        MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES);
        if (body.length * HEAP_FACTOR > MemoryBudget.SMALL_BYTES) {
            account.reserve(Math.min(MAX_HEAP_BYTES, body.length * HEAP_FACTOR));
        }
        return WorkerPools.parse(body.length, () -> EurekaBodyParser.parse(body).path("replicationList"))
                .thenCompose(messages -> applyAll(request.caller(), scope, messages))
                .whenComplete((results, failure) -> account.close())
                .thenApply(results -> ResponseFormat.JSON.response(out -> {
                    out.beginList("responseList");
                    Iterator<Result> rest = results.iterator();
                    return () -> {
                        boolean hasMore = rest.hasNext();
                        if (hasMore) {
                            out.write("responseList", rest.next().toJson());
                        } else {
                            out.endList();
                        }
                        return hasMore;
                    };
                }));
    }

    private CompletionStage<List<Result>> applyAll(Caller peer, RegistryScope scope, JsonNode messages) {
        EurekaLimits.BATCH_MESSAGES.check(messages.size());
        Map<String, CompletableFuture<Result>> lastByInstance = new HashMap<>();
        List<CompletableFuture<Result>> results = new ArrayList<>();
        for (JsonNode message : messages) {
            String instance =
                    message.path("appName").asText() + "/" + message.path("id").asText();
            CompletableFuture<Result> result = lastByInstance
                    .getOrDefault(instance, CompletableFuture.completedFuture(new Result(200, null)))
                    .thenCompose(before -> apply(peer, ReplicationMessage.parse(scope, message)))
                    .exceptionally(failure -> new Result(WebErrors.of(failure).status(), null));
            lastByInstance.put(instance, result);
            results.add(result);
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> results.stream().map(CompletableFuture::join).toList());
    }

    private CompletionStage<Result> apply(Caller peer, ReplicationMessage message) {
        InstanceKey key = message.key();
        return switch (message.action()) {
            case HEARTBEAT -> renew(peer, key, message.dirtyMillis());
            case REGISTER ->
                respond(registrations.registerReplicated(peer, Objects.requireNonNull(message.instance())));
            case CANCEL -> respond(registrations.cancel(peer, key));
            case STATUS_UPDATE ->
                respond(registrations.overrideStatus(peer, key, message.status(), message.dirtyMillis()));
            case DELETE_STATUS_OVERRIDE ->
                respond(registrations.deleteStatusOverride(peer, key, message.status(), message.dirtyMillis()));
        };
    }

    private static CompletionStage<Result> respond(CompletionStage<Boolean> change) {
        return change.thenApply(isKnown -> new Result(isKnown ? 200 : 404, null));
    }

    /** If the peer's copy is outdated, responds with 409 and the current instance. */
    private CompletionStage<Result> renew(Caller peer, InstanceKey key, long dirtyMillis) {
        return registrations
                .renew(peer, key, dirtyMillis)
                .thenCompose(isKnown -> isKnown
                        ? registrations
                                .find(peer, key)
                                .thenApply(known ->
                                        isNewer(known, dirtyMillis) ? new Result(409, known) : new Result(200, null))
                        : CompletableFuture.completedFuture(new Result(404, null)));
    }

    private static boolean isNewer(@Nullable RegisteredInstance known, long dirtyMillis) {
        return known != null && EurekaRegistrar.dirtyMillisOf(known.instance()) > dirtyMillis;
    }
}
