package io.fairlead.store.client;

import io.fairlead.raft.spi.Worker;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs a client's locks, leases and watches on its event loop, which saves two thread switches for each request.
 *
 * <p><b>Threads:</b> any.
 */
public final class LoopWorker implements Worker {
    final EventLoop loop;
    private final Worker afterwards;
    private volatile boolean isClosed;

    /** {@code afterwards} runs the tasks that arrive when the loop has ended. */
    public LoopWorker(String threadName, Worker afterwards) {
        this.afterwards = afterwards;
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName), NioIoHandler.newFactory())
                .next();
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            afterwards.execute(() -> {
                Future<?> unused = loop.terminationFuture().awaitUninterruptibly();
                task.run();
            });
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        try {
            Future<?> timer = loop.schedule(
                    () -> {
                        if (!isClosed) {
                            task.run();
                        }
                    },
                    delayNanos,
                    TimeUnit.NANOSECONDS);
            // Netty cannot cancel a timer once its loop rejects tasks.
            return () -> {
                if (!isClosed) {
                    timer.cancel(false);
                }
            };
        } catch (RejectedExecutionException ended) {
            return () -> {};
        }
    }

    @Override
    public boolean isCurrent() {
        return loop.inEventLoop() || afterwards.isCurrent();
    }

    @Override
    public void close() {
        isClosed = true;
        afterwards.close();
    }
}
