package io.fairlead.server.gateway;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.WorkerExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;

/**
 * Does the conversions of one call in their order: short ones on the spot, long ones where they hold nobody up.
 *
 * <p><b>Threads:</b> its connection's event loop.
 */
final class Conversions {
    /** Converted in some ten microseconds. */
    private static final int SHORT_BYTES = 16 << 10;

    /** Whether the libraries are there: loading them takes longer than any conversion. */
    private static volatile boolean isLoaded;

    private final WorkerExecutor workers;
    private final Queue<Conversion<?>> underWay = new ArrayDeque<>();
    private boolean isHandingOver;

    private record Conversion<T>(Future<T> result, Handler<AsyncResult<T>> then) {
        void handOver() {
            then.handle(result);
        }
    }

    Conversions(WorkerExecutor workers) {
        this.workers = workers;
    }

    /** Tells if something is being converted. */
    boolean areUnderWay() {
        return !underWay.isEmpty();
    }

    /** Converts something of some size, and hands over the result when all earlier ones have been handed over. */
    <T> void run(int bytes, Callable<T> conversion, Handler<AsyncResult<T>> then) {
        if (underWay.isEmpty() && bytes <= SHORT_BYTES && isLoaded) {
            then.handle(now(conversion));
            return;
        }
        Future<T> result = workers.executeBlocking(conversion, true);
        underWay.add(new Conversion<>(result, then));
        result.onComplete(done -> handOver());
    }

    /** Workers finish in order, but Vert.x does not say so in order: of a result that is there when it is asked, it tells at once. */
    private void handOver() {
        isLoaded = true;
        if (isHandingOver) {
            return;
        }
        isHandingOver = true;
        try {
            while (!underWay.isEmpty() && underWay.element().result().isComplete()) {
                underWay.remove().handOver();
            }
        } finally {
            isHandingOver = false;
        }
    }

    /** Runs an action when all conversions so far have been handed over. */
    void afterwards(Runnable action) {
        if (underWay.isEmpty()) {
            action.run();
        } else {
            run(0, () -> "", nothing -> action.run());
        }
    }

    private static <T> Future<T> now(Callable<T> conversion) {
        try {
            return Future.succeededFuture(conversion.call());
        } catch (Exception e) {
            return Future.failedFuture(e);
        }
    }
}
