package io.fairlead.raft.netty;

import java.util.concurrent.ThreadLocalRandom;

/** Computes reconnect delays with exponential backoff and jitter. */
final class Backoff {
    private final long minNanos;
    private final long maxNanos;
    private long nextNanos;

    Backoff(long minNanos, long maxNanos) {
        this.minNanos = minNanos;
        this.maxNanos = maxNanos;
        this.nextNanos = minNanos;
    }

    /**
     * Returns a random delay between 50% and 100% of the current backoff, and doubles the backoff up to its maximum.
     */
    long nextDelayNanos() {
        long step = nextNanos;
        nextNanos = Math.min(maxNanos, step * 2);
        return step / 2 + ThreadLocalRandom.current().nextLong(step - step / 2 + 1);
    }

    /** Raises the backoff to its maximum, for failures that a quick retry will not fix. */
    void jumpToMax() {
        nextNanos = maxNanos;
    }

    /** Resets the backoff to its minimum after a successful attempt. */
    void reset() {
        nextNanos = minNanos;
    }
}
