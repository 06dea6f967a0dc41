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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tree as one user sees it. The caller checks the permission on the path of a request; this class hides what the
 * result would reveal of other nodes, and applies the {@link TreeOverlay}.
 *
 * <p><b>Threads:</b> the adapter's event loop; any for {@link #shows}.
 *
 * @param session the reader's session; 0 if it has none
 */
record TreeView(DataTree tree, ZnodeRights rights, long session) {
    /** Returns a node, or null if it is missing or hidden. Of a node that is only an ancestor, it has no data. */
    @Nullable Znode find(String path) {
        return restrict(path, findWithOverlay(path));
    }

    /** A client that finds its own node missing would register again. */
    private @Nullable Znode findWithOverlay(String path) {
        Znode node = tree.findShown(path);
        return node != null && tree.overlay().isHidden(path) && (session == 0 || node.getOwner() != session)
                ? null
                : node;
    }

    private @Nullable Znode restrict(String path, @Nullable Znode node) {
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
        return orAssumed(path, find(path));
    }

    /** Like {@link #findOrAssume}, but without the overlay: clients ask whether a node exists before they create it. */
    @Nullable Znode findStoredOrAssume(String path) {
        Znode node = tree.find(path);
        return orAssumed(path, Companion.of(path, node) == null ? restrict(path, node) : null);
    }

    private @Nullable Znode orAssumed(String path, @Nullable Znode node) {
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
        Znode node = tree.findShown(path);
        return node == null || node.getData().isEmpty() || rights.rights().isRoot() || rights.mayRead(path);
    }

    /** Whether a node appears in counts and events. */
    boolean shows(String path, Znode node) {
        return Companion.of(path, node) == null
                && (rights.rights().isRoot()
                        || (rights.maySee(path) && (!node.getOfRegistry() || rights.maySeeRegistryAt(path))));
    }

    /** Whether a client that names a node learns of it. It needs the parents that the server has created for its own nodes. */
    boolean showsByName(String path, Znode node) {
        return shows(path, node) || (rights.maySee(path) && !rights.services().isInstancePath(path));
    }

    /** A parent that the server has created is listed as soon as a client has put a node below it. */
    private boolean lists(String path) {
        Znode node = findWithOverlay(path);
        return node != null
                && (shows(path, node)
                        || (rights.maySee(path)
                                && allNames(path).stream().anyMatch(name -> lists(TreePaths.childPath(path, name)))));
    }

    /** The names of the stored children and of the substitutes. */
    private Set<String> allNames(String path) {
        Set<String> subjects = tree.overlay().subjectsBelow(path);
        if (subjects.isEmpty()) {
            return tree.childNames(path);
        }
        Set<String> names = new LinkedHashSet<>(tree.childNames(path));
        subjects.forEach(subject -> names.add(TreePaths.lastSegment(subject)));
        return names;
    }

    /** Whether the user sees exactly the stored children of a node. */
    boolean listsAll(String path) {
        return tree.overlay().subjectsBelow(path).isEmpty()
                && (tree.childNames(path).isEmpty() || rights.mayReadAllBelow(path));
    }

    Collection<String> childNames(String path) {
        return listsAll(path)
                ? tree.childNames(path)
                : allNames(path).stream()
                        .filter(name -> lists(TreePaths.childPath(path, name)))
                        .toList();
    }

    ZnodeChildren childStats(String path, Znode node) {
        ZnodeChildren all = tree.childStats(path, node);
        return listsAll(path)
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
