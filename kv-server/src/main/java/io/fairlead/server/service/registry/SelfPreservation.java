package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.lease.LeaseExpiryPolicy;
import io.fairlead.kv.lease.LeaseTimers;
import io.fairlead.raft.spi.Clock;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.service.registry.NamespaceGuard.Liveness;
import io.fairlead.server.service.registry.NamespaceGuard.Removal;
import io.fairlead.server.service.registry.SilentInstance.Capacity;
import io.fairlead.server.service.registry.SilentInstances.Decision;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the automatic removal of instances when many go missing together, which is more likely a network failure than
 * a failure of the fleet. The leader asks it before it lets the lease of an instance expire, and before it removes an
 * instance for a critical check. This class tracks those removals. A {@link NamespaceGuard} decides which of them
 * wait, and {@link SilentInstances} which of the kept instances callers get.
 *
 * <p><b>Threads:</b> any; guarded by this object. The lease timers are read only in calls from the lease keeper.
 */
public final class SelfPreservation implements LeaseExpiryPolicy {
    /** The default of the percentage of a service's instances that must be live for its silent ones to be withheld. */
    public static final int DEFAULT_PROTECTION_PERCENT = 50;

    /** A new leader extends leases, so it cannot know the time of a heartbeat from about this part of its term. */
    static final long TAKEOVER_MILLIS = 3_000;

    private final RegistryRules rules;
    private final int protectionPercent;
    private final Clock clock;
    private final LongFunction<@Nullable Instance> instanceOfLease;
    private final Supplier<SelfPreservationState> published;
    private final RestartDetector restartDetector = new RestartDetector();
    private final RecentRegistrations registrations = new RecentRegistrations();

    /** The instances whose record has a {@link SilentState}. */
    private final Set<InstanceKey> marked = new LinkedHashSet<>();

    private Function<Instance, CompletionStage<Reachability>> connector = any -> completedFuture(Reachability.UNKNOWN);
    private Runnable onDecided = () -> {};

    /** Returns null while the registry is not in memory. Some heartbeats are rejected then, so nothing is removed. */
    private Supplier<@Nullable RegistrySnapshot> snapshots = () -> null;

    private int leaseCount;
    private @Nullable Term term;

    /** For the instances in {@code store}. */
    public SelfPreservation(RegistryRules rules, Clock clock, KvStore store) {
        this(rules, DEFAULT_PROTECTION_PERCENT, clock, store);
    }

    /** With another threshold than {@link #DEFAULT_PROTECTION_PERCENT}. */
    public SelfPreservation(RegistryRules rules, int protectionPercent, Clock clock, KvStore store) {
        this(
                rules,
                protectionPercent,
                clock,
                lease -> InstanceLoader.ofLease(store, lease),
                () -> SelfPreservationFlag.read(store));
    }

    SelfPreservation(RegistryRules rules, Clock clock, LongFunction<@Nullable Instance> instanceOfLease) {
        this(rules, DEFAULT_PROTECTION_PERCENT, clock, instanceOfLease, () -> SelfPreservationState.INACTIVE);
    }

    SelfPreservation(
            RegistryRules rules,
            int protectionPercent,
            Clock clock,
            LongFunction<@Nullable Instance> instanceOfLease,
            Supplier<SelfPreservationState> published) {
        this.rules = rules;
        this.protectionPercent = protectionPercent;
        this.clock = clock;
        this.instanceOfLease = instanceOfLease;
        this.published = published;
    }

    /** Sets how the leader connects to silent instances. The function must not block, and its stages must not fail. */
    public synchronized void testConnectionsWith(Function<Instance, CompletionStage<Reachability>> test) {
        connector = test;
    }

    /** Sets what is called when there are {@linkplain #takeDecisions decisions}. It must not block. */
    synchronized void whenDecided(Runnable action) {
        onDecided = action;
    }

    /** Returns changes of records that this member has decided on as the leader of a term. */
    synchronized List<Decision> takeDecisions(long leaderTerm, int max) {
        return term != null && term.number == leaderTerm ? term.silent.takeDecisions(max) : List.of();
    }

    /**
     * The state of an instance that has just become silent, until the leader has reviewed its service. It stays offered,
     * because the service's other instances may be marked at the same time, and each would count the others as live.
     */
    SilentState firstState() {
        return rules.selfPreservation() && protectionPercent > 0 ? SilentState.OFFERED : SilentState.NONE;
    }

