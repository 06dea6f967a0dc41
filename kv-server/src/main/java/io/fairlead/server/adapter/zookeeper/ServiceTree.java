package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.NodeFormat;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.ServiceNode;
import io.fairlead.server.adapter.zookeeper.ServiceScope.Level;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where the tree has services: the layout of {@link ServiceNodeCodec}, at the root and below each {@link Chroot}. */
final class ServiceTree {
    private final ServiceNodeCodec codec;

    /** False if the operator keeps the services of the default scope where the chroots would be. */
    private final boolean hasChroots;

    ServiceTree(String servicesPath) {
        codec = new ServiceNodeCodec(servicesPath);
        hasChroots = !servicesPath.equals(Chroot.TOP) && !(servicesPath + "/").startsWith(Chroot.NAMESPACES + "/");
    }

    Chroot chrootOf(String path) {
        return hasChroots ? Chroot.of(path) : Chroot.ROOT;
    }

    Chroot chrootOfMarker(String path) {
        return hasChroots ? Chroot.ofMarker(path) : Chroot.ROOT;
    }

    private String relative(String path) {
        return chrootOf(path).relative(path);
    }

    /** Whether a change of a node may have to be synchronized with the registry. */
    boolean mayBeServicePath(String path) {
        return codec.mayBeServicePath(relative(path)) || path.startsWith(Chroot.MARKERS);
    }

    /** Whether a node is at a place where clients register instances. */
    boolean isInstancePath(String path) {
        return codec.isInstancePath(relative(path));
    }

    /** Whether a node is the parent of Curator's services. */
    boolean isServicesPath(String path) {
        return relative(path).equals(codec.servicesPath());
    }

    /** Returns the node that has all services of Dubbo or of Curator below it, given the path of one of them. */
    String baseOf(String path) {
        Chroot chroot = chrootOf(path);
        return chroot.path() + codec.baseOf(chroot.relative(path));
    }

    /** Returns the part of the registry that a path stands for; null if it has nothing to do with services. */
    @Nullable ServiceScope scopeOf(String path) {
        Chroot chroot = chrootOf(path);
        if (chroot.isRoot()) {
            return hasChroots && (path.equals(Chroot.TOP) || path.equals(Chroot.NAMESPACES))
                    ? new ServiceScope(Level.ABOVE, InstanceKey.all())
                    : codec.scopeOf(path);
        }
        String relative = chroot.relative(path);
        boolean leadsToGroups = (relative.equals("/") || relative.equals(Chroot.GROUPS))
                && TreePaths.parent(chroot.path()).equals(Chroot.NAMESPACES);
        if (leadsToGroups) {
            return new ServiceScope(
                    Level.ABOVE, InstanceKey.ofNamespace(chroot.scope().namespace()));
        }
        ServiceScope services = codec.scopeOf(relative);
        return services == null ? null : services.movedTo(chroot.scope());
    }

    /** The scope whose chroot has a path among its services or Dubbo's data; null if it is no such path. */
    @Nullable RegistryScope chrootScopeOf(String path) {
        Chroot chroot = chrootOf(path);
        return !chroot.isRoot() && codec.isInBase(chroot.relative(path)) ? chroot.scope() : null;
    }

    /** The key that the instance at a path would have; null if no instance can be there. */
    @Nullable InstanceKey keyOf(String path) {
        Chroot chroot = chrootOf(path);
        try {
            return isInstancePath(path) ? ServiceNodeCodec.keyOf(chroot.scope(), chroot.relative(path)) : null;
        } catch (IllegalArgumentException | LimitExceededException e) {
            return null;
        }
    }

    /** Converts a node to an instance, or throws as {@link ServiceNodeCodec#toInstance} does. */
    Instance toInstance(String path, Znode node) {
        Chroot chroot = chrootOf(path);
        Instance instance = codec.toInstance(chroot.relative(path), node);
        if (chroot.isRoot()) {
            return instance;
        }
        Map<String, String> extras = new TreeMap<>(instance.extras());
        extras.put(ServiceNodeCodec.PATH_EXTRA, path);
        return chroot.scope().place(instance).toBuilder().extras(extras).build();
    }

    /** Converts an instance to a node below a chroot of its scope. The result is empty if it has no node. */
    Optional<ServiceNode> toNode(Chroot chroot, Instance instance, NodeFormat format) {
        return codec.toNode(instance, format)
                .map(node -> new ServiceNode(chroot.path() + node.path(), node.data()))
                .filter(node -> ZooKeeperLimits.allowsPath(node.path()));
    }
}
