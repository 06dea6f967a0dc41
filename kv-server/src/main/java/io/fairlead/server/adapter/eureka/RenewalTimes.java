package io.fairlead.server.adapter.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.lease.TimeToLive;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEvent;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The times of the instances' last heartbeats, for {@code lastRenewalTimestamp}. Heartbeats are not in the log, so they
 * are derived from the remaining time of the leases, which the leader reports in whole seconds. Only the instances that
 * clients read are tracked.
 *
 * <p><b>Threads:</b> any; the state is guarded by this object.
 */
final class RenewalTimes {
    /** A time is requested again after a second, plus a millisecond for each instance of the response that needs it. */
    private static final long MAX_AGE_MILLIS = 1_000;

    /** Lookups work without a leader, so after this time a response uses the times that are known. */
    private static final long MAX_WAIT_MILLIS = 200;

    /** Heartbeats use the same queue to the leader, and must find room in it. */
    private static final int BATCH_SIZE = 1_000;

    private static final int ENTRY_BYTES = 112;

    private final LongFunction<CompletionStage<TimeToLive>> leader;
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final Executor executor;
    private final MemoryBudget.Account memory;
    private Map<Long, Entry> byLease = new HashMap<>();
    private final Deque<Batch> unsent = new ArrayDeque<>();
    private @Nullable Batch inFlight;

    private static final class Entry {
        final long lease;
        long renewedMillis;
        long requestedNanos;
        boolean isPending;

        Entry(long lease) {
            this.lease = lease;
        }
    }

    private record Batch(List<Entry> entries, CompletableFuture<Boolean> done) {}

    /** {@code leader} requests the remaining time of a lease. Stages that had to wait complete on {@code executor}. */
    RenewalTimes(
            LongFunction<CompletionStage<TimeToLive>> leader,
            Clock clock,
            LongSupplier nanoTime,
            Executor executor,
            MemoryBudget budget) {
        this.leader = leader;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.executor = executor;
        this.memory = budget.open(MemoryBudget.Use.CACHES, this::clear);
    }

    /** The time of the last known heartbeat. A change of the instance counts as one, as in Eureka. */
    synchronized long lastRenewalMillis(RegisteredInstance registered) {
        Entry entry = byLease.get(registered.lease());
        return Math.max(registered.instance().change().atMillis(), entry == null ? 0 : entry.renewedMillis);
    }

    /** Records a heartbeat that this member has acknowledged. */
    synchronized void onHeartbeat(long lease) {
        Entry entry = byLease.get(lease);
        if (entry != null) {
            entry.renewedMillis = clock.millis();
        }
    }

    /** Drops the times of leases that have ended; see {@code Registry.addListener}. */
    synchronized void onChanges(List<RegistryEvent> events) {
        if (events.isEmpty()) {
            clear();
        }
        for (RegistryEvent event : events) {
            RegisteredInstance before = event.before();
            if (before != null
                    && (event.kind() == RegistryEvent.Kind.LEFT
                            || event.instance().lease() != before.lease())) {
                remove(before.lease());
            }
        }
    }

    private void remove(long lease) {
        if (byLease.remove(lease) != null) {
            memory.release(ENTRY_BYTES);
        }
    }

    private synchronized void clear() {
        byLease = new HashMap<>();
        memory.release(memory.bytes());
    }

    /** Requests the outdated times of some instances. The stage never fails, and completes soon even without a leader. */
    CompletionStage<?> refresh(Collection<RegisteredInstance> instances) {
        long maxAgeNanos = TimeUnit.MILLISECONDS.toNanos(MAX_AGE_MILLIS + instances.size());
        long now = nanoTime.getAsLong();
        boolean mustWait = false;
        for (RegisteredInstance instance : instances) {
            mustWait |= instance.lease() != 0 && enqueueIfOutdated(instance, now, maxAgeNanos);
        }
        Batch last = mustWait ? lastBatch() : null;
        if (last == null) {
            return completedFuture(true);
        }
        sendNext();
        return last.done
                .copy()
                .completeOnTimeout(false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenRunAsync(() -> {}, executor);
    }

    /** Returns whether a newer time is expected soon. */
    private synchronized boolean enqueueIfOutdated(RegisteredInstance instance, long now, long maxAgeNanos) {
        long lease = instance.lease();
        Entry entry = byLease.get(lease);
        if (entry == null) {
            if (!memory.tryReserve(ENTRY_BYTES)) {
                return false;
            }
            entry = new Entry(lease);
            byLease.put(lease, entry);
        } else if (entry.isPending || now - entry.requestedNanos < maxAgeNanos) {
            return entry.isPending && now - entry.requestedNanos < TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MILLIS);
        }
        entry.renewedMillis = lastRenewalMillis(instance);
        entry.isPending = true;
        entry.requestedNanos = now;
        if (unsent.isEmpty() || unsent.getLast().entries.size() == BATCH_SIZE) {
            unsent.add(new Batch(new ArrayList<>(), new CompletableFuture<>()));
        }
        unsent.getLast().entries.add(entry);
        return true;
    }

    private synchronized @Nullable Batch lastBatch() {
        return unsent.isEmpty() ? inFlight : unsent.getLast();
    }

    private synchronized @Nullable Batch takeNext() {
        if (inFlight != null) {
            return null;
        }
        inFlight = unsent.poll();
        return inFlight;
    }

    private void sendNext() {
        Batch batch = takeNext();
        if (batch == null) {
            return;
        }
        long sentMillis = clock.millis();
        CompletableFuture<?>[] responses = batch.entries.stream()
                .map(entry -> leader.apply(entry.lease)
                        .whenComplete((left, failure) -> onResponse(entry, sentMillis, left))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(responses)
                .whenCompleteAsync(
                        (any, failure) -> {
                            synchronized (this) {
                                inFlight = null;
                            }
                            batch.done.complete(true);
                            sendNext();
                        },
                        executor);
    }

    /**
     * The response gives an interval of a second. The time moves only if it is before that interval, and then to its end,
     * so that rounding alone never moves it. A lease without remaining time may be kept by self-preservation.
     */
    private synchronized void onResponse(Entry entry, long sentMillis, @Nullable TimeToLive left) {
        entry.isPending = false;
        if (left != null && left.remainingSeconds() < 0) {
            remove(entry.lease);
        } else if (left != null && left.remainingSeconds() > 0) {
            long idleMillis = 1000 * Math.max(1, left.grantedSeconds() - left.remainingSeconds());
            if (entry.renewedMillis < sentMillis - idleMillis) {
                entry.renewedMillis = clock.millis() - idleMillis + 1000;
            }
        }
    }
}
