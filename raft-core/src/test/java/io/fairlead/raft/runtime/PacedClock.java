package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.HashMap;
import java.util.Map;

/**
 * A clock for tests with real threads. It follows real time, but stops while any loop or log writer that it has started
 * is not running. An overloaded machine, a slow disk or a process pause therefore causes no elections or timeouts.
 *
 * <p><b>Threads:</b> any.
 */
final class PacedClock implements Clock, Workers {
    private static final long CHECK_IN_INTERVAL_NANOS = 4_000_000;

    /** The clock advances at most this far beyond the last time at which the slowest worker ran. */
    private static final long MAX_LEAD_NANOS = 10_000_000;

    private final Map<Worker, Long> lastCheckIns = new HashMap<>();
    private long lastRealNanos = System.nanoTime();
    private long nowNanos = lastRealNanos;

    @Override
    public synchronized long nanoTime() {
        long realNanos = System.nanoTime();
        long next = nowNanos + (realNanos - lastRealNanos);
        lastRealNanos = realNanos;
        for (long checkIn : lastCheckIns.values()) {
            next = Math.min(next, checkIn + MAX_LEAD_NANOS);
        }
        nowNanos = Math.max(nowNanos + 1, next); // Measured durations stay positive while the clock is stopped.
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public Worker start(String name) {
        Worker thread = ThreadWorker.start(name);
        if (!name.startsWith("raft-loop") && !name.startsWith("raft-log")) {
            return thread; // Tests block the other workers on purpose, and time must pass meanwhile.
        }
        registerWorker(thread);
        return new PacingWorker(thread);
    }

    private synchronized void registerWorker(Worker thread) {
        lastCheckIns.put(thread, nanoTime());
        recordWorkerProgress(thread);
    }

    private synchronized void recordWorkerProgress(Worker thread) {
        lastCheckIns.replace(thread, nanoTime());
        thread.schedule(CHECK_IN_INTERVAL_NANOS, () -> recordWorkerProgress(thread));
    }

    private synchronized void unregisterWorker(Worker thread) {
        lastCheckIns.remove(thread);
    }

    /** A worker that the clock waits for until the worker is closed. */
    private final class PacingWorker implements Worker {
        private final Worker thread;

        PacingWorker(Worker thread) {
            this.thread = thread;
        }

        @Override
        public void execute(Runnable task) {
            thread.execute(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return thread.schedule(delayNanos, task);
        }

        @Override
        public boolean isCurrent() {
            return thread.isCurrent();
        }

        @Override
        public void close() {
            unregisterWorker(thread);
            thread.close();
        }
    }
}
