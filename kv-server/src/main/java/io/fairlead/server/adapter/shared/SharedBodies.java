package io.fairlead.server.adapter.shared;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Response bodies that many clients request. Each is rendered once, even for concurrent requests, and then cached
 * within the memory budget.
 *
 * <p><b>Threads:</b> any.
 */
public final class SharedBodies {
    private final BudgetedCache<Object, HttpBody> cached;
    private final Map<Object, CompletableFuture<HttpBody>> pending = new ConcurrentHashMap<>();

    /** Creates an empty cache. */
    public SharedBodies(MemoryBudget memory) {
        this.cached = new BudgetedCache<>(memory);
    }

    /**
     * Returns the cached body, or renders it. A failure is not cached.
     *
     * @param key everything that the body depends on
     * @param keyBytes the heap that the key keeps
     */
    public CompletionStage<HttpBody> get(Object key, long keyBytes, Supplier<CompletionStage<HttpBody>> renderer) {
        HttpBody known = cached.get(key);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<HttpBody> result = new CompletableFuture<>();
        CompletableFuture<HttpBody> earlier = pending.putIfAbsent(key, result);
        if (earlier != null) {
            return earlier;
        }
        var unused = CompletableFuture.completedFuture(renderer)
                .thenCompose(Supplier::get)
                .whenComplete((body, failure) -> {
                    if (failure == null) {
                        // The compressed form may be added later, and is then at most as large.
                        cached.put(
                                key,
                                body,
                                keyBytes
                                        + body.plain().length
                                        + (body.isCompressed() ? body.compressed() : body.plain()).length);
                        pending.remove(key);
                        result.complete(body);
                    } else {
                        pending.remove(key);
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }

    /** Drops the cached bodies. */
    public void clear() {
        cached.clear();
    }
}
