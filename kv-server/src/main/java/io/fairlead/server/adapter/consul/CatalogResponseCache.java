package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders catalog responses off the threads that others need. Identical queries share one rendering, which is kept
 * while there is memory for it. A response that is too large for that is streamed to each client.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class CatalogResponseCache {
    /** Tells a client that sends {@code ?cached} whether an earlier response was used again. */
    static final String HEADER = "X-Cache";

    private static final Set<String> KEY_PARAMETERS = Set.of("tag", "passing", "filter", "format", "node-meta", "near");
    /** A rendering that reads more instances, or takes more slices, yields to smaller ones as costly work. */
    private static final int MAX_QUICK_INSTANCES = 2000;

    private static final int MAX_QUICK_SLICES = 8;
    /** What a stream keeps for each instance, to sort the instances and to leave out duplicates. */
    private static final int STREAMED_INSTANCE_BYTES = 64;

    /** What a rendering keeps for each slice, to leave out duplicates. */
    private static final int SLICE_OVERHEAD_BYTES = 32 << 10;

    private final MemoryBudget memory;
    private final BudgetedCache<Query, Cached> cache;
    private final Map<Map.Entry<Query, Long>, CompletableFuture<Optional<WebResponse>>> inProgress =
            new ConcurrentHashMap<>();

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

        WebResponse withBody(HttpBody body) {
            return new WebResponse(head.status(), head.headers(), head.contentType(), body, null);
        }
    }

    private record Query(String audience, String path, List<Map.Entry<String, String>> parameters) {
        long heapBytes() {
            return 2L * (audience.length() + path.length())
                    + parameters.stream()
                            .mapToLong(field -> 128 + 2L * field.getValue().length())
                            .sum();
        }
    }

    /** The response is empty if it is too large to keep. */
    private record Cached(long revision, Optional<WebResponse> response) {}

    CatalogResponseCache(MemoryBudget memory) {
        this.memory = memory;
        this.cache = new BudgetedCache<>(memory);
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
        Query query = new Query(
                acceptsText(request) + audience,
                request.path(),
                request.query().all().stream()
                        .filter(field -> KEY_PARAMETERS.contains(field.getKey()))
                        .map(field -> Map.entry(field.getKey(), field.getValue()))
                        .toList());
        Cached cached = cache.get(query);
        Cached hit = cached != null && cached.revision == revision ? cached : null;
        CompletionStage<Optional<WebResponse>> shared = hit != null
                ? completedFuture(hit.response)
                : renderOnce(query, revision, () -> new Rendering(request, scope, document).whole());
        return shared.thenCompose(response -> response.map(WebResponse::toFuture)
                        .orElseGet(() -> new Rendering(request, scope, document).streamed()))
                .thenApply(response -> request.query().get("cached") == null
                        ? response
                        : response.withHeader(HEADER, hit != null && hit.response.isPresent() ? "HIT" : "MISS"));
    }

    /** Whether the client prefers plain text, which a few routes offer. */
    static boolean acceptsText(WebRequest request) {
        return request.headers().find("Accept").orElse("").startsWith("text/plain");
    }

    private CompletionStage<Optional<WebResponse>> renderOnce(
            Query query, long revision, Supplier<CompletionStage<Optional<WebResponse>>> render) {
        Map.Entry<Query, Long> key = Map.entry(query, revision);
        CompletableFuture<Optional<WebResponse>> own = new CompletableFuture<>();
        CompletableFuture<Optional<WebResponse>> other = inProgress.putIfAbsent(key, own);
        if (other != null) {
            return other;
        }
        var unused = completedFuture(render).thenCompose(Supplier::get).whenComplete((response, failure) -> {
            if (failure == null) {
                // A body also keeps its compressed form.
                long bytes =
                        response.map(kept -> 2L * kept.content().plain().length).orElse(0L);
                cache.put(query, new Cached(revision, response), query.heapBytes() + bytes + 512);
            }
            inProgress.remove(key);
            if (failure == null) {
                own.complete(response);
            } else {
                own.completeExceptionally(failure);
            }
        });
        return own;
    }

    /** One pass over a document, a slice per task. */
    private final class Rendering {
        private final WebRequest request;
        private final Supplier<Stream<RegisteredInstance>> scope;
        private final Supplier<Document> document;
        private final MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES);
        private final List<byte[]> slices = new ArrayList<>();
        private final long instances;
        private final boolean hasCostlyFilter;
        private int bytes;

        Rendering(WebRequest request, Supplier<Stream<RegisteredInstance>> scope, Supplier<Document> document) {
            this.request = request;
            this.scope = scope;
            this.document = document;
            instances = scope.get().limit(MAX_QUICK_INSTANCES).count();
            hasCostlyFilter = FilterExpression.isCostly(request.query());
        }

        private <T> CompletionStage<T> run(boolean isCostly, Supplier<T> work) {
            long weight = request.query().find("filter").orElse("").length() + 16 * instances;
            return isCostly
                    ? WorkerPools.costly(weight, work)
                    : CompletableFuture.supplyAsync(work, WorkerPools.RENDER);
        }

        private <T> CompletionStage<T> run(Supplier<T> work) {
            return run(hasCostlyFilter || instances == MAX_QUICK_INSTANCES || slices.size() > MAX_QUICK_SLICES, work);
        }

        /** The result is empty if the response is too large, or memory is short. */
        CompletionStage<Optional<WebResponse>> whole() {
            return run(() -> {
                        Document started = document.get();
                        return started.parts == null
                                ? completedFuture(Optional.of(started.head))
                                : collect(started, new JsonStream(started.parts));
                    })
                    .thenCompose(rest -> rest)
                    .whenComplete((any, failure) -> account.close());
        }

        private CompletionStage<Optional<WebResponse>> collect(Document started, JsonStream json) {
            BodySource.Chunk slice = json.nextSlice();
            slices.add(slice.bytes());
            bytes += slice.bytes().length;
            boolean isSmall = slice.isLast() && bytes <= MemoryBudget.SMALL_BYTES;
            if (!isSmall
                    && (bytes > memory.maxResponseBytes() / 2
                            || !account.tryReserve(2L * slice.bytes().length + SLICE_OVERHEAD_BYTES))) {
                return completedFuture(Optional.empty());
            }
            if (!slice.isLast()) {
                return run(() -> collect(started, json)).thenCompose(rest -> rest);
            }
            ByteBuffer body = ByteBuffer.allocate(bytes);
            slices.forEach(body::put);
            return completedFuture(Optional.of(started.withBody(HttpBody.of(body.array()))));
        }

        CompletionStage<WebResponse> streamed() {
            return run(() -> {
                request.caller()
                        .reserveForWait(STREAMED_INSTANCE_BYTES * scope.get().count());
                Document started = document.get();
                if (started.parts == null) {
                    return started.head;
                }
                JsonStream json = new JsonStream(started.parts);
                return started.withBody(HttpBody.streamed(() -> run(hasCostlyFilter, json::nextSlice)));
            });
        }
    }
}
