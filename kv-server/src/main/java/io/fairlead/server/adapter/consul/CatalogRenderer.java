package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.shared.ResponseCache;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders catalog responses off the threads that others need. Identical queries share one rendering.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class CatalogRenderer {
    /** Tells a client that sends {@code ?cached} whether an earlier response was used again. */
    static final String HEADER = "X-Cache";

    private static final Set<String> KEY_PARAMETERS = Set.of("tag", "passing", "filter", "format", "node-meta", "near");
    /** A rendering that reads more instances yields to smaller ones as costly work. */
    private static final int MAX_QUICK_INSTANCES = 2000;

    /** What a stream keeps for each instance, to sort the instances and to leave out duplicates. */
    private static final int STREAMED_INSTANCE_BYTES = 64;

    /** What a rendering keeps for each slice, to leave out duplicates. */
    private static final int SLICE_OVERHEAD_BYTES = 32 << 10;

    private final MemoryBudget memory;
    private final ResponseCache cache;

    /** A response whose body, if it has {@code parts}, has yet to be written. */
    record Document(WebResponse head, @Nullable Stream<JsonStream.Part> parts) {
        static Document of(WebResponse response) {
            return new Document(response, null);
        }

        static Document of(int status, Stream<JsonStream.Part> parts) {
            return new Document(WebResponse.of(status, WebResponse.JSON, HttpBody.NONE), parts);
        }

        static Document of(Stream<JsonStream.Part> parts) {
            return of(200, parts);
        }
    }

    private record Query(String audience, String path, List<Map.Entry<String, String>> parameters) {
        long heapBytes() {
            long bytes = 2L * (audience.length() + path.length());
            for (Map.Entry<String, String> field : parameters) {
                bytes += 128 + 2L * field.getValue().length();
            }
            return bytes;
        }
    }

    CatalogRenderer(MemoryBudget memory) {
        this.memory = memory;
        this.cache = new ResponseCache(memory);
    }

    /**
     * Returns the response to a request at a revision of the registry.
     *
     * @param audience what the document depends on apart from the request, such as the caller's permissions or host
     * @param scope the instances that the document reads
     */
    CompletionStage<WebResponse> get(
            WebRequest request,
            long revision,
            String audience,
            Supplier<Stream<RegisteredInstance>> scope,
            Supplier<Document> document) {
        List<Map.Entry<String, String>> parameters = new ArrayList<>();
        for (Map.Entry<String, String> field : request.query().all()) {
            if (KEY_PARAMETERS.contains(field.getKey())) {
                parameters.add(Map.entry(field.getKey(), field.getValue()));
            }
        }
        Query query = new Query(acceptsText(request) + audience, request.path(), parameters);
        boolean wantsHeader = request.query().get("cached") != null;
        boolean isHit = wantsHeader && cache.contains(query, revision);
        Rendering rendering = new Rendering(request, scope, document);
        return cache.get(request, query, query.heapBytes() + 512, revision, () -> completedFuture(rendering))
                .whenComplete((response, failure) -> rendering.release())
                .thenApply(response -> wantsHeader ? response.withHeader(HEADER, isHit ? "HIT" : "MISS") : response);
    }

    /** Whether the client prefers plain text, which a few routes offer. */
    static boolean acceptsText(WebRequest request) {
        return request.headers().find("Accept").orElse("").startsWith("text/plain");
    }

    /** Chooses the threads and reserves the working memory for a document. */
    private final class Rendering implements ResponseCache.Source {
        private final WebRequest request;
        private final Supplier<Stream<RegisteredInstance>> scope;
        private final Supplier<Document> document;
        private volatile MemoryBudget.@Nullable Account account;

        Rendering(WebRequest request, Supplier<Stream<RegisteredInstance>> scope, Supplier<Document> document) {
            this.request = request;
            this.scope = scope;
            this.document = document;
        }

        @Override
        public CompletionStage<WebResponse> open(@Nullable WebRequest client) {
            long instances = scope.get().limit(MAX_QUICK_INSTANCES).count();
            boolean hasCostlyFilter = FilterExpression.isCostly(request.query());
            boolean isCostly = hasCostlyFilter || instances == MAX_QUICK_INSTANCES;
            return run(isCostly, instances, () -> {
                if (client != null) {
                    client.caller()
                            .reserveForWait(
                                    STREAMED_INSTANCE_BYTES * scope.get().count());
                }
                Document started = document.get();
                if (started.parts == null) {
                    return started.head;
                }
                return started.head.withContent(JsonStream.of(started.parts)
                        .renderer()
                        .toBody(slice -> {
                            if (client == null) {
                                reserveForSlice();
                            }
                            return run(client == null ? isCostly : hasCostlyFilter, instances, slice);
                        }));
            });
        }

        private <T> CompletionStage<T> run(boolean isCostly, long instances, Supplier<T> work) {
            long weight = request.query().find("filter").orElse("").length() + 16 * instances;
            return isCostly
                    ? WorkerPools.costly(weight, work)
                    : CompletableFuture.supplyAsync(work, WorkerPools.RENDER);
        }

        private void reserveForSlice() {
            MemoryBudget.Account open = account == null ? memory.open(MemoryBudget.Use.RESPONSES) : account;
            account = open;
            open.reserve(SLICE_OVERHEAD_BYTES);
        }

        void release() {
            if (account != null) {
                account.close();
            }
        }
    }
}
