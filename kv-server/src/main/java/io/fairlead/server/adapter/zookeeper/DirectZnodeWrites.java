package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.replica.DirectWriteCheck;
import java.util.Optional;

/** Keeps a client of the etcd API from claiming another user's name or session. <b>Threads:</b> any. */
record DirectZnodeWrites(ServiceTree services) implements DirectWriteCheck {
    @Override
    public Optional<String> refusal(Rights rights, PutRequest put) {
        String key = put.getKey().toStringUtf8();
        if (key.startsWith(TreePaths.SESSIONS) || key.startsWith(TreePaths.OWNERS)) {
            return Optional.of("only the server writes the records of ZooKeeper sessions");
        }
        String path = TreePaths.pathOf(put.getKey().toByteArray());
        if (path == null) {
            return Optional.empty();
        }
        if (put.getIgnoreValue()) {
            return Optional.of("the lease of a znode cannot be changed with ignore_value");
        }
        try {
            Znode node = Znode.parseFrom(put.getValue());
            if (node.getOwner() != 0) {
                return Optional.of("an ephemeral znode can be written only through the ZooKeeper API");
            }
            // A service's node without a writer would be published like one of the last release.
            return node.getWriter().equals(rights.user())
                            || (node.getWriter().isEmpty() && !services.isInstancePath(path))
                    ? Optional.empty()
                    : Optional.of("the writer of the znode must be the user who puts it");
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // The tree ignores such a value.
        }
    }
}
