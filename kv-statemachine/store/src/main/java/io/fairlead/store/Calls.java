package io.fairlead.store;

import io.fairlead.store.StoreException.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Hands results to the application, so that its code never runs on a thread that the store needs. <b>Threads:</b> any. */
final class Calls {
    private final Executor callbacks;

    Calls(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /**
     * Waits for a result.
     *
     * @param writes whether the operation may still take effect after an interrupt
     */
    <T> T await(CompletionStage<T> stage, boolean writes) {
        try {
            return stage.toCompletableFuture().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.INTERRUPTED, writes, "the thread was interrupted", e);
        } catch (ExecutionException e) {
            Throwable cause = Failures.unwrap(e);
            if (cause instanceof StoreException failure) {
                // A new exception shows the caller's stack.
                throw new StoreException(
                        failure.reason(), failure.isOutcomeUnknown(), failure.getMessage(), failure.getCause());
            }
            throw cause instanceof RuntimeException unchecked ? unchecked : Failures.of(cause);
        }
    }

    /** Works like {@link #async}, for an operation without a result. */
    @SuppressWarnings("NullAway") // Null is the only value of Void.
    <T> CompletableFuture<Void> asyncVoid(CompletionStage<T> stage, Consumer<T> onCallbackThread) {
        return async(stage, value -> {
            onCallbackThread.accept(value);
            return null;
        });
    }

    /** Returns a future that completes on a callback thread. Canceling it does not affect the operation. */
    <T, R extends @Nullable Object> CompletableFuture<R> async(
            CompletionStage<T> stage, Function<T, R> onCallbackThread) {
        CompletableFuture<R> result = new CompletableFuture<>();
        var unused = stage.whenComplete((value, failure) -> callbacks.execute(() -> {
            if (failure != null) {
                result.completeExceptionally(Failures.unwrap(failure));
                return;
            }
            try {
                result.complete(onCallbackThread.apply(value));
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        }));
        return result;
    }
}
