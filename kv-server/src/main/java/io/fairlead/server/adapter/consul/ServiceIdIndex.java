package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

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

    private final Registry registry;
    /** The last index that was built. It may be older than the registry, so what it finds is verified. */
    private volatile IdMaps lastIndex = new IdMaps(-1, Map.of(), Map.of());

    /** The last rebuild, which concurrent requests share. Guarded by this. */
    private CompletableFuture<?> rebuild = completedFuture(true);

    /** The service and check IDs of one registry snapshot. */
    private record IdMaps(
            long revision, Map<String, RegisteredInstance> services, Map<String, RegisteredInstance> checks) {}

    ServiceIdIndex(Registry registry) {
        this.registry = registry;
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
            Caller caller, Function<IdMaps, @Nullable RegisteredInstance> lookup) {
        return registry.snapshot(
                        caller,
                        InstanceKey.ofGroup(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP),
                        Freshness.LINEARIZABLE)
                .thenCompose(directory -> find(directory, lookup));
    }

    private CompletionStage<@Nullable RegisteredInstance> find(
            RegistrySnapshot directory, Function<IdMaps, @Nullable RegisteredInstance> lookup) {
        IdMaps index = lastIndex;
        RegisteredInstance known = lookup.apply(index);
        if (index.revision >= directory.revision()) {
            return CompletableFuture.<@Nullable RegisteredInstance>completedFuture(known);
        }
        RegisteredInstance current =
                known == null ? null : directory.find(known.instance().key());
        if (current != null && lookup.apply(indexOf(0, Stream.of(current))) != null) {
            return CompletableFuture.<@Nullable RegisteredInstance>completedFuture(current);
        }
        return rebuild(directory).thenCompose(any -> find(directory, lookup));
    }

    private synchronized CompletionStage<?> rebuild(RegistrySnapshot directory) {
        if (rebuild.isDone() && lastIndex.revision < directory.revision()) {
            boolean isSmall = directory.instances().limit(MAX_INLINE_INSTANCES).count() < MAX_INLINE_INSTANCES;
            rebuild = CompletableFuture.runAsync(
                    () -> lastIndex = indexOf(directory.revision(), directory.instances()),
                    isSmall ? Runnable::run : WorkerPools.RENDER);
        }
        return rebuild;
    }

    private static IdMaps indexOf(long revision, Stream<RegisteredInstance> instances) {
        Map<String, RegisteredInstance> services = new HashMap<>();
        Map<String, RegisteredInstance> checks = new HashMap<>();
        instances.filter(ServiceIdIndex::isVisible).forEach(registered -> {
            Instance instance = registered.instance();
            services.put(instance.id(), registered);
            checks.put(CHECK_ID_PREFIX + instance.id(), registered);
            for (CheckDefinition check : ConsulMetadata.checks(registered)) {
                checks.put(check.id(), registered);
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
