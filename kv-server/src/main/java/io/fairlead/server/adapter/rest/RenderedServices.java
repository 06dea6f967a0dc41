package io.fairlead.server.adapter.rest;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.registry.Service;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the lookup responses of small services until the service itself changes. A response starts with the revision of
 * the whole registry, so only that number is replaced after a change of another service.
 *
 * <p><b>Threads:</b> any.
 */
final class RenderedServices {
    private final BudgetedCache<Object, Rendered> cache;

    /**
     * The reference is weak, because the memory budget does not count the instances of an outdated service. The response is
     * null if it is too large, so that it is not rendered in vain for every request.
     */
    private record Rendered(
            WeakReference<Service> service,
            long revision,
            @Nullable WebResponse response) {}

    RenderedServices(MemoryBudget memory) {
        this.cache = new BudgetedCache<>(memory);
    }

    /**
     * Returns the response, or null if {@code render} does.
     *
     * @param key the parts of the request that the response depends on
     */
    @Nullable WebResponse get(Object key, Service service, long revision, Supplier<byte @Nullable []> render) {
        Rendered known = cache.get(key);
        byte[] body;
        if (known == null || !known.service.refersTo(service)) {
            body = render.get();
        } else if (known.response != null && known.revision != revision) {
            body = withRevision(known.response, known.revision, revision);
        } else {
            return known.response;
        }
        WebResponse response = body == null ? null : RegistryJson.response(HttpBody.of(body));
        // The body keeps its compressed form too, which is at most as large.
        long bytes = 2L * ((body == null ? 0 : body.length) + key.toString().length());
        cache.put(key, new Rendered(new WeakReference<>(service), revision, response), bytes);
        return response;
    }

    private static byte[] withRevision(WebResponse known, long knownRevision, long revision) {
        byte[] old = known.content().plain();
        byte[] head = head(revision);
        int start = head(knownRevision).length;
        return ByteBuffer.allocate(head.length + old.length - start)
                .put(head)
                .put(old, start, old.length - start)
                .array();
    }

    private static byte[] head(long revision) {
        return ("{\"revision\":" + revision).getBytes(StandardCharsets.US_ASCII);
    }
}
