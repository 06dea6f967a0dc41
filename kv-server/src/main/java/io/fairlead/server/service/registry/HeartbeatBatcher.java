package io.fairlead.server.service.registry;

import io.fairlead.kv.auth.Need;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Renews instance leases in batches, so that concurrent heartbeats share one round trip to the leader and its quorum.
 * An isolated heartbeat is not delayed. Others wait up to 50 ms, which is small compared with a TTL of seconds.
 *
 * <p><b>Threads:</b> any; the pending renewals are guarded by this object.
 */
final class HeartbeatBatcher {
    private static final long BATCH_INTERVAL_NANOS = 50_000_000;

    /** Further renewals are sent at once, so that a stalled worker does not collect them. */
    private static final int MAX_PENDING = 10_000;

    private final Replica replica;
    private final Worker worker;
    private List<Runnable> pending = new ArrayList<>();
    private boolean isBatching;

    HeartbeatBatcher(Replica replica, Worker worker) {
        this.replica = replica;
        this.worker = worker;
    }

    /** Renews a lease. Returns whether it exists. */
    CompletionStage<Boolean> renew(Caller caller, Need need, long lease) {
        CompletableFuture<Boolean> renewed = new CompletableFuture<>();
        Runnable renewal = () -> {
            var unused = replica.renew(caller, need, lease).whenComplete((seconds, failure) -> {
                if (failure == null) {
                    renewed.complete(seconds > 0);
                } else {
                    renewed.completeExceptionally(failure);
                }
            });
        };
        if (!enqueueIfBatching(renewal)) {
            renewal.run();
        }
        return renewed;
    }

    /** Queues the renewal and returns true if a batch interval is running. Otherwise starts one and returns false. */
    private synchronized boolean enqueueIfBatching(Runnable renewal) {
        if (pending.size() >= MAX_PENDING) {
            return false;
        }
        if (isBatching) {
            pending.add(renewal);
            return true;
        }
        isBatching = true;
        worker.schedule(BATCH_INTERVAL_NANOS, this::flush);
        return false;
    }

    private void flush() {
        List<Runnable> renewals;
        synchronized (this) {
            renewals = pending;
            pending = new ArrayList<>();
            isBatching = !renewals.isEmpty();
        }
        if (!renewals.isEmpty()) {
            worker.schedule(BATCH_INTERVAL_NANOS, this::flush);
            renewals.forEach(Runnable::run);
        }
    }
}
