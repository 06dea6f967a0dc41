package io.fairlead.client;

import java.util.concurrent.ThreadLocalRandom;

/** Exponential delays with jitter, so that a fleet does not reconnect all at once. <b>Threads:</b> one at a time. */
final class Backoff {
    private static final long FIRST_MILLIS = 100;
    private static final long MAX_MILLIS = 3_000;

    private long limitMillis = FIRST_MILLIS;

    long nextMillis() {
        long delay = ThreadLocalRandom.current().nextLong(limitMillis / 2, limitMillis + 1);
        limitMillis = Math.min(MAX_MILLIS, 2 * limitMillis);
        return delay;
    }

    void reset() {
        limitMillis = FIRST_MILLIS;
    }
}
