package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker with its own thread. It runs queued tasks, then due timers, and then sleeps until there is more work.
 *
 * <p><b>Threads:</b> tasks and timers arrive through one queue, and only the worker's thread uses the timer heap. The
 * thread sets {@code sleeping} before its last check of the queue, and producers read the flag after adding a task. So
 * no wake-up is lost, and a running worker is not woken.
 */
final class ThreadWorker implements Worker, Runnable {
    private static final Logger log = LoggerFactory.getLogger(ThreadWorker.class);

    /** Timers are checked after this many tasks, so that a busy queue cannot starve them. */
    private static final int TASKS_BETWEEN_TIMERS = 32;

    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final PriorityQueue<TimedTask> timers = new PriorityQueue<>();
    private final Thread thread;
    private volatile boolean sleeping;
    private volatile boolean closed;
    private long timerCount;

    private ThreadWorker(String name) {
        thread = new Thread(this, name);
        thread.setDaemon(true); // The JVM must be able to exit even if the node was not closed.
    }

    /** Starts a worker on a new thread with the given name. */
    static ThreadWorker start(String name) {
        ThreadWorker worker = new ThreadWorker(name);
        worker.thread.start();
        return worker;
    }

    @Override
    public void execute(Runnable task) {
        if (!closed) {
            queue.add(task);
            wake();
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        TimedTask timed = new TimedTask(System.nanoTime() + Math.max(0, delayNanos), task);
        if (isCurrent()) {
            addTimer(timed);
        } else {
            execute(() -> addTimer(timed));
        }
        return timed;
    }

    private void addTimer(TimedTask timed) {
        timed.number = timerCount++;
        timers.add(timed);
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        boolean interrupted = false;
        while (!isCurrent() && thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void wake() {
        if (sleeping) {
            sleeping = false;
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void run() {
        while (!closed) {
            Runnable task;
            int count = 0;
            while (!closed && count++ < TASKS_BETWEEN_TIMERS && (task = queue.poll()) != null) {
                runAndLogFailure(task);
            }
            long delayNanos = runDueTimers();
            if (!queue.isEmpty()) {
                continue;
            }
            sleeping = true;
            if (queue.isEmpty() && !closed && delayNanos > 0) {
                if (delayNanos == Long.MAX_VALUE) {
                    LockSupport.park(this);
                } else {
                    LockSupport.parkNanos(this, delayNanos);
                }
                boolean ignored =
                        // Clear a stray interrupt, which would make every later park return immediately.
                        Thread.interrupted();
            }
            sleeping = false;
        }
    }

    /** Runs the due timers. Returns the nanoseconds until the next one, or {@link Long#MAX_VALUE} if there is none. */
    private long runDueTimers() {
        if (timers.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long now = System.nanoTime();
        TimedTask next;
        while ((next = timers.peek()) != null && (next.cancelled || next.dueNanos - now <= 0)) {
            timers.poll();
            if (!next.cancelled && !closed) {
                runAndLogFailure(next.task);
            }
        }
        return next == null ? Long.MAX_VALUE : Math.max(0, next.dueNanos - System.nanoTime());
    }

    @SuppressWarnings("CatchingUnchecked") // A failing task must not end the worker's thread.
    private void runAndLogFailure(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            log.error("worker task failed: worker={}", thread.getName(), e);
        }
        CallbackFailures.clearInterrupt();
    }

    /** A task with a due time. Tasks with the same due time run in the order in which they were scheduled. */
    private static final class TimedTask implements Timer, Comparable<TimedTask> {
        final long dueNanos;
        final Runnable task;
        long number;
        volatile boolean cancelled;

        TimedTask(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        @Override
        public void cancel() {
            cancelled = true;
        }

        @Override
        public int compareTo(TimedTask other) {
            long difference = dueNanos - other.dueNanos;
            return difference != 0 ? Long.signum(difference) : Long.compare(number, other.number);
        }
    }
}
