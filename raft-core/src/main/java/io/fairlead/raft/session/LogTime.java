package io.fairlead.raft.session;

/**
 * A replicated clock for session expiry. It sums the intervals between each leader's clock readings in the log. It is
 * independent of the clocks' origins, never goes back, stops while there is no leader, and is equal on all members at
 * the same applied index.
 *
 * <p><b>Threads:</b> the applier.
 */
final class LogTime {
    private long term;
    private long readingNanos;
    private long nowNanos;

    /** Replaces the clock's state, for example from a snapshot. */
    void reset(long newTerm, long newReadingNanos, long newNowNanos) {
        term = newTerm;
        readingNanos = newReadingNanos;
        nowNanos = newNowNanos;
    }

    /**
     * Advances the time by a leader's clock reading. The first reading of a term only sets the baseline, because the
     * clocks of different leaders are not comparable.
     */
    void advance(long entryTerm, long newReadingNanos) {
        if (entryTerm == term && newReadingNanos <= readingNanos) {
            return; // A later clock reading has already been applied.
        }
        if (entryTerm == term) {
            nowNanos += newReadingNanos - readingNanos;
        }
        term = entryTerm;
        readingNanos = newReadingNanos;
    }

    long term() {
        return term;
    }

    long readingNanos() {
        return readingNanos;
    }

    /** Returns the log time in nanoseconds: the sum of the intervals between each leader's clock readings. */
    long nowNanos() {
        return nowNanos;
    }
}
