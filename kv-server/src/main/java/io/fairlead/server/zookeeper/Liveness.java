package io.fairlead.server.zookeeper;

import java.util.concurrent.TimeUnit;

/**
 * Keeps the lease of a session alive while its client is heard. A client believes in its session for two thirds of the timeout behind
 * the last answer; so none is given unless the leader has confirmed the lease within the last third. A member that is cut off, or has
 * stood still, thus never keeps a client believing in a lock that somebody else has.
 */
final class Liveness {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long timeoutNanos;
    private long askedAt;
    private long confirmedAt;
    private boolean isHeard;

    /** Of a lease that was granted or renewed no earlier than {@code since}. */
    Liveness(int timeoutMillis, long since) {
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        askedAt = since;
        confirmedAt = since;
    }

    void heard() {
        isHeard = true;
    }

    /** Whether the client has said something that no renewal stands for yet. */
    boolean isOwed() {
        return isHeard;
    }

    /** Whether to renew now; if so, that counts as under way. */
    boolean beginsRenewal(long now) {
        if (!isHeard || askedAt != confirmedAt || now - askedAt < SECOND_NANOS / 2) {
            return false;
        }
        isHeard = false;
        askedAt = now;
        return true;
    }

    void confirmed() {
        confirmedAt = askedAt;
    }

    boolean mayAnswer(long now) {
        return now - confirmedAt < timeoutNanos / 3;
    }

    /** Whether the client had better try another member while its session lasts. */
    boolean isStuck(long now) {
        return askedAt != confirmedAt && now - askedAt > timeoutNanos / 4;
    }
}
