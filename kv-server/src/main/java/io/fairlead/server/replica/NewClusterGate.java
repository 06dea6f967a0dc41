package io.fairlead.server.replica;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvStore;
import io.fairlead.server.common.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Delays the first writes and linearizable reads of all protocols until a new cluster has raised its feature level,
 * which it does just after its first election. Before that, requests would use the fallbacks for earlier releases: for
 * example, a password would get no SASL secret.
 *
 * <p><b>Threads:</b> any.
 */
final class NewClusterGate {
    /** The level stays low while a member runs an earlier release. Requests then wait only once, for 5 seconds. */
    private static final int MAX_POLLS = 500;

    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    private final KvStore store;
    private final Barriers barriers;
    private final Refusals refusals;
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private volatile CompletableFuture<Boolean> opened = CompletableFuture.completedFuture(true);

    /** Creates an open gate. */
    NewClusterGate(KvStore store, Barriers barriers, Refusals refusals) {
        this.store = store;
        this.barriers = barriers;
        this.refusals = refusals;
    }

    /** Closes the gate, unless the store shows that the cluster is not new. */
    void close() {
        if (store.currentRevision() <= 1) {
            opened = new CompletableFuture<>();
        }
    }

    /** The first raise goes to the highest level that all members support, so no further one is to be expected. */
    boolean isOpen() {
        return store.featureLevel() > FeatureLevel.INITIAL || opened.isDone();
    }

    /** Waits for a leader and then for the level. Fails if no leader is elected in time. */
    CompletionStage<Boolean> pass() {
        if (isOpen()) {
            return CompletableFuture.completedFuture(true);
        }
        return barriers.begin()
                .handle((index, failure) -> failure == null
                        ? opened()
                        : CompletableFuture.<Boolean>failedFuture(
                                refusals.recordFailedBarrier(Failures.unwrap(failure))))
                .thenCompose(next -> next);
    }

    /** Waits for the level. Call it only after a read barrier, so that the wait for a leader does not use up the timeout. */
    CompletionStage<Boolean> opened() {
        if (!isPolling.getAndSet(true)) {
            poll(MAX_POLLS);
        }
        return opened;
    }

    private void poll(int remaining) {
        // Keys at the initial level come from members that did not wait, so the cluster is not new.
        if (isOpen() || store.currentRevision() > 1 || remaining == 0) {
            opened.complete(true);
        } else {
            NEXT_POLL.execute(() -> poll(remaining - 1));
        }
    }
}
