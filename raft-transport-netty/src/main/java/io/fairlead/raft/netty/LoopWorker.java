package io.fairlead.raft.netty;

import io.fairlead.raft.spi.Worker;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker that runs on one of the transport's event loops, so that a peer's message is handled and the response is
 * sent without waking another thread.
 */
final class LoopWorker implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(LoopWorker.class);
    private static final Timer NEVER = () -> {};

    private final String name;
    private final EventLoop loop;
    private volatile boolean closed;

    LoopWorker(String name, EventLoop loop) {
        this.name = name;
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        if (closed) {
            return;
        }
        try {
            loop.execute(() -> runTaskAndLogFailure(task));
        } catch (RejectedExecutionException e) {
            closed = true; // The transport was closed first.
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        if (closed) {
            return NEVER;
        }
        try {
            ScheduledFuture<?> future =
                    loop.schedule(() -> runTaskAndLogFailure(task), Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            closed = true;
            return NEVER;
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
        return loop.inEventLoop();
    }

    @Override
    public void close() {
        closed = true;
        if (loop.inEventLoop() || loop.isTerminated()) {
            return;
        }
        try {
            loop.submit(() -> {}).awaitUninterruptibly(); // Waits for the running task to finish.
        } catch (RejectedExecutionException e) {
            loop.terminationFuture().awaitUninterruptibly();
        }
    }
}
