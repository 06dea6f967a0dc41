package io.fairlead.server.adapter.eureka;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches one large, frequently requested response. It is built and compressed once per registry revision, and requests
 * for a newer revision that arrive during a build share the next one. Under continuous changes, building uses about 10%
 * of one thread, with a cooldown of at most 1 second between builds. The memory budget may drop the response.
 *
 * <p><b>Threads:</b> any; responses are built on {@link WorkerPools#RENDER}.
 */
final class SharedResponseCache {
    private static final int COOLDOWN_FACTOR = 9;
    private static final int MIN_AGE_FACTOR = 50;
    private static final long MAX_COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long maxAgeNanos;
    private final BudgetedCache<Object, Built> cache;
    private final Object key;

    private @Nullable Build running;
    private @Nullable Build next;
    private long cooldownEndNanos = System.nanoTime();

    record Built(long revision, long expiryNanos, SharedBody body) {}

    private record Build(
            long revision, Supplier<CompletionStage<SharedBody>> builder, CompletableFuture<SharedBody> result) {}

    /**
     * Creates a cache whose response is valid for {@code maxAge} while the registry does not change. One that is slow to
     * build is valid for longer, so that expiry uses at most 2% of one thread.
     */
    SharedResponseCache(Duration maxAge, MemoryBudget memory) {
        this(maxAge, new BudgetedCache<>(memory), "");
    }

    /** Creates a cache that keeps its response under a key of {@code cache}. */
    SharedResponseCache(Duration maxAge, BudgetedCache<Object, Built> cache, Object key) {
        this.maxAgeNanos = maxAge.toNanos();
        this.cache = cache;
        this.key = key;
    }

    /**
     * Returns the response for the given revision or a newer one.
     *
     * @param builder builds the response for this revision, unless a newer one is requested before the build starts
     */
    synchronized CompletionStage<SharedBody> get(long minRevision, Supplier<CompletionStage<SharedBody>> builder) {
        Built built = cache.get(key);
        if (built != null && built.revision >= minRevision && System.nanoTime() - built.expiryNanos < 0) {
            return completedFuture(built.body);
        }
        if (running != null && running.revision >= minRevision) {
            return running.result;
        }
        if (next == null) {
            next = new Build(minRevision, builder, new CompletableFuture<>());
            if (running == null) {
                scheduleBuild();
            }
        } else if (minRevision > next.revision) {
            next = new Build(minRevision, builder, next.result);
        }
        return next.result;
    }

    private void scheduleBuild() {
        long leftNanos = cooldownEndNanos - System.nanoTime();
        CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS, WorkerPools.RENDER)
                .execute(this::build);
    }

    private void build() {
        Build build = takeNext();
        long startNanos = System.nanoTime();
        var unused = completedFuture(build.builder).thenCompose(Supplier::get).whenComplete((body, failure) -> {
            onBuilt(build, startNanos, body);
            if (failure == null) {
                build.result.complete(body);
            } else {
                build.result.completeExceptionally(failure);
            }
        });
    }

    private synchronized Build takeNext() {
        Build build = requireNonNull(next);
        running = build;
        next = null;
        cache.remove(key);
        return build;
    }

    private synchronized void onBuilt(Build build, long startNanos, @Nullable SharedBody body) {
        long now = System.nanoTime();
        if (body != null) {
            long expiryNanos = startNanos + Math.max(maxAgeNanos, MIN_AGE_FACTOR * (now - startNanos));
            cache.put(key, new Built(build.revision, expiryNanos, body), body.bytes());
        }
        cooldownEndNanos = now + Math.min(COOLDOWN_FACTOR * (now - startNanos), MAX_COOLDOWN_NANOS);
        running = null;
        if (next != null) {
            scheduleBuild();
        }
    }
}
