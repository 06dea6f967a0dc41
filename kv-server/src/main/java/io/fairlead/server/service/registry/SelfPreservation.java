package io.fairlead.server.service.registry;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.lease.LeaseBrake;
import io.fairlead.raft.spi.Clock;
import io.fairlead.server.RegistryRules;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the expiry of instances when many miss their heartbeats together, which is more likely a network failure than a failure of
 * the fleet. They stay registered until they send a heartbeat, an operator {@linkplain #release releases} them, or the maximum
 * duration has passed. Losses are counted by process, see {@link RestartDetector}. Leases of anything but an instance are not held.
 *
 * <p>Every expiry is postponed once by {@value LeaseBrake#HOLD_MILLIS} ms, so that leases that end together are counted together.
 *
 * <p><b>Threads:</b> any; guarded by this object.
 */
public final class SelfPreservation implements LeaseBrake {
    /** The lease keeper polls a held lease repeatedly. If it stops for this long, the lease was renewed or revoked. */
    private static final long STALE_NANOS = TimeUnit.MILLISECONDS.toNanos(4 * HOLD_MILLIS);

    private static final int NOT_LOADED = -1;

    private final RegistryRules rules;
    private final Clock clock;
    private final LongFunction<@Nullable Instance> instanceOfLease;
    private final RestartDetector restartDetector = new RestartDetector();

    /** Leases that are held, least recently polled first. */
    private final Map<Long, Loss> overdue = new LinkedHashMap<>();

    /** Instances that have expired within the window, oldest first. */
    private final ArrayDeque<Loss> expired = new ArrayDeque<>();

    /** How many entries of the two collections above each process has. */
    private final Map<Long, Integer> lostProcesses = new HashMap<>();

    private int leaseCount = NOT_LOADED;
    private @Nullable Period active;
    private @Nullable Period inherited;
    private long releasedUntilNanos;

    private record Loss(long process, long atNanos) {}

    private record Period(long sinceNanos, long sinceMillis) {}

    /**
     * The present state.
     *
     * @param held how many overdue instances are kept; 0 while self-preservation is inactive
     * @param total how many instances have a lease
     * @param sinceMillis when it became active, since 1970; 0 while it is inactive
     * @param activeSeconds for how long it has been active
     */
    public record State(int held, int total, long sinceMillis, long activeSeconds) {}

    /** For the instances in {@code store}. */
    public SelfPreservation(RegistryRules rules, Clock clock, KvStore store) {
        this(rules, clock, lease -> InstanceLoader.ofLease(store, lease));
    }

    SelfPreservation(RegistryRules rules, Clock clock, LongFunction<@Nullable Instance> instanceOfLease) {
        this.rules = rules;
        this.clock = clock;
        this.instanceOfLease = instanceOfLease;
        releasedUntilNanos = clock.nanoTime();
    }

    /** The state on this member. Only the leader holds anything. */
    public synchronized State state() {
        long now = clock.nanoTime();
        prune(now);
        int all = Math.max(0, leaseCount);
        return active == null
                ? new State(0, all, 0, 0)
                : new State(
                        overdue.size(),
                        all,
                        active.sinceMillis,
                        TimeUnit.NANOSECONDS.toSeconds(now - active.sinceNanos));
    }

    /** Lets the held instances expire, and those that become overdue within the next window. */
    public synchronized void release() {
        releasedUntilNanos = clock.nanoTime() + Math.max(rules.window().toNanos(), STALE_NANOS);
        active = null;
        inherited = null;
    }

    /** Continues the period of the previous leader if self-preservation becomes active, so that failovers do not prolong it. */
    synchronized void inherit(long sinceMillis, long activeSeconds) {
        inherited = new Period(clock.nanoTime() - TimeUnit.SECONDS.toNanos(activeSeconds), sinceMillis);
        active = active == null ? null : inherited;
    }

    /** This member has become the leader. */
    synchronized void onElected() {
        restartDetector.onElected(clock.nanoTime());
        inherited = null;
    }

    /** The period of the previous leader is over. */
    synchronized void clearInherited() {
        inherited = null;
    }

    /** The registry was read, and has this many instances with a lease. */
    synchronized void onLoaded(int count) {
        leaseCount = count;
    }

    /** The registry does not fit the heap. Some heartbeats are rejected until it does, so no instance may expire. */
    synchronized void onUnloaded() {
        leaseCount = NOT_LOADED;
    }

    /** The number of instances with a lease has changed. */
    synchronized void adjustLeaseCount(int difference) {
        leaseCount += difference;
    }

    /** An instance has registered that was not registered before. */
    synchronized void onRegistered(Instance instance) {
        restartDetector.onRegistered(instance, clock.nanoTime());
    }

    @Override
    public synchronized boolean holds(long lease) {
        if (!rules.selfPreservation() || leaseCount == 0) {
            return false;
        }
        long now = clock.nanoTime();
        Loss known = overdue.remove(lease);
        if (known == null) {
            return addOverdue(lease, now);
        }
        Loss loss = new Loss(known.process, now);
        overdue.put(lease, loss);
        prune(now);
        if (leaseCount == NOT_LOADED || isExcessive(now)) {
            return true;
        }
        overdue.remove(lease);
        expired.add(loss);
        return false;
    }

    private boolean addOverdue(long lease, long now) {
        Instance instance = instanceOfLease.apply(lease);
        if (instance == null) {
            return false;
        }
        prune(now);
        Loss loss = new Loss(restartDetector.processOf(instance, now), now);
        overdue.put(lease, loss);
        lostProcesses.merge(loss.process, 1, Integer::sum);
        return true;
    }

    private boolean isExcessive(long now) {
        int lost = lostProcesses.size();
        long processes = (long) leaseCount - overdue.size() + lost;
        if (now - releasedUntilNanos < 0
                || lost <= rules.minInstances()
                || lost * 100L <= rules.thresholdPercent() * processes) {
            return false;
        }
        if (active == null) {
            active = inherited == null ? new Period(now, clock.wallMillis()) : inherited;
        }
        if (now - active.sinceNanos > rules.maxDuration().toNanos()) {
            release();
            return false;
        }
        return true;
    }

    private void prune(long now) {
        prune(overdue.values().iterator(), now - STALE_NANOS);
        prune(expired.iterator(), now - rules.window().toNanos());
        if (overdue.isEmpty()) {
            active = null;
        }
    }

    private void prune(Iterator<Loss> oldestFirst, long beforeNanos) {
        while (oldestFirst.hasNext()) {
            Loss loss = oldestFirst.next();
            if (loss.atNanos - beforeNanos >= 0) {
                return;
            }
            oldestFirst.remove();
            lostProcesses.computeIfPresent(loss.process, (process, count) -> count == 1 ? null : count - 1);
        }
    }
}
