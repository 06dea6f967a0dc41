package io.fairlead.server.service.registry;

import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.time.Duration;

/** A clock that a test advances, and a worker that runs tasks at once and never runs timers. */
public final class ManualWorker implements Worker, Clock {
    private long nanos = -5_000_000_000L;
    private long wallMillis = 1_000_000;

    void advance(Duration time) {
        nanos += time.toNanos();
        wallMillis += time.toMillis();
    }

    void stepWallClock(Duration time) {
        wallMillis += time.toMillis();
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long wallMillis() {
        return wallMillis;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        return () -> {};
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public void close() {}
}
