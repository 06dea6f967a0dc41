package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Clock;

/** Reads the system's monotonic clock and wall clock. <b>Threads:</b> any. */
public final class SystemClock implements Clock {
    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
