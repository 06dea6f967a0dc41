package io.fairlead.server.zookeeper;

import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeChildren;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the nodes whose time is over: containers that have lost their last child, and childless ones with a time to live. */
final class Reaper {
    /** Locks and services come back to their containers, and ZooKeeper looks once a minute. */
    private static final long EMPTY_MILLIS = 30_000;

    private Map<String, Empty> empty = Map.of();

    private record Empty(long pzxid, long sinceMillis) {}

    /** Each has no effect if the node has changed or got a child meanwhile. */
    List<TreeOp> deletions(Tree tree, long nowMillis) {
        List<TreeOp> deletions = new ArrayList<>();
        Map<String, Empty> stillEmpty = new HashMap<>();
        for (String path : tree.perishable()) {
            Znode node = tree.get(path);
            ZnodeChildren children = tree.children(path, node);
            if (children.getPresent() > 0 || (node.getContainer() && children.getCreated() == 0)) {
                continue;
            }
            long end = node.getMtime() + node.getTtlMillis();
            if (node.getContainer()) {
                Empty known = empty.get(path);
                Empty now = known != null && known.pzxid == children.getPzxid()
                        ? known
                        : new Empty(children.getPzxid(), nowMillis);
                stillEmpty.put(path, now);
                end = now.sinceMillis + EMPTY_MILLIS;
            }
            if (nowMillis > end) {
                deletions.add(TreeOps.delete(path).setMzxid(node.getMzxid()).build());
            }
        }
        empty = stillEmpty;
        return deletions;
    }
}
