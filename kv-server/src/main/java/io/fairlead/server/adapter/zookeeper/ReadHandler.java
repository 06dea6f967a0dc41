package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.NodeImport;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.WorkerPools;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntBiFunction;

/** Handles one connection's reads and watches, which this member serves locally. */
final class ReadHandler implements WatchTable.Watcher {
    private static final int COSTLY_BYTES = 64 << 10;
    private static final int COSTLY_NAMES = 2_000;
    private static final int MAX_FILTERED_NAMES = 500_000;

    private final TreeCache treeCache;
    private final WatchTable watches;
    private final ConnectionCredentials credentials;
    private final ReplyWriter replies;
    private final LongSupplier session;

    ReadHandler(
            TreeCache treeCache,
            WatchTable watches,
            ConnectionCredentials credentials,
            ReplyWriter replies,
            LongSupplier session) {
        this.session = session;
        this.treeCache = treeCache;
        this.watches = watches;
        this.credentials = credentials;
        this.replies = replies;
    }

    /** Whether a request is a read that may take long. Many at once must not run before other clients' requests. */
    boolean isCostly(ByteBuf request) {
        DataTree tree = treeCache.tree();
        return switch (request.skipBytes(Integer.BYTES).readInt()) {
            case OpCode.GET_DATA -> {
                String path = Jute.readString(request);
                Znode node = tree.find(path);
                yield node != null && (node.getData().size() > COSTLY_BYTES || isStatCostly(path));
            }
            case OpCode.EXISTS, OpCode.GET_ACL -> isStatCostly(Jute.readString(request));
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2 ->
                tree.childNames(Jute.readString(request)).size() > COSTLY_NAMES;
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> request.readableBytes() > COSTLY_BYTES;
            case OpCode.MULTI_READ, OpCode.GET_EPHEMERALS, OpCode.GET_ALL_CHILDREN_NUMBER -> true;
            default -> false;
        };
    }

    private boolean isStatCostly(String path) {
        return treeCache.tree().childNames(path).size() > COSTLY_NAMES && !view().listsAll(path);
    }

    void handle(int xid, int code, ByteBuf in) {
        if (code == OpCode.SET_WATCHES || code == OpCode.SET_WATCHES2) {
            // Clients ignore an error in this reply and would miss events, so a limit closes the connection instead.
            setWatches(in, code == OpCode.SET_WATCHES2);
        }
        replies.reply(xid, treeCache.zxid(), out -> {
            switch (code) {
                case OpCode.PING, OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> {}
                case OpCode.EXISTS -> exists(Jute.readString(in), in.readBoolean(), out);
                case OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2 ->
                    get(code, Jute.readString(in), in.readBoolean(), out);
                case OpCode.MULTI_READ -> multiRead(in, out);
                case OpCode.GET_ACL -> getAcl(Jute.readString(in), out);
                case OpCode.GET_EPHEMERALS ->
                    writeNames(
                            treeCache.tree().ephemerals(session.getAsLong(), Jute.readString(in)).stream()
                                    .filter(credentials.rights()::mayRead)
                                    .toList(),
                            out);
                case OpCode.ADD_WATCH -> addWatch(Jute.readString(in), in.readInt(), out);
                case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES ->
                    checkOrRemoveWatch(Jute.readString(in), in.readInt(), code == OpCode.REMOVE_WATCHES);
                case OpCode.WHO_AM_I -> whoAmI(out);
                case OpCode.RECONFIG -> throw new TreeException(Reason.RECONFIG_DISABLED);
                default -> throw new TreeException(Reason.UNIMPLEMENTED);
            }
        });
    }

    private TreeView view() {
        return new TreeView(treeCache.tree(), credentials.rights(), session.getAsLong());
    }

    /** Checks the roles before anything looks at the tree. */
    private TreeView authorize(String path, BiPredicate<ZnodeRights, String> permission) {
        credentials.require(path, permission);
        return view();
    }

    private Znode getNode(TreeView view, String path, int permissions) {
        return TreeView.require(view.findOrAssume(path), permissions, identities(view.rights(), path));
    }

    private List<ZnodeAcl> identities(ZnodeRights rights, String path) {
        return rights.readsDespiteAcl(path) ? List.of(Acls.ROOT) : credentials.identities(rights);
    }

    private static void writeStat(TreeView view, String path, Znode node, ByteBuf out) {
        Jute.writeStat(out, node, node.getData().size(), view.childStats(path, node));
    }

