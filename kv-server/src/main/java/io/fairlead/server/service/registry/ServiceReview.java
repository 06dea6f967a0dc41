package io.fairlead.server.service.registry;

import io.fairlead.kv.lease.LeaseTimers;
import io.fairlead.kv.lease.LeaseTimers.Timer;
import io.fairlead.server.service.registry.RecentRegistrations.Registration;
import io.fairlead.server.service.registry.SilentInstance.Capacity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Compares the silent instances of a service with its other instances, at one moment: which of them are known to be gone,
 * and whether enough live ones remain. Times are milliseconds of the leader's lease clock.
 *
 * @param processOf see {@link RestartDetector}
 * @param leaderSince when the leader's term began
 * @param nanos the time of {@link RecentRegistrations} that corresponds to {@code now}
 * @param window how long before an instance's last heartbeat its replacement may have registered
 */
record ServiceReview(
        RegistrySnapshot snapshot,
        LeaseTimers timers,
        RecentRegistrations registrations,
        ConnectionAttempts attempts,
        ToLongFunction<RegisteredInstance> processOf,
        long leaderSince,
        long now,
        long nanos,
        long window,
        int thresholdPercent) {

    /** A fault that cuts off a larger namespace soon makes enough instances silent, so no more are checked. */
    private static final int MAX_CHECKED_FOR_LATENESS = 1_000;

    /** A live instance that has registered recently. It can replace one that registered since {@code replacesFrom}. */
    private record Newcomer(RegisteredInstance record, long registeredAt, long aliveAt, long replacesFrom) {}

    /**
     * Updates the silent instances of a service. Returns how many of its processes have gone missing lately, without those
     * that are known to be gone.
     *
     * @param silent by instance ID
     * @param replacements by ID, the instances that have replaced another one, and the time from which they can replace
     *     another; this method adds to them
     */
    int review(Service service, Map<String, SilentInstance> silent, Map<String, Long> replacements) {
        int live = 0;
        int unconfirmed = 0;
        List<RegisteredInstance> late = new ArrayList<>();
        Set<Long> processes = new HashSet<>();
        List<Newcomer> newcomers = new ArrayList<>();
        for (RegisteredInstance one : service.instances()) {
            String id = one.instance().id();
            if (silent.containsKey(id) || !one.instance().isAvailable()) {
                continue;
            }
            Timer timer = timerOf(one);
            if (timer.lateMillis() <= now) {
                late.add(one);
                if (isRecentlyLate(timer)) {
                    processes.add(processOf.applyAsLong(one));
                }
            } else if (timer.renewedMillis() == Long.MIN_VALUE) {
                unconfirmed++;
            } else {
                live++;
                long registeredAt = registeredAt(one);
                if (registeredAt != Long.MIN_VALUE) {
                    long replacesFrom = replacements.getOrDefault(id, Long.MIN_VALUE);
                    newcomers.add(new Newcomer(one, registeredAt, timer.renewedMillis(), replacesFrom));
                }
            }
        }
        silent.values().forEach(this::releaseIfAddressIsTaken);
        releaseReplaced(silent.values(), newcomers, replacements);
        int missing = late.size() - countReplaceable(late, newcomers);
        for (SilentInstance one : silent.values()) {
            if (one.canBeOffered()) {
                missing++;
                processes.add(processOf.applyAsLong(one.record));
            }
        }
        long required = (long) thresholdPercent * (live + unconfirmed + missing);
        Capacity capacity = 100L * live >= required
                ? Capacity.ENOUGH
                : 100L * (live + unconfirmed) >= required ? Capacity.UNCONFIRMED : Capacity.TOO_FEW;
        silent.values().forEach(one -> one.capacity = capacity);
        return processes.size();
    }

    /** Counts the processes that are late with a heartbeat in some services of a namespace. */
    long countLate(String namespace, Predicate<ServiceKey> services) {
        return snapshot.names()
                .overlapping(List.of(InstanceKey.ofNamespace(namespace)))
                .filter(services)
                .flatMap(key -> snapshot.instances(key).stream())
                .limit(MAX_CHECKED_FOR_LATENESS)
                .filter(one -> one.instance().isAvailable() && isRecentlyLate(timerOf(one)))
                .mapToLong(processOf)
                .distinct()
                .count();
    }

    private boolean isRecentlyLate(Timer timer) {
        return timer.lateMillis() <= now && timer.lateMillis() > now - window;
    }

    /**
     * When an instance sent its last heartbeat, and when its next one is late. Instances that are cut off together time
     * out one after another, so a service would seem to have enough if the late ones counted as live.
     */
    private Timer timerOf(RegisteredInstance registered) {
        Timer timer = registered.lease() == 0 ? null : timers.find(registered.lease());
        HeartbeatTimeout timeout = registered.instance().silence();
        if (timer == null) {
            return new Timer(registered.lease() == 0 ? now : Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
        }
        if (timeout == null) {
            return timer;
        }
        // Spring Cloud Consul sends a heartbeat after two thirds of the timeout.
        long late = Math.max(timer.renewedMillis(), leaderSince) + timeout.afterMillis() * 3 / 4;
        return new Timer(timer.renewedMillis(), Math.min(timer.lateMillis(), late), timer.expiryMillis());
    }

    /** When the address of an instance was last registered; {@link Long#MIN_VALUE} if that was long ago. */
    private long registeredAt(RegisteredInstance registered) {
        Registration last = registrations.atAddressOf(registered.instance());
        return last == null ? Long.MIN_VALUE : now - TimeUnit.NANOSECONDS.toMillis(nanos - last.nanos());
    }

    /** One process can register several services at one address, but not after its own last heartbeat. */
    private void releaseIfAddressIsTaken(SilentInstance silent) {
        Instance instance = silent.record.instance();
        Registration last = registrations.atAddressOf(instance);
        if (last == null || silent.releaseReason != null || instance.primaryPort() == 0) {
            return;
        }
        RegisteredInstance taker = snapshot.find(last.key());
        if (taker != null
                && !last.key().equals(instance.key())
                && !taker.instance().isSilent()
                && timerOf(taker).lateMillis() > now
                && !mayBeCutOffUnnoticed(taker, silent)
                && (registeredAt(silent.record) > silent.aliveAt() - (silent.isTimeoutExact ? 0 : window)
                        || hasOutlived(taker, silent))) {
            silent.releaseReason = "another instance has registered its address";
        }
    }

    /** A heartbeat from the same address shows that no network failure explains the silence, whenever that began. */
    private boolean hasOutlived(RegisteredInstance taker, SilentInstance silent) {
        return taker.lease() != 0
                && silent.record.lease() != 0
                && taker.createRevision() > silent.record.createRevision()
                && timerOf(taker).renewedMillis() > silent.since;
    }

    /**
     * One instance replaces one of each generation. A generation that dies before the previous one is silent replaces
     * nothing, so its own replacements have to replace both.
     */
    private void releaseReplaced(
            Collection<SilentInstance> all, List<Newcomer> newcomers, Map<String, Long> replacements) {
        for (boolean hasReplaced : List.of(true, false)) {
            List<Newcomer> some = newcomers.stream()
                    .filter(one -> hasReplaced == (one.replacesFrom != Long.MIN_VALUE))
                    .sorted(Comparator.comparingLong(Newcomer::registeredAt))
                    .toList();
            some.stream()
                    .mapToLong(Newcomer::replacesFrom)
                    .min()
                    .ifPresent(from -> pair(all, from, some, replacements));
        }
    }

    /** Pairs the oldest silent instance that registered since {@code from} with the oldest replacement, and so on. */
    private void pair(
            Collection<SilentInstance> all, long from, List<Newcomer> newcomers, Map<String, Long> replacements) {
        List<SilentInstance> oldestFirst = all.stream()
                .filter(one -> one.releaseReason == null && registeredAt(one.record) >= from)
                .sorted(Comparator.comparingLong(one -> one.record.createRevision()))
                .toList();
        int next = 0;
        for (SilentInstance silent : oldestFirst) {
            while (next < newcomers.size() && silent.releaseReason == null) {
                Newcomer newcomer = newcomers.get(next++);
                if (replaces(newcomer, silent)) {
                    silent.releaseReason = "a new instance has replaced it";
                    long nextGeneration = Math.max(
                            registeredAt(silent.record) + silent.timeoutMillis / 2, silent.earliestAliveAt() - window);
                    replacements.put(newcomer.record.instance().id(), nextGeneration);
                }
            }
        }
    }

    /**
     * Counts the late instances that will be replaced if they become silent. Otherwise a service would seem to have too
     * few live instances for a part of each deployment.
     */
    private int countReplaceable(List<RegisteredInstance> late, List<Newcomer> newcomers) {
        late.sort(Comparator.comparingLong(RegisteredInstance::createRevision));
        newcomers.sort(Comparator.comparingLong(Newcomer::registeredAt));
        int count = 0;
        for (Newcomer newcomer : newcomers) {
            if (count < late.size()) {
                RegisteredInstance one = late.get(count);
                HeartbeatTimeout timeout = one.instance().silence();
                long millis = timeout == null ? one.instance().ttlSeconds() * 1000 : timeout.afterMillis();
                count += isSuccessor(newcomer, one, millis, timerOf(one).lateMillis() - millis) ? 1 : 0;
            }
        }
        return count;
    }

    /** Instances that started together do not succeed each other. */
    private boolean isSuccessor(Newcomer newcomer, RegisteredInstance old, long timeoutMillis, long earliestAliveAt) {
        return newcomer.record.createRevision() > old.createRevision()
                && newcomer.registeredAt - timeoutMillis / 2 >= registeredAt(old)
                && newcomer.registeredAt >= earliestAliveAt - window
                && registeredAt(old) >= newcomer.replacesFrom;
    }

    /** An instance that may be cut off too replaces nothing. */
    private boolean replaces(Newcomer newcomer, SilentInstance silent) {
        return isSuccessor(newcomer, silent.record, silent.timeoutMillis, silent.earliestAliveAt())
                && newcomer.aliveAt > silent.missingAt()
                && !mayBeCutOffUnnoticed(newcomer.record, silent);
    }

    /**
     * An instance without heartbeats seems live until its probes fail or its session expires. Members can reach one that is
     * probed, so the leader tries. Sessions that are cut off together expire within one timeout.
     */
    private boolean mayBeCutOffUnnoticed(RegisteredInstance other, SilentInstance silent) {
        if (other.lease() != 0 || registeredAt(other) > silent.since) {
            return false;
        }
        return other.instance().checks().stream().anyMatch(check -> check.kind().isProbed())
                ? !attempts.hasAcceptedSince(other.instance(), silent.since, now)
                : now - silent.since < silent.timeoutMillis;
    }
}
