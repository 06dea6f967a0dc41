package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.Feature;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.HeartbeatTimeout;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.SilentState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Handles the instances that no longer have their znode. One whose session has expired may only be cut off from the
 * members, so it is marked as silent, and self-preservation decides. Any other is removed.
 *
 * <p><b>Threads:</b> that of the {@link RegistryBridge}.
 */
final class ZnodeDepartures {
    /**
     * How long an instance stays registered after its session has expired. Sessions that are cut off together expire up
     * to a third of their timeout apart, and must be counted together.
     */
    private static final long SILENT_TTL_SECONDS = 20;

    /** Stands for the timeout of an expired session, which is no longer stored. Usual ones are longer. */
    private static final long MIN_SESSION_SECONDS = 15;

    /** Curator deletes and creates its znode after each reconnection, which must not end a drain. */
    private static final long RECREATION_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String DELETED = "znode deleted";
    private static final String EXPIRED = "ZooKeeper session expired";

    private final Replica replica;
    private final Registry registry;
    private final ServiceTree services;
    private final LongConsumer requestRoundAt;

    /** When to deregister the instances that are out of service, and whose clients have deleted their znodes. */
    private Map<InstanceKey, Long> deregistrationNanos = Map.of();

    ZnodeDepartures(Replica replica, Registry registry, ServiceTree services, LongConsumer requestRoundAt) {
        this.replica = replica;
        this.registry = registry;
        this.services = services;
        this.requestRoundAt = requestRoundAt;
    }

    /**
     * Starts the changes of one round.
     *
     * @param present the instances that have a znode
     * @param rejected the paths of the znodes that are known not to be instances
     */
    List<CompletionStage<?>> handle(BridgeRound round, Set<InstanceKey> present, Set<String> rejected) {
        List<CompletionStage<?>> changes = new ArrayList<>();
        Map<InstanceKey, Long> waiting = new HashMap<>();
        long now = System.nanoTime();
        Iterator<RegisteredInstance> all = round.registry().instances().iterator();
        while (all.hasNext() && changes.size() < ZnodeRegistrar.MAX_CHANGES) {
            RegisteredInstance registered = all.next();
            Instance instance = registered.instance();
            String path = ServiceNodeCodec.pathOf(instance);
            if (path == null || present.contains(instance.key())) {
                continue;
            }
            InstanceKey key = instance.key();
            FencingToken token = FencingToken.of(registered, round.term());
            if (rejected.contains(path) || !key.equals(services.keyOf(path))) {
                changes.add(registry.evict(token, key, DELETED));
            } else if (round.tree().find(path) != null) {
                requestRoundAt.accept(now); // The znode is new, or has not been parsed yet.
            } else if (round.tree().overlay().hasSubstitute(path)) {
                if (!instance.isSilent()) {
                    changes.add(markSilent(token, key));
                } else if (instance.silentState() == SilentState.NONE) {
                    changes.add(registry.evict(token, key, EXPIRED));
                }
            } else if (!endsMarks(instance)) {
                changes.add(registry.evict(token, key, instance.isSilent() ? EXPIRED : DELETED));
            } else {
                long dueNanos = deregistrationNanos.getOrDefault(key, now + RECREATION_NANOS);
                waiting.put(key, dueNanos);
                if (now - dueNanos >= 0) {
                    changes.add(registry.deregister(Caller.SERVER, key, DELETED));
                } else {
                    requestRoundAt.accept(dueNanos);
                }
            }
        }
        deregistrationNanos = waiting;
        return changes;
    }

    /**
     * Whether the deletion of its znode ends an operator's drain or status, as a deregistration does in other protocols.
     * At lower feature levels, a deletion cannot be distinguished from an expiry.
     */
    private boolean endsMarks(Instance instance) {
        return instance.overrides() != null
                && !instance.isAvailable()
                && !instance.isSilent()
                && replica.supports(Feature.SILENT_INSTANCES);
    }

    /** An instance that cannot be marked, for example because of a limit on leases, must not stay available. */
    private CompletionStage<?> markSilent(FencingToken token, InstanceKey key) {
        return registry.markSilent(
                        token,
                        key,
                        EXPIRED,
                        old -> old.toBuilder()
                                .ttlSeconds(SILENT_TTL_SECONDS)
                                .silence(new HeartbeatTimeout(MIN_SESSION_SECONDS, true))
                                .build())
                .thenApply(marked -> true)
                .exceptionallyCompose(failure -> registry.evict(token, key, EXPIRED));
    }
}
