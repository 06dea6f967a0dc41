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

/** What can be said of writes without the tree. */
public final class TreeWrites {
    private TreeWrites() {}

    /** What they need of a user: to write the keys of their nodes, and to read those that they only check. */
    public static Need need(List<TreeWrite> writes) {
        return (rights, attached) -> ops(writes).allMatch(op -> isAllowed(op, rights));
    }

    /** Does not depend on the tree, so a refusal does not reveal whether a node exists. */
    private static boolean isAllowed(TreeOp op, Rights rights) {
        if (op.getType() == TreeOp.Type.IMPORT) {
            return rights.isRoot(); // It ignores ACLs.
        }
        byte[] key = TreePaths.key(op.getPath());
        KeyRange range = op.getSequential() ? KeyRange.ofPrefix(key) : KeyRange.of(key);
        boolean isCheck = op.getType() == TreeOp.Type.CHECK;
        return (isCheck ? rights.mayRead(range) : rights.mayWrite(range))
                || holds(op.getServicePrefix(), keys -> rights.mayRead(keys) && (isCheck || rights.mayWrite(keys)))
                || (op.getMayBeAncestor()
                        && createsPlainNode(op)
                        && (rights.mayWriteAny(TreePaths.below(op.getPath()))
                                || holds(op.getServicesBelow(), rights::mayWriteAny)));
    }

    private static boolean holds(ByteString prefix, Predicate<KeyRange> permission) {
        return !prefix.isEmpty() && permission.test(KeyRange.ofPrefix(prefix.toByteArray()));
    }

    /** Whether an operation creates an empty persistent or container node that keeps no other user out. */
    public static boolean createsPlainNode(TreeOp op) {
        Znode node = op.getNode();
        return op.getType() == TreeOp.Type.CREATE
                && !op.getSequential()
                && node.getData().isEmpty()
                && node.getOwner() == 0
                && node.getTtlMillis() == 0
                && node.getAclList().containsAll(Acls.OPEN);
    }

    /** Whether they may make the store larger. */
    public static boolean grow(List<TreeWrite> writes) {
        return ops(writes).anyMatch(TreeOp::hasNode);
    }

    /** All their operations. */
    public static Stream<TreeOp> ops(List<TreeWrite> writes) {
        return writes.stream().flatMap(write -> write.getOpsList().stream());
    }
}
