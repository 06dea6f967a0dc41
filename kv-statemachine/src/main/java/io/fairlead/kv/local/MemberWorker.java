package io.fairlead.kv.local;

import io.fairlead.raft.spi.Worker;
import java.util.concurrent.Delayed;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker of a local member. Its thread starts on first use. Unlike other workers, it drops only its timers when it
 * is closed, and still runs tasks: an application may call a stopped member, and waits for the result.
 *
 * <p><b>Threads:</b> any.
 */
final class MemberWorker implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(MemberWorker.class);

    private final ScheduledThreadPoolExecutor pool;
    private volatile @Nullable Thread running;
    private volatile boolean isClosed;

    MemberWorker(ThreadFactory threads) {
        pool = new ScheduledThreadPoolExecutor(1, threads);
        pool.setMaximumPoolSize(1);
        pool.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> run(task));
    }

    @Override
    public synchronized Timer schedule(long delayNanos, Runnable task) {
        if (isClosed) {
            return () -> {};
        }
        Runnable unlessClosed = () -> {
            if (!isClosed) {
                run(task);
            }
        };
        Future<?> timer = pool.schedule(unlessClosed, delayNanos, TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    private void run(Runnable task) {
        running = Thread.currentThread();
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("worker task failed: worker={}", Thread.currentThread().getName(), e);
        }
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread().equals(running);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        pool.getQueue().removeIf(task -> ((Delayed) task).getDelay(TimeUnit.NANOSECONDS) > 0);
        MemberThreads.endWhenIdle(pool);
    }
}
