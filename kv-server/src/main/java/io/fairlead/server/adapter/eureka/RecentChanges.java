package io.fairlead.server.adapter.eureka;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.ServiceWeights;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the changes of the last 3 minutes, for clients that cache the registry and fetch a delta every 30 seconds.
 *
 * <p>Most changes are found by the instances' own timestamps, and need no record. A member that has just started
 * cannot know of instances removed before it started; clients detect that from the hash and fetch the full registry.
 *
 * <p><b>Threads:</b> any.
 */
final class RecentChanges {
    private static final long RETENTION_MILLIS = TimeUnit.MINUTES.toMillis(3);

    /** A change that arrives later than this, or whose author's clock is slow, is recorded in spite of its timestamp. */
    private static final long MAX_DELAY_MILLIS = 2_000;

    private final Clock clock;
    private final LongSupplier nanoTime;
    private final long maxBytes;
    private final MemoryBudget.Account account;
    private final Map<InstanceKey, Change> byKey = new LinkedHashMap<>(); // the oldest first

    /** Until this time, a delta lacks a removal for which there was no memory. */
    private long incompleteUntilNanos;

    private long authRevision = -1;
    private long permissionsChangedNanos;

    /** {@code removed} is the last state of a removed instance; null after any other change.
     * {@code rescales} is whether it may have changed the integer weights of the whole service. */
    private record Change(long atNanos, @Nullable RegisteredInstance removed, boolean rescales, long bytes) {}

    RecentChanges(Clock clock, MemoryBudget memory) {
        this(clock, System::nanoTime, memory);
    }

    RecentChanges(Clock clock, LongSupplier nanoTime, MemoryBudget memory) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.incompleteUntilNanos = nanoTime.getAsLong();
        this.permissionsChangedNanos = nanoTime.getAsLong();
        this.maxBytes = memory.maxBytes() / 8;
        // A reservation for a cache evicts nothing, so the eviction may take the lock that add holds.
        this.account = memory.open(MemoryBudget.Use.CACHES, this::clear);
    }

    synchronized void add(List<RegistryEvent> events) {
        long now = nanoTime.getAsLong();
        long nowMillis = clock.millis();
        evictExpired(now);
        for (RegistryEvent event : events) {
            Instance instance = event.instance().instance();
            RegisteredInstance removed = event.kind() == RegistryEvent.Kind.LEFT ? event.instance() : null;
            boolean isFoundByTimestamp =
                    removed == null && instance.change().atMillis() >= nowMillis - MAX_DELAY_MILLIS;
            boolean rescales = ServiceWeights.mayBeRescaledBy(event);
            if (rescales || !isFoundByTimestamp) {
                InstanceKey key = instance.key();
                Change earlier = byKey.get(key);
                add(
                        key,
                        new Change(
                                now,
                                removed,
                                rescales || (earlier != null && earlier.rescales),
                                EurekaLimits.heapBytes(key) + (removed == null ? 0 : heapBytes(removed.instance()))));
            }
        }
    }

    private void add(InstanceKey key, Change change) {
        Change outdated = byKey.remove(key);
        if (outdated != null) {
            account.release(outdated.bytes);
        }
        while (account.bytes() + change.bytes > maxBytes || !account.tryReserve(change.bytes)) {
            EurekaLimits.RECENT_CHANGES.count();
            if (byKey.isEmpty()) {
                recordLoss(change);
                return;
            }
            recordLoss(removeOldest());
        }
        byKey.put(key, change);
    }

    private static long heapBytes(Instance instance) {
        return 512
                + 2L * (instance.host().length() + instance.zone().length())
                + heapBytes(instance.extras())
                + heapBytes(instance.metadata()) * (instance.overrides() == null ? 1 : 2);
    }

    private static long heapBytes(Map<String, String> entries) {
        return entries.entrySet().stream()
                .mapToLong(entry ->
                        128L + entry.getKey().length() + entry.getValue().length())
                .sum();
    }

    private Change removeOldest() {
        Iterator<Change> oldestFirst = byKey.values().iterator();
        Change oldest = oldestFirst.next();
        oldestFirst.remove();
        account.release(oldest.bytes);
        return oldest;
    }

    /** Any other change is still found by the instance's own timestamp. */
    private void recordLoss(Change change) {
        if (change.removed != null) {
            incompleteUntilNanos = change.atNanos + TimeUnit.MILLISECONDS.toNanos(RETENTION_MILLIS);
        }
    }

    private synchronized void clear() {
        byKey.values().forEach(this::recordLoss);
        byKey.clear();
        account.release(account.bytes());
    }

    private void evictExpired(long now) {
        while (!byKey.isEmpty()
                && now - byKey.values().iterator().next().atNanos > TimeUnit.MILLISECONDS.toNanos(RETENTION_MILLIS)) {
            removeOldest();
        }
    }

    /** Whether a {@linkplain #delta delta} that was built before this call has all removals. */
    synchronized boolean isComplete() {
        return nanoTime.getAsLong() - incompleteUntilNanos >= 0;
    }

    /**
     * Notes the auth revision of a filtered request. A new one counts as a change of all instances of filtered views.
     *
     * @return whether it is new
     */
    synchronized boolean notePermissions(long revision) {
        if (revision <= authRevision) {
            return false;
        }
        authRevision = revision;
        permissionsChangedNanos = nanoTime.getAsLong();
        return true;
    }

    private synchronized boolean havePermissionsChanged() {
        return nanoTime.getAsLong() - permissionsChangedNanos <= TimeUnit.MILLISECONDS.toNanos(RETENTION_MILLIS);
    }

    /** Returns each changed instance of a scope in its current state, and each removed instance in its last state. */
    Collection<InstanceDelta> delta(RegistrySnapshot directory, RegistryScope scope) {
        Rights rights = directory.filteredBy();
        // The hash only counts instances, so it misses a permission that was exchanged for another. A client that gets
        // all that it may read now has too many if it has lost any, and then fetches the full list.
        boolean includesAll = rights != null && havePermissionsChanged();
        long now = clock.millis();
        Map<InstanceKey, Change> recorded = copy();
        List<InstanceDelta> changes = new ArrayList<>();
        Set<ServiceKey> rescaled = recorded.entrySet().stream()
                .filter(one -> one.getValue().rescales)
                .map(one -> ServiceKey.of(one.getKey()))
                .collect(Collectors.toSet());
        Applications.visibleServices(directory, scope)
                .forEach(service -> service.instances().stream()
                        .filter(one -> includesAll
                                || rescaled.contains(service.key())
                                || one.instance().change().atMillis() >= now - RETENTION_MILLIS
                                || recorded.containsKey(one.instance().key()))
                        .forEach(one -> changes.add(InstanceDelta.of(one, service.weights()))));
        recorded.forEach((key, last) -> {
            if (last.removed != null
                    && scope.contains(last.removed.instance())
                    && directory.find(key) == null
                    && (rights == null || rights.mayRead(key.range()))) {
                changes.add(new InstanceDelta(last.removed, ActionType.DELETED, ServiceWeights.UNSCALED));
            }
        });
        return changes;
    }

    /** The registry's thread must not wait for the lock while a delta visits all instances. */
    private synchronized Map<InstanceKey, Change> copy() {
        evictExpired(nanoTime.getAsLong());
        return new LinkedHashMap<>(byKey);
    }
}
