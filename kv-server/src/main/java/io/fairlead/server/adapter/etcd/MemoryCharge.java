package io.fairlead.server.adapter.etcd;

import io.fairlead.server.limits.MemoryBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reserves memory for the duration of a call. */
final class MemoryCharge {
    private MemoryCharge() {}

    /** Starts the call only if the account can reserve the bytes, and closes the account when the call has ended. */
    static <T> CompletionStage<T> during(MemoryBudget.Account account, long bytes, Supplier<CompletionStage<T>> call) {
        return CompletableFuture.completedFuture(account)
                .thenCompose(opened -> {
                    opened.reserve(bytes);
                    return call.get();
                })
                .whenComplete((result, failure) -> account.close());
    }
}
