package io.fairlead.raft.netty;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker that runs on one of the transport's event loops, so that a peer's message is handled and the response is
 * sent without waking another thread.
 *
 * <p>The event loop ends with the transport, but groups need their worker to stop. The remaining tasks and timers
 * therefore move to an ordinary worker.
 */
final class LoopWorker implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(LoopWorker.class);

    private final String name;
    private final EventLoop loop;
    private final Workers threads;
    /** Replaces the event loop after it has ended. Writes are guarded by {@code this}. */
    private volatile @Nullable Worker successor;

    private volatile boolean closed;

    LoopWorker(String name, EventLoop loop, Workers threads) {
        this.name = name;
        this.loop = loop;
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        if (!closed && !tryExecuteOnEventLoop(task)) {
            executeOnSuccessor(task);
        }
    }

    private boolean tryExecuteOnEventLoop(Runnable task) {
        if (loop.isShuttingDown()) {
            return false;
        }
        try {
            loop.execute(() -> runTaskAndLogFailure(task));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private synchronized void executeOnSuccessor(Runnable task) {
        if (closed) {
            return;
        }
        Worker worker = successor;
        if (worker == null) {
            worker = threads.start(name);
            // The event loop still runs the tasks that it has accepted, and those come first.
            worker.execute(loop.terminationFuture()::awaitUninterruptibly);
            successor = worker;
        }
        worker.execute(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        MovableTimer timer = new MovableTimer(System.nanoTime() + Math.max(0, delayNanos), task);
        timer.start();
        return timer;
    }

    /** A timer that starts again on the successor if the event loop cancels it while shutting down. */
    private final class MovableTimer implements Timer {
        private final long dueNanos;
        private final Runnable task;
        private volatile Timer scheduled = () -> {};
        private volatile boolean cancelled;

        MovableTimer(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        void start() {
            if (cancelled || closed) {
                return;
            }
            long delayNanos = Math.max(0, dueNanos - System.nanoTime());
            Worker worker = successor;
            if (loop.inEventLoop() && !loop.isShuttingDown()) {
                ScheduledFuture<?> future = loop.schedule(this::fire, delayNanos, TimeUnit.NANOSECONDS);
                scheduled = () -> future.cancel(false);
                var unused = future.addListener(done -> {
                    if (done.isCancelled()) {
                        start();
                    }
                });
            } else if (worker != null && worker.isCurrent()) {
                scheduled = worker.schedule(delayNanos, this::fire);
            } else {
                execute(this::start);
            }
        }

        private void fire() {
            if (!cancelled) {
                runTaskAndLogFailure(task);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
            scheduled.cancel();
        }
    }

    @SuppressWarnings("CatchingUnchecked") // A task's exception must not reach the event loop.
    private void runTaskAndLogFailure(Runnable task) {
        if (closed) {
            return;
        }
        try {
            task.run();
        } catch (Throwable e) {
            LOG.error("worker task failed: worker={}", name, e);
        }
    }

    @Override
    public boolean isCurrent() {
        if (loop.inEventLoop()) {
            return true;
        }
        Worker worker = successor;
        return worker != null && worker.isCurrent();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        Worker worker = successor;
        if (loop.inEventLoop()) {
            if (worker != null) {
                worker.execute(worker::close); // It waits for this thread to end.
            }
        } else if (worker != null) {
            worker.close();
        } else {
            awaitRunningTask();
        }
    }

    private void awaitRunningTask() {
        try {
            loop.submit(() -> {}).awaitUninterruptibly();
        } catch (RejectedExecutionException e) {
            loop.terminationFuture().awaitUninterruptibly();
        }
    }
}
