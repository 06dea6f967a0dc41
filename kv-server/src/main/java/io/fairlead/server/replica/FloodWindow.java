package io.fairlead.server.replica;

import java.util.concurrent.TimeUnit;

/**
 * How many writes of floods may be in the log's pipeline: as many as make it hardly slower than it is with few. That is some dozens
 * between neighbours and thousands between cities, so it is found as delay-based congestion control finds it, round by round.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class FloodWindow {
    static final int SMALLEST = 32;
    private static final int LARGEST = 4096;

    /** How much longer than at best a round may take. */
    private static final double STRETCH = 1.5;

    /** What floods may add while nobody else is there, since large batches are cheaper. The first who comes waits for that. */
    private static final long ALONE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Or so many times the best round: between cities every packet that is lost costs another one, and a full link loses some. */
    private static final int ALONE_ROUNDS = 5;

    private static final long COMPANY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Disks and networks change, and a full pipeline does not show how fast an empty one is. */
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private int size = SMALLEST;
    private long bestNanos = Long.MAX_VALUE;
    private long probedAt;
    private long companyAt;
    private long lastIndex;
    private long ownEntries;
    private long roundBeganAt;
    private long roundNanos;
    private int roundWrites;
    private volatile boolean hasReader;

    FloodWindow(long now) {
        probedAt = now;
        roundBeganAt = now;
        companyAt = now - COMPANY_NANOS;
    }

    int size() {
        return size;
    }

    /** Somebody who does not write waits for the log to be applied. <b>Threads:</b> any. */
    void noteReader() {
        if (!hasReader) {
            hasReader = true;
        }
    }

    /** A write of a flood was applied. */
    void applied(long index, long proposedAt, long now) {
        ownEntries++;
        if (proposedAt - roundBeganAt < 0) {
            return; // It tells of the size before.
        }
        roundNanos += now - proposedAt;
        if (++roundWrites >= size / 2) {
            noteCompany(index, now);
            resize(Math.max(1, roundNanos / roundWrites), now);
            roundBeganAt = now;
            roundNanos = 0;
            roundWrites = 0;
        }
    }

    /**
     * The entries between those of floods are of others, through whichever member. If they are more than a third of the log, they
     * are a flood themselves, and smaller batches would slow everybody.
     */
    private void noteCompany(long index, long now) {
        long others = index - lastIndex - ownEntries;
        if (2 * others > ownEntries) {
            companyAt = now - COMPANY_NANOS;
        } else if (others > 0 || hasReader) {
            companyAt = now;
        }
        hasReader = false;
        lastIndex = index;
        ownEntries = 0;
    }

    private void resize(long tookNanos, long now) {
        if (now - probedAt > PROBE_NANOS) {
            probedAt = now;
            bestNanos = Long.MAX_VALUE;
            size = SMALLEST;
            return;
        }
        bestNanos = Math.min(bestNanos, tookNanos);
        long slack = now - companyAt < COMPANY_NANOS ? 0 : Math.max(ALONE_NANOS, ALONE_ROUNDS * bestNanos);
        double allowed = bestNanos * STRETCH + slack;
        size = (int) Math.max(SMALLEST, Math.min(LARGEST, size * Math.min(2, allowed / tookNanos)));
    }
}
