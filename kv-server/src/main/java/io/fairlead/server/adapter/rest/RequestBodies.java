package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Parses the JSON bodies of requests. A large one is parsed off the event loop, and its tree is charged to the memory
 * budget until the request has been handled.
 *
 * <p><b>Threads:</b> any.
 */
record RequestBodies(Replica replica) {
    private static final int TREE_BYTES_PER_BYTE = 30;

    /** The nodes of the largest tree that {@link RequestJson} allows, without their text. */
    private static final int MAX_NODE_BYTES = 12 << 20;

    /** Passes the body to a handler, if the caller may write the instance. */
    CompletionStage<WebResponse> parseFor(
            InstanceKey key, WebRequest request, Function<ObjectNode, CompletionStage<WebResponse>> handler) {
        if (request.body().plain().length == 0) {
            return handler.apply(RegistryJson.object());
        }
        return replica.allows(request.caller(), Need.writing(key.range()))
                ? parse(request, handler)
                : authorizeWrites(request.caller(), List.of(key)).thenCompose(allowed -> parse(request, handler));
    }

    /** Fails unless the caller may write the instances. */
    CompletionStage<?> authorizeWrites(Caller caller, List<InstanceKey> keys) {
        TxnRequest.Builder write = TxnRequest.newBuilder();
        keys.forEach(key ->
                write.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFrom(key.storeKeyBytes())));
        Need need = Need.of(write.build());
        // Only a refusal goes through the replica, which audits it. An allowed request must not count twice toward a
        // rate limit.
        return replica.allows(caller, need)
                ? CompletableFuture.completedFuture(true)
                : replica.read(caller, need, Freshness.LOCAL, Length.SHORT, store -> true);
    }

    /** Passes the body to a handler; an empty object if there is no body. */
    CompletionStage<WebResponse> parse(WebRequest request, Function<ObjectNode, CompletionStage<WebResponse>> handler) {
        long length = request.body().plain().length;
        if (length <= CostlyWork.SMALL_INPUT_BYTES) {
            return handler.apply(RegistryJson.read(request.body()));
        }
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        // Linear in the size of the body, so a fleet with large metadata waits instead of being rejected.
        return CompletableFuture.supplyAsync(
                        () -> {
                            account.reserve(Math.min(TREE_BYTES_PER_BYTE * length, MAX_NODE_BYTES + 2 * length));
                            return handler.apply(RegistryJson.read(request.body()));
                        },
                        WorkerPools.RENDER)
                .thenCompose(response -> response)
                .whenComplete((response, failure) -> account.close());
    }
}
