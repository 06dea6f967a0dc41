package io.fairlead.client;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One daemon thread that starts with its first task, and has ended when {@link #close} returns. */
final class Worker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final long JOIN_MILLIS = 5_000;

    private final ScheduledThreadPoolExecutor executor;
    private volatile @Nullable Thread thread;

    Worker(String job) {
        ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
        executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread created = new Thread(task, "fairlead-client-" + job);
                    created.setDaemon(true);
                    created.setContextClassLoader(classLoader);
                    thread = created;
                    return created;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
    }

    void execute(Runnable task) {
        Future<?> unused = schedule(0, task);
    }

    /** Runs a task after a delay, unless this worker is closed by then. */
    Future<?> schedule(long delayMillis, Runnable task) {
        return executor.schedule(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException | Error e) {
                        LOG.error("a task of the Fairlead client failed", e);
                    }
                },
                delayMillis,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        Thread own = thread;
        executor.shutdownNow();
        if (own == Thread.currentThread()) {
            boolean unused = Thread.interrupted(); // A listener closes the client, and its thread ends afterwards.
        } else {
            join(thread);
        }
    }

    /** Waits for a thread that has been told to end. */
    static void join(@Nullable Thread thread) {
        try {
            if (thread != null) {
                thread.join(JOIN_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Applications often clean up on a thread that has just been interrupted, on which every request would fail. */
    static void withoutInterrupt(Runnable cleanup) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            cleanup.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
