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
    private final List<Waiter> waiters = new ArrayList<>();
    private long value = Long.MIN_VALUE;
    private @Nullable RuntimeException failure;

    synchronized long value() {
        return value;
    }

    CompletableFuture<Void> whenReached(long number) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        synchronized (this) {
            if (value < number && failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            if (value < number) {
                waiters.add(new Waiter(number, future));
                return future;
            }
        }
        future.complete(null);
        return future;
    }

    void advanceTo(long number) {
        List<Waiter> due;
        synchronized (this) {
            value = Math.max(value, number);
            due = waiters.stream().filter(waiter -> waiter.number <= value).toList();
            waiters.removeAll(due);
        }
        for (Waiter waiter : due) {
            waiter.future.complete(null);
        }
    }

    /** Fails the current waiters, and new waiters for unreached values until {@link #clearFailure} is called. */
    void failWaiters(RuntimeException cause) {
        List<Waiter> all;
        synchronized (this) {
            failure = cause;
            all = List.copyOf(waiters);
            waiters.clear();
        }
        all.forEach(waiter -> waiter.future.completeExceptionally(cause));
    }

    /** Clears the failure, so that callers can wait for the value again. */
    synchronized void clearFailure() {
        failure = null;
    }

    private record Waiter(long number, CompletableFuture<Void> future) {}
}
