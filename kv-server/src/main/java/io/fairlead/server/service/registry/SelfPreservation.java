package io.fairlead.server.service.registry;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.lease.LeaseExpiryPolicy;
import io.fairlead.kv.lease.LeaseTimers;
import io.fairlead.raft.spi.Clock;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.service.registry.NamespaceGuard.Liveness;
import io.fairlead.server.service.registry.NamespaceGuard.Removal;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the automatic removal of instances when many go missing together, which is more likely a network failure than
 * a failure of the fleet. The leader asks it before it lets the lease of an instance expire, and before it removes an
 * instance for a critical check. This class tracks those removals, and a {@link NamespaceGuard} decides on them.
 *
 * <p><b>Threads:</b> any; guarded by this object. The lease timers are read only in calls from the lease keeper.
 */
public final class SelfPreservation implements LeaseExpiryPolicy {
    private final RegistryRules rules;
    private final Clock clock;
    private final LongFunction<@Nullable Instance> instanceOfLease;
    private final Supplier<SelfPreservationState> published;
    private final RestartDetector restartDetector = new RestartDetector();

    /** Returns null while the registry is not in memory. Some heartbeats are rejected then, so nothing is removed. */
    private Supplier<@Nullable RegistrySnapshot> snapshots = () -> null;

    private int leaseCount;
    private @Nullable Term term;

    /** For the instances in {@code store}. */
    public SelfPreservation(RegistryRules rules, Clock clock, KvStore store) {
        this(rules, clock, lease -> InstanceLoader.ofLease(store, lease), () -> SelfPreservationFlag.read(store));
    }

    SelfPreservation(RegistryRules rules, Clock clock, LongFunction<@Nullable Instance> instanceOfLease) {
        this(rules, clock, instanceOfLease, () -> SelfPreservationState.INACTIVE);
    }

    SelfPreservation(
            RegistryRules rules,
            Clock clock,
            LongFunction<@Nullable Instance> instanceOfLease,
            Supplier<SelfPreservationState> published) {
        this.rules = rules;
        this.clock = clock;
        this.instanceOfLease = instanceOfLease;
        this.published = published;
    }

    /** The state on this member. Only the leader holds anything. */
    public synchronized SelfPreservationState state() {
        return term == null ? SelfPreservationState.INACTIVE : term.state();
    }

    /** The number of instances that have a lease. */
    public synchronized int leaseCount() {
        return leaseCount;
    }

    /** The holds that this member took over at the start of a term; null unless that is its present term. */
    synchronized @Nullable SelfPreservationState inheritedIn(long leaderTerm) {
        return term != null && term.number == leaderTerm ? term.inherited : null;
    }

    /** Ends the holds of some namespaces. */
    synchronized void release(Predicate<String> namespaces) {
        if (term != null) {
            long now = term.now;
            term.guards.forEach((namespace, guard) -> {
                if (namespaces.test(namespace)) {
                    guard.release(now);
                }
            });
        }
    }

    /** The registry was read, and has this many instances with a lease. */
    synchronized void onLoaded(int count, Supplier<@Nullable RegistrySnapshot> current) {
        leaseCount = count;
        snapshots = current;
        if (term != null) {
            term.criticalSince.clear();
            term.loadedAt = term.now;
        }
    }

    /** The registry does not fit the heap. */
    synchronized void onUnloaded() {
        leaseCount = 0;
    }

    /** The record of an instance has changed; null means that there is none. */
    synchronized void onChanged(
            InstanceKey key, @Nullable RegisteredInstance before, @Nullable RegisteredInstance after) {
        leaseCount += (hasLease(after) ? 1 : 0) - (hasLease(before) ? 1 : 0);
        if (before == null && after != null) {
            restartDetector.onRegistered(after.instance(), clock.nanoTime());
        }
        if (term != null && isCritical(before) != isCritical(after)) {
            term.dueChecks.remove(key);
            if (isCritical(after)) {
                term.criticalSince.put(key, term.now);
            } else {
                term.criticalSince.remove(key);
            }
        }
    }

    private static boolean hasLease(@Nullable RegisteredInstance registered) {
        return registered != null && registered.lease() != 0;
    }

    private static boolean isCritical(@Nullable RegisteredInstance registered) {
        return registered != null && hasRemovingCheck(registered.instance(), true);
    }

