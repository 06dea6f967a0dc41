package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.ServiceNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The changes that one round of the {@link RegistryBridge} makes to the tree, in order. */
final class TreeUpdates {
    private static final int MAX_OPS = 10_000;
    private static final int MAX_BYTES = 2 << 20;
    private static final ByteString READY = ByteString.copyFromUtf8("ready");

    private final DataTree tree;
    private final ServiceTree services;
    private final Map<String, TreeOp> ops = new LinkedHashMap<>();
    private long bytes;

    TreeUpdates(DataTree tree, ServiceTree services) {
        this.tree = tree;
        this.services = services;
    }

    /** Whether further nodes must wait for the next round. */
    boolean isFull() {
        return ops.size() >= MAX_OPS || bytes >= MAX_BYTES;
    }

    void createIfAbsent(ServiceNode node) {
        String path = node.path();
        if (tree.find(path) != null) {
            return;
        }
        for (String ancestor : TreeOps.ancestors(path)) {
            if (tree.find(ancestor) == null) {
                // Dubbo needs persistent parents; Curator itself creates containers.
                Znode.Builder parent = TreePaths.UNWRITTEN.toBuilder()
                        .setOfRegistry(ancestor.length() > services.baseOf(path).length())
                        .setContainer(services.isServicesPath(TreePaths.parent(ancestor)));
                ops.putIfAbsent(ancestor, TreeOps.create(ancestor, parent));
            }
        }
        ByteString data = node.data().get();
        ops.putIfAbsent(
                path, TreeOps.create(path, Znode.newBuilder().setData(data).setOfRegistry(true)));
        bytes += path.length() + data.size();
    }

    /** Creates a {@link Companion} with the data and ACL of {@code content}, unless its path is taken. */
    void createCompanion(String path, Znode content) {
        if (isFull() || tree.find(path) != null) {
            return;
        }
        TreeOp.Builder op =
                TreeOps.create(
                        path, Znode.newBuilder().setData(content.getData()).setOfRegistry(true))
                        .toBuilder();
        if (content.getAclCount() > 0) {
            op.getNodeBuilder().clearAcl().addAllAcl(content.getAclList());
        }
        ops.put(path, op.build());
        bytes += path.length() + content.getData().size();
    }

    void setData(String path, Znode old, ByteString data) {
        ops.put(path, TreeOps.setData(path, data).setMzxid(old.getMzxid()).build());
        bytes += path.length() + data.size();
    }

    void delete(String path, Znode old) {
        ops.put(path, TreeOps.delete(path).setMzxid(old.getMzxid()).build());
    }

    /** Releases the requests that wait for a new chroot, unless some of its instances may be missing. */
    void markReady(Chroot chroot) {
        Znode marker = chroot.isRoot() || isFull() ? null : tree.find(chroot.marker());
        if (marker != null && marker.getData().isEmpty()) {
            setData(chroot.marker(), marker, READY);
        }
    }

    List<TreeOp> ops() {
        return List.copyOf(ops.values());
    }
}
