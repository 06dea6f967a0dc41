package io.fairlead.bench.load;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/** The clock and scheduler of a driver. Calls and scheduled tasks run on the driver's thread. */
interface Timer {
    /** Returns the current time, like {@link System#nanoTime}. */
    long nanoTime();

    /** Runs {@code task} after the delay, or as soon as possible if the delay is not positive. */
    void schedule(Runnable task, long delayNanos);

    /** Returns a real-time timer that runs tasks on the event loop. */
    static Timer of(EventLoop loop) {
        return new Timer() {
            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            @SuppressWarnings("FutureReturnValueIgnored") // Driver tasks have no result and do not throw.
            public void schedule(Runnable task, long delayNanos) {
                if (delayNanos <= 0) {
                    loop.execute(task);
                } else {
                    loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
                }
            }
        };
    }
}
