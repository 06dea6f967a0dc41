package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.LockResponse;
import io.fairlead.kv.proto.UnlockRequest;
import io.fairlead.kv.proto.UnlockResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.concurrent.CompletionStage;

/** etcd's Lock service. Each holder and waiter is a key. A client that cancels its call leaves the queue. */
record LockService(LockQueue queue, KvOperations kv, SessionLeases sessions) {
    private static final String SERVICE = "v3lockpb.Lock/";
    private static final RpcError EXPIRED = new RpcError(Code.UNKNOWN, "mutex: session is expired");

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Lock",
                LockRequest.getDefaultInstance(),
                LockResponse.getDefaultInstance(),
                SessionLeases.method(this::lock));
        rpcs.unary(
                SERVICE + "Unlock",
                UnlockRequest.getDefaultInstance(),
                UnlockResponse.getDefaultInstance(),
                SessionLeases.method(this::unlock));
    }

    private CompletionStage<LockResponse> lock(Caller caller, LockRequest request) {
        return queue.withMemory(request.getName(), ByteString.EMPTY, () -> acquire(caller, request));
    }

    private CompletionStage<LockResponse> acquire(Caller caller, LockRequest request) {
        return sessions.withLease(
                caller,
                request.getLease(),
                lease -> queue.enqueue(caller, request.getName(), lease, ByteString.EMPTY)
                        .thenCompose(entry -> queue.awaitTurn(caller, entry, EXPIRED)
                                .thenApply(header -> LockResponse.newBuilder()
                                        .setHeader(header)
                                        .setKey(entry.key())
                                        .build())
                                .whenComplete((response, failure) -> queue.abandonIfFailed(entry, failure))));
    }

    private CompletionStage<UnlockResponse> unlock(Caller caller, UnlockRequest request) {
        return kv.delete(caller, request.getKey())
                .thenApply(deleted -> UnlockResponse.newBuilder()
                        .setHeader(deleted.getHeader())
                        .build());
    }
}
