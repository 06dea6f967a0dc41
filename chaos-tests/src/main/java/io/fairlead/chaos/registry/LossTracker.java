package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.kv.Feature;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks which processes of one namespace the leader may consider lost, and thus when self-preservation is justified.
 * It uses only what the clients know.
 */
final class LossTracker {
    /** The number of lost processes that does not yet trigger self-preservation. */
    static final int TOLERATED_LOSSES = 3;

    /** The window of self-preservation. It is shorter than the maximum duration, as it is by default. */
    static final long WINDOW = 5 * SECONDS;

    /** The maximum duration of self-preservation. It is short, so that it ends within a run. */
    static final long MAX_DURATION = 10 * SECONDS;

    /** The time that the leader may take to notice that a lost instance has left the window. */
    private static final long REACTION = 3 * SECONDS;

    private final RunContext run;
    private final StabilityTracker stability;
    private final Map<String, Long> lostUntil = new HashMap<>();
    private long lastMassLoss = Long.MIN_VALUE;
    private long lastSeveralLosses = Long.MIN_VALUE;
    private long firstSilent = RunContext.NEVER;
    private long firstDue = RunContext.NEVER;

    LossTracker(RunContext run, StabilityTracker stability) {
        this.run = run;
        this.stability = stability;
    }

    /** Records that an instance of the process has a critical check, or has sent no heartbeat for half of its TTL. */
    void recordMissing(String process) {
        recordLoss(process, SECONDS);
    }

    /** Records that an instance of the process may be removed since {@code time}. It then counts for a window. */
    void recordDue(String process, long time) {
        firstDue = Math.min(firstDue, time);
        recordLoss(process, run.maxDurationWithClockDrift(WINDOW) + REACTION);
    }

    private void recordLoss(String process, long duration) {
        lostUntil.merge(process, stability.stableTime() + duration, Math::max);
        lostUntil.values().removeIf(until -> until < stability.stableTime());
        if (lostUntil.size() > 1) {
            lastSeveralLosses = run.now();
        }
        if (lostUntil.size() > TOLERATED_LOSSES) {
            lastMassLoss = run.now();
        }
    }

    /** Records that an instance may have been silent, and thus kept for its service, since {@code time}. */
    void recordSilent(long time) {
        firstSilent = Math.min(firstSilent, time);
    }

    /**
     * Returns the earliest time at which self-preservation can reach its maximum duration. That starts again when the
     * first removal is due, unless a new leader has continued it before.
     */
    long earliestLimit() {
        boolean mayBeInherited =
                run.supportsSince(Feature.SILENT_INSTANCES) <= run.now() && stability.stableSince() > firstSilent;
        return (mayBeInherited ? Math.min(firstSilent, firstDue) : firstDue)
                + run.minDurationWithClockDrift(MAX_DURATION);
    }

    /**
     * Checks a dead instance that is still registered.
     *
     * @param deadline the time by which it is removed without self-preservation
     * @param renewedLate whether it has used most of its TTL between two heartbeats. If it is not the only loss, the
     *     leader may then wait one window for the heartbeats of others
     * @param acceptedAt when its address last accepted connections. Its service may need it while it does
     */
    void checkRemovalDeadline(String id, long deadSince, long deadline, boolean renewedLate, long acceptedAt) {
        long wait = renewedLate && lastSeveralLosses >= deadSince ? run.maxDurationWithClockDrift(WINDOW) : 0;
        if (run.now() <= deadline + wait) {
            return;
        }
        boolean mayBeNeeded = acceptedAt + REACTION > run.now();
        // A new leader that continues self-preservation also keeps the instances that it finds missing.
        if (lastMassLoss < deadSince && !mayHaveBeenInherited(deadSince) && !mayBeNeeded) {
            report(Rule.R3, id + " is still registered, although its namespace has lost few instances", deadSince);
        } else if (run.now() > deadline + run.maxDurationWithClockDrift(WINDOW + MAX_DURATION)) {
            report(Rule.R11, id + " is still registered", deadSince);
        }
    }

    private boolean mayHaveBeenInherited(long deadSince) {
        return lastMassLoss > deadSince - MAX_DURATION && stability.stableSince() > deadSince - MAX_DURATION;
    }

    private void report(Rule rule, String description, long deadSince) {
        run.reportViolation(
                rule,
                description + "; dead since " + RunContext.formatTime(deadSince) + ", stable since "
                        + RunContext.formatTime(stability.stableSince()));
    }
}
