package io.fairlead.kv.lease;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A clock for timeouts that clients can only prevent while the cluster has a quorum. Its owner regularly
 * {@linkplain #confirm reports} that a quorum has responded. A long gap between two reports is an outage or a process
 * pause, and is not counted. The clock then stays stopped a little longer, so that clients can reconnect and retry.
 *
 * <p>Start a timeout at {@link #millis}, and end it by {@link #confirmedMillis}. It then never ends early.
 *
 * <p><b>Threads:</b> any.
 */
public final class QuorumClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier nanoTime;
    private final long maxGapNanos;
    private final long maxGraceNanos;
    private long countedNanos;
    private long confirmedAt;
    private long runsFrom;

    /**
     * Creates a clock that starts at 0.
     *
     * @param nanoTime a monotonic clock
     * @param maxGap the longest time between two confirmations that is counted
     * @param maxGrace the longest time that the clock stays stopped after an outage
     */
    public QuorumClock(LongSupplier nanoTime, Duration maxGap, Duration maxGrace) {
        this.nanoTime = nanoTime;
        maxGapNanos = maxGap.toNanos();
        maxGraceNanos = maxGrace.toNanos();
        confirmedAt = nanoTime.getAsLong();
        runsFrom = confirmedAt;
    }

    /** Reports that a quorum has just responded. */
    public synchronized void confirm() {
        long now = nanoTime.getAsLong();
        long overdue = now - confirmedAt - maxGapNanos;
        confirmedAt = now;
        if (overdue > 0) {
            runsFrom = now + Math.max(runsFrom - now, Math.min(overdue, maxGraceNanos));
        } else if (now - runsFrom > 0) {
            countedNanos += now - runsFrom;
            runsFrom = now;
        }
    }

    /** {@return the milliseconds that were counted up to the last confirmation, which never decrease} */
    public synchronized long confirmedMillis() {
        return countedNanos / NANOS_PER_MILLI;
    }

    /** {@return the value that {@link #confirmedMillis} would have after a confirmation now} */
    public synchronized long millis() {
        long now = nanoTime.getAsLong();
        return (countedNanos + (isRunning(now) ? now - runsFrom : 0)) / NANOS_PER_MILLI;
    }

    /** Restarts the clock without a grace period. A new leader uses this, because it extends each lease itself. */
    synchronized void resume() {
        confirmedAt = nanoTime.getAsLong();
        runsFrom = confirmedAt;
    }

    synchronized boolean isRunning() {
        return isRunning(nanoTime.getAsLong());
    }

    private boolean isRunning(long now) {
        return now - runsFrom >= 0 && now - confirmedAt <= maxGapNanos;
    }
}
