package io.fairlead.server.replica;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Delays the first requests to a new cluster, which raises its feature level just after its first election. Before
 * that, requests would follow the rules of the earlier release: for example, a password would get no SASL secret.
 *
 * <p><b>Threads:</b> any.
 */
final class NewClusterGate {
    /** The level stays low while a member runs an earlier release. Requests then wait only once. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);
    private static final CompletionStage<Boolean> PASSED = CompletableFuture.completedFuture(true);

    private final Replica replica;
    private volatile boolean isOpen;

    NewClusterGate(Replica replica, boolean isStoreEmpty) {
        this.replica = replica;
        this.isOpen = !isStoreEmpty;
    }

    /** Fails if no leader is elected in time: a request that continued could still commit with the earlier rules. */
    CompletionStage<Boolean> pass() {
        if (isOpen()) {
            return PASSED;
        }
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        var unused = replica.read(Caller.SERVER, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, store -> true)
                .whenComplete((hasLeader, failure) -> {
                    if (failure == null) {
                        poll(passed, replica.nanoTime() + MAX_WAIT.toNanos());
                    } else {
                        passed.completeExceptionally(failure);
                    }
                });
        return passed;
    }

    boolean isOpen() {
        return isOpen || replica.featureLevel() >= FeatureLevel.SUPPORTED;
    }

    private void poll(CompletableFuture<Boolean> passed, long deadlineNanos) {
        if (isOpen() || replica.nanoTime() - deadlineNanos >= 0) {
            isOpen = true;
            passed.complete(true);
        } else {
            NEXT_POLL.execute(() -> poll(passed, deadlineNanos));
        }
    }
}
