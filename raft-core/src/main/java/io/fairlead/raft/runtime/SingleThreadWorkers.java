package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs all workers of a node on one thread, which avoids wake-ups but allows no parallelism. Use it only with an
 * in-memory log and a state machine that never blocks: a disk that stalled for an election timeout would cost the
 * leader its leadership.
 *
 * <p>Use one instance per node. The thread ends when all of its workers are closed.
 *
 * <p><b>Threads:</b> any.
 */
public final class SingleThreadWorkers implements Workers {
    private final String threadName;
    private final AtomicInteger open = new AtomicInteger();
    private @Nullable ThreadWorker thread;

    /** Creates workers that share one thread with the given name. The thread starts with the first worker. */
    public SingleThreadWorkers(String threadName) {
        this.threadName = threadName;
    }

    @Override
    public synchronized Worker start(String name) {
        ThreadWorker started = thread;
        if (started == null) {
            started = ThreadWorker.start(threadName);
            thread = started;
        }
        open.incrementAndGet();
        return new SharedThreadWorker(started);
    }

    /** A worker that runs its tasks on the shared thread until it is closed. */
    private final class SharedThreadWorker implements Worker {
        private final ThreadWorker thread;
        private volatile boolean closed;

        SharedThreadWorker(ThreadWorker thread) {
            this.thread = thread;
        }

        @Override
        public void execute(Runnable task) {
            if (!closed) {
                thread.execute(task);
            }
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
            if (!closed) {
                closed = true;
                if (open.decrementAndGet() == 0) {
                    thread.close();
                }
            }
        }
    }
}
