package io.fairlead.server.adapter.etcd.gateway;

import io.fairlead.server.limits.WorkerPools;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.WorkerExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;

/**
 * Runs the JSON conversions of one call in order: small ones inline, large ones on worker threads.
 *
 * <p><b>Threads:</b> its connection's event loop.
 */
final class ConversionQueue {
    /** Whether the JSON libraries are loaded. Loading them takes longer than any conversion. */
    private static volatile boolean isLoaded;

    private final WorkerExecutor workers;
    private final Queue<Conversion<?>> pending = new ArrayDeque<>();
    private boolean isDelivering;

    private record Conversion<T>(Future<T> result, Handler<AsyncResult<T>> callback) {
        void deliver() {
            callback.handle(result);
        }
    }

    ConversionQueue(WorkerExecutor workers) {
        this.workers = workers;
    }

    /** Returns whether any conversion is pending. */
    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Runs a conversion of the given size, and delivers its result after all earlier results. */
    <T> void run(int bytes, Callable<T> conversion, Handler<AsyncResult<T>> callback) {
        if (pending.isEmpty() && bytes <= WorkerPools.INLINE_BYTES && isLoaded) {
            callback.handle(runInline(conversion));
            return;
        }
        @SuppressWarnings("NullAway") // Vert.x declares the result as nullable, whatever the task returns.
        Future<T> result = workers.executeBlocking(conversion, true);
        pending.add(new Conversion<>(result, callback));
        result.onComplete(done -> deliverCompleted());
    }

    /**
     * Delivers completed results in order. Workers finish in order, but Vert.x callbacks can run out of order: a
     * callback added to a completed future runs immediately.
     */
    private void deliverCompleted() {
        isLoaded = true;
        if (isDelivering) {
            return;
        }
        isDelivering = true;
        try {
            while (!pending.isEmpty() && pending.element().result().isComplete()) {
                pending.remove().deliver();
            }
        } finally {
            isDelivering = false;
        }
    }

    /** Runs an action after the results of all pending conversions have been delivered. */
    void afterPending(Runnable action) {
        if (pending.isEmpty()) {
            action.run();
        } else {
            run(0, () -> "", nothing -> action.run());
        }
    }

    private static <T> Future<T> runInline(Callable<T> conversion) {
        try {
            return Future.succeededFuture(conversion.call());
        } catch (Exception e) {
            return Future.failedFuture(e);
        }
    }
}
