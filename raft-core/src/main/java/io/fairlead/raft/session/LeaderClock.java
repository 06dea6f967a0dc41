package io.fairlead.raft.session;

/**
 * The clock whose readings a leader writes to the log to expire sessions. It leaves out process pauses, because clients
 * could not renew their sessions during them.
 *
 * <p><b>Threads:</b> the session worker.
 */
final class LeaderClock {
    private final long longestStepNanos;
    private final long tickNanos;
    private long seenNanos;
    private long readingNanos;
    private long toldNanos;

    /**
     * Creates a leader clock that starts at 0.
     *
     * @param longestStepNanos the most that one update advances the clock; a longer gap counts as a process pause
     * @param tickNanos the interval at which readings are written to the log
     */
    LeaderClock(long nowNanos, long longestStepNanos, long tickNanos) {
        this.seenNanos = nowNanos;
        this.longestStepNanos = longestStepNanos;
        this.tickNanos = tickNanos;
    }

    /** Advances the clock, and returns whether a new reading should be written to the log. */
    boolean look(long nowNanos) {
        readingNanos += Math.min(nowNanos - seenNanos, longestStepNanos);
        seenNanos = nowNanos;
        return readingNanos - toldNanos >= tickNanos;
    }

    /** Returns the clock reading to write to the log, and starts the next interval. */
    long read() {
        toldNanos = readingNanos;
        return readingNanos;
    }
}
