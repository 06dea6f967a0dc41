package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.LimitExceededException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Suspends one request, without a thread, until something changes, its timeout expires or its caller cancels. The first
 * of these ends a wait, and the subscription and the timer are then released exactly once. A wait fails
 * when the {@link QuorumMonitor} ends it, except that a stopping member ends a wait with a timeout as if that had expired.
 *
 * <p><b>Threads:</b> any; nothing blocks. A request resumes on its {@link CallerExecutor}. A caller has one wait at a time, because it has one cancellation action.
 */
public final class LongPoll {
    private static final long NO_TIMEOUT = Long.MAX_VALUE;

    private final QuorumMonitor quorum;
    private final BooleanSupplier acceptsStale;
    private final Caller caller;
    private final long timeoutNanos;

    private final long startNanos = System.nanoTime();

    /** Something that a request can wait for. */
    public interface ChangeSource<T> {
        /**
         * Starts reporting to a waiter. So that no change is missed, this must include those since the request's last
         * read, for example by watching from the revision of that read.
         *
         * @return the action that ends the subscription; called on any thread, must not block
         */
        Runnable subscribe(Waiter<T> waiter);
    }

    /** Ends one wait. Only the first call has an effect; it may come from any thread, even during the subscription. */
    public static final class Waiter<T> {
        private final CompletableFuture<Optional<T>> outcome = new CompletableFuture<>();

        private Waiter() {}

        /** Ends the wait with a change. */
        public void wake(T change) {
            outcome.complete(Optional.of(change));
        }

        /** Ends the wait without a change, as a timeout does. */
        public void cancel() {
            outcome.complete(Optional.empty());
        }

        /** Fails the wait. */
        public void fail(Throwable cause) {
            outcome.completeExceptionally(cause);
        }
    }

    private LongPoll(QuorumMonitor quorum, Caller caller, long timeoutNanos, BooleanSupplier acceptsStale) {
        this.quorum = quorum;
        this.acceptsStale = acceptsStale;
        this.caller = caller;
        this.timeoutNanos = timeoutNanos;
    }

    /** Starts the timeout, which covers all waits.  */
    public static LongPoll start(QuorumMonitor quorum, Caller caller, Duration timeout) {
        return start(quorum, caller, timeout, () -> quorum.acceptsStale(caller));
    }

    /**
     * Starts the timeout, which covers all waits.
     *
     * @param acceptsStale whether the request may go on waiting without a quorum
     */
    public static LongPoll start(QuorumMonitor quorum, Caller caller, Duration timeout, BooleanSupplier acceptsStale) {
        return new LongPoll(quorum, caller, TimeUnit.NANOSECONDS.convert(timeout), acceptsStale);
    }

    /** Starts a poll that has no timeout. */
    public static LongPoll withoutTimeout(QuorumMonitor quorum, Caller caller) {
        return new LongPoll(quorum, caller, NO_TIMEOUT, () -> false);
    }

    /** Waits for one change. The result is empty on timeout or cancellation. */
    public <T> CompletionStage<Optional<T>> awaitChange(ChangeSource<T> source) {
        try {
            caller.reserveForWait(0);
        } catch (LimitExceededException e) {
            return CompletableFuture.failedFuture(e);
        }
        Waiter<T> waiter = new Waiter<>();
        Runnable unsubscribe = source.subscribe(waiter);
        // After subscribing, because a source may set a cancellation action of its own, which this one must replace.
        caller.whenCancelled(waiter::cancel);
        Runnable unregister = quorum.register(acceptsStale, cause -> {
            if (quorum.isStopping() && timeoutNanos != NO_TIMEOUT) {
                waiter.cancel(); // Every client repeats a poll that timed out, but some give up after an error.
            } else {
                waiter.fail(cause);
            }
        });
        CompletableFuture<Optional<T>> outcome = timeoutNanos == NO_TIMEOUT
                ? waiter.outcome
                : waiter.outcome.completeOnTimeout(Optional.empty(), remainingNanos(), TimeUnit.NANOSECONDS);
        return CallerExecutor.resume(outcome).whenComplete((change, failure) -> {
            unregister.run();
            unsubscribe.run();
        });
    }

    /**
     * Reads a state, and reads it again after each change, until it meets a condition.
     *
     * @param changesAfter returns the source of the changes that a state does not include
     * @return the first state that meets the condition; on timeout or cancellation, the last one that was read
     */
    public <S, T> CompletionStage<S> readUntil(
            Supplier<CompletionStage<S>> read, Predicate<S> condition, Function<S, ChangeSource<T>> changesAfter) {
        return read.get()
                .thenCompose(state -> condition.test(state) || hasTimedOut()
                        ? completedFuture(state)
                        : awaitChange(changesAfter.apply(state))
                                .thenCompose(change -> change.isPresent()
                                        ? readUntil(read, condition, changesAfter)
                                        : completedFuture(state)));
    }

    /** Whether the timeout has expired. */
    public boolean hasTimedOut() {
        return remainingNanos() == 0;
    }

    private long remainingNanos() {
        long elapsed = System.nanoTime() - startNanos;
        return elapsed < timeoutNanos ? timeoutNanos - elapsed : 0;
    }
}
