package io.fairlead.server.adapter.rest;

import io.fairlead.server.adapter.shared.SharedBodies;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Caches large responses until the registry snapshot changes. Each is rendered and compressed once, off the event
 * loops. One that does not fit into memory is streamed to each client.
 *
 * <p><b>Threads:</b> any.
 */
final class ResponseCache {
    /** A response with at most this many entries is usually as fast to render as to look up. */
    private static final int MAX_UNCACHED_ENTRIES = 50;

    private final MemoryBudget memory;
    private final SharedBodies bodies;
    private WeakReference<@Nullable RegistrySnapshot> cachedSnapshot = new WeakReference<>(null);
    private long generation;

    ResponseCache(MemoryBudget memory) {
        this.memory = memory;
        this.bodies = new SharedBodies(memory);
    }

    /**
     * Returns the cached response, or renders it.
     *
     * @param cacheKey everything other than the snapshot that the response depends on
     * @param entries an upper bound on the number of entries in the response
     */
    CompletionStage<WebResponse> get(RegistrySnapshot snapshot, List<Object> cacheKey, int entries, JsonLists json) {
        Optional<HttpBody> small = entries <= MAX_UNCACHED_ENTRIES ? json.renderIfSmall() : Optional.empty();
        if (small.isPresent()) {
            return RegistryJson.response(small.get()).toFuture();
        }
        return bodies.get(
                        List.of(generationOf(snapshot), cacheKey),
                        2L * cacheKey.toString().length(),
                        () -> CompletableFuture.supplyAsync(() -> render(json), WorkerPools.RENDER))
                .thenApply(body -> RegistryJson.response(body.plain().length == 0 ? json.streamed() : body));
    }

    /** A number that stands for the snapshot in keys, which must not keep it in memory. */
    private synchronized long generationOf(RegistrySnapshot snapshot) {
        if (snapshot != cachedSnapshot.get()) {
            cachedSnapshot = new WeakReference<>(snapshot);
            generation++;
            bodies.clear();
        }
        return generation;
    }

    /** Returns an empty body if the response has to be streamed. */
    private HttpBody render(JsonLists json) {
        try {
            HttpBody body = json.render(memory);
            if (body.isWorthCompressing()) {
                body.compressed();
            }
            return body;
        } catch (LimitExceededException e) {
            return HttpBody.NONE;
        }
    }
}
