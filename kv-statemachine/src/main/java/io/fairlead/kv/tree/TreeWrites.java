package io.fairlead.kv.tree;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeWrite;
import java.util.List;
import java.util.stream.Stream;

/** What can be said of writes without the tree. */
public final class TreeWrites {
    private TreeWrites() {}

    /** What they need of a user: to write the keys of their nodes, and to read those that they only check. */
    public static Need need(List<TreeWrite> writes) {
        return (rights, attached) -> ops(writes).allMatch(op -> {
            byte[] key = TreePaths.key(op.getPath());
            KeyRange range = op.getSequential() ? KeyRange.ofPrefix(key) : KeyRange.of(key);
            return op.getType() == TreeOp.Type.CHECK ? rights.mayRead(range) : rights.mayWrite(range);
        });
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