    private static boolean hasRemovingCheck(Instance instance, boolean mustBeCritical) {
        for (Check check : instance.checks()) {
            if (check.definition().deregisterAfterMillis() > 0
                    && (!mustBeCritical || check.status() == CheckStatus.CRITICAL)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public synchronized void onTick(LeaseTimers timers) {
        if (term == null) {
            restartDetector.onElected(clock.nanoTime());
            term = new Term(timers, rules.selfPreservation() ? published.get() : SelfPreservationState.INACTIVE);
        }
        term.tick();
    }

    @Override
    public synchronized void onLeadershipLost() {
        term = null;
    }

    @Override
    public synchronized boolean suspendsExpiry(long lease) {
        return rules.selfPreservation() && (term == null || term.holds(lease));
    }

    /**
     * Returns whether to keep an instance although its check has been critical for too long. Ask again while it returns
     * true, as it does at first and on a member that is not the leader.
     */
    public synchronized boolean holds(RegisteredInstance critical) {
        return rules.selfPreservation() && (term == null || term.holds(critical));
    }

    /** The state of one term of leadership. Times are milliseconds of the lease clock. */
    private final class Term {
        final LeaseTimers timers;
        final long number;
        final long startedAt;
        final SelfPreservationState inherited;
        final Map<String, NamespaceGuard> guards = new TreeMap<>();
        final Map<Long, Removal> dueLeases = new HashMap<>();
        final Map<InstanceKey, Removal> dueChecks = new HashMap<>();

        /** Has no entry for the instances that were critical already at {@link #loadedAt}. */
        final Map<InstanceKey, Long> criticalSince = new HashMap<>();

        long loadedAt;
        long now;

        Term(LeaseTimers timers, SelfPreservationState inherited) {
            this.timers = timers;
            this.inherited = inherited;
            number = timers.term();
            now = timers.nowMillis();
            startedAt = now;
            loadedAt = now;
            for (SelfPreservationState.Hold hold : inherited.holds()) {
                guardOf(hold.namespace().isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : hold.namespace())
                        .inherit(hold, now);
            }
        }

        NamespaceGuard guardOf(String namespace) {
            return guards.computeIfAbsent(namespace, name -> new NamespaceGuard(name, rules));
        }

        SelfPreservationState state() {
            return new SelfPreservationState(guards.values().stream()
                    .flatMap(guard -> Stream.ofNullable(guard.state(now)))
                    .toList());
        }

        void tick() {
            now = timers.nowMillis();
            dueLeases.keySet().removeIf(lease -> {
                LeaseTimers.Timer timer = timers.find(lease);
                return timer == null || timer.expiryMillis() > now + HOLD_MILLIS;
            });
            RegistrySnapshot snapshot = snapshots.get();
            if (snapshot != null) {
                dueChecks.keySet().removeIf(key -> !isCritical(snapshot.find(key)));
                dueChecks.values().forEach(removal -> removal.guard().noteDue(removal));
                dueLeases.values().forEach(removal -> removal.guard().noteDue(removal));
                guards.values().removeIf(guard -> !guard.tick(snapshot, this::livenessOf, now, clock.wallMillis()));
            }
        }

        boolean holds(long lease) {
            Removal removal = dueLeases.get(lease);
            if (removal == null) {
                Instance instance = leaseCount == 0 && snapshots.get() != null ? null : instanceOfLease.apply(lease);
                LeaseTimers.Timer timer = timers.find(lease);
                if (instance == null || timer == null) {
                    return false;
                }
                Liveness liveness = new Liveness(
                        true,
                        timer.expiryMillis() - instance.ttlSeconds() * 1000,
                        Math.min(timer.lateMillis(), criticalSince.getOrDefault(instance.key(), now)),
                        restartDetector.onExpired(instance, clock.nanoTime()));
                removal = new Removal(
                        guardOf(instance.namespace()), liveness, now, startedAt + instance.ttlSeconds() * 1000);
                dueLeases.put(lease, removal);
            }
            return holds(dueLeases, lease, removal);
        }

        boolean holds(RegisteredInstance critical) {
            InstanceKey key = critical.instance().key();
            return holds(
                    dueChecks,
                    key,
                    dueChecks.computeIfAbsent(
                            key,
                            any -> new Removal(
                                    guardOf(key.namespace()), livenessOfCritical(critical), now, startedAt)));
        }

        <K> boolean holds(Map<K, Removal> due, K key, Removal removal) {
            if (snapshots.get() == null || !removal.guard().tryRemove(removal, now)) {
                return true;
            }
            due.remove(key);
            return false;
        }

        /** Returns null for an instance that is never removed automatically. */
        @Nullable Liveness livenessOf(RegisteredInstance registered) {
            if (!hasLease(registered)) {
                return isCritical(registered)
                        ? livenessOfCritical(registered)
                        : hasRemovingCheck(registered.instance(), false)
                                ? new Liveness(false, now, Long.MAX_VALUE, 0)
                                : null;
            }
            Removal due = dueLeases.get(registered.lease());
            if (due != null) {
                return due.instance();
            }
            LeaseTimers.Timer timer = timers.find(registered.lease());
            if (timer == null) {
                return null;
            }
            long missingAt =
                    Math.min(timer.lateMillis(), isCritical(registered) ? criticalAt(registered) : Long.MAX_VALUE);
            if (timer.lateMillis() > now
                    && missingAt <= now
                    && !registered.instance().isHeartbeatOverdue()) {
                return livenessOfCritical(registered);
            }
            long expiryNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timer.expiryMillis() - now);
            long process = missingAt > now ? 0 : restartDetector.processOf(registered.instance(), expiryNanos);
            return new Liveness(true, timer.renewedMillis(), missingAt, process);
        }

        Liveness livenessOfCritical(RegisteredInstance registered) {
            long since = criticalAt(registered);
            return new Liveness(
                    hasLease(registered),
                    since,
                    since,
                    Fingerprints.of(registered.instance().key().path()));
        }

        long criticalAt(RegisteredInstance registered) {
            return criticalSince.getOrDefault(registered.instance().key(), loadedAt);
        }
    }
}