    private void exists(String path, boolean isWatched, ByteBuf out) {
        TreeView view = authorize(path, ZnodeRights::maySee);
        Znode node = view.findStoredOrAssume(path);
        if (node != null) {
            writeStat(view, path, TreeView.require(node, Acls.READ, identities(view.rights(), path)), out);
        }
        if (isWatched) {
            watch(path, WatchTable.DATA);
        }
        Reason.NO_NODE.throwUnless(node != null);
    }

    private void get(int code, String path, boolean isWatched, ByteBuf out) {
        TreeView view = authorize(path, code == OpCode.GET_DATA ? ZnodeRights::mayReadIfEmpty : ZnodeRights::maySee);
        Znode node = getNode(view, path, Acls.READ);
        if (code == OpCode.GET_DATA) {
            Reason.NO_AUTH.throwUnless(view.showsData(path));
            Jute.writeData(out, node);
        } else {
            writeNames(view.childNames(path), out);
        }
        if (code != OpCode.GET_CHILDREN) {
            writeStat(view, path, node, out);
        }
        if (isWatched) {
            watch(path, code == OpCode.GET_DATA ? WatchTable.DATA : WatchTable.CHILDREN);
        }
    }

    private void writeNames(Collection<String> names, ByteBuf out) {
        long bytes = 0;
        for (String name : names) {
            bytes += Integer.BYTES + ByteBufUtil.utf8Bytes(name);
        }
        replies.checkSize(bytes);
        Jute.writeStrings(out.ensureWritable((int) bytes), names);
    }

    private void multiRead(ByteBuf in, ByteBuf out) {
        int first = out.writerIndex();
        long[] aclEntries = {0};
        long[] filtered = {0};
        TreeView view = view();
        Jute.readMultiOps(in, code -> {
            int start = out.writerIndex();
            Reason.BAD_ARGUMENTS.throwUnless((code == OpCode.GET_DATA || code == OpCode.GET_CHILDREN)
                    && !ZooKeeperLimits.MULTI_READ.isExceededBy(start - first));
            String path = Jute.readString(in);
            // A limit that depends on a node must not reveal the node, and filtering the children is not free.
            Znode node = view.rights().maySee(path) ? view.find(path) : null;
            aclEntries[0] += node == null ? 0 : node.getAclCount();
            filtered[0] += node == null || view.listsAll(path)
                    ? 0
                    : view.tree().childNames(path).size();
            Reason.BAD_ARGUMENTS.throwUnless(filtered[0] <= MAX_FILTERED_NAMES || start == first);
            ZooKeeperLimits.MULTI_READ_ACL_ENTRIES.check(aclEntries[0]);
            try {
                get(code, path, in.readBoolean(), Jute.writeMultiHeader(out, code));
            } catch (TreeException e) {
                Jute.writeMultiError(out.writerIndex(start), e.reason().code());
            }
        });
        Jute.writeMultiEnd(out);
    }

    /** Writes a node's ACL. Digests are masked unless the client has the ADMIN permission. */
    private void getAcl(String path, ByteBuf out) {
        TreeView view = authorize(path, ZnodeRights::mayRead);
        Znode node = getNode(view, path, Acls.READ | Acls.ADMIN);
        boolean isAdmin = Acls.allows(node, Acls.ADMIN, credentials.identities(view.rights()));
        List<ZnodeAcl> acl = node.getAclCount() == 0 ? Acls.OPEN : node.getAclList();
        out.writeInt(acl.size());
        for (ZnodeAcl entry : acl) {
            Jute.writeString(out.writeInt(entry.getPermissions()), entry.getScheme());
            Jute.writeString(
                    out, isAdmin || !entry.getScheme().equals("digest") ? entry.getId() : nameOf(entry) + ":x");
        }
        writeStat(view, path, node, out);
    }

    private static String nameOf(ZnodeAcl identity) {
        return identity.getScheme().equals("digest") ? identity.getId().split(":", 2)[0] : identity.getId();
    }

    private void whoAmI(ByteBuf out) {
        List<ZnodeAcl> identities = credentials.identities(credentials.rights());
        out.writeInt(identities.size());
        for (ZnodeAcl identity : identities) {
            Jute.writeString(out, identity.getScheme());
            Jute.writeString(out, nameOf(identity));
        }
    }

