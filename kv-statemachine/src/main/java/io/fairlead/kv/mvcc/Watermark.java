package io.fairlead.kv.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A value that only increases, with waiters that complete when it reaches their target.
 *
 * <p><b>Threads:</b> any; not on the path of a write.
 */
final class Watermark {
    private final List<Waiting> waiting = new ArrayList<>();
    private long value = Long.MIN_VALUE;
    private @Nullable RuntimeException failure;

    synchronized long value() {
        return value;
    }

    CompletableFuture<Void> reached(long number) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        synchronized (this) {
            if (value < number && failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            if (value < number) {
                waiting.add(new Waiting(number, future));
                return future;
            }
        }
        future.complete(null);
        return future;
    }

    void reach(long number) {
        List<Waiting> due;
        synchronized (this) {
            value = Math.max(value, number);
            due = waiting.stream().filter(one -> one.number <= value).toList();
            waiting.removeAll(due);
        }
        for (Waiting one : due) {
            one.future.complete(null);
        }
    }

    /** Fails the current waiters, and new waiters for unreached values until {@link #resume} is called. */
    void fail(RuntimeException why) {
        List<Waiting> all;
        synchronized (this) {
            failure = why;
            all = List.copyOf(waiting);
            waiting.clear();
        }
        all.forEach(one -> one.future.completeExceptionally(why));
    }

    /** Clears the failure, so that callers can wait for the value again. */
    synchronized void resume() {
        failure = null;
    }

    private record Waiting(long number, CompletableFuture<Void> future) {}
}
