package io.fairlead.server.adapter.nacos;

import io.fairlead.server.adapter.nacos.NacosConnection.OwnedInstance;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The gRPC connections of this member. The registry has one instance for an address, which belongs to the connection
 * that registered last. This class knows the earlier ones, so that one of them can take over when that one leaves.
 *
 * <p><b>Threads:</b> thread-safe.
 */
final class NamingConnections {
    private final Map<String, NacosConnection> byId = new ConcurrentHashMap<>();

    /** The connections whose instance another connection has replaced. */
    private final Map<InstanceKey, Set<NacosConnection>> displaced = new ConcurrentHashMap<>();

    void add(NacosConnection connection) {
        byId.put(connection.id(), connection);
    }

    void remove(NacosConnection connection) {
        byId.remove(connection.id(), connection);
    }

    /** Those that are used for naming, rather than for configuration. */
    Stream<NacosConnection> all() {
        return byId.values().stream().filter(connection -> connection.isForNaming);
    }

    /** Records that a registration has replaced {@code before}. */
    void noteReplaced(Instance before, Instance after) {
        NacosConnection earlier = byId.get(before.extras().getOrDefault(NacosInstanceMapper.CONNECTION, ""));
        if (earlier != null && !earlier.id().equals(after.extras().get(NacosInstanceMapper.CONNECTION))) {
            displaced.compute(before.key(), (key, known) -> {
                Set<NacosConnection> all = known == null ? ConcurrentHashMap.newKeySet() : known;
                all.add(earlier);
                return all;
            });
        }
    }

    /** An open connection, other than the one that is leaving, that still has an instance with this key. */
    Optional<NacosConnection> successor(InstanceKey key, String leavingId, Predicate<OwnedInstance> isUsable) {
        return displaced.getOrDefault(key, Set.of()).stream()
                .filter(one -> {
                    OwnedInstance owned = one.instances().get(key);
                    return !one.isClosed && !one.id().equals(leavingId) && owned != null && isUsable.test(owned);
                })
                .findFirst();
    }

    /** Forgets the connections that have closed or deregistered. */
    void prune() {
        for (InstanceKey key : displaced.keySet()) {
            displaced.computeIfPresent(key, (same, all) -> {
                all.removeIf(one -> one.isClosed || !one.instances().containsKey(key));
                return all.isEmpty() ? null : all;
            });
        }
    }
}
