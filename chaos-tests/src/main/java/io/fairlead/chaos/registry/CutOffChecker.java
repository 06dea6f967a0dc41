package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.NEVER;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static io.fairlead.chaos.registry.RunContext.formatTime;

import io.fairlead.kv.Feature;
import io.fairlead.server.service.registry.Reachability;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks {@link Rule#R15}. While a service has a protected process, no offer is empty. If less than half of the service
 * is connected, every protected process is offered, at the latest a TTL and {@link #SLACK} after that began.
 *
 * <p>A process that was live is protected from its cut, if more than {@link LossTracker#TOLERATED_LOSSES} of its kind
 * were cut off at once, or if it accepts connections and most of its service is lost. The protection ends at the maximum
 * duration of self-preservation, when an operator ends that, or when a newer process may be its replacement.
 */
final class CutOffChecker {
    /** How long the leader may take to offer an instance again. */
    private static final long SLACK = 3 * SECONDS;

    private final RunContext run;
    private final StabilityTracker stability;
    private final List<DeployedProcess> processes;
    private final Set<DeployedProcess> wasLive = new HashSet<>();
    private final Map<DeployedProcess, Protection> protections = new LinkedHashMap<>();

    /** The earliest time at which self-preservation can have ended. */
    private long endsAt = NEVER;

    private static final class Protection {
        /** Since when less than half of the service has been connected. */
        long neededSince = NEVER;

        boolean hasOutlivedTtl;
        boolean wasWithheld;
        boolean mustBeOffered;
    }

    CutOffChecker(ClientContext clients, List<DeployedProcess> processes) {
        run = clients.run();
        stability = clients.stability();
        this.processes = processes;
    }

    /** Notes that an operator has requested the end of self-preservation. */
    void onOperatorEnds() {
        endsAt = run.now();
    }

    /** Samples the processes. Must be called several times a second, and after each change of a record. */
    void update() {
        long now = run.now();
        for (DeployedProcess process : processes) {
            if (process.mayBeSilent()) {
                // The leader and this checker both notice the silence only at their next sample.
                endsAt = Math.min(endsAt, now + run.minDurationWithClockDrift(LossTracker.MAX_DURATION) - SECONDS);
            }
            if (process.isCutOff()
                    && wasLive.contains(process)
                    && run.supportsSince(Feature.SILENT_INSTANCES) < process.lostAt()) {
                protections.put(process, new Protection());
            }
            if (process.isLive()) {
                wasLive.add(process);
            } else {
                wasLive.remove(process);
            }
        }
        protections.keySet().removeIf(process -> now >= endsAt || !process.isCutOff() || mayBeReplaced(process));
        protections
                .keySet()
                .removeAll(protections.keySet().stream()
                        .filter(process -> !isDistinguishableFromDead(process))
                        .toList());
        protections.forEach(this::update);
    }

    private void update(DeployedProcess process, Protection protection) {
        long now = run.now();
        if (!protection.hasOutlivedTtl && now > stability.timeoutEnd(process.lostAt(), process.ttl())) {
            protection.hasOutlivedTtl = true;
            run.count("R15 instances cut off for their TTL: " + process.kind());
        }
        protection.wasWithheld |= !process.isOffered();
        protection.neededSince = isMostlyLost(process, now) ? Math.min(protection.neededSince, now) : NEVER;
        boolean wasRequired = protection.mustBeOffered;
        protection.mustBeOffered = protection.neededSince != NEVER && now > offerDeadline(process, protection);
        if (protection.mustBeOffered && !wasRequired) {
            run.count(protection.wasWithheld ? "R15 instances offered again" : "R15 instances offered throughout");
        }
    }

    private long offerDeadline(DeployedProcess process, Protection protection) {
        long ttl = processes.stream().mapToLong(DeployedProcess::ttl).max().orElse(process.ttl());
        return stability.timeoutEnd(protection.neededSince, ttl) + SLACK;
    }

    private boolean isDistinguishableFromDead(DeployedProcess process) {
        long cutOffTogether = protections.keySet().stream()
                .filter(other -> other.lostAt() == process.lostAt() && other.kind() == process.kind())
                .count();
        return cutOffTogether > LossTracker.TOLERATED_LOSSES
                || (run.hosts().connect(process.identity()) == Reachability.CONNECTED
                        && isMostlyLost(process, process.lostAt()));
    }

    /** Whether the service of a process has more protected processes than ones that were connected after {@code time}. */
    private boolean isMostlyLost(DeployedProcess process, long time) {
        int balance = 0;
        for (DeployedProcess other : processes) {
            if (isSibling(other, process)) {
                balance += other.lostAt() > time ? -1 : protections.containsKey(other) ? 1 : 0;
            }
        }
        return balance > 0;
    }

    /** The registry cannot tell a cut from a deployment if a newer instance has registered shortly before, or since. */
    private boolean mayBeReplaced(DeployedProcess process) {
        long earliest = Math.max(
                process.registeredAt() + process.ttl() / 4,
                process.lostAt() - 2 * process.ttl() - SLACK - run.maxDurationWithClockDrift(LossTracker.WINDOW));
        return processes.stream()
                .anyMatch(other -> isSibling(other, process)
                        && other.registeredAt() != NEVER
                        && other.registeredAt() > earliest
                        && other.lostAt() > process.lostAt());
    }

    private static boolean isSibling(DeployedProcess one, DeployedProcess other) {
        return one.identity().service().equals(other.identity().service());
    }

    /** Checks an offer, and returns whether its service has a protected process whose TTL is over. */
    boolean check(Offer offer) {
        boolean hasChecked = false;
        for (Map.Entry<DeployedProcess, Protection> entry : protections.entrySet()) {
            DeployedProcess process = entry.getKey();
            Protection protection = entry.getValue();
            if (!process.identity().service().equals(offer.service()) || offer.time() < process.lostAt()) {
                continue;
            }
            hasChecked |= protection.hasOutlivedTtl;
            if (offer.addresses().isEmpty() && !mayBeFirstToFailProbes(process, offer.time())) {
                report("EMPTY", offer, process);
            } else if (protection.mustBeOffered
                    && offer.time() > offerDeadline(process, protection)
                    && !offer.includes(process)) {
                report("NOT_OFFERED", offer, process);
            }
        }
        return hasChecked;
    }

    /** Probes give no warning, so up to 3 instances count as dead until the probes of other services have failed too. */
    private boolean mayBeFirstToFailProbes(DeployedProcess process, long time) {
        return process.kind() == InstanceKind.PROBED
                && time < stability.timeoutEnd(process.lostAt(), process.ttl()) + SLACK
                && protections.keySet().stream()
                                .filter(other -> isSibling(other, process))
                                .count()
                        <= LossTracker.TOLERATED_LOSSES;
    }

    private void report(String problem, Offer offer, DeployedProcess process) {
        run.reportViolation(
                Rule.R15,
                problem + ": " + offer + ", but " + process + " is alive, and cut off since "
                        + formatTime(process.lostAt()) + "; stable since " + formatTime(stability.stableSince()));
    }
}
