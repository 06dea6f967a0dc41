package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Znode;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.Map;
import java.util.Optional;

/** The adapter's mapping between instances and znodes, for tools that call a ZooKeeper server. */
public final class ServiceZnodes {
    private final ServiceNodeCodec codec;

    /** Takes the parent of Curator's services. */
    public ServiceZnodes(String servicesPath) {
        codec = new ServiceNodeCodec(servicesPath);
    }

    /** The chroot of a scope's clients; empty for the default scope. */
    public static String chrootOf(RegistryScope scope) {
        return scope.isDefault()
                ? ""
                : Chroot.NAMESPACES + "/" + escape(scope.namespace())
                        + (scope.group().equals(InstanceKey.DEFAULT_GROUP)
                                ? ""
                                : Chroot.GROUPS + "/" + escape(scope.group()));
    }

    private static String escape(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    /** Parses a znode. Throws an {@code IllegalArgumentException} or a {@code LimitExceededException} if it is no instance. */
    public Instance toInstance(String path, ByteString data) {
        return codec.toInstance(path, Znode.newBuilder().setData(data).build());
    }

    /** The path and data of an instance's znode; empty if it cannot have one. */
    public Optional<Map.Entry<String, ByteString>> toZnode(Instance instance, boolean hasSpringPayload) {
        return codec.toNode(instance, new ServiceNodeCodec.NodeFormat(ServiceWeights.UNSCALED, hasSpringPayload))
                .map(node -> Map.entry(node.path(), node.data().get()));
    }

    /** Whether the Curator client that wrote a znode can read Spring's payload; empty if it never gets one. */
    public static Optional<Boolean> readsSpringPayload(ByteString data) {
        return Optional.of(SpringPayload.Framework.of(data))
                .filter(one -> one != SpringPayload.Framework.DUBBO)
                .map(one -> one == SpringPayload.Framework.SPRING);
    }
}
