package io.fairlead.bench.load;

import java.util.SplittableRandom;

/** Schedules the requests of one open-loop driver, independently of the server's response times. */
final class ArrivalSchedule {
    private final double periodNanos;
    private final boolean random;
    private final SplittableRandom source;
    private long startNanos;
    private double offsetNanos;

    /**
     * Creates a schedule.
     *
     * @param ratePerSecond the average number of requests per second
     * @param random whether the intervals are exponentially distributed, as with many independent clients, instead of
     *     constant
     */
    ArrivalSchedule(double ratePerSecond, boolean random, long seed) {
        if (!(ratePerSecond > 0)) {
            throw new IllegalArgumentException("rate is " + ratePerSecond + ", must be above 0");
        }
        this.periodNanos = 1e9 / ratePerSecond;
        this.random = random;
        this.source = new SplittableRandom(seed);
    }

    /** Makes the first request due now. */
    void start(long now) {
        startNanos = now;
        offsetNanos = 0;
    }

    /** Returns the scheduled time of the next request. */
    long nextDueNanos() {
        return startNanos + (long) offsetNanos;
    }

    /** Advances the schedule by one request. */
    void advance() {
        offsetNanos += random ? -Math.log(1 - source.nextDouble()) * periodNanos : periodNanos;
    }
}
