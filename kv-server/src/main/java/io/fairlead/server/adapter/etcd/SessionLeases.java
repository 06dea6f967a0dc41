package io.fairlead.server.adapter.etcd;

import com.google.protobuf.MessageLite;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Unary;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/**
 * Provides the leases for lock and election calls. A client that supplies no lease is granted one, which is renewed
 * only while the call runs. <b>Threads:</b> any; never blocks.
 */
record SessionLeases(LeaseOperations leases) {
    private static final long TTL_SECONDS = 60;

    /** Runs a call with a lease; {@code lease} is 0 if the client supplied none. */
    <T> CompletionStage<T> withLease(Caller caller, long lease, LongFunction<CompletionStage<T>> call) {
        if (lease != 0) {
            return call.apply(lease);
        }
        return leases.grant(caller, 0, TTL_SECONDS).thenCompose(granted -> {
            CompletableFuture<Boolean> finished = new CompletableFuture<>();
            keepAlive(granted.getID(), finished);
            return call.apply(granted.getID()).whenComplete((response, failure) -> {
                finished.complete(true);
                if (failure != null) {
                    leases.revoke(Caller.SERVER, granted.getID());
                }
            });
        });
    }

    /** The timer is cancelled when the call finishes, so that short calls leave nothing in memory. */
    private void keepAlive(long lease, CompletableFuture<Boolean> finished) {
        var unused = finished.copy()
                .completeOnTimeout(false, TTL_SECONDS / 3, TimeUnit.SECONDS)
                .thenAccept(hasFinished -> {
                    if (!hasFinished) {
                        leases.renew(Caller.SERVER, lease).whenComplete((ttl, failure) -> keepAlive(lease, finished));
                    }
                });
    }

    /**
     * Returns a lock or election method. As in etcd, errors have the code UNKNOWN. UNAUTHENTICATED is kept, so that
     * clients replace an expired token.
     */
    static <Q> Unary<Q> method(BiFunction<Caller, Q, CompletionStage<? extends MessageLite>> call) {
        return (caller, request, reply) -> call.apply(caller, request).whenComplete((response, failure) -> {
            if (failure == null) {
                reply.send(response.toByteArray());
                return;
            }
            RpcError error = EtcdErrors.of(failure);
            reply.fail(error.code() == Code.UNAUTHENTICATED ? error : new RpcError(Code.UNKNOWN, error.message()));
        });
    }
}
