package io.fairlead.kv.local;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Continues the work of leases and locks on the member's worker. */
final class WorkerSteps {
    /** The delay before a failed call is repeated. */
    static final long RETRY_NANOS = 100_000_000;

    private WorkerSteps() {}

    /** Passes the result or the failure of a stage to the worker. */
    static <T> void after(
            Backend member, CompletionStage<T> stage, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        var unused = stage.whenComplete((result, failure) -> member.worker().execute(() -> {
            if (failure == null) {
                onResult.accept(result);
            } else {
                Throwable cause = failure.getCause();
                onFailure.accept(failure instanceof CompletionException && cause != null ? cause : failure);
            }
        }));
    }

    /** Returns whether a write that cleans up after a lease has succeeded, or is needless because the lease is gone. */
    static boolean isCleanedUp(KvResult result) {
        return !result.isError() || result.error() == KvError.LEASE_NOT_FOUND;
    }
}
