package io.fairlead.chaos.real;

import java.util.concurrent.TimeUnit;

/**
 * Gives out the times at which calls are due, at a fixed rate. All clients share one schedule, so a slow response does
 * not lower the rate while another client is free. Times are nanoseconds on the {@link Timeline}. Thread-safe.
 */
final class Pacer {
    /** Calls that are overdue by more than this are dropped, which limits the burst after a stall. */
    private static final long MAX_BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long intervalNanos;
    private long next;

    Pacer(int callsPerSecond) {
        intervalNanos = TimeUnit.SECONDS.toNanos(1) / callsPerSecond;
    }

    /** Reserves the next call, and returns the time at which it is due. That time may have passed. */
    synchronized long reserve(long now) {
        long due = Math.max(next, now - MAX_BACKLOG_NANOS);
        next = due + intervalNanos;
        return due;
    }

    /** Drops all overdue calls, so that those of one phase do not raise the rate of the next. */
    synchronized void dropBacklog(long now) {
        next = Math.max(next, now);
    }
}
