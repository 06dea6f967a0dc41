package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.server.adapter.zookeeper.ServiceScope.Level;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a user's roles allow on paths, through permissions on znodes and on services. The tree plays no part, so a
 * refusal never reveals whether a node exists. ACLs are checked separately.
 *
 * <p><b>Threads:</b> any.
 */
record ZnodeRights(Rights rights, ServiceTree services) {
    /** The requirement for a read, which is audited with the node's key. */
    static Need need(ServiceTree services, String path, BiPredicate<ZnodeRights, String> permission) {
        return new Need.OnRange(
                keyOf(path), (rights, attached) -> permission.test(new ZnodeRights(rights, services), path));
    }

    static KeyRange keyOf(String path) {
        return KeyRange.of(TreePaths.nodeKey(path));
    }

    private boolean isUser() {
        return !rights.user().isEmpty();
    }

    /** Whether the user may read a node's data. */
    boolean mayRead(String path) {
        // Curator reads the membership whenever it connects.
        if (rights.mayRead(keyOf(path)) || (path.equals(TreePaths.CONFIG) && isUser())) {
            return true;
        }
        return isCovered(path, rights::mayRead);
    }

    private boolean mayReadAndWrite(KeyRange keys) {
        return rights.mayRead(keys) && rights.mayWrite(keys);
    }

    /** Whether a permission on the service, group or namespace of a path counts as one on the path. */
    private boolean isCovered(String path, Predicate<KeyRange> permission) {
        ServiceScope scope = services.scopeOf(path);
        return (scope != null && scope.level() != Level.ABOVE && permission.test(scope.keys()))
                || groupKeysCovering(path, permission) != null;
    }

    /**
     * The instance keys of a chroot's group, if the user has a permission on the whole group and that covers the path;
     * otherwise null. It must include the group's documents, because it covers Dubbo's configuration.
     */
    private @Nullable KeyRange groupKeysCovering(String path, Predicate<KeyRange> permission) {
        RegistryScope scope = services.chrootScopeOf(path);
        if (scope == null || !permission.test(scope.range())) {
            return null;
        }
        DocumentScope documents = new DocumentScope(scope.namespace(), Optional.of(scope.group()), Optional.empty());
        return permission.test(documents.range()) ? scope.range() : null;
    }

    /**
     * Among the services of a chroot, a grant on the registry takes the place of ACLs. Dubbo gives every znode that it
     * creates to its own user alone, also the parents that other applications need.
     */
    private boolean mayBypassAcls(String path) {
        return isUser() && !rights.isAnonymous() && services.chrootScopeOf(path) != null;
    }

    /** Whether ACLs do not apply to the user's reads of a path. */
    boolean readsDespiteAcl(String path) {
        return mayBypassAcls(path) && (isCovered(path, rights::mayRead) || leadsToService(path));
    }

    /** Whether ACLs do not apply to a write of the user. */
    boolean writesDespiteAcl(TreeWrite write) {
        return write.getOpsList().stream()
                .map(ZnodeRights::checkedPath)
                .allMatch(path -> mayBypassAcls(path) && isCovered(path, this::mayReadAndWrite));
    }

    /** The number of a sequential node could complete the name of another service. */
    private static String checkedPath(TreeOp op) {
        return op.getSequential() ? TreePaths.parent(op.getPath()) : op.getPath();
    }

    /** Whether the user may know that a node exists: it is readable, or the ancestor of a readable path. */
    boolean maySee(String path) {
        return mayRead(path)
                || rights.mayReadAny(TreePaths.descendantKeys(path))
                || leadsToService(path)
                || (path.equals("/") && isUser() && !rights.isAnonymous());
    }

    /** Spring Cloud caches the tree from the base of the services on, which begins with reading that node. */
    boolean mayReadIfEmpty(String path) {
        return mayRead(path) || (services.isServicesPath(path) && leadsToService(path));
    }

    private boolean leadsToService(String path) {
        ServiceScope scope = services.scopeOf(path);
        return scope != null && scope.level() != Level.INSTANCE && rights.mayReadAny(scope.keys());
    }

