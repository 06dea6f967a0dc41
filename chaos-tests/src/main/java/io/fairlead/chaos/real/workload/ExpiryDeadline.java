package io.fairlead.chaos.real.workload;

import java.time.Duration;

/**
 * The time by which an abandoned lease or instance must be gone while faults continue. Each new leader may restart its
 * TTL, and time without a quorum does not count, so this adds up the time between close observations in one term.
 */
final class ExpiryDeadline {
    /** Covers short outages between observations, the grace period after an outage, and a busy machine. */
    static final Duration SLACK = Duration.ofSeconds(30);

    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    private final Duration lifetime;
    private final long abandonedNanos;
    private long term;
    private long observedNanos;
    private long countedNanos;

    ExpiryDeadline(Duration lifetime, long abandonedNanos) {
        this.lifetime = lifetime;
        this.abandonedNanos = abandonedNanos;
    }

    /** Records that a linearizable read has still found it. The term is 0 if it is not known. */
    void onFound(long currentTerm, long nowNanos) {
        if (currentTerm == 0) {
            return;
        }
        if (currentTerm != term) {
            countedNanos = 0;
        } else if (nowNanos - observedNanos <= MAX_GAP.toNanos()) {
            countedNanos += nowNanos - observedNanos;
        }
        term = currentTerm;
        observedNanos = nowNanos;
    }

    /** Whether it has outlived its lifetime by a third of the slack, so that self-preservation should be ended. */
    boolean isOverdue(long nowNanos) {
        return nowNanos - abandonedNanos > lifetime.plus(SLACK.dividedBy(3)).toNanos();
    }

    boolean isMissed() {
        return countedNanos > lifetime.plus(SLACK).toNanos();
    }
}
