package io.fairlead.server.limits;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The executor on which a request resumes after a read barrier, write, lease renewal or wait. A stage otherwise continues
 * on the thread that completes it, and the Raft, watch and lease threads would parse and render for clients.
 *
 * <p>The executor belongs to the calling thread and not to a parameter, because a request also takes steps with the
 * server's identity or with none. An event loop is its own executor, and a task in a pool keeps the executor of the
 * thread that submitted it. Other threads, including the simulator's, have none, and their stages are left as they are.
 *
 * <p>A new source of stages from another thread must return them through {@link #resume}; {@code RequestThreadsTest}
 * checks every route. Only etcd's put responses and watch events skip this, because they pass on encoded bytes.
 *
 * <p>An event loop parses or renders up to {@code WorkerPools.INLINE_BYTES} or 64 list items for a request. Larger
 * responses go to the pool {@code render}, and larger requests to {@code costly-work}.
 *
 * <p><b>Threads:</b> any.
 */
public final class CallerExecutor {
    private static final ThreadLocal<@Nullable Binding> CURRENT = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable Executor> OWN_LOOP = new ThreadLocal<>();

    /** The thread is that of an event loop, and otherwise null. */
    private record Binding(Executor executor, @Nullable Thread thread) {}

    private CallerExecutor() {}

    /** Makes an executor that has one thread the place where the calls of its own tasks resume. They must never block. */
    public static void bind(Executor loop) {
        loop.execute(() -> {
            CURRENT.set(new Binding(loop, Thread.currentThread()));
            OWN_LOOP.set(loop);
        });
    }

    /** Wraps a pool so that the calls of its tasks resume in it, for requests that have no event loop of their own. */
    public static Executor boundPool(Executor pool) {
        return new Executor() {
            @Override
            public void execute(Runnable task) {
                pool.execute(runWith(new Binding(this, null), task));
            }
        };
    }

    /** {@return the executor of this thread's calls; null if it has none} */
    public static @Nullable Executor current() {
        Binding binding = CURRENT.get();
        return binding == null ? null : binding.executor;
    }

    /** {@return the event loop that runs on this thread, wherever its calls resume; null if there is none} */
    public static @Nullable Executor ownLoop() {
        return OWN_LOOP.get();
    }

    /** {@return whether this thread is an event loop, which all of its clients wait for} */
    public static boolean isEventLoop() {
        Binding binding = CURRENT.get();
        return binding != null && binding.thread == Thread.currentThread();
    }

    /**
     * Returns a stage with the same outcome that completes on the executor of this thread. Every method that gives a
     * request a stage of another thread returns it through this one.
     */
    public static <T extends @Nullable Object> CompletionStage<T> resume(CompletionStage<T> stage) {
        Executor executor = current();
        if (executor == null || stage.toCompletableFuture().isDone()) {
            return stage;
        }
        CompletableFuture<T> resumed = new CompletableFuture<>();
        var unused = stage.whenComplete((value, failure) -> {
            Runnable completion = () -> {
                if (failure == null) {
                    resumed.complete(value);
                } else {
                    resumed.completeExceptionally(failure);
                }
            };
            try {
                executor.execute(completion);
            } catch (RejectedExecutionException stopped) {
                completion.run(); // The client is gone, but the request still has to release what it holds.
            }
        });
        return resumed;
    }

    /** Runs a step whose stages continue on the threads that complete them. It is for work that costs less than a hand-off. */
    public static void withoutResuming(Runnable step) {
        Binding before = CURRENT.get();
        CURRENT.set(null);
        try {
            step.run();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Wraps a task for another thread, so that its calls resume on the executor of this one. */
    public static Runnable inherit(Runnable task) {
        return runWith(CURRENT.get(), task);
    }

    /** Returns an executor whose tasks {@linkplain #inherit inherit} from this thread, whichever thread submits them. */
    public static Executor inheritedBy(Executor other) {
        Binding binding = CURRENT.get();
        return task -> other.execute(runWith(binding, task));
    }

    private static Runnable runWith(@Nullable Binding binding, Runnable task) {
        return binding == null
                ? task
                : () -> {
                    Binding before = CURRENT.get();
                    CURRENT.set(binding);
                    try {
                        task.run();
                    } finally {
                        CURRENT.set(before);
                    }
                };
    }
}
