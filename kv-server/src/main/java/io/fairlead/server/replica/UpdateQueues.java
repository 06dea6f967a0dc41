package io.fairlead.server.replica;

import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.WorkerPools;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs this member's {@linkplain OptimisticUpdate optimistic updates} of the same data one after the other. Concurrently, all but one
 * would fail in each round, and a burst of requests would use up their attempts.
 *
 * <p><b>Threads:</b> any; nothing blocks. <b>Memory:</b> one entry for each key with an update in flight.
 *
 * @param <K> identifies the data
 */
public final class UpdateQueues<K> {
    private final Map<K, CompletableFuture<Boolean>> last = new ConcurrentHashMap<>();
    private final Executor executor;

    /** Updates that had to wait start in the render pool. */
    public UpdateQueues() {
        this(WorkerPools.RENDER);
    }

    /** Updates that had to wait start on {@code executor}. */
    public UpdateQueues(Executor executor) {
        this.executor = executor;
    }

    /** Whether an update of this key is running or waiting. */
    public boolean isBusy(K key) {
        return last.containsKey(key);
    }

    /** Starts an update when the earlier ones of the same key have completed, successfully or not. */
    public <T> CompletionStage<T> run(K key, Supplier<CompletionStage<T>> update) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = last.put(key, done);
        // Asynchronously, so that a long queue of updates that fail at once does not overflow the stack.
        CompletionStage<T> result = previous == null
                ? CompletableFuture.completedFuture(true).thenCompose(any -> update.get())
                : previous.thenComposeAsync(any -> update.get(), CallerExecutor.inheritedBy(executor));
        return result.whenComplete((value, failure) -> {
            last.remove(key, done);
            done.complete(true);
        });
    }
}
