package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.NEVER;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static io.fairlead.chaos.registry.RunContext.formatTime;

import io.fairlead.kv.Feature;
import io.fairlead.server.service.registry.Reachability;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks {@link Rule#R14}. A dead process must not be offered once its TTL is over and a {@link Reason} applies, with
 * {@link #SLACK} for the leader to react. The reasons use the state of the processes, and not the leader's opinion.
 */
final class DeadAddressChecker {
    /** How long a dead instance may be offered after its TTL. */
    private static final long SLACK = 3 * SECONDS;

    private final RunContext run;
    private final StabilityTracker stability;
    private final List<DeployedProcess> processes;
    private final Map<DeployedProcess, Verdict> verdicts = new HashMap<>();
    private final Map<DeployedProcess, Long> lastMissing = new HashMap<>();
    private long lastMassLoss = -NEVER;

    /** Why the callers of a service do not need a dead instance. */
    enum Reason {
        /** At least half of the service is live. Instances that have a live successor are not counted. */
        ENOUGH_LIVE(false),
        /** Its address refuses connections. */
        REFUSED(true),
        /** A live process has registered its address. One that is lost at once could be the same with a second service. */
        TAKEN(true),
        /** It has a live successor, as have all others that its service misses. */
        REPLACED(true),
        /** Its namespace has lost too few instances for a network fault, and it accepts no connections. */
        FEW_LOSSES(false),
        /** An operator has ended self-preservation while it was offered. */
        ENDED(false),
        /** Self-preservation has reached its maximum duration. */
        MAX_DURATION(false);

        /** Whether the instance must never be offered again, whatever happens to its service later. */
        private final boolean isFinal;

        Reason(boolean isFinal) {
            this.isFinal = isFinal;
        }
    }

    /** What is known about one dead process. */
    private static final class Verdict {
        /** Since when each reason has applied without interruption. */
        final Map<Reason, Long> appliesSince = new EnumMap<>(Reason.class);

        /** Since when each reason has forbidden to offer it. */
        final Map<Reason, Long> forbiddenSince = new EnumMap<>(Reason.class);

        long endedAt = NEVER;

        boolean isFinal() {
            return forbiddenSince.keySet().stream().anyMatch(reason -> reason.isFinal);
        }
    }

    DeadAddressChecker(ClientContext clients, List<DeployedProcess> processes) {
        run = clients.run();
        stability = clients.stability();
        this.processes = processes;
    }

    /** Samples the processes. Must be called several times a second. */
    void update() {
        long now = run.now();
        for (DeployedProcess process : processes) {
            if (isMissing(process)) {
                lastMissing.put(process, stability.stableTime());
            }
        }
        lastMissing.values().removeIf(time -> time + LossTracker.WINDOW + SLACK < stability.stableTime());
        if (lastMissing.size() > LossTracker.TOLERATED_LOSSES) {
            lastMassLoss = now;
        }
        if (run.supportsSince(Feature.SILENT_INSTANCES) > now) {
            return;
        }
        for (DeployedProcess process : processes) {
            if (!process.isAlive() && process.registeredAt() != NEVER) {
                Verdict verdict = verdicts.computeIfAbsent(process, any -> new Verdict());
                if (!verdict.isFinal()) {
                    update(process, verdict);
                }
            }
        }
    }

    private void update(DeployedProcess dead, Verdict verdict) {
        long now = run.now();
        for (Reason reason : Reason.values()) {
            if (!applies(reason, dead, verdict)) {
                verdict.appliesSince.remove(reason);
                verdict.forbiddenSince.remove(reason);
                continue;
            }
            long since = verdict.appliesSince.computeIfAbsent(reason, any -> now);
            if (now > Math.max(since + SLACK, deadline(dead))
                    && verdict.forbiddenSince.putIfAbsent(reason, now) == null) {
                run.count("R14 dead instances: " + reason);
            }
        }
    }

    private long deadline(DeployedProcess dead) {
        long start = Math.max(dead.lastSignOfLife(), run.supportsSince(Feature.SILENT_INSTANCES));
        long takeover = dead.kind() == InstanceKind.PROBED ? ProbeChecker.TAKEOVER : 0;
        return Math.max(stability.timeoutEnd(start, dead.ttl()), stability.timeoutEnd(0, dead.ttl() + takeover))
                + SLACK;
    }

    private boolean applies(Reason reason, DeployedProcess dead, Verdict verdict) {
        Reachability connection = run.hosts().connect(dead.identity());
        return switch (reason) {
            case ENOUGH_LIVE ->
                siblingsOf(dead).stream().filter(DeployedProcess::isLive).count() >= Math.max(1, countUnreplaced(dead));
            case REFUSED -> connection == Reachability.REFUSED;
            case TAKEN -> processes.stream().anyMatch(other -> hasTakenAddress(other, dead));
            case REPLACED -> hasLiveSuccessor(dead) && countUnreplaced(dead) == 0;
            case FEW_LOSSES ->
                lastMassLoss < dead.lostAt() - LossTracker.MAX_DURATION && connection != Reachability.CONNECTED;
            case ENDED -> verdict.endedAt <= run.now() && stability.stableSince() < verdict.endedAt;
            case MAX_DURATION ->
                run.now() + SLACK > deadline(dead) + run.maxDurationWithClockDrift(LossTracker.MAX_DURATION);
        };
    }

    private List<DeployedProcess> siblingsOf(DeployedProcess process) {
        String service = process.identity().service();
        return processes.stream()
                .filter(other -> other.identity().service().equals(service))
                .toList();
    }

    /**
     * Counts the instances that the service of a process misses, and that may still be needed. The registry cannot know
     * which instance succeeds which, so one whose own successor is cut off may have used up that of another.
     */
    private long countUnreplaced(DeployedProcess process) {
        long unreplaced = 0;
        long replaced = 0;
        long borrowed = 0;
        for (DeployedProcess other : siblingsOf(process)) {
            DeployedProcess successor = other.successor();
            if (isMissing(other)) {
                replaced += hasLiveSuccessor(other) ? 1 : 0;
                unreplaced += hasLiveSuccessor(other) ? 0 : 1;
            } else if (other.record() == null && successor != null && successor.isCutOff()) {
                borrowed++;
            }
        }
        return unreplaced + Math.min(replaced, borrowed);
    }

    private boolean isMissing(DeployedProcess process) {
        Verdict verdict = verdicts.get(process);
        return process.record() != null && !process.isLive() && (verdict == null || !verdict.isFinal());
    }

    private static boolean hasTakenAddress(DeployedProcess other, DeployedProcess dead) {
        return other.isLive()
                && other.registeredAt() > dead.lastSignOfLife()
                && other.identity().address().equals(dead.identity().address());
    }

    /**
     * A fault can delay registrations, so that a successor looks like an instance of the same generation. It can also
     * delay the leader's finding by more than the window in which a registration counts as a replacement.
     */
    private boolean hasLiveSuccessor(DeployedProcess process) {
        DeployedProcess successor = process.successor();
        long delayedBy = process.kind() == InstanceKind.PROBED ? SECONDS : -process.ttl();
        long lastSeen = Math.max(process.lastSignOfLife(), stability.stableSince() + delayedBy);
        return successor != null
                && successor.isLive()
                && !process.isAlive()
                && successor.registeredAt() > process.registeredAt() + process.ttl() * 3 / 5
                && successor.registeredAt() > lastSeen - LossTracker.WINDOW * 9 / 10;
    }

    /** Checks an offer, and returns whether its service has a process that must not be in it. */
    boolean check(Offer offer) {
        boolean hasChecked = false;
        for (DeployedProcess process : processes) {
            Verdict verdict = verdicts.get(process);
            if (verdict == null || !process.identity().service().equals(offer.service())) {
                continue;
            }
            for (Map.Entry<Reason, Long> forbidden : verdict.forbiddenSince.entrySet()) {
                if (forbidden.getValue() <= offer.time()) {
                    hasChecked = true;
                    if (offer.includes(process)) {
                        report(offer, process, forbidden.getKey(), verdict);
                    }
                }
            }
        }
        return hasChecked;
    }

    private void report(Offer offer, DeployedProcess dead, Reason reason, Verdict verdict) {
        run.reportViolation(
                Rule.R14,
                reason + ": " + offer + ", but " + dead + " died at " + formatTime(dead.lostAt())
                        + "; the reason applies since " + formatTime(verdict.appliesSince.getOrDefault(reason, 0L))
                        + ", stable since " + formatTime(stability.stableSince()));
    }

    /** Whether an offer has a dead process that only self-preservation can have kept in it. */
    boolean includesLongDead(Offer offer) {
        return processes.stream().anyMatch(process -> isLongDeadIn(offer, process));
    }

    /** Notes that an operator has ended self-preservation after it saw this offer. */
    void onOperatorEnded(Offer offer) {
        verdicts.forEach((process, verdict) -> {
            if (isLongDeadIn(offer, process)) {
                verdict.endedAt = run.now();
            }
        });
    }

    private boolean isLongDeadIn(Offer offer, DeployedProcess process) {
        return verdicts.containsKey(process) && offer.includes(process) && offer.time() > deadline(process);
    }
}
