package io.fairlead.kv.tree;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.Znode;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Classifies ZooKeeper writes without reading the tree. */
public final class TreeWrites {
    private TreeWrites() {}

    /**
     * Returns the permissions that ZooKeeper writes require: write access to the nodes that they change, and read
     * access to those that they only check.
     */
    public static Need requiredPermissions(List<TreeWrite> writes) {
        return (rights, attached) -> flattenOps(writes).allMatch(op -> isAllowed(op, rights));
    }

    /**
     * Checks the permission for one operation without reading the tree, so that a rejection does not reveal whether the
     * node exists.
     */
    private static boolean isAllowed(TreeOp op, Rights rights) {
        if (op.getType() == TreeOp.Type.IMPORT) {
            return rights.isRoot(); // An import bypasses ACLs.
        }
        byte[] key = TreePaths.nodeKey(op.getPath());
        KeyRange range = op.getSequential() ? KeyRange.ofPrefix(key) : KeyRange.of(key);
        boolean isCheck = op.getType() == TreeOp.Type.CHECK;
        return (isCheck ? rights.mayRead(range) : rights.mayWrite(range))
                || isPrefixPermitted(
                        op.getServicePrefix(), keys -> rights.mayRead(keys) && (isCheck || rights.mayWrite(keys)))
                || (op.getMayBeAncestor()
                        && createsEmptyOpenNode(op)
                        && (rights.mayWriteAny(TreePaths.descendantKeys(op.getPath()))
                                || isPrefixPermitted(op.getServicesBelow(), rights::mayWriteAny)));
    }

    private static boolean isPrefixPermitted(ByteString prefix, Predicate<KeyRange> permission) {
        return !prefix.isEmpty() && permission.test(KeyRange.ofPrefix(prefix.toByteArray()));
    }

    /** Returns whether an operation creates an empty persistent or container node with an open ACL. */
    public static boolean createsEmptyOpenNode(TreeOp op) {
        Znode node = op.getNode();
        return op.getType() == TreeOp.Type.CREATE
                && !op.getSequential()
                && node.getData().isEmpty()
                && node.getOwner() == 0
                && node.getTtlMillis() == 0
                && node.getAclList().containsAll(Acls.OPEN);
    }

    /** Returns whether the writes may enlarge the store. */
    public static boolean mayGrowStore(List<TreeWrite> writes) {
        return flattenOps(writes).anyMatch(TreeOp::hasNode);
    }

    /** Returns the operations of all writes, in order. */
    public static Stream<TreeOp> flattenOps(List<TreeWrite> writes) {
        return writes.stream().flatMap(write -> write.getOpsList().stream());
    }
}
