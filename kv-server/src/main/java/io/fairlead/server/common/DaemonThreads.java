package io.fairlead.server.common;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates executors that need no shutdown: their threads end when they are idle, and do not keep the JVM alive. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Starts a thread for each task. */
    public static Executor perTask(String name) {
        return task -> newThread(name, task).start();
    }

    /** Runs tasks on a bounded number of threads. A task is rejected if the queue is full. */
    public static Executor pool(String name, int threads, long idleSeconds, int maxQueued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                idleSeconds,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(maxQueued),
                task -> newThread(name, task));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static Thread newThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
