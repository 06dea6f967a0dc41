package io.fairlead.server.adapter.consul;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.auth.Need;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Delays the first writes to a new cluster. It raises its feature level just after its first election, and until then
 * hosts that register the same ID would replace each other.
 *
 * <p><b>Threads:</b> any.
 */
record NewClusterGate(Replica replica, Worker worker) {
    private static final long POLL_NANOS = 10_000_000;

    /** An empty cluster may also have members of an earlier release, and then keeps its level. */
    private static final int MAX_POLLS = 200;

    /** Starts a write, after the wait if there is one. */
    <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> write) {
        if (!isNew()) {
            return write.get();
        }
        CompletableFuture<Boolean> settled = new CompletableFuture<>();
        // The time counts from when there is a leader.
        return replica.read(Caller.SERVER, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, store -> true)
                .thenCompose(any -> {
                    poll(settled, MAX_POLLS);
                    return settled;
                })
                .thenCompose(any -> write.get());
    }

    private boolean isNew() {
        return replica.featureLevel() < FeatureLevel.SUPPORTED && replica.revision() <= 1;
    }

    private void poll(CompletableFuture<Boolean> settled, int remaining) {
        if (remaining == 0 || !isNew()) {
            settled.complete(true);
        } else {
            worker.schedule(POLL_NANOS, () -> poll(settled, remaining - 1));
        }
    }
}
