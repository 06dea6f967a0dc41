package io.fairlead.server.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The time for state that belongs to no event loop. Tests replace it. */
interface Timers {
    Timers SYSTEM = new Timers() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void schedule(long millis, Runnable task) {
            CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(task);
        }
    };

    long nanoTime();

    /** Runs a task, which must not block, after a delay. */
    void schedule(long millis, Runnable task);
}