    /** Whether nothing below a node is hidden from the user. */
    boolean mayReadAllBelow(String path) {
        if (rights.isRoot()) {
            return true;
        }
        ServiceScope scope = services.scopeOf(path);
        return rights.mayRead(TreePaths.descendantKeys(path)) && (scope == null || rights.mayRead(scope.keys()));
    }

    /** Whether the user may see a node that the server has made from the registry. */
    boolean maySeeRegistryAt(String path) {
        ServiceScope scope = rights.isRoot() ? null : services.scopeOf(path);
        if (scope == null) {
            return true;
        }
        boolean isInstance = scope.level() == Level.INSTANCE;
        String parent = isInstance ? TreePaths.parent(path) : path;
        return (isInstance ? rights.mayRead(scope.keys()) : rights.mayReadAny(scope.keys()))
                || namesService(parent, rights::mayRead)
                || namesService(parent, rights::mayWrite);
    }

    /**
     * Whether a permission on znodes covers the node of a service, but not all services. It then counts as a permission
     * on that service.
     */
    private boolean namesService(String servicePath, Predicate<KeyRange> permission) {
        return permission.test(TreePaths.descendantKeys(servicePath))
                && !permission.test(TreePaths.descendantKeys(services.baseOf(servicePath)));
    }

    private boolean mayRegister(InstanceKey instance) {
        return mayReadAndWrite(KeyRange.of(instance.storeKeyBytes()));
    }

    /** Whether a node that the user has written may become an instance. */
    boolean mayPublish(String path, InstanceKey instance) {
        return rights.isRoot() || mayRegister(instance) || namesService(TreePaths.parent(path), rights::mayWrite);
    }

    boolean mayPublishOnlyByPath(String path, InstanceKey instance) {
        return !mayRegister(instance) && mayPublish(path, instance);
    }

    /**
     * Whether the user only discovers the services at a path. Curator creates a service's node before it watches it,
     * which such a user cannot do.
     */
    boolean onlyDiscovers(String path) {
        ServiceScope scope = rights.mayRead(keyOf(path)) ? null : services.scopeOf(path);
        return scope != null
                && leadsToService(path)
                && TreePaths.isValid(path)
                && !rights.mayWriteAny(scope.keys())
                && !rights.mayWriteAny(TreePaths.descendantKeys(path));
    }

    boolean mayWrite(String path) {
        return rights.mayWrite(keyOf(path)) || isCovered(path, this::mayReadAndWrite);
    }

    /** Adds what the store needs to know to authorize a write by more than the keys of its nodes. */
    TreeWrite annotate(TreeWrite write, int featureLevel) {
        if (rights.isRoot() || !Feature.RESOURCE_GRANTS.isAvailableAt(featureLevel)) {
            return write;
        }
        TreeWrite.Builder annotated = TreeWrite.newBuilder();
        write.getOpsList().forEach(op -> annotated.addOps(annotate(op)));
        return annotated.build();
    }

    private TreeOp.Builder annotate(TreeOp op) {
        String path = op.getPath();
        TreeOp.Builder annotated = op.toBuilder().setMayBeAncestor(TreeWrites.createsEmptyOpenNode(op));
        KeyRange group = groupKeysCovering(checkedPath(op), this::mayReadAndWrite);
        if (group != null) {
            return annotated.setServicePrefix(ByteString.copyFrom(group.from()));
        }
        ServiceScope scope = services.scopeOf(checkedPath(op));
        if (scope == null || (op.getSequential() && !services.isInstancePath(path))) {
            return annotated;
        }
        ByteString prefix = ByteString.copyFrom(scope.keys().from());
        if (scope.level() != Level.ABOVE) {
            annotated.setServicePrefix(prefix);
        }
        if (scope.level() != Level.INSTANCE && annotated.getMayBeAncestor()) {
            annotated.setServicesBelow(prefix);
        }
        return annotated.setHidesRegistry(scope.level() == Level.INSTANCE && !maySeeRegistryAt(path));
    }

    /** The identity of a user in ACLs. Anonymous callers have none: an {@code auth} entry would admit all of them. */
    Stream<ZnodeAcl> identity() {
        return isUser() && !rights.isAnonymous() ? Stream.of(Acls.newIdentity("user", rights.user())) : Stream.empty();
    }
}
