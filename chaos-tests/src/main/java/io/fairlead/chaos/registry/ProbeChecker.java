package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.NEVER;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static io.fairlead.chaos.registry.RunContext.formatTime;

import io.fairlead.server.service.healthcheck.ProbeResult;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Reachability;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers the probes of one instance, and checks that they justify each change of its record. It may be marked
 * unhealthy only by a process whose first probe, or enough consecutive probes, have failed. It may be removed only if
 * one process has seen it fail for long enough, and no member reaches it.
 */
final class ProbeChecker implements InstanceTracker.Checker {
    /** How long a probe takes at most. */
    static final long TIMEOUT = SECONDS;

    /** The interval and the timeout. */
    static final long PER_PROBE = SECONDS + TIMEOUT;

    /** The time until other members take over the probes of a failed member, whose lease must expire first. */
    static final long TAKEOVER = 4 * SECONDS;

    /** The time in which the other members confirm a failure, and the leader decides on the removal. */
    private static final long CONFIRMATION = PER_PROBE + 3 * SECONDS;

    private final RunContext run;
    private final InstanceTracker instanceTracker;
    private final StabilityTracker stability;
    private final String id;
    private final int failures;
    private final long leaveAfter;
    private final Map<String, Streak> streaksByProcess = new HashMap<>();
    private boolean isReachable = true;
    private long changedAt;
    private long registeredAt;
    private long criticalSince = NEVER;

    /** The last probe that failed after its process had seen only failures for {@link #leaveAfter}. */
    private long lastEvidence;

    /** The last probe that failed through no fault of its member. */
    private long lastRealFailure;

    /** The first successful probe since the check became critical. */
    private long reachedAt = NEVER;

    /** Consecutive failed probes. */
    private record Streak(long since, int count) {}

    ProbeChecker(ClientContext clients, String id, int failures, long leaveAfter) {
        run = clients.run();
        instanceTracker = clients.instanceTracker();
        stability = clients.stability();
        this.id = id;
        this.failures = failures;
        this.leaveAfter = leaveAfter;
    }

    /** Whether the check of a record is not critical. */
    static boolean passes(Instance record) {
        return record.checks().get(0).status() != CheckStatus.CRITICAL;
    }

    void setReachable(boolean reachable) {
        isReachable = reachable;
        changedAt = run.now();
    }

    boolean becameCriticalAfter(long time) {
        return criticalSince != NEVER && criticalSince >= time;
    }

    /** Answers a probe. A failure ends with its position in the streak, so a record shows what its writer had seen. */
    ProbeResult probe(String process, boolean isMemberCutOff, Reachability reachability) {
        long now = run.now();
        if (isReachable && !isMemberCutOff) {
            streaksByProcess.remove(process);
            reachedAt = Math.min(reachedAt, now);
            return ProbeResult.passing("connected");
        }
        Streak streak = streaksByProcess.merge(
                process, new Streak(now, 1), (old, first) -> new Streak(old.since, old.count + 1));
        if (now - streak.since >= run.minDurationWithClockDrift(leaveAfter)) {
            lastEvidence = now;
        }
        if (!isReachable) {
            lastRealFailure = now;
        }
        return new ProbeResult(CheckStatus.CRITICAL, "unreachable", " #" + streak.count, reachability);
    }

    @Override
    public void onCommitted(@Nullable Instance before, @Nullable Instance after) {
        if (before == null) {
            registeredAt = run.now();
        } else if (after == null) {
            checkRemoval();
        } else if (passes(before) && !passes(after)) {
            checkMark(before.checks().get(0).output(), after.checks().get(0).output());
        }
        if (after == null || passes(after)) {
            criticalSince = NEVER;
        } else if (criticalSince == NEVER) {
            criticalSince = run.now();
            reachedAt = NEVER;
        }
    }

    private void checkMark(String oldOutput, String output) {
        int mark = output.indexOf('#');
        int failed = mark < 0 ? 0 : Integer.parseInt(output.substring(mark + 1));
        if (requiresEvidence() && failed < (oldOutput.isEmpty() ? 1 : failures)) {
            report(Rule.R4, "was marked by a process that saw " + failed + " failed probes");
        }
    }

    private void checkRemoval() {
        if (!requiresEvidence()) {
            return;
        }
        if (lastEvidence < criticalSince) {
            report(Rule.R4, "was removed before any process saw it fail for " + formatTime(leaveAfter));
        } else if (lastRealFailure < criticalSince) {
            report(Rule.R12, "was removed, although only one member could not reach it");
        } else if (stability.stableSince() + TAKEOVER < reachedAt && reachedAt + PER_PROBE < run.now()) {
            report(Rule.R12, "was removed, although a member reached it at " + formatTime(reachedAt));
        }
    }

    /** Changes must be justified by probes only from feature level 2, where they carry the leader's term. */
    private boolean requiresEvidence() {
        return run.hasAtomicWritesSince(
                run.now() - 2 * run.cluster().config().requestTimeout().toNanos());
    }

    private void report(Rule rule, String description) {
        run.reportViolation(
                rule,
                id + " " + description + "; it " + (isReachable ? "works" : "fails") + " since "
                        + formatTime(changedAt));
    }

    @Override
    public void checkDeadlines() {
        Instance record = instanceTracker.committedRecord(id);
        if (record == null) {
            return;
        }
        LossTracker losses = instanceTracker.lossesOf(record.namespace());
        losses.recordSilent(criticalSince);
        if (lastEvidence >= criticalSince) {
            losses.recordDue(id, lastEvidence);
        } else if (!passes(record)) {
            losses.recordMissing(id);
        }
        long since = Math.max(changedAt, registeredAt);
        long untilMarked = (failures + 1) * PER_PROBE;
        if (isReachable) {
            if (run.now() > deadline(Math.max(since, criticalSince), PER_PROBE)) {
                report(Rule.R4, "is still unhealthy");
            }
        } else if (passes(record) && run.now() > deadline(since, untilMarked)) {
            report(Rule.R4, "is still healthy");
        } else {
            losses.checkRemovalDeadline(
                    id,
                    Math.min(since, criticalSince),
                    deadline(since, untilMarked + leaveAfter + CONFIRMATION),
                    false,
                    -NEVER);
        }
    }

    private long deadline(long start, long timeout) {
        return stability.failureDetectionDeadline(start, timeout + TAKEOVER);
    }

    @Override
    public boolean isAwaitingFailureDetection() {
        Instance record = instanceTracker.committedRecord(id);
        return record != null && !(isReachable && passes(record));
    }
}
