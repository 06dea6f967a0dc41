package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * A member's local clock. It has its own rate and origin, and its wall-clock time may jump.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimClock implements Clock {
    private final SimTasks tasks;
    private final long origin;
    private final List<Long> jumps = new ArrayList<>();
    private long wallOffsetMillis;

    private long localBase;
    private final double rate;

    /**
     * Creates a clock that is derived from virtual time.
     *
     * @param tasks the source of virtual time
     * @param origin the clock's reading at virtual time 0
     * @param rate local nanoseconds per virtual nanosecond
     */
    public SimClock(SimTasks tasks, long origin, double rate) {
        this.tasks = tasks;
        this.origin = origin;
        this.rate = rate;
    }

    @Override
    public long nanoTime() {
        return origin + toLocalTime(tasks.now());
    }

    @Override
    public long wallMillis() {
        return 1_700_000_000_000L + tasks.now() / 1_000_000 + wallOffsetMillis;
    }

    private long toLocalTime(long virtual) {
        return localBase + (long) (virtual * rate);
    }

    /** Converts a duration on this clock to virtual time. */
    public long toVirtualNanos(long localNanos) {
        return (long) Math.ceil(localNanos / rate);
    }

    /** Lets the monotonic clock jump forward, as after a suspended machine wakes up. */
    public void jumpForward(long nanos) {
        localBase += nanos;
        jumps.add(nanos);
    }

    /** The sum of all jumps of the monotonic clock so far, each counted with at most {@code maxNanos}. */
    public long totalJumpNanos(long maxNanos) {
        return jumps.stream().mapToLong(jump -> Math.min(jump, maxNanos)).sum();
    }

    /** Sets the wall clock forward or back. */
    public void shiftWallClock(long millis) {
        wallOffsetMillis += millis;
    }
}
