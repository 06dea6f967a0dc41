package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static io.fairlead.chaos.registry.RunContext.formatTime;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.server.service.registry.Instance;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance that the members probe, and that fails and recovers. It may be marked unhealthy only if its first probe
 * or enough consecutive probes fail. It may be removed only after probes have failed for {@code leaveAfterSeconds}. In
 * both cases a single process must have seen the failures.
 */
final class ProbedClient implements InstanceTracker.Checker {
    /** How long a probe takes at most. */
    static final long TIMEOUT = SECONDS;

    /** The time until other members take over the probes of a failed member, whose lease must expire first. */
    private static final long TAKEOVER = 4 * SECONDS;

    private static final int INTERVAL_SECONDS = 1;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final Api.Identity identity;
    private final int failures;
    private final int leaveAfterSeconds;

    /** The probe failures that each process has seen since the instance last became healthy. */
    private final Map<String, ProbeHistory> probeHistories = new HashMap<>();

    private boolean isHealthy = true;
    private long changedAt;
    private long registeredAt;

    /**
     * The current streak of failed probes, and the longest streak so far. The longest is kept because a status change
     * may be committed after a later probe.
     */
    private static final class ProbeHistory {
        private int failed;
        private long failingSince;
        private int mostFailed;
        private long longestFailing;
    }

    ProbedClient(ClientContext clients, int number) {
        this.clients = clients;
        run = clients.run();
        identity = Api.NATIVE.createInstanceIdentity("probed" + number, 0, "10.0.2." + number, 80);
        random = run.newRandomStream(identity.id());
        failures = random.between(1, 2);
        leaveAfterSeconds = random.between(2, 4);
    }

    void start() {
        clients.instanceTracker().addProbedClient(identity.id(), this);
        register();
        run.scheduleUnlessStopped(random.between(2, 8) * SECONDS, this::toggleHealth);
    }

    private void toggleHealth() {
        isHealthy = !isHealthy;
        changedAt = run.now();
        if (isHealthy && clients.instanceTracker().committedRecord(identity.id()) == null) {
            register();
        }
        run.scheduleUnlessStopped(random.between(500, isHealthy ? 6_000 : 10_000) * MILLIS, this::toggleHealth);
    }

    private void register() {
        String body = ("{'host':'%s','port':%s,'ttlSeconds':0,'check':{'kind':'tcp','intervalSeconds':%s,"
                        + "'timeoutSeconds':1,'failures':%s,'leaveAfterSeconds':%s}}")
                .formatted(identity.host(), identity.port(), INTERVAL_SECONDS, failures, leaveAfterSeconds);
        clients.calls().send(new Request("PUT", identity.nativePath(), body), response -> {
            if (!response.isOk()) {
                run.scheduleUnlessStopped(500 * MILLIS, this::register);
            }
        });
    }

    /** Returns whether the probe succeeds. */
    boolean handleProbe(String process) {
        ProbeHistory seen = probeHistories.computeIfAbsent(process, any -> new ProbeHistory());
        if (isHealthy) {
            seen.failed = 0;
            return true;
        }
        if (seen.failed++ == 0) {
            seen.failingSince = run.now();
        }
        seen.mostFailed = Math.max(seen.mostFailed, seen.failed);
        seen.longestFailing = Math.max(seen.longestFailing, run.now() - seen.failingSince);
        return false;
    }

    @Override
    public void onCommitted(@Nullable Instance before, @Nullable Instance after, long term) {
        long longestFailing = probeHistories.values().stream()
                .mapToLong(seen -> seen.longestFailing)
                .max()
                .orElse(0);
        int mostFailed = probeHistories.values().stream()
                .mapToInt(seen -> seen.mostFailed)
                .max()
                .orElse(0);
        if (before == null) {
            registeredAt = run.now();
            probeHistories.clear();
        } else if (after == null) {
            if (requiresProbeEvidence()
                    && longestFailing < run.minDurationWithClockDrift(leaveAfterSeconds * SECONDS)) {
                reportViolation("was removed in term " + term + ", after one process saw it fail for "
                        + formatTime(longestFailing));
            }
        } else if (before.healthy() && !after.healthy()) {
            if (requiresProbeEvidence()
                    && mostFailed < (before.checks().get(0).output().isEmpty() ? 1 : failures)) {
                reportViolation(
                        "was marked in term " + term + ", after one process saw " + mostFailed + " failed probes");
            }
        } else if (!before.healthy() && after.healthy()) {
            for (ProbeHistory seen : probeHistories.values()) {
                seen.mostFailed = seen.failed;
                seen.longestFailing = 0;
            }
        }
    }

    /**
     * Returns whether status changes must be justified by probes. That holds only from feature level 2, where they
     * carry the leader's term.
     */
    private boolean requiresProbeEvidence() {
        return run.hasAtomicWritesSince(
                run.now() - 2 * run.cluster().config().requestTimeout().toNanos());
    }

    private void reportViolation(String description) {
        run.reportViolation(
                Rule.R4,
                identity.id() + " " + description + "; it " + (isHealthy ? "works" : "fails") + " since "
                        + formatTime(changedAt));
    }

    @Override
    public void checkDeadlines() {
        long perProbe = INTERVAL_SECONDS * SECONDS + TIMEOUT;
        long timeout = isHealthy ? perProbe : (failures + 1) * perProbe + leaveAfterSeconds * SECONDS;
        if (isAwaitingFailureDetection()
                && run.now()
                        > clients.stability()
                                .failureDetectionDeadline(Math.max(changedAt, registeredAt), timeout + TAKEOVER)) {
            reportViolation(isHealthy ? "is still unhealthy" : "is still registered");
        }
    }

    @Override
    public boolean isAwaitingFailureDetection() {
        Instance record = clients.instanceTracker().committedRecord(identity.id());
        return record != null && !(isHealthy && record.healthy());
    }
}
