package io.fairlead.kv.tree;

import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.TreeException.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores znodes that are imported from ZooKeeper with their original metadata (Stat), parents first. Repeating an
 * operation changes nothing, so an import can be retried after an unknown outcome.
 */
public final class NodeImport {
    private final TreeEdit edit;

    /** Caches parent nodes, which may be large, so that each is read once for all its children. */
    private final Map<String, Znode> parents = new HashMap<>();

    /** How an imported node relates to the node that has its path. */
    public enum Outcome {
        NEW,
        UNCHANGED,
        CONFLICT
    }

    NodeImport(TreeEdit edit) {
        this.edit = edit;
    }

    /** The revision of the last change of a node's data. The mzxid of an imported node is older than that. */
    public static long lastChangeRevision(Znode node) {
        return Math.max(node.getMzxid(), node.getImportedRevision());
    }

    /** The revision of the last change of a node's list of children. */
    public static long lastChangeRevision(ZnodeChildren children) {
        return Math.max(children.getPzxid(), children.getImportedRevision());
    }

    /** Whether a node with this ACL can be stored. */
    public static boolean isValidAcl(List<ZnodeAcl> acl) {
        try {
            Acls.validateAndExpand(acl, List.of());
            return true;
        } catch (TreeException e) {
            return false;
        }
    }

    /**
     * Returns a node in its stored form.
     *
     * @throws TreeException if its ACL cannot be stored
     */
    public static Znode toStoredNode(Znode source) {
        return source.toBuilder()
                .clearAcl()
                .addAllAcl(Acls.validateAndExpand(source.getAclList(), List.of()))
                .clearOwner()
                .clearOfRegistry()
                .clearWriter()
                .clearImportedRevision()
                .build();
    }

    /**
     * Compares an imported node, in stored form, with the existing one. A root node that was never written, on either
     * side, causes no conflict.
     */
    public static Outcome compareWithExisting(String path, Znode node, @Nullable Znode existing) {
        if (existing == null) {
            return Outcome.NEW;
        }
        boolean isRoot = path.equals("/");
        if (existing.toBuilder().clearImportedRevision().build().equals(node)
                || (isRoot && node.equals(TreePaths.UNWRITTEN))) {
            return Outcome.UNCHANGED;
        }
        return isRoot && existing.equals(TreePaths.UNWRITTEN) ? Outcome.NEW : Outcome.CONFLICT;
    }

    /** Whether a path is {@code /zookeeper} or below it. Those nodes describe the server, and are not imported. */
    public static boolean isReservedPath(String path) {
        return path.equals("/zookeeper") || path.startsWith("/zookeeper/");
    }

    void importNode(TreeOp op, long zxid) {
        String path = op.getPath();
        Znode node = toStoredNode(op.getNode());
        Reason.BAD_ARGUMENTS.throwUnless(!isReservedPath(path)
                && node.getCzxid() < zxid
                && node.getMzxid() < zxid
                && op.getChildren().getPzxid() < zxid);
        Znode existing = edit.findNode(path);
        Outcome outcome = compareWithExisting(path, node, existing);
        boolean isWritten = outcome == Outcome.NEW;
        if (existing != null && outcome == Outcome.CONFLICT) {
            isWritten = op.getOnConflict() == TreeOp.OnConflict.REPLACE;
            Reason.NODE_EXISTS.throwUnless(existing.getOwner() == 0
                    && (op.getOnConflict() == TreeOp.OnConflict.KEEP
                            || (isWritten
                                    && existing.getMzxid() == op.getMzxid()
                                    && existing.getAversion() == op.getVersion())));
        }
        if (existing == null) {
            incrementParentChildCount(TreePaths.parent(path), zxid);
        }
        if (isWritten) {
            edit.put(path, node.toBuilder().setImportedRevision(zxid).build());
            edit.markAsGrowingStore();
        }
        mergeSequenceCounter(path, isWritten || existing == null ? node : existing, op.getChildren());
    }

    /**
     * Adds an imported child to its parent's child count. The sequence counter is unchanged, because its imported value
     * already includes this child.
     */
    private void incrementParentChildCount(String path, long zxid) {
        Znode parent = parents.computeIfAbsent(path, edit::requireNode);
        Reason.NO_CHILDREN_FOR_EPHEMERALS.throwUnless(parent.getOwner() == 0);
        ZnodeChildren siblings = edit.readChildCounts(path, parent);
        boolean wasUsedHere = siblings.getCreated() != siblings.getImported();
        edit.put(
                path,
                siblings.toBuilder()
                        .setPresent(siblings.getPresent() + 1)
                        .setPzxid(wasUsedHere ? zxid : siblings.getPzxid())
                        .setImportedRevision(zxid)
                        .build());
    }

    /**
     * Adds a node's child creation count from ZooKeeper to this cluster's count, so that no sequential node name is
     * reused.
     */
    private void mergeSequenceCounter(String path, Znode node, ZnodeChildren source) {
        ZnodeChildren before = edit.readChildCounts(path, node);
        int imported = Math.max(before.getImported(), source.getCreated());
        long created = (long) before.getCreated() - before.getImported() + imported;
        ZnodeChildren after = before.toBuilder()
                .setCreated((int) Math.min(created, Integer.MAX_VALUE))
                .setImported(imported)
                .setPzxid(Math.max(before.getPzxid(), source.getPzxid()))
                .build();
        if (!after.equals(before)) {
            edit.put(path, after);
        }
    }
}
