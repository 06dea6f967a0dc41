package io.fairlead.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** What a load balancer remembers about one instance. <b>Threads:</b> guarded by the load balancer. */
final class InstanceRecord {
    private static final int FAILURES_TO_AVOID = 3;
    private static final int MAX_DOUBLINGS = 3;

    /** Frameworks do not report the end of a canceled call, which must not count forever. */
    private static final long MAX_CALL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int MAX_CALLS = 10_000;

    /** For smooth weighted round robin. */
    double credit;

    private final Deque<Long> callStartNanos = new ArrayDeque<>(2);
    private long revision;
    private int failures;
    private boolean wasUnreachable;
    private int timesAvoided;
    private long avoidedUntilNanos;

    /** An instance that has registered again, or was changed, gets another chance. */
    void noteRevision(long current) {
        if (current > revision) {
            revision = current;
            failures = 0;
            timesAvoided = 0;
        }
    }

    boolean isAvoided(long now) {
        return timesAvoided > 0 && now - avoidedUntilNanos < 0;
    }

    boolean isUnreachable(long now) {
        return wasUnreachable && isAvoided(now);
    }

    /** The calls that have failed in a row. */
    int failures() {
        return failures;
    }

    int calls(long now) {
        while (!callStartNanos.isEmpty()
                && (now - callStartNanos.getFirst() > MAX_CALL_NANOS || callStartNanos.size() > MAX_CALLS)) {
            callStartNanos.removeFirst();
        }
        return callStartNanos.size();
    }

    void onStart(long now) {
        int unused = calls(now);
        callStartNanos.addLast(now);
    }

    void onCancel() {
        callStartNanos.pollLast();
    }

    void onSuccess(long now) {
        callStartNanos.pollLast();
        failures = 0;
        if (!isAvoided(now)) {
            timesAvoided = 0;
        }
    }

    /** Returns whether the instance is avoided from now on. One failure is enough directly after such a time. */
    boolean onFailure(long now, boolean isUnreachable, long avoidNanos) {
        callStartNanos.pollLast();
        failures++;
        wasUnreachable = isUnreachable || isUnreachable(now);
        if (avoidNanos == 0
                || isAvoided(now)
                || (failures < FAILURES_TO_AVOID && !isUnreachable && timesAvoided == 0)) {
            return false;
        }
        avoidedUntilNanos = now + (avoidNanos << Math.min(MAX_DOUBLINGS, timesAvoided));
        timesAvoided++;
        return true;
    }
}
