package io.fairlead.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task that runs on one member at a time. Every member that starts it competes for the lock with the task's name, and
 * the holder runs the body on the task's own daemon thread.
 *
 * <p>When the lock may be lost, or the task or the store is closed, {@link FencedLock#isHeld} becomes false and the
 * thread is interrupted. The body must then return promptly. The lock is not released before it has, but expires if the
 * member cannot renew its lease.
 *
 * <p>Whenever the body returns or throws, the lock passes to the next member, and this one competes again after 1
 * second, until the task is closed. An exception is logged. Work that must happen only once needs a record in a map.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class SingletonTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SingletonTask.class);
    private static final long RESTART_DELAY_SECONDS = 1;

    private final String name;
    private final Body body;
    private final Supplier<CompletableFuture<FencedLock>> requests;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** Guards the fields below, so that an interrupt reaches only the run that it is meant for. */
    private final Object monitor = new Object();

    private @Nullable CompletableFuture<FencedLock> request;
    private @Nullable FencedLock running;
    private boolean isInterrupted;
    private CompletableFuture<Void> runEnded = CompletableFuture.completedFuture(null);

    /** The work of a singleton task. */
    @FunctionalInterface
    public interface Body {
        /**
         * Does the work, usually until the thread is interrupted.
         *
         * @param lock the task's lock, which the task releases afterwards
         * @throws Exception if the work fails or is interrupted
         */
        void run(FencedLock lock) throws Exception;
    }

    SingletonTask(String name, Body body, Supplier<CompletableFuture<FencedLock>> requests) {
        this.name = name;
        this.body = body;
        this.requests = requests;
        thread = new Thread(this::compete, StoreBackend.THREAD_PREFIX + "singleton-" + name);
        thread.setDaemon(true);
    }

    /** {@return whether the body is running on this member} */
    public boolean isRunning() {
        synchronized (monitor) {
            return running != null;
        }
    }

    /**
     * Stops competing, interrupts the body, and waits up to 5 seconds for it to end. A body that takes longer keeps the
     * lock until it ends. The body may call this method itself.
     */
    @Override
    public void close() {
        stop();
        awaitEnd(Locks.STOP_TIMEOUT.toNanos());
    }

    void start() {
        thread.start();
    }

    boolean hasEnded() {
        return !thread.isAlive();
    }

    /** Returns a future for the end of the body's latest run. */
    CompletableFuture<Void> runEnded() {
        synchronized (monitor) {
            return runEnded;
        }
    }

    /** Ends the task without blocking. */
    void stop() {
        synchronized (monitor) {
            stopped.countDown();
            if (request != null) {
                request.cancel(false);
            }
            if (running != null) {
                var unused = running.claim().notifyHolder();
                if (thread.equals(Thread.currentThread())) {
                    interrupt(running); // Now, and not in the middle of closing the store.
                }
            }
        }
    }

    void awaitEnd(long nanos) {
        try {
            if (!thread.equals(Thread.currentThread())) {
                TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void compete() {
        do {
            try {
                runWith(requestLock().join());
            } catch (RuntimeException e) {
                if (!isStopped() && Failures.of(e).reason() != StoreException.Reason.REMOVED) {
                    LOG.warn(
                            "singleton task cannot request its lock, and tries again: name={} reason={}",
                            name,
                            e.getMessage());
                }
            }
        } while (awaitRestart());
    }

    private CompletableFuture<FencedLock> requestLock() {
        synchronized (monitor) {
            request = requests.get();
            if (isStopped()) {
                request.cancel(false);
            }
            return request;
        }
    }

    private void runWith(FencedLock lock) {
        try {
            synchronized (monitor) {
                if (isStopped() || !lock.isHeld()) {
                    return;
                }
                running = lock;
                runEnded = new CompletableFuture<>();
                isInterrupted = false;
                var unused = lock.lost().thenRun(() -> interrupt(lock));
            }
            body.run(lock);
        } catch (Throwable e) {
            boolean isInterrupt =
                    e instanceof InterruptedException || Thread.currentThread().isInterrupted();
            if (lock.isHeld() || !isInterrupt) {
                LOG.error("singleton task failed: name={}", name, e);
            }
        } finally {
            synchronized (monitor) {
                running = null;
                var unused = Thread.interrupted();
            }
            runEnded().complete(null);
            lock.close();
        }
    }

    private void interrupt(FencedLock lock) {
        synchronized (monitor) {
            if (lock.equals(running) && !isInterrupted) {
                isInterrupted = true;
                thread.interrupt();
            }
        }
    }

    private boolean awaitRestart() {
        try {
            return !stopped.await(RESTART_DELAY_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return !isStopped(); // Only closing ends the task.
        }
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }
}
