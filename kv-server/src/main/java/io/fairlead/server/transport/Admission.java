package io.fairlead.server.transport;

import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks who a caller is before its request is read. <b>Threads:</b> any. */
@FunctionalInterface
public interface Admission {
    /** Admits every caller. */
    Admission EVERYBODY = caller -> CompletableFuture.completedFuture(null);

    /** Returns a stage that fails if authentication is enabled and the caller has no valid credentials. */
    CompletionStage<?> admit(Caller caller);

    /** Returns the gRPC error for a failed admission. */
    static RpcError toRpcError(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return cause instanceof AuthException denied
                ? new RpcError(
                        Code.of(denied.reason().grpcCode()), denied.reason().message())
                : new RpcError(Code.UNAVAILABLE, "etcdserver: request timed out");
    }
}
