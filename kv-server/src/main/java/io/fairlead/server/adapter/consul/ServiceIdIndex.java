package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds instances by Consul service ID, which is unique across all services, or by check ID.
 *
 * <p><b>Threads:</b> any.
 */
final class ServiceIdIndex {
    private static final String CHECK_ID_PREFIX = "service:";
    private static final int MAX_INLINE_INSTANCES = 200;

    /** A map entry, its share of the table, and a string or an instance key, without their characters. */
    private static final int ENTRY_BYTES = 96;

    private static final String INDEX = "index";
    private static final IdMaps EMPTY = new IdMaps(-1, Map.of(), Map.of());

    private final Registry registry;

    /** The last index that was built. It may be older than the registry, so what it finds is verified. */
    private final BudgetedCache<String, IdMaps> lastIndex;

    /** The rebuild in progress, which concurrent requests share. Guarded by this. */
    private @Nullable CompletableFuture<IdMaps> rebuild;

    /** The service and check IDs of one registry snapshot. They do not keep its instances in memory. */
    private record IdMaps(long revision, Map<String, InstanceKey> services, Map<String, InstanceKey> checks) {
        long heapBytes() {
            return Stream.concat(services.keySet().stream(), checks.keySet().stream())
                    .mapToLong(id -> ENTRY_BYTES + id.length())
                    .sum();
        }
    }

    ServiceIdIndex(Registry registry, MemoryBudget memory) {
        this.registry = registry;
        this.lastIndex = new BudgetedCache<>(memory);
    }

    /** A service by its id; null if there is none. */
    CompletionStage<@Nullable RegisteredInstance> find(Caller caller, String id) {
        return find(caller, index -> index.services.get(id));
    }

    /** The service of a check; null if there is none. */
    CompletionStage<@Nullable RegisteredInstance> findByCheck(Caller caller, String checkId) {
        return find(caller, index -> index.checks.get(checkId));
    }

    private CompletionStage<@Nullable RegisteredInstance> find(
            Caller caller, Function<IdMaps, @Nullable InstanceKey> lookup) {
        return registry.snapshot(
                        caller,
                        InstanceKey.ofGroup(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP),
                        Freshness.LINEARIZABLE)
                .thenCompose(
                        directory -> find(directory, Objects.requireNonNullElse(lastIndex.get(INDEX), EMPTY), lookup));
    }

    private CompletionStage<@Nullable RegisteredInstance> find(
            RegistrySnapshot directory, IdMaps index, Function<IdMaps, @Nullable InstanceKey> lookup) {
        InstanceKey known = lookup.apply(index);
        RegisteredInstance current = known == null ? null : directory.find(known);
        if (current != null && lookup.apply(indexOf(0, Stream.of(current))) != null) {
            return CompletableFuture.<@Nullable RegisteredInstance>completedFuture(current);
        }
        if (index.revision >= directory.revision()) {
            return CompletableFuture.<@Nullable RegisteredInstance>completedFuture(
                    known == null ? null : registry.peek(known));
        }
        return rebuild(directory).thenCompose(newer -> find(directory, newer, lookup));
    }

    private synchronized CompletionStage<IdMaps> rebuild(RegistrySnapshot directory) {
        if (rebuild != null) {
            return rebuild;
        }
        if (directory.instances().limit(MAX_INLINE_INSTANCES).count() < MAX_INLINE_INSTANCES) {
            return completedFuture(build(directory));
        }
        rebuild = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return build(directory);
                    } finally {
                        endRebuild();
                    }
                },
                WorkerPools.RENDER);
        return rebuild;
    }

    private synchronized void endRebuild() {
        rebuild = null;
    }

    private IdMaps build(RegistrySnapshot directory) {
        IdMaps index = indexOf(directory.revision(), directory.instances());
        lastIndex.put(INDEX, index, index.heapBytes());
        return index;
    }

    private static IdMaps indexOf(long revision, Stream<RegisteredInstance> instances) {
        Map<String, InstanceKey> services = new HashMap<>();
        Map<String, InstanceKey> checks = new HashMap<>();
        instances.filter(ServiceIdIndex::isVisible).forEach(registered -> {
            InstanceKey key = registered.instance().key();
            services.put(key.id(), key);
            checks.put(CHECK_ID_PREFIX + key.id(), key);
            for (CheckDefinition check : ConsulMetadata.checks(registered)) {
                checks.put(check.id(), key);
            }
        });
        return new IdMaps(revision, services, checks);
    }

    /** Consul has no namespaces or groups, so only instances in the default ones are visible. */
    static boolean isVisible(RegisteredInstance registered) {
        Instance instance = registered.instance();
        return instance.namespace().equals(InstanceKey.DEFAULT_NAMESPACE)
                && instance.group().equals(InstanceKey.DEFAULT_GROUP);
    }

    /** The ID of a check whose definition specifies none. */
    static String defaultCheckId(String serviceId, int number, int count) {
        return CHECK_ID_PREFIX + serviceId + (count == 1 ? "" : ":" + number);
    }
}
