package io.fairlead.server.limits;

import java.util.Comparator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The threads for work that must not run on an event loop, the apply thread, the watch thread or the store's readers.
 * They belong to the process, like its cores and its heap, and end when they are idle.
 *
 * <p>Do not use the default executor of {@link CompletableFuture}: with two cores it starts a thread for every task.
 */
public final class WorkerPools {
    private static final int THREADS =
            Math.max(2, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

    /** An event loop parses or renders at most this much for one request, which takes about a millisecond. */
    public static final int INLINE_BYTES = 64 << 10;

    /** The estimated size of an instance or another item of a list, for comparing a count with {@link #INLINE_BYTES}. */
    public static final long ITEM_BYTES = 1 << 10;

    private static final Executor RENDER_THREADS = pool("render", THREADS, new LinkedBlockingQueue<>());
    private static final ThreadLocal<Boolean> RENDERS_INLINE = ThreadLocal.withInitial(() -> false);

    /** For encoding and compressing responses: work whose time is proportional to a size that the member limits. */
    public static final Executor RENDER = task -> {
        if (RENDERS_INLINE.get()) {
            task.run();
        } else {
            RENDER_THREADS.execute(CallerExecutor.inherit(task));
        }
    };

    private static final ThreadPoolExecutor COSTLY = pool(
            "costly-work",
            THREADS,
            new PriorityBlockingQueue<>(16, Comparator.comparingLong(task -> ((CostlyTask) task).inputBytes())));

    private record CostlyTask(long inputBytes, Runnable work) implements Runnable {
        @Override
        public void run() {
            work.run();
        }
    }

    private WorkerPools() {}

    /** Runs a simulation, in which the calling thread must do the work of {@link #RENDER} to be deterministic. */
    public static <T> T withInlineRendering(Supplier<T> simulation) {
        RENDERS_INLINE.set(true);
        try {
            return simulation.get();
        } finally {
            RENDERS_INLINE.remove();
        }
    }

    /** {@return where to render a response of about this size: on the calling thread, or on {@link #RENDER}} */
    public static Executor renderer(long bytes) {
        return bytes <= INLINE_BYTES ? Runnable::run : RENDER;
    }

    /** Runs work that visits a number of items, such as the instances of a service, on the {@link #renderer} for them. */
    public static <T> CompletionStage<T> renderItems(long items, Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, renderer(items * ITEM_BYTES));
    }

    /** Parses a client's input: on the calling thread, or as {@linkplain #costly costly work} if it is large. */
    public static <T> CompletionStage<T> parse(long inputBytes, Supplier<T> parser) {
        return inputBytes <= INLINE_BYTES
                ? CompletableFuture.supplyAsync(parser, Runnable::run)
                : costly(inputBytes, parser);
    }

    /**
     * Runs work whose cost the client controls: a diff, a filter, a syntax check, an import. Tasks with small inputs go
     * first. The work must bound its own effort, to well under a second.
     *
     * @return a stage that fails with a temporary {@link LimitExceededException} if too many tasks are queued
     */
    public static <T> CompletionStage<T> costly(long inputBytes, Supplier<T> work) {
        if (COSTLY.getQueue().size() >= MemoryLimits.COSTLY_TASKS.max()) {
            return CompletableFuture.failedFuture(MemoryLimits.COSTLY_TASKS.busy(MemoryLimits.COSTLY_TASKS.maxText()));
        }
        return CompletableFuture.supplyAsync(
                work, task -> COSTLY.execute(new CostlyTask(inputBytes, CallerExecutor.inherit(task))));
    }

    /** Creates a thread for one background job whose steps may be slow. Its tasks run in order. Shut it down with its owner. */
    public static ExecutorService single(String name) {
        ThreadPoolExecutor pool = pool(name, 1, new LinkedBlockingQueue<>());
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return pool;
    }

    /** Creates threads that wait for another system. A task is rejected if the queue is full. Shut them down with their owner. */
    public static ExecutorService bounded(String name, int threads, int maxQueued) {
        return pool(name, threads, new LinkedBlockingQueue<>(maxQueued));
    }

    private static ThreadPoolExecutor pool(String name, int threads, BlockingQueue<Runnable> queue) {
        AtomicInteger started = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, 10, TimeUnit.SECONDS, queue, task -> {
            Thread thread = new Thread(task, name + "-" + started.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
