package io.fairlead.raft.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A future that refuses to block a thread that is needed to complete it. The stages of a group are such futures, and so
 * are the stages that depend on them. A class that wraps a group can use it for its own results.
 *
 * <p><b>Threads:</b> any.
 *
 * @param <T> the type of the result
 */
public class GuardedFuture<T> extends CompletableFuture<T> {
    private final Runnable guard;

    /** The future that this stage depends on. Once it is complete, any thread may wait for this stage. */
    private final @Nullable CompletableFuture<?> source;

    /**
     * Creates an incomplete future.
     *
     * @param guard runs before a thread waits for the result, and throws if that thread must not wait
     */
    public GuardedFuture(Runnable guard) {
        this(guard, null);
    }

    private GuardedFuture(Runnable guard, @Nullable CompletableFuture<?> source) {
        this.guard = guard;
        this.source = source;
    }

    /**
     * Returns the guard of a stage, for another future that needs the same threads.
     *
     * @param stage any stage
     * @return its guard, or one that allows every thread if it has none
     */
    public static Runnable guardOf(CompletionStage<?> stage) {
        return stage instanceof GuardedFuture<?> guarded ? guarded.guard : () -> {};
    }

    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>(guard, source == null ? this : source);
    }

    @Override
    public final T join() {
        checkThreadMayBlock();
        return super.join();
    }

    @Override
    public final T get() throws InterruptedException, ExecutionException {
        checkThreadMayBlock();
        return super.get();
    }

    @Override
    public final T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        checkThreadMayBlock();
        return super.get(timeout, unit);
    }

    private void checkThreadMayBlock() {
        if (!isDone() && (source == null || !source.isDone())) {
            guard.run();
        }
    }
}
