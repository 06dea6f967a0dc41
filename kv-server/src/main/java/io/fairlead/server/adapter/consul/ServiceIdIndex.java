package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instance that a request wants to change, by Consul service ID or check ID. Several services can use the same
 * ID, so each caller gets the instance that comes first for it {@linkplain #byPrecedence by precedence}.
 *
 * <p><b>Threads:</b> any.
 */
final class ServiceIdIndex {
    /** The keys of the instances that Consul clients see. */
    static final KeyRange ALL = InstanceKey.ofGroup(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP);

    private static final Comparator<RegisteredInstance> OLDEST_FIRST = Comparator.<RegisteredInstance>comparingLong(
                    one -> one.instance().registeredMillis())
            .thenComparing(one -> one.instance().service());
    private static final String CHECK_ID_PREFIX = "service:";
    private static final int MAX_INLINE_INSTANCES = 200;

    /** A map entry, its share of the table, a list, and a string or an instance key, without their characters. */
    private static final int ENTRY_BYTES = 120;

    private static final String INDEX = "index";
    private static final IdMaps EMPTY = new IdMaps(-1, Map.of(), Map.of());

    private final Replica replica;
    private final Registry registry;

    /** The last index that was built. It may be older than the registry, so what it finds is verified. */
    private final BudgetedCache<String, IdMaps> lastIndex;

    /** The rebuild in progress, which concurrent requests share. Guarded by this. */
    private @Nullable CompletableFuture<IdMaps> rebuild;

    /** The service and check IDs of one registry snapshot. They do not keep its instances in memory. */
    private record IdMaps(
            long revision, Map<String, List<InstanceKey>> services, Map<String, List<InstanceKey>> checks) {
        long heapBytes() {
            return Stream.concat(services.entrySet().stream(), checks.entrySet().stream())
                    .mapToLong(id -> (long) ENTRY_BYTES * id.getValue().size()
                            + id.getKey().length())
                    .sum();
        }
    }

    private record Lookup(String id, boolean isCheck, boolean isHeartbeat) {
        List<InstanceKey> in(IdMaps index) {
            return (isCheck ? index.checks : index.services).getOrDefault(id, List.of());
        }

        /** False for the default check ID of an instance that has no such check. */
        boolean isDefinedBy(RegisteredInstance registered) {
            return !isCheck
                    || registered.instance().checks().stream()
                            .anyMatch(check -> check.id().equals(id));
        }

        boolean matches(RegisteredInstance registered) {
            return isDefinedBy(registered)
                    || id.equals(CHECK_ID_PREFIX + registered.instance().id());
        }
    }

    ServiceIdIndex(Replica replica, Registry registry) {
        this.replica = replica;
        this.registry = registry;
        this.lastIndex = new BudgetedCache<>(replica.memory());
    }

    /**
     * Orders instances for the choice among those with the same ID. Those that the caller may write come first, so that
     * another team cannot take over an ID. Among equals, the one that registered first keeps it.
     */
    static Stream<RegisteredInstance> byPrecedence(Stream<RegisteredInstance> instances, Rights rights) {
        List<RegisteredInstance> sorted = instances.sorted(OLDEST_FIRST).toList();
        return mayWriteOnlySome(rights)
                ? Stream.concat(
                        sorted.stream().filter(one -> rights.mayWrite(keyOf(one))),
                        sorted.stream().filter(one -> !rights.mayWrite(keyOf(one))))
                : sorted.stream();
    }

    /** Whether {@link #byPrecedence} has an order of its own for this caller. */
    static boolean mayWriteOnlySome(Rights rights) {
        return rights.mayWriteAny(ALL) && !rights.mayWrite(ALL);
    }

    private static KeyRange keyOf(RegisteredInstance registered) {
        return KeyRange.of(registered.instance().key().storeKeyBytes());
    }

    /** A service by its id; null if there is none that the caller may read. Fails if it may only read it. */
    CompletionStage<@Nullable RegisteredInstance> find(Caller caller, String id) {
        return find(caller, new Lookup(id, false, false));
    }

    /** Like {@link #find}, for the service of a check. */
    CompletionStage<@Nullable RegisteredInstance> findByCheck(Caller caller, String checkId) {
        return find(caller, new Lookup(checkId, true, false));
    }

    /**
     * Like {@link #findByCheck}, but another team's check is unknown even to a team that may read it. A client whose own
     * instance has expired registers again only if its check is unknown.
     */
    CompletionStage<@Nullable RegisteredInstance> findForHeartbeat(Caller caller, String checkId) {
        return find(caller, new Lookup(checkId, true, true));
    }

    private CompletionStage<@Nullable RegisteredInstance> find(Caller caller, Lookup lookup) {
        return registry.currentSnapshot(caller, ALL, Freshness.LINEARIZABLE)
                .thenCompose(now ->
                        find(caller, now.snapshot(), Objects.requireNonNullElse(lastIndex.get(INDEX), EMPTY), lookup));
    }

    private CompletionStage<@Nullable RegisteredInstance> find(
            Caller caller, RegistrySnapshot directory, IdMaps index, Lookup lookup) {
        Rights rights = replica.rights(caller);
        boolean isNewer = index.revision > directory.revision();
        Stream<RegisteredInstance> candidates = lookup.in(index).stream()
                .flatMap(key -> Stream.ofNullable(isNewer ? registry.peek(key) : directory.find(key)))
                .filter(lookup::matches);
        List<RegisteredInstance> found = byPrecedence(candidates, rights).toList();
        List<RegisteredInstance> own = found.stream()
                .filter(one -> rights.isRoot() || (rights.mayRead(keyOf(one)) && rights.mayWrite(keyOf(one))))
                .toList();
        Optional<RegisteredInstance> best =
                own.stream().filter(lookup::isDefinedBy).findFirst();
        if (best.isEmpty() && index.revision < directory.revision()) {
            return rebuild(directory).thenCompose(newer -> find(caller, directory, newer, lookup));
        }
        if (own.isEmpty() && !found.isEmpty()) {
            return refuse(caller, rights, found, lookup);
        }
        return CompletableFuture.<@Nullable RegisteredInstance>completedFuture(
                best.or(() -> own.stream().findFirst()).orElse(null));
    }

    /** Has the attempt audited, even if the caller is only told that the ID is unknown. */
    private CompletionStage<@Nullable RegisteredInstance> refuse(
            Caller caller, Rights rights, List<RegisteredInstance> found, Lookup lookup) {
        Optional<KeyRange> readable = found.stream()
                .map(ServiceIdIndex::keyOf)
                .filter(rights::mayRead)
                .findFirst();
        CompletionStage<?> refusal = replica.require(caller, Need.writing(readable.orElse(keyOf(found.get(0)))));
        return readable.isEmpty() || (lookup.isHeartbeat && rights.mayWriteAny(ALL))
                ? refusal.<@Nullable RegisteredInstance>handle((any, failure) -> null)
                : refusal.<@Nullable RegisteredInstance>thenApply(any -> null);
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
        Map<String, List<InstanceKey>> services = new HashMap<>();
        Map<String, List<InstanceKey>> checks = new HashMap<>();
        instances.filter(ServiceIdIndex::isVisible).forEach(registered -> {
            InstanceKey key = registered.instance().key();
            String defaultId = CHECK_ID_PREFIX + key.id();
            add(services, key.id(), key);
            add(checks, defaultId, key);
            for (Check check : registered.instance().checks()) {
                if (!check.id().equals(defaultId)) {
                    add(checks, check.id(), key);
                }
            }
        });
        return new IdMaps(revision, services, checks);
    }

    private static void add(Map<String, List<InstanceKey>> index, String id, InstanceKey key) {
        index.computeIfAbsent(id, any -> new ArrayList<>(1)).add(key);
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