    /**
     * Returns the state for an instance whose heartbeat timeout has passed. Ask again while it returns null, as it does
     * at first and on a member that is not the leader.
     */
    public synchronized @Nullable SilentState stateAfterTimeout(RegisteredInstance overdue, long timeoutMillis) {
        if (!rules.selfPreservation()) {
            return SilentState.NONE;
        }
        return term == null ? null : term.silent.stateOf(term.noteDue(overdue, timeoutMillis), term.now);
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

    /** The registry was read from the store. */
    void onLoaded(RegistrySnapshot loaded, Supplier<@Nullable RegistrySnapshot> current) {
        // The scans are outside the lock, because the lease thread must not wait for them.
        int count = (int) loaded.instances().filter(SelfPreservation::hasLease).count();
        List<InstanceKey> withSilentState = loaded.instances()
                .filter(SelfPreservation::hasSilentState)
                .map(one -> one.instance().key())
                .toList();
        onLoaded(count, withSilentState, RecentRegistrations.recentIn(loaded, clock.wallMillis()), current);
    }

    private synchronized void onLoaded(
            int count,
            List<InstanceKey> withSilentState,
            List<Instance> recent,
            Supplier<@Nullable RegistrySnapshot> current) {
        leaseCount = count;
        snapshots = current;
        marked.clear();
        marked.addAll(withSilentState);
        recent.forEach(one -> registrations.onLoaded(one, clock.nanoTime(), clock.wallMillis()));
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
        if (after != null && !key.isNode()) {
            registrations.onWritten(before == null ? null : before.instance(), after.instance(), clock.nanoTime());
        }
        if (hasSilentState(after)) {
            marked.add(key);
        } else if (hasSilentState(before)) {
            marked.remove(key);
        }
        if (term != null) {
            term.silent.onChanged(key, after);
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

    private static boolean hasSilentState(@Nullable RegisteredInstance registered) {
        return registered != null && registered.instance().silentState() != SilentState.NONE;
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

    /** For how long a silent instance had been without a sign of life when its record was changed. */
    private static long timeoutMillisOf(Instance instance) {
        HeartbeatTimeout timeout = instance.silence();
        return timeout != null && timeout.isOver()
                ? timeout.afterMillis()
                : instance.checks().stream()
                        .filter(Check::expired)
                        .map(Check::definition)
                        .mapToLong(spec -> spec.intervalMillis() * Math.max(1, spec.failuresBeforeCritical()))
                        .max()
                        .orElse(0);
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
        final ConnectionAttempts attempts = new ConnectionAttempts(instance -> connector.apply(instance));
        final SilentInstances silent = new SilentInstances(
                instance -> connector.apply(instance),
                this::guardOf,
                rules.minInstances(),
                rules.window().toMillis());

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
                reviewSilent(snapshot);
                Stream.concat(dueChecks.values().stream(), dueLeases.values().stream())
                        .filter(this::isUnexplained)
                        .forEach(removal -> guardOf(removal.key().namespace()).noteDue(removal));
                guards.values().removeIf(guard -> !guard.tick(snapshot, this::livenessOf, now, clock.wallMillis()));
                Map<String, Integer> needed = silent.decide(now);
                guards.forEach((name, guard) -> guard.setNeeded(needed.getOrDefault(name, 0), now, clock.wallMillis()));
                if (silent.hasDecisions()) {
                    onDecided.run();
                }
            }
        }

        void reviewSilent(RegistrySnapshot snapshot) {
            for (InstanceKey key : marked) {
                RegisteredInstance record = silent.find(key) == null ? snapshot.find(key) : null;
                if (record != null && hasSilentState(record)) {
                    silent.track(record, now, timeoutMillisOf(record.instance()), false);
                }
            }
            attempts.forgetOld(now);
            silent.review(new ServiceReview(
                    snapshot,
                    timers,
                    registrations,
                    attempts,
                    this::processOf,
                    startedAt,
                    now,
                    clock.nanoTime(),
                    rules.window().toMillis(),
                    protectionPercent));
        }

        long processOf(RegisteredInstance missing) {
            Liveness liveness = livenessOf(missing);
            return liveness == null || liveness.process() == 0
                    ? Fingerprints.of(missing.instance().key().path())
                    : liveness.process();
        }

        /** Whether a removal can be the sign of a network failure. */
        boolean isUnexplained(Removal removal) {
            SilentInstance one = silent.find(removal.key());
            return one == null || (one.isReviewed(now) && one.releaseReason == null);
        }

        /** Notes that the lease, the heartbeat timeout or the time for a critical check of an instance has run out. */
        SilentInstance noteDue(RegisteredInstance record, long timeoutMillis) {
            SilentInstance one =
                    silent.track(record, now, timeoutMillis, now - timeoutMillis > startedAt + TAKEOVER_MILLIS);
            one.dueAt = now;
            return one;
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
                removal = new Removal(instance.key(), liveness, now, startedAt + instance.ttlSeconds() * 1000);
                dueLeases.put(lease, removal);
            }
            RegistrySnapshot snapshot = snapshots.get();
            RegisteredInstance record = snapshot == null ? null : snapshot.find(removal.key());
            if (record != null && record.lease() == lease && !removal.key().isNode()) {
                noteDue(record, Math.max(1, record.instance().ttlSeconds()) * 1000).isLeaseDue = true;
            }
            return holds(dueLeases, lease, removal);
        }

        boolean holds(RegisteredInstance critical) {
            InstanceKey key = critical.instance().key();
            noteDue(critical, now - criticalAt(critical)).isCheckDue = true;
            return holds(
                    dueChecks,
                    key,
                    dueChecks.computeIfAbsent(
                            key, any -> new Removal(key, livenessOfCritical(critical), now, startedAt)));
        }

        <K> boolean holds(Map<K, Removal> due, K key, Removal removal) {
            if (snapshots.get() == null || !mayRemove(removal)) {
                return true;
            }
            due.remove(key);
            return false;
        }

        boolean mayRemove(Removal removal) {
            SilentInstance one = silent.find(removal.key());
            if (one != null && one.releaseReason != null) {
                return true;
            }
            boolean waits = one != null
                    && (!one.isReviewed(now) || one.capacity == Capacity.UNCONFIRMED || silent.isNeeded(one, now));
            return !waits && guardOf(removal.key().namespace()).tryRemove(removal, now);
        }

        /** Returns null for an instance that is never removed automatically, or is known to be gone. */
        @Nullable Liveness livenessOf(RegisteredInstance registered) {
            if (silent.isReleased(registered.instance().key())) {
                return null;
            }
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
