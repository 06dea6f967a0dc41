package io.fairlead.kv.local;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application code, in no particular order. A few threads serve any number of short tasks. If tasks wait and none
 * finishes, the running ones are blocked, so it adds threads one by one.
 *
 * <p><b>Threads:</b> any.
 */
final class CallbackExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
    private static final int THREADS = 2;
    private static final long CHECK_MILLIS = 10;
    private static final long IDLE_SECONDS = 30;

    private final ThreadPoolExecutor pool;
    private final ScheduledThreadPoolExecutor monitor;
    private final AtomicBoolean isMonitoring = new AtomicBoolean();
    private final AtomicLong finished = new AtomicLong();

    @SuppressWarnings("ErroneousThreadPoolConstructorChecker") // The pool grows by raising its core size.
    CallbackExecutor(MemberThreads threads) {
        pool = new ThreadPoolExecutor(
                THREADS,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                threads.factory("callback"));
        monitor = new ScheduledThreadPoolExecutor(1, threads.factory("callback-monitor"));
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> run(task));
        monitorQueue();
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("a callback of the application failed", e);
        } finally {
            finished.incrementAndGet();
        }
    }

    private void monitorQueue() {
        if (!pool.getQueue().isEmpty() && !isMonitoring.getAndSet(true)) {
            long finishedBefore = finished.get();
            var unused = monitor.schedule(() -> growIfBlocked(finishedBefore), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void growIfBlocked(long finishedBefore) {
        try {
            if (finished.get() == finishedBefore && pool.getActiveCount() == pool.getPoolSize()) {
                pool.setCorePoolSize(pool.getPoolSize() + 1); // Starts a thread if a task waits.
            }
        } finally {
            pool.setCorePoolSize(THREADS);
            isMonitoring.set(false);
            monitorQueue();
        }
    }

    /** Lets the threads end. Later tasks still run, because they report the stop to the application. */
    void endWhenIdle() {
        MemberThreads.endWhenIdle(pool);
        MemberThreads.endWhenIdle(monitor);
    }
}
