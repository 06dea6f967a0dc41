package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.NodeFormat;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.ServiceNode;
import io.fairlead.server.adapter.zookeeper.SpringPayload.Framework;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives each available instance a znode in the chroots in which it has not registered itself.
 *
 * <p><b>Threads:</b> that of the {@link RegistryBridge}.
 */
record InstanceMirror(ServiceTree services, SpringPayload springPayload) {
    /** Keeps no copy of the nodes' data: a node that matches its instance only refers to it. */
    void addUpdates(BridgeRound round, TreeUpdates updates) {
        Map<String, ServiceNodeState> unclaimed = new HashMap<>();
        Function<Instance, NodeFormat> formats = formats(round);
        Map<Chroot, IdentityHashMap<Instance, String>> matching = new HashMap<>();
        for (ServiceNodeState state : round.nodes()) {
            if (state.node.getOfRegistry()) {
                unclaimed.put(state.path, state);
            }
            if (state.source != null && formats.apply(state.source).equals(state.format)) {
                matching.computeIfAbsent(state.chroot, any -> new IdentityHashMap<>())
                        .put(state.source, state.path);
            }
        }
        Map<RegistryScope, List<Service>> byScope = round.registry()
                .unsortedServices()
                .collect(Collectors.groupingBy(service -> RegistryScope.of(service.key())));
        for (Chroot chroot : round.chroots()) {
            IdentityHashMap<Instance, String> matched = matching.getOrDefault(chroot, new IdentityHashMap<>());
            for (Service service : byScope.getOrDefault(chroot.scope(), List.of())) {
                for (RegisteredInstance registered : service.instances()) {
                    Instance instance = registered.instance();
                    if (!isFrom(chroot, instance) && unclaimed.remove(matched.get(instance)) == null) {
                        NodeFormat format = formats.apply(instance);
                        services.toNode(chroot, instance, format)
                                .ifPresent(wanted ->
                                        update(updates, instance, format, wanted, unclaimed.remove(wanted.path())));
                    }
                }
            }
            updates.markReady(chroot);
        }
        unclaimed.forEach((path, state) -> updates.delete(path, state.node));
    }

    /** Chooses the format of each service's znodes, so that they fit those that clients have registered. */
    private Function<Instance, NodeFormat> formats(BridgeRound round) {
        Map<RegistryScope, Set<Framework>> frameworks = new HashMap<>();
        Set<ServiceKey> withClientNodes = new HashSet<>();
        for (ServiceNodeState state : round.nodes()) {
            InstanceKey key = state.key;
            if (key != null && !ServiceNodeCodec.isDubboService(key.service())) {
                Framework framework = state.framework == null ? Framework.of(state.node.getData()) : state.framework;
                state.framework = framework;
                frameworks
                        .computeIfAbsent(RegistryScope.of(key), any -> new HashSet<>())
                        .add(framework);
                withClientNodes.add(ServiceKey.of(key));
            }
        }

        Map<ServiceKey, NodeFormat> formats = new HashMap<>();
        return instance -> formats.computeIfAbsent(
                ServiceKey.of(instance.key()),
                service -> new NodeFormat(
                        // The weights in the znodes of clients cannot be scaled along with the others.
                        withClientNodes.contains(service)
                                ? ServiceWeights.UNSCALED
                                : ServiceWeights.of(round.registry(), service),
                        springPayload.isUsedAmong(frameworks.getOrDefault(RegistryScope.of(service), Set.of()))));
    }

    private boolean isFrom(Chroot chroot, Instance instance) {
        String path = ServiceNodeCodec.pathOf(instance);
        return path != null && services.chrootOf(path).equals(chroot);
    }

    private static void update(
            TreeUpdates updates,
            Instance instance,
            NodeFormat format,
            ServiceNode wanted,
            @Nullable ServiceNodeState existing) {
        if (updates.isFull()) {
            return;
        }
        if (existing == null) {
            updates.createIfAbsent(wanted);
            return;
        }
        ByteString data = wanted.data().get();
        existing.source = data.equals(existing.node.getData()) ? instance : null;
        existing.format = format;
        if (existing.source == null) {
            updates.setData(existing.path, existing.node, data);
        }
    }
}
