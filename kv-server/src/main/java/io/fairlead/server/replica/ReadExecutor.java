package io.fairlead.server.replica;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The thread pool for long reads, which keeps them off the apply thread and the event loops. */
final class ReadExecutor implements Executor, AutoCloseable {
    private static final int MAX_QUEUED = StoreLimits.LONG_READS.maxInt();
    private static final long STOP_SECONDS = 5;

    private final ThreadPoolExecutor threads;

    ReadExecutor(int count) {
        AtomicInteger started = new AtomicInteger();
        threads = new ThreadPoolExecutor(
                count, count, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_QUEUED), task -> {
                    Thread thread = new Thread(task, "kv-reader-" + started.getAndIncrement());
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            if (threads.isShutdown()) {
                throw new ReplicaException(ReplicaException.Reason.STOPPED, true, "the server is stopping");
            }
            StoreLimits.LONG_READS.count();
            throw new ReplicaException(
                    ReplicaException.Reason.OVERLOADED,
                    true,
                    "too many queued reads (limit " + MAX_QUEUED + "); retry later");
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
