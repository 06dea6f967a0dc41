package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds and submits tree operations. */
final class TreeOps {
    private TreeOps() {}

    static TreeOp create(String path, Znode.Builder node) {
        return TreeOp.newBuilder()
                .setType(TreeOp.Type.CREATE)
                .setPath(path)
                .setNode(node.addAllAcl(Acls.OPEN))
                .build();
    }

    /** Returns the ancestors of a path from the top down, excluding the root. */
    static Collection<String> ancestors(String path) {
        Deque<String> ancestors = new ArrayDeque<>();
        for (String ancestor = TreePaths.parent(path); !ancestor.equals("/"); ancestor = TreePaths.parent(ancestor)) {
            ancestors.addFirst(ancestor);
        }
        return ancestors;
    }

    static TreeOp.Builder setData(String path, ByteString data) {
        return TreeOp.newBuilder()
                .setType(TreeOp.Type.SET_DATA)
                .setPath(path)
                .setVersion(-1)
                .setNode(Znode.newBuilder().setData(data));
    }

    static TreeOp.Builder delete(String path) {
        return TreeOp.newBuilder().setType(TreeOp.Type.DELETE).setPath(path).setVersion(-1);
    }

    /** Whether a write only deletes service znodes that exist. No rate limit may refuse that. */
    static boolean deregisters(TreeWrite write, DataTree tree, ServiceTree services) {
        return write.getOpsCount() > 0
                && write.getOpsList().stream()
                        .allMatch(op -> op.getType() == TreeOp.Type.DELETE
                                && tree.find(op.getPath()) != null
                                && services.isInstancePath(op.getPath()));
    }

    /**
     * Submits writes, unless the caller lacks the permission: the store would reject them too, but only after every
     * member has logged them. The permission may be new, so this member catches up before it rejects them.
     */
    static CompletionStage<List<TreeWriteResult>> writeIfAllowed(
            Replica replica, TreeCache treeCache, Caller caller, TreeRequest.Builder request) {
        Need need = TreeWrites.requiredPermissions(request.getWritesList());
        if (replica.allows(caller, need)) {
            return treeCache.write(caller, request);
        }
        return replica.read(caller, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, any -> need)
                .thenCompose(same -> replica.allows(caller, need)
                        ? treeCache.write(caller, request)
                        : replica.auditWrite(
                                caller,
                                request.build(),
                                CompletableFuture.failedFuture(new AuthException(denial(replica, caller)))));
    }

    private static KvError denial(Replica replica, Caller caller) {
        return replica.user(caller).isEmpty()
                ? KvError.USER_EMPTY
                : replica.rights(caller).denial();
    }
}
