package io.fairlead.server.adapter.shared;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Responses that many clients request. Each is rendered once, even for concurrent requests, and kept in the form that
 * the memory budget allows: plain, only compressed, or not at all, in which case it is streamed to each client.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class ResponseCache {
    private static final int COOLDOWN_FACTOR = 9;
    private static final int MIN_AGE_FACTOR = 50;
    private static final long MAX_COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemoryBudget memory;
    private final BudgetedCache<Object, Entry> entries;
    private final long maxAgeNanos;
    private final boolean hasCooldown;

    /** Builds that run or cool down, and those that wait for them. Guarded by this object. */
    private final Map<Object, Build> running = new HashMap<>();

    private final Map<Object, Build> waiting = new HashMap<>();

    /** A response that can be produced any number of times. */
    public interface Source {
        /** Produces it for one client, or for the cache if {@code client} is null. Its body may be streamed. */
        CompletionStage<WebResponse> open(@Nullable WebRequest client);
    }

    /** The response is null if it is too large to keep. */
    private record Entry(
            long version, long expiryNanos, @Nullable Source response) {}

    private record Build(
            Object key,
            long keyBytes,
            long version,
            Supplier<CompletionStage<Source>> prepare,
            CompletableFuture<Source> result) {}

    /** Creates a cache that returns exactly the requested versions. */
    public ResponseCache(MemoryBudget memory) {
        this(memory, Duration.ZERO);
    }

    /**
     * Creates a cache with a cooldown, which may return a newer version than was requested. Under continuous changes,
     * the builds of a key use about 10% of one thread, with pauses of at most 1 second. A response expires after
     * {@code maxAge}, or later if rebuilding it so often would use more than 2% of one thread.
     */
    public ResponseCache(MemoryBudget memory, Duration maxAge) {
        this.memory = memory;
        this.entries = new BudgetedCache<>(memory);
        this.maxAgeNanos = maxAge.toNanos();
        this.hasCooldown = !maxAge.isZero();
    }

    /**
     * Returns the cached response, or renders it. A failure is not cached.
     *
     * @param key everything that the response depends on, apart from the version of the data
     * @param keyBytes the heap that the key keeps
     * @param prepare must move slow work to another thread
     */
    public CompletionStage<WebResponse> get(
            @Nullable WebRequest client,
            Object key,
            long keyBytes,
            long version,
            Supplier<CompletionStage<Source>> prepare) {
        Entry entry = find(key, version);
        if (entry != null && entry.response != null) {
            return entry.response.open(client);
        }
        return (entry != null
                        ? prepare.get()
                        : joinOrStart(new Build(key, keyBytes, version, prepare, new CompletableFuture<>())))
                .thenCompose(source -> source.open(client));
    }

    /** Whether a response is ready. */
    public boolean contains(Object key, long version) {
        Entry entry = find(key, version);
        return entry != null && entry.response != null;
    }

    /** Drops the cached responses. */
    public void clear() {
        entries.clear();
    }

    private @Nullable Entry find(Object key, long version) {
        Entry entry = entries.get(key);
        return entry != null
                        && (hasCooldown
                                ? entry.version >= version && System.nanoTime() - entry.expiryNanos < 0
                                : entry.version == version)
                ? entry
                : null;
    }

    private CompletionStage<Source> joinOrStart(Build build) {
        Object slot = hasCooldown ? build.key : List.of(build.key, build.version);
        Build other;
        synchronized (this) {
            other = running.putIfAbsent(slot, build);
            if (other != null && hasCooldown && (other.version < build.version || other.result.isDone())) {
                return waiting.merge(
                                slot,
                                build,
                                (old, now) -> old.version >= now.version
                                        ? old
                                        : new Build(now.key, now.keyBytes, now.version, now.prepare, old.result))
                        .result;
            }
        }
        if (other != null) {
            return other.result;
        }
        start(slot, build);
        return build.result;
    }

    private void start(Object slot, Build build) {
        long startNanos = System.nanoTime();
        entries.remove(build.key);
        var unused = completedFuture(build.prepare)
                .thenCompose(Supplier::get)
                .thenCompose(
                        source -> source.open(null).thenCompose(response -> keep(build, startNanos, source, response)))
                .whenComplete((source, failure) -> {
                    if (hasCooldown) {
                        long pause = Math.min(COOLDOWN_FACTOR * (System.nanoTime() - startNanos), MAX_COOLDOWN_NANOS);
                        CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, WorkerPools.RENDER)
                                .execute(() -> startNext(slot));
                    } else {
                        startNext(slot);
                    }
                    if (failure == null) {
                        build.result.complete(source);
                    } else {
                        build.result.completeExceptionally(failure);
                    }
                });
    }

    private void startNext(Object slot) {
        Build next;
        synchronized (this) {
            next = running.compute(slot, (same, ended) -> waiting.remove(slot));
        }
        if (next != null) {
            start(slot, next);
        }
    }

    /** The original source refers to the data that it renders, so it serves only the requests that are waiting. */
    private CompletionStage<Source> keep(Build build, long startNanos, Source original, WebResponse response) {
        return BufferedResponse.of(response, memory).handle((buffered, failure) -> {
            if (failure == null) {
                long age = Math.max(maxAgeNanos, MIN_AGE_FACTOR * (System.nanoTime() - startNanos));
                entries.put(
                        build.key,
                        new Entry(build.version, startNanos + age, buffered),
                        build.keyBytes + buffered.heapBytes());
                return buffered;
            }
            if (!(Failures.unwrap(failure) instanceof LimitExceededException exceeded)) {
                throw new CompletionException(Failures.unwrap(failure));
            }
            if (!exceeded.isTemporary() && !hasCooldown) {
                entries.put(build.key, new Entry(build.version, 0, null), build.keyBytes);
            }
            return original;
        });
    }
}
