package io.fairlead.server.service.registry;

import io.fairlead.server.RegistryRules;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides for {@link SelfPreservation} which automatic removals in one namespace may proceed. It counts the missing
 * instances only while a removal is due or a hold is active. Times are milliseconds of the leader's lease clock.
 *
 * <p>The threshold applies to the instances with a lease, to those that only a check can remove, and to both together. A
 * large namespace is sampled. Instances with slower heartbeats go missing later, so a removal waits for their next
 * heartbeat if a part of the threshold is already missing, or if this leader has not yet received their first one.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class NamespaceGuard {
    /** A new leader extends leases by a few seconds. Within this time, held instances are missing again. */
    private static final long TAKEOVER_MILLIS = 10_000;

    /** The pause after a count grows with its size, which limits the load on the lease thread. */
    private static final int COUNTED_PER_MILLI = 5;

    private final String namespace;
    private final RegistryRules rules;
    private final long window;

    /** When each process was removed within the window, oldest first: all, those with a lease, and those without. */
    private final Map<Long, Long> removed = new LinkedHashMap<>();

    private final Map<Long, Long> removedLeased = new LinkedHashMap<>();
    private final Map<Long, Long> removedUnleased = new LinkedHashMap<>();
    private InstanceSample sample = InstanceSample.NONE;
    private @Nullable Hold hold;

    /** Instances that go missing up to this time are neither counted nor held. */
    private long releasedUntil = Long.MIN_VALUE;

    /** Instances that became silent up to this time are not kept for their services. */
    private long neededUntil = Long.MIN_VALUE;

    // The due removals of the present tick.
    private long oldestSignOfLife = Long.MAX_VALUE;
    private int dueAndCovered;

    // The result of the last count.
    private long countedAt = Long.MIN_VALUE;
    private long clearedUntil;
    private boolean isUnusual;
    private double lost;

    /** How many silent instances are kept because their services need them. */
    private int needed;

    /**
     * What the leader knows about an instance that can be removed automatically.
     *
     * @param aliveAt its last sign of life
     * @param missingAt when it went missing, or will unless it sends a heartbeat
     * @param process see {@link RestartDetector}; set only if it is missing
     */
    record Liveness(boolean hasLease, long aliveAt, long missingAt, long process) {}

    /**
     * A removal that has been due since {@code dueAt}.
     *
     * @param fullTtlAt when this leader has led for the TTL of the instance. Only a checkpointed lease is due earlier
     */
    record Removal(InstanceKey key, Liveness instance, long dueAt, long fullTtlAt) {
        /** Whether its client renews so late that few others can have missed a heartbeat when its lease ends. */
        boolean renewsLate() {
            return 5 * (dueAt - instance.missingAt) < dueAt - instance.aliveAt;
        }
    }

    /** Keeps the instances that went missing up to {@code coversUntil}, and those that their services need. */
    private static final class Hold {
        long startedAt;
        long sinceWallMillis;
        long countsFrom = Long.MIN_VALUE;
        long coversUntil = Long.MIN_VALUE;
        long changedAt;
        int held;
        int total;

        boolean isOnlyForServices() {
            return coversUntil == Long.MIN_VALUE;
        }
    }

    NamespaceGuard(String namespace, RegistryRules rules) {
        this.namespace = namespace;
        this.rules = rules;
        window = rules.window().toMillis();
    }

    /** The active hold; null if there is none. */
    SelfPreservationState.@Nullable Hold state(long now) {
        return hold == null
                ? null
                : new SelfPreservationState.Hold(
                        namespace, hold.held, hold.total, hold.sinceWallMillis, (now - hold.startedAt) / 1000, false);
    }

    /** Continues a hold of the previous leader with its elapsed time, so that failovers do not prolong it. */
    void inherit(SelfPreservationState.Hold published, long now) {
        hold = new Hold();
        hold.startedAt = now - published.activeSeconds() * 1000;
        hold.sinceWallMillis = published.sinceMillis();
        hold.coversUntil = now + TAKEOVER_MILLIS;
        hold.changedAt = now;
        hold.held = published.held();
        hold.total = published.total();
    }

    /** Ends the hold, if there is one, and starts no other for the instances that go missing within the window. */
    void release(long now) {
        if (hold != null) {
            releasedUntil = Math.max(hold.coversUntil, now + window);
            hold = null;
        }
    }

    /** Whether an instance that has been silent since a given time may be kept. */
    boolean mayKeep(long silentSince, long now) {
        return rules.selfPreservation()
                && silentSince > Math.max(releasedUntil, neededUntil)
                && now - silentSince < rules.maxDuration().toMillis()
                && !isAtLimit(now);
    }

    /** Whether more instances are lost than usually fail together, or are held for that reason. */
    boolean suspectsNetwork() {
        return (hold != null && !hold.isOnlyForServices()) || lost > rules.minInstances();
    }

    /** The number of processes that were removed within the window. */
    int removedCount() {
        return removed.size();
    }

    /** Sets how many instances are kept for their services. Any starts a hold, which limits their time. */
    void setNeeded(int count, long now, long wallMillis) {
        needed = count;
        if (count > 0 && hold == null) {
            hold = new Hold();
            hold.startedAt = now;
            hold.sinceWallMillis = wallMillis;
            hold.countsFrom = Long.MAX_VALUE;
            hold.held = count;
            hold.total = count;
        }
    }

    /** Returns whether a removal may proceed, and if so counts it as a loss. */
    boolean tryRemove(Removal removal, long now) {
        Liveness instance = removal.instance;
        if (instance.missingAt <= releasedUntil || isAtLimit(now)) {
            return true;
        }
        boolean awaitsHeartbeats = (isUnusual || (lost > 1 && removal.renewsLate()))
                && instance.missingAt > clearedUntil
                && now - removal.dueAt < window;
        // A new leader restarts the leases that have no checkpoint, so losses among them show only later.
        boolean awaitsFirstHeartbeats =
                clearedUntil == Long.MIN_VALUE && now < removal.fullTtlAt && now - removal.dueAt < window;
        if (countedAt <= removal.dueAt || covers(instance) || awaitsHeartbeats || awaitsFirstHeartbeats) {
            return false;
        }
        append(removed, instance.process, now);
        append(instance.hasLease ? removedLeased : removedUnleased, instance.process, now);
        return true;
    }

    private boolean covers(Liveness instance) {
        return hold != null && instance.missingAt <= hold.coversUntil;
    }

    private boolean isAtLimit(long now) {
        return hold != null && now - hold.startedAt >= rules.maxDuration().toMillis();
    }

    /** Called before each {@link #tick} for every removal that is still due. */
    void noteDue(Removal removal) {
        oldestSignOfLife = Math.min(oldestSignOfLife, removal.instance.aliveAt);
        dueAndCovered += covers(removal.instance) ? 1 : 0;
    }

    /** Starts or ends the hold. Returns false if this guard has nothing more to remember. */
    boolean tick(
            RegistrySnapshot snapshot,
            Function<RegisteredInstance, @Nullable Liveness> liveness,
            long now,
            long wallMillis) {
        prune(removed, now);
        prune(removedLeased, now);
        prune(removedUnleased, now);
        boolean isNeeded = hold != null || oldestSignOfLife != Long.MAX_VALUE;
        lost = isNeeded ? lost : removed.size();
        if (!isNeeded && now >= sample.validUntilMillis()) {
            sample = InstanceSample.NONE;
        }
        if (hold != null && hold.isOnlyForServices() && isAtLimit(now)) {
            hold = null;
            neededUntil = now; // The namespace stays protected against removals.
        } else if (isAtLimit(now)) {
            // The hold stays published while its instances are removed, or the next leader would start another.
            if (dueAndCovered == 0 || isAtLimit(now - window)) {
                release(now);
            }
        } else if (isNeeded && countedAt < now - sample.keys().size() / COUNTED_PER_MILLI) {
            count(snapshot, liveness, now, wallMillis);
        }
        oldestSignOfLife = Long.MAX_VALUE;
        dueAndCovered = 0;
        // Released instances with a long timeout become due much later.
        return isNeeded
                || !removed.isEmpty()
                || now - rules.maxDuration().toMillis() - window <= Math.max(releasedUntil, neededUntil);
    }

    private void count(
            RegistrySnapshot snapshot,
            Function<RegisteredInstance, @Nullable Liveness> liveness,
            long now,
            long wallMillis) {
        if (now >= sample.validUntilMillis()) {
            sample = InstanceSample.draw(snapshot, namespace, now);
        }
        // Instances that have been missing for much longer have another cause.
        long from = Math.min(oldestSignOfLife - window, hold == null ? Long.MAX_VALUE : hold.countsFrom);
        // Heartbeats and probes go in opposite directions, so a fault can stop only one of them.
        LossCount leased = new LossCount(rules, sample.weight(), removedLeased.keySet());
        LossCount unleased = new LossCount(rules, sample.weight(), removedUnleased.keySet());
        LossCount all = new LossCount(rules, sample.weight(), removed.keySet());
        int total = 0;
        int missing = 0;
        int covered = 0;
        for (InstanceKey key : sample.keys()) {
            RegisteredInstance registered = snapshot.find(key);
            Liveness one = registered == null ? null : liveness.apply(registered);
            if (one == null) {
                continue;
            }
            total++;
            LossCount kind = one.hasLease ? leased : unleased;
            if (one.missingAt > now) {
                all.addPresent();
                kind.addPresent();
                if (one.missingAt - now <= window) {
                    all.addHeartbeat(one.aliveAt);
                    kind.addHeartbeat(one.aliveAt);
                }
            } else if (one.missingAt >= from && one.missingAt > releasedUntil) {
                all.addMissing(one.process);
                kind.addMissing(one.process);
                missing++;
                covered += covers(one) ? 1 : 0;
            }
        }
        countedAt = now;
        clearedUntil = Math.min(all.clearedUntilMillis(), leased.clearedUntilMillis());
        isUnusual = all.isUnusual() || leased.isUnusual();
        lost = all.lost();
        if (missing > 0 && (all.isExcessive() || leased.isExcessive() || unleased.isExcessive())) {
            startOrExtendHold(from, now, wallMillis);
            covered = missing;
        }
        if (hold != null) {
            hold.total = Math.max(needed, (int) Math.round(total * sample.weight()));
            updateHold(
                    hold, Math.max(Math.max(needed, dueAndCovered), (int) Math.round(covered * sample.weight())), now);
        }
    }

    private void startOrExtendHold(long from, long now, long wallMillis) {
        if (hold == null || hold.isOnlyForServices()) {
            hold = new Hold();
            hold.startedAt = now;
            hold.sinceWallMillis = wallMillis;
        }
        hold.countsFrom = from;
        hold.coversUntil = Math.max(hold.coversUntil, now);
    }

    private void updateHold(Hold active, int held, long now) {
        if (held > 0 && held != active.held) {
            active.held = held;
            active.changedAt = now;
        }
        boolean areRestDead = held <= rules.minInstances() && now - active.changedAt >= window;
        if (now > active.coversUntil && needed == 0 && (held == 0 || areRestDead)) {
            hold = null;
        }
    }

    private static void append(Map<Long, Long> removals, long process, long now) {
        removals.remove(process);
        removals.put(process, now);
    }

    private void prune(Map<Long, Long> removals, long now) {
        Iterator<Long> times = removals.values().iterator();
        while (times.hasNext() && now - times.next() > window) {
            times.remove();
        }
    }
}