    /** Returns the body of the reply. A large subtree is counted off the event loop, and may change meanwhile, as in ZooKeeper. */
    CompletionStage<Consumer<ByteBuf>> countDescendants(String path) {
        return CompletableFuture.completedFuture(treeCache.tree())
                .thenCompose(tree -> {
                    TreeView view = authorize(path, ZnodeRights::maySee);
                    getNode(view, path, Acls.READ);
                    String prefix = TreePaths.childPath(path, "");
                    return tree.hasFewDescendants(path, COSTLY_NAMES)
                            ? CompletableFuture.completedFuture((long) view.countDescendants(path))
                            : WorkerPools.costly(
                                    tree.heapBytes(),
                                    () -> tree.nodes().entrySet().stream()
                                            .filter(other -> other.getKey().length() > prefix.length()
                                                    && other.getKey().startsWith(prefix)
                                                    && view.shows(other.getKey(), other.getValue()))
                                            .count());
                })
                .handle((count, failure) -> out -> {
                    if (failure != null) {
                        throw Failures.unwrap(failure) instanceof RuntimeException known
                                ? known
                                : new CompletionException(failure);
                    }
                    out.writeInt(count.intValue());
                });
    }

    private void watch(String path, int kind) {
        if (kind == WatchTable.RECURSIVE || treeCache.tree().find(path) == null) {
            ZooKeeperLimits.checkPath(path);
        }
        watches.add(this, path, kind);
    }

    private void addWatch(String path, int mode, ByteBuf out) {
        Reason.MARSHALLING_ERROR.throwUnless(mode == 0 || mode == 1);
        credentials.require(path, ZnodeRights::maySee);
        watch(path, mode == 0 ? WatchTable.PERSISTENT : WatchTable.RECURSIVE);
        out.writeInt(0);
    }

    private void checkOrRemoveWatch(String path, int type, boolean removes) {
        int kinds = switch (type) {
            case 1 -> WatchTable.CHILDREN;
            case 2 -> WatchTable.DATA;
            case 3 -> WatchTable.ANY;
            case 4 -> WatchTable.PERSISTENT;
            case 5 -> WatchTable.RECURSIVE;
            default -> throw new TreeException(Reason.BAD_ARGUMENTS);
        };
        Reason.NO_WATCHER.throwUnless(watches.has(this, path, kinds));
        if (removes) {
            watches.remove(this, path, kinds);
        }
    }

    /**
     * Restores the watches of a reconnected client. A watch fires immediately if it missed a change after the client's
     * last zxid. Paths that the client may not see are skipped.
     */
    private void setWatches(ByteBuf in, boolean hasPersistent) {
        DataTree tree = treeCache.tree();
        long lastZxid = in.readLong();
        // A client from before a restore may have seen writes that are lost: every node may differ from what it knows.
        long seen = lastZxid < treeCache.restoredZxid() ? -1 : lastZxid;
        restoreWatches(
                in,
                WatchTable.DATA,
                WatchTable.DELETED,
                (path, node) -> NodeImport.lastChangeRevision(node) > seen ? WatchTable.DATA_CHANGED : 0);
        restoreWatches(in, WatchTable.DATA, 0, (path, node) -> WatchTable.CREATED);
        restoreWatches(
                in,
                WatchTable.CHILDREN,
                WatchTable.DELETED,
                (path, node) -> NodeImport.lastChangeRevision(tree.childStats(path, node)) > seen
                        ? WatchTable.CHILDREN_CHANGED
                        : 0);
        if (hasPersistent) {
            restoreWatches(in, WatchTable.PERSISTENT, 0, (path, node) -> 0);
            restoreWatches(in, WatchTable.RECURSIVE, 0, (path, node) -> 0);
        }
    }

    private void restoreWatches(
            ByteBuf in, int kind, int eventIfAbsent, ToIntBiFunction<String, Znode> eventIfPresent) {
        TreeView view = view();
        for (int left = in.readInt(); left > 0; left--) {
            String path = Jute.readString(in);
            if (!view.rights().maySee(path)) {
                continue;
            }
            Znode node = view.find(path);
            int missed = node == null ? eventIfAbsent : eventIfPresent.applyAsInt(path, node);
            if (missed == 0) {
                watch(path, kind);
            } else {
                onEvent(missed, path, TreePaths.UNWRITTEN, -1);
            }
        }
    }

    @Override
    public Runnable countWatch(String path) {
        return credentials.countWatch(path);
    }

    @Override
    public boolean owns(Znode node) {
        return node.getOwner() != 0 && node.getOwner() == session.getAsLong();
    }

    @Override
    public boolean maySee(String watchedPath, String path, Znode node, boolean isDataChange) {
        TreeView view = view();
        return (watchedPath.equals(path) ? view.showsByName(path, node) : view.shows(path, node))
                && (!isDataChange || view.rights().mayRead(path));
    }

    /** As in ZooKeeper, an event that the ACL hides still ends a one-time watch. */
    @Override
    public void onEvent(int event, String path, Znode node, long zxid) {
        if (node.getAclCount() == 0 || Acls.allows(node, Acls.READ, identities(credentials.rights(), path))) {
            replies.sendEvent(event, path, zxid);
        }
    }
}
