package io.fairlead.server.adapter.zookeeper;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to renew a session's lease and when it is safe to respond. The lease is renewed while the client is
 * active. A client considers its session valid for two thirds of the timeout after the last response, so responses are
 * sent only if the leader confirmed the lease within the last third. A partitioned or paused member therefore never
 * lets a client believe that it holds a lock that another client has acquired.
 */
final class SessionLiveness {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long timeoutNanos;
    private long requestedAt;
    private long confirmedAt;
    private boolean hasActivity;

    /** Tracks a lease that was granted or renewed no earlier than {@code since}. */
    SessionLiveness(int timeoutMillis, long since) {
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        requestedAt = since;
        confirmedAt = since;
    }

    void recordActivity() {
        hasActivity = true;
    }

    /** Returns whether the client has been active since the last renewal started. */
    boolean needsRenewal() {
        return hasActivity;
    }

    /** Returns whether to renew now and, if so, marks the renewal as in flight. */
    boolean tryStartRenewal(long now) {
        if (!hasActivity
                || requestedAt != confirmedAt
                || now - requestedAt < Math.min(SECOND_NANOS / 2, timeoutNanos / 8)) {
            return false;
        }
        hasActivity = false;
        requestedAt = now;
        return true;
    }

    void confirmRenewal() {
        confirmedAt = requestedAt;
    }

    boolean canRespond(long now) {
        return now - confirmedAt < timeoutNanos / 3;
    }

    /** Returns whether a renewal is so late that the client should try another member before its session expires. */
    boolean isRenewalOverdue(long now) {
        return requestedAt != confirmedAt && now - requestedAt > timeoutNanos / 4;
    }
}
