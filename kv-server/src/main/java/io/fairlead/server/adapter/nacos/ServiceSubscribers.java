package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pushes service changes to the subscribers on this member. Equal queries share one serialized result.
 *
 * <p><b>Threads:</b> thread-safe; the worker starts pushes, one at a time for each service, and they run on
 * {@link WorkerPools#RENDER}.
 */
final class ServiceSubscribers {
    /** Changes within this interval are coalesced into one push. */
    private static final long BATCH_DELAY_NANOS = 100_000_000;

    private final NacosCatalog catalog;
    private final Worker worker;
    private final MemoryBudget memory;
    private final Map<ServiceKey, Set<Subscriber>> byService = new ConcurrentHashMap<>();

    /** The services whose push is scheduled or running, and whether they have changed since it read them. */
    private final Map<ServiceKey, Boolean> pending = new ConcurrentHashMap<>();

    /** One subscription of one client. */
    abstract static class Subscriber {
        final ServiceQuery lookup;
        final String address;
        final ClientOwner owner;
        final ClientIdentity client;
        private volatile @Nullable PushedState lastPushed;

        Subscriber(ServiceQuery lookup, String address, ClientOwner owner, ClientIdentity client) {
            this.client = client;
            this.owner = owner;
            this.lookup = lookup;
            this.address = address;
        }

        /** Whether a result is worth rendering now. */
        boolean isReady() {
            return true;
        }

        /** Receives a result of the query, as the parts of a JSON text that other subscribers share. */
        abstract void push(List<byte[]> serviceInfo);

        /** Learns that a result was left out because it was not ready. It should call {@code resend} when it is. */
        void skip() {}
    }

    /** The inputs of a push. An unchanged service is the same object. An outdated one must not stay in memory. */
    private record PushedState(@Nullable WeakReference<Service> service, double threshold) {
        boolean matches(@Nullable Service now, double thresholdNow) {
            return threshold == thresholdNow && (service == null ? now == null : now != null && service.refersTo(now));
        }
    }

    ServiceSubscribers(NacosCatalog catalog, Worker worker, MemoryBudget memory) {
        this.catalog = catalog;
        this.worker = worker;
        this.memory = memory;
        catalog.registry()
                .addListener(events -> events.forEach(event ->
                        schedulePush(ServiceKey.of(event.instance().instance().key()))));
        catalog.metadataStore().onChange(this::refreshAll);
    }

    /** Adds a subscriber, which receives the current state and then each change. */
    void add(Subscriber subscriber) {
        ServiceKey service = subscriber.lookup.service().key();
        byService.compute(service, (same, before) -> {
            Set<Subscriber> all = before == null ? ConcurrentHashMap.newKeySet() : before;
            all.add(subscriber);
            return all;
        });
        schedulePush(service);
    }

    void remove(Subscriber subscriber) {
        byService.computeIfPresent(subscriber.lookup.service().key(), (same, all) -> {
            all.remove(subscriber);
            return all.isEmpty() ? null : all;
        });
    }

    /** Pushes the current state to a subscriber again. */
    void resend(Subscriber subscriber) {
        subscriber.lastPushed = null;
        schedulePush(subscriber.lookup.service().key());
    }

    Set<Subscriber> subscribersOf(ServiceKey service) {
        return byService.getOrDefault(service, Set.of());
    }

    Stream<Subscriber> all() {
        return byService.values().stream().flatMap(Set::stream);
    }

    /** Detects changes that produced no event: those in a snapshot from the leader, and those of permissions. */
    void refreshAll() {
        byService.keySet().forEach(this::schedulePush);
    }

    private void schedulePush(ServiceKey service) {
        if (byService.containsKey(service) && pending.put(service, true) == null) {
            worker.schedule(BATCH_DELAY_NANOS, () -> startPush(service));
        }
    }

    private void startPush(ServiceKey service) {
        pending.put(service, false);
        var unused = catalog.registry()
                .snapshot(Caller.SERVER, InstanceKey.all(), Freshness.LOCAL)
                .thenCompose(snapshot -> catalog.refTimes()
                        .current()
                        .thenCompose(refTime -> catalog.metadataStore()
                                .protectThreshold(service)
                                .thenCompose(threshold -> push(service, snapshot, threshold, refTime))))
                .whenComplete((none, failure) -> {
                    if (!pending.remove(service, false)) {
                        worker.schedule(BATCH_DELAY_NANOS, () -> startPush(service));
                    }
                });
    }

    /** Each distinct query is a task of its own, so that many of them do not hold up other responses. */
    private CompletionStage<Void> push(ServiceKey key, RegistrySnapshot snapshot, double threshold, long refTime) {
        Service service = snapshot.find(key);
        PushedState now = new PushedState(service == null ? null : new WeakReference<>(service), threshold);
        Map<ServiceQuery, List<Subscriber>> due = new HashMap<>();
        KeyRange range = InstanceKey.ofService(key.namespace(), key.group(), key.service());
        for (Subscriber subscriber : subscribersOf(key)) {
            PushedState last = subscriber.lastPushed;
            // Checked after the snapshot was taken, so that it has nothing newer than the permission.
            if ((last == null || !last.matches(service, threshold)) && subscriber.owner.mayStillRead(range)) {
                due.computeIfAbsent(subscriber.lookup, any -> new ArrayList<>()).add(subscriber);
            }
        }
        CompletionStage<Void> done = CompletableFuture.allOf();
        for (Map.Entry<ServiceQuery, List<Subscriber>> query : due.entrySet()) {
            done = done.thenRunAsync(
                    () -> push(query.getValue(), now, () -> query.getKey().evaluate(snapshot, threshold, refTime)),
                    WorkerPools.RENDER);
        }
        return done;
    }

    private void push(List<Subscriber> receivers, PushedState now, Supplier<ObjectNode> result) {
        try (MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES)) {
            List<byte[]> info = receivers.stream().anyMatch(Subscriber::isReady)
                    ? JsonStream.of(result.get()).renderer().toParts(memory, account)
                    : null;
            for (Subscriber subscriber : receivers) {
                subscriber.lastPushed = now;
                if (info == null) {
                    subscriber.skip();
                } else {
                    subscriber.push(info);
                }
            }
        } catch (LimitExceededException e) {
            // The limit has counted it. If memory is only short, the next refresh tries again.
            if (!e.isTemporary()) {
                receivers.forEach(subscriber -> subscriber.lastPushed = now);
            }
        }
    }
}
