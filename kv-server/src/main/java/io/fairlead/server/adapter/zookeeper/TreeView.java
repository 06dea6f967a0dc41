package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tree as one user sees it. The caller checks the permission on the path of a request; this class hides what the
 * result would reveal of other nodes.
 *
 * <p><b>Threads:</b> the adapter's event loop; any for {@link #shows}.
 */
record TreeView(DataTree tree, ZnodeRights rights) {
    /** Returns a node, or null if it is missing or hidden. Of a node that is only an ancestor, it has no data. */
    @Nullable Znode find(String path) {
        Znode node = tree.find(path);
        if (node == null || (node.getOfRegistry() && !showsByName(path, node))) {
            return null;
        }
        return rights.rights().isRoot() || rights.mayRead(path)
                ? node
                : node.toBuilder()
                        .setData(ByteString.EMPTY)
                        .setVersion(0)
                        .setMzxid(node.getCzxid())
                        .setMtime(node.getCtime())
                        .build();
    }

    /** Like {@link #find}, but the parents of instances are always there for a user who {@link ZnodeRights#onlyDiscovers}. */
    @Nullable Znode findOrAssume(String path) {
        Znode node = find(path);
        return node == null && rights.onlyDiscovers(path) ? TreePaths.UNWRITTEN : node;
    }

    /** Throws unless a node exists and its ACL grants one of the permissions. */
    static Znode require(@Nullable Znode node, int permissions, List<ZnodeAcl> identities) {
        if (node == null) {
            throw new TreeException(Reason.NO_NODE);
        }
        Reason.NO_AUTH.throwUnless(Acls.allows(node, permissions, identities));
        return node;
    }

    /** Whether a node's data may be returned, given {@link ZnodeRights#mayReadIfEmpty}. */
    boolean showsData(String path) {
        Znode node = tree.find(path);
        return node == null || node.getData().isEmpty() || rights.rights().isRoot() || rights.mayRead(path);
    }

    /** Whether a node appears in counts and events. */
    boolean shows(String path, Znode node) {
        return rights.rights().isRoot()
                || (rights.maySee(path) && (!node.getOfRegistry() || rights.maySeeRegistryAt(path)));
    }

    /** Whether a client that names a node learns of it. It needs the parents that the server has created for its own nodes. */
    boolean showsByName(String path, Znode node) {
        return shows(path, node) || (rights.maySee(path) && !rights.services().isInstancePath(path));
    }

    /** A parent that the server has created is listed as soon as a client has put a node below it. */
    private boolean lists(String path) {
        return shows(path, tree.get(path))
                || (rights.maySee(path)
                        && tree.childNames(path).stream().anyMatch(name -> lists(TreePaths.childPath(path, name))));
    }

    Collection<String> childNames(String path) {
        Set<String> all = tree.childNames(path);
        return all.isEmpty() || rights.mayReadAllBelow(path)
                ? all
                : all.stream()
                        .filter(name -> lists(TreePaths.childPath(path, name)))
                        .toList();
    }

    ZnodeChildren childStats(String path, Znode node) {
        ZnodeChildren all = tree.childStats(path, node);
        return all.getPresent() == 0 || rights.mayReadAllBelow(path)
                ? all
                : all.toBuilder().setPresent(childNames(path).size()).build();
    }

    int countDescendants(String path) {
        int count = 0;
        for (Queue<String> open = new ArrayDeque<>(List.of(path)); !open.isEmpty(); ) {
            String parent = open.remove();
            Collection<String> names = childNames(parent);
            count += names.size();
            names.forEach(name -> open.add(TreePaths.childPath(parent, name)));
        }
        return count;
    }
}
