package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.proto.Znode;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@link Companion}s the znodes of clients need, so that ZooKeeper callers see an instance while callers
 * of other protocols do.
 *
 * <p><b>Threads:</b> that of the {@link RegistryBridge}.
 */
record CompanionPlanner(ServiceTree services) {
    /** Adds the changes of a round whose nodes have been parsed. {@code stored} has the companions by their paths. */
    void addUpdates(BridgeRound round, Map<String, Znode> stored, TreeUpdates updates) {
        Set<String> toHide = new HashSet<>();
        for (ServiceNodeState state : round.nodes()) {
            Instance instance = find(round, state.key);
            boolean isUndecided = !state.isParsed && !state.node.getOfRegistry();
            if (isUndecided
                    ? stored.containsKey(Companion.HIDDEN.pathFor(state.path))
                    : instance != null && hidesLiveNode(instance)) {
                toHide.add(state.path);
            }
        }

        Map<String, Znode> substitutes = new HashMap<>();
        stored.forEach((path, node) -> {
            if (Companion.ofPath(path) == Companion.COPY) {
                substitutes.put(Companion.COPY.subjectOf(path), node);
            }
        });
        round.tree().overlay().expired().forEach((path, expired) -> substitutes.putIfAbsent(path, expired.node()));
        substitutes.forEach((path, node) -> {
            Instance instance = find(round, services.keyOf(path));
            Znode copy = stored.get(Companion.COPY.pathFor(path));
            if (instance != null
                    && path.equals(ServiceNodeCodec.pathOf(instance))
                    && round.tree().find(path) == null) {
                updates.createCompanion(Companion.COPY.pathFor(path), node);
                if (!instance.isAvailable()) {
                    toHide.add(path);
                }
            } else if (copy != null) {
                updates.delete(Companion.COPY.pathFor(path), copy);
            } else if (round.tree().find(path) == null) {
                toHide.add(path); // The instance has left, but the members still show its expired node.
            }
        });

        toHide.forEach(path -> updates.createCompanion(Companion.HIDDEN.pathFor(path), Znode.getDefaultInstance()));
        // These deletions follow those of the copies, which would otherwise appear for a moment.
        stored.forEach((path, node) -> {
            if (Companion.ofPath(path) == Companion.HIDDEN
                    && !staysHidden(round, Companion.HIDDEN.subjectOf(path), toHide)) {
                updates.delete(path, node);
            }
        });
    }

    /** A drained znode stays hidden while its client deletes and creates it. */
    private boolean staysHidden(BridgeRound round, String path, Set<String> toHide) {
        if (toHide.contains(path)) {
            return true;
        }
        Instance instance = find(round, services.keyOf(path));
        return instance != null && path.equals(ServiceNodeCodec.pathOf(instance)) && hidesLiveNode(instance);
    }

    private static @Nullable Instance find(BridgeRound round, @Nullable InstanceKey key) {
        RegisteredInstance registered = key == null ? null : round.registry().find(key);
        return registered == null ? null : registered.instance();
    }

    /**
     * A znode that takes itself out of service is left to its readers, as in ZooKeeper. The znode of a silent instance
     * is that of a client that has just returned.
     */
    private static boolean hidesLiveNode(Instance instance) {
        if (instance.wasTakenOutOfService()) {
            return instance.overrides() != null;
        }
        return !instance.isAvailable() && !instance.isSilent() && ServiceNodeCodec.pathOf(instance) != null;
    }
}
