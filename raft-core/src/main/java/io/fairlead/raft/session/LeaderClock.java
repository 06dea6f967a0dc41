package io.fairlead.raft.session;

/**
 * The clock whose readings a leader writes to the log to expire sessions. It leaves out process pauses, because clients
 * could not renew their sessions during them.
 *
 * <p><b>Threads:</b> the session worker.
 */
final class LeaderClock {
    private final long maxStepNanos;
    private final long tickNanos;
    private long lastUpdateNanos;
    private long readingNanos;
    private long lastProposedNanos;

    /**
     * Creates a leader clock that starts at 0.
     *
     * @param maxStepNanos the most that one update advances the clock; a longer gap counts as a process pause
     * @param tickNanos the interval at which readings are written to the log
     */
    LeaderClock(long nowNanos, long maxStepNanos, long tickNanos) {
        this.lastUpdateNanos = nowNanos;
        this.maxStepNanos = maxStepNanos;
        this.tickNanos = tickNanos;
    }

    /** Advances the clock, and returns whether a new reading should be written to the log. */
    boolean advanceClock(long nowNanos) {
        readingNanos += Math.min(nowNanos - lastUpdateNanos, maxStepNanos);
        lastUpdateNanos = nowNanos;
        return readingNanos - lastProposedNanos >= tickNanos;
    }

    /** Returns the clock reading to write to the log, and starts the next interval. */
    long takeReading() {
        lastProposedNanos = readingNanos;
        return readingNanos;
    }
}
