package io.fairlead.store;

import io.fairlead.raft.spi.Worker;
import io.fairlead.store.StoreException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory and the duration of the operations in progress. An operation waits here while there is no leader,
 * and returns here after an attempt that is known to have had no effect.
 *
 * <p><b>Threads:</b> any. The lock guards the bookkeeping only; attempts and completions run outside it.
 *
 * @param <C> what executes an attempt: the local replica, or a server
 */
final class PendingRequests<C> {
    private static final long TICK_NANOS = 10_000_000;
    private static final int OVERHEAD_BYTES = 512;

    private final Worker worker;
    private final Duration timeout;
    private final Supplier<@Nullable C> target;
    private final Predicate<C> isReady;
    private final Supplier<String> problem;

    /** All requests, in the order of their deadlines. */
    private final Set<Request<C, ?>> pending = new LinkedHashSet<>();

    private int waitingCount;
    private long bytes;
    private boolean isTicking;
    private boolean isResuming;
    private @Nullable StoreException stopCause;

    PendingRequests(
            Worker worker,
            Duration timeout,
            Supplier<@Nullable C> target,
            Predicate<C> isReady,
            Supplier<String> problem) {
        this.isReady = isReady;
        this.worker = worker;
        this.timeout = timeout;
        this.target = target;
        this.problem = problem;
    }

    /** An operation. Each attempt ends with {@link #succeed} or {@link #attemptFailed}. */
    abstract static class Request<C, T> {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final PendingRequests<C> owner;
        final boolean writes;
        private final int cost;
        private long deadlineNanos;
        private boolean isWaiting;
        private volatile @Nullable Throwable lastFailure;

        Request(PendingRequests<C> owner, boolean writes, int payloadBytes) {
            this.owner = owner;
            this.writes = writes;
            cost = OVERHEAD_BYTES + 2 * payloadBytes; // A write is held as a message and as a log entry.
        }

        abstract void attempt(C target);

        boolean canStart(C target) {
            return owner.isReady.test(target);
        }

        /** Returns whether the request may exceed the memory limit, so that a burst of writes cannot cost a lease. */
        boolean isEssential() {
            return false;
        }

        public final boolean isDone() {
            return result.isDone();
        }

        final void succeed(T value) {
            if (owner.remove(this)) {
                result.complete(value);
            }
        }

        final void fail(Throwable failure) {
            if (owner.remove(this)) {
                result.completeExceptionally(failure);
            }
        }

        final void finish(T value, @Nullable Throwable failure) {
            if (failure == null) {
                succeed(value);
            } else {
                attemptFailed(failure);
            }
        }

        void attemptFailed(Throwable failure) {
            fail(failure);
        }

        /** Waits for another attempt, after one that has had no effect. */
        final void retry(Throwable cause) {
            lastFailure = cause;
            owner.retryLater(this);
        }

        /** Gives up the attempt of a write, and returns whether it may still have an effect. */
        boolean abandon() {
            return true;
        }

        /** Explains a timeout of which nothing else is known. */
        String describeSilence() {
            return "no quorum has answered";
        }

        /** Returns the reason of a timeout, given the failure of the last attempt. */
        Reason reasonOfTimeout(@Nullable Throwable last) {
            return Reason.UNAVAILABLE;
        }

        private void start(C target) {
            try {
                attempt(target);
            } catch (RuntimeException e) {
                attemptFailed(e);
            }
        }

        /** Ends a request that was removed, so that no further attempt can start. */
        private void abort(StoreException cause) {
            result.completeExceptionally(
                    writes && !isWaiting && abandon() ? Failures.withUnknownOutcome(cause) : cause);
        }
    }

    <T> CompletionStage<T> submit(Request<C, T> request) {
        C current = target.get();
        boolean startsNow = current != null && request.canStart(current);
        synchronized (this) {
            if (stopCause != null) {
                return CompletableFuture.failedFuture(stopCause);
            }
            if (bytes > StoreSettings.MAX_PENDING_BYTES * (request.isEssential() ? 2 : 1)) {
                return CompletableFuture.failedFuture(new StoreException(
                        Reason.OVERLOADED,
                        pending.size() + " operations are in progress: wait for some of them to complete"));
            }
            // A write does not overtake those that have waited for a leader.
            startsNow &= !request.writes || (waitingCount == 0 && !isResuming);
            request.deadlineNanos = System.nanoTime() + timeout.toNanos();
            bytes += request.cost;
            pending.add(request);
            if (!startsNow) {
                retryLater(request);
            }
            if (!isTicking) {
                isTicking = true;
                worker.schedule(TICK_NANOS, this::tick);
            }
        }
        if (startsNow && current != null) {
            request.start(current);
        }
        return request.result;
    }

    private synchronized void retryLater(Request<C, ?> request) {
        if (pending.contains(request)) {
            request.isWaiting = true;
            waitingCount++;
        }
    }

    private synchronized boolean remove(Request<C, ?> request) {
        if (!pending.remove(request)) {
            return false;
        }
        bytes -= request.cost;
        waitingCount -= request.isWaiting ? 1 : 0;
        return true;
    }

    private void tick() {
        for (Request<C, ?> request : takeExpired()) {
            String cause = problem.get();
            Throwable last = request.lastFailure;
            if (cause.isEmpty()) {
                cause = last == null ? request.describeSilence() : String.valueOf(last.getMessage());
            }
            request.abort(new StoreException(
                    request.reasonOfTimeout(last),
                    false,
                    "no result within " + timeout.toMillis() + " ms: " + cause,
                    last));
        }
        C current = target.get();
        if (current != null) {
            takeStartable(current).forEach(request -> request.start(current));
        }
        synchronized (this) {
            // Writes that arrived during this tick follow at once, or a steady load would always have to wait.
            long delayNanos = isResuming && waitingCount > 0 && !hasWaitingRetry() ? 0 : TICK_NANOS;
            isResuming = false;
            isTicking = !pending.isEmpty();
            if (isTicking) {
                worker.schedule(delayNanos, this::tick);
            }
        }
    }

    private boolean hasWaitingRetry() {
        return pending.stream().anyMatch(request -> request.isWaiting && request.lastFailure != null);
    }

    private synchronized List<Request<C, ?>> takeExpired() {
        long now = System.nanoTime();
        List<Request<C, ?>> expired = pending.stream()
                .takeWhile(request -> request.deadlineNanos - now <= 0)
                .toList();
        expired.forEach(this::remove);
        return expired;
    }

    private synchronized List<Request<C, ?>> takeStartable(C current) {
        List<Request<C, ?>> startable = new ArrayList<>();
        if (waitingCount > 0) {
            boolean wasReady = isReady.test(current);
            for (Request<C, ?> request : pending) {
                if (request.isWaiting && (request.writes ? wasReady : request.canStart(current))) {
                    request.isWaiting = false;
                    waitingCount--;
                    startable.add(request);
                }
            }
        }
        isResuming = !startable.isEmpty();
        return startable;
    }

    synchronized int size() {
        return pending.size();
    }

    /** Fails all present and future requests. The first cause is kept. */
    void stop(StoreException cause) {
        List<Request<C, ?>> aborted;
        synchronized (this) {
            stopCause = stopCause == null ? cause : stopCause;
            aborted = List.copyOf(pending);
            aborted.forEach(this::remove);
        }
        aborted.forEach(request -> request.abort(cause));
    }
}
