package io.fairlead.kv.tree;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.Feature;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeOpResult;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.wire.ZeroCopyParser;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects the ZooKeeper operations of one revision. Each operation sees the earlier ones, and nothing is stored unless
 * all succeed. Checks run in ZooKeeper's order, so that an operation with several problems gets the same error as
 * there.
 */
public final class TreeEdit {
    /** Limits the bytes read for one revision, because a small operation can access a large node. */
    private static final long MAX_READ_BYTES = 256 << 20;

    private static final long MAX_WRITTEN_BYTES = 16 << 20;

    private static final int FIRST_RESTORED_VERSION = 100_000_000;
    private static final int RESTORED_VERSIONS = 900_000_000;

    private final StoreReader stored;
    private final long zxid;
    private final TreeRequest request;
    private final String writer;
    private final Map<String, Optional<MessageLite>> changes = new LinkedHashMap<>();

    private final NodeImport imports = new NodeImport(this);

    private final boolean hasResults;
    private long readBytes;
    private long writtenBytes;
    private boolean grows;

    /** Reads the state of the store from before this edit. */
    public interface StoreReader {
        /** A copy of a value; null if the key has none. */
        byte @Nullable [] get(String key);

        /** The last revision that a restore has skipped; 0 if versions simply continue. */
        default long restoredRevision() {
            return 0;
        }

        /** The feature level of the cluster. */
        default int featureLevel() {
            return FeatureLevel.SUPPORTED;
        }
    }

    /**
     * Starts the edit for revision {@code zxid}, with the session and identities of {@code request}. Operations return
     * empty results unless {@code hasResults}.
     */
    public TreeEdit(StoreReader stored, long zxid, TreeRequest request, boolean hasResults) {
        this(stored, zxid, request, "", hasResults);
    }

    /** Starts an edit that records the user {@code writer} in each node whose data it writes. */
    public TreeEdit(StoreReader stored, long zxid, TreeRequest request, String writer, boolean hasResults) {
        this.writer = writer;
        this.hasResults = hasResults;
        this.stored = stored;
        this.zxid = zxid;
        this.request = request;
    }

    /**
     * Returns the changed keys with their new values, in the order of their first change. An empty value means a
     * deletion.
     */
    public Map<String, Optional<MessageLite>> changes() {
        return changes;
    }

    /**
     * Returns whether this edit adds a node, or enlarges the data or ACL of one. Longer version numbers do not count.
     */
    public boolean growsStore() {
        return grows;
    }

    /** Returns the number of node bytes that this edit has read and written. */
    public long bytesReadAndWritten() {
        return readBytes + writtenBytes;
    }

    /**
     * Applies one ZooKeeper operation to this edit.
     *
     * @throws TreeException if the operation is rejected; the whole edit must then be discarded
     */
    public TreeOpResult apply(TreeOp op) {
        Reason.QUOTA_EXCEEDED.throwUnless(readBytes < MAX_READ_BYTES && writtenBytes < MAX_WRITTEN_BYTES);
        Reason.BAD_ARGUMENTS.throwUnless(TreePaths.isValid(op.getSequential() ? op.getPath() + "0" : op.getPath()));
        if (op.getHidesRegistry() && op.getType() != TreeOp.Type.CREATE) {
            Znode node = findNode(op.getPath());
            Reason.NO_NODE.throwUnless(node == null || !node.getOfRegistry());
        }
        return switch (op.getType()) {
            case CREATE -> create(op);
            case DELETE -> delete(op);
            case SET_DATA -> setData(op);
            case SET_ACL -> setAcl(op);
            case IMPORT -> {
                imports.importNode(op, zxid);
                yield TreeOpResult.getDefaultInstance();
            }
            case CHECK -> {
                requireVersion(op, requirePermission(op.getPath(), Acls.READ));
                yield TreeOpResult.getDefaultInstance();
            }
            case UNRECOGNIZED -> throw new TreeException(Reason.UNIMPLEMENTED);
        };
    }

    private TreeOpResult create(TreeOp op) {
        Reason.BAD_ARGUMENTS.throwUnless(
                op.getNode().getOwner() == 0 || op.getNode().getOwner() == request.getSession());
        List<ZnodeAcl> acl = resolveAcl(op);
        String parentPath = TreePaths.parent(op.getPath());
        Znode parent = requirePermission(parentPath, Acls.CREATE);
        ZnodeChildren siblings = readChildCounts(parentPath, parent);
        String path = op.getSequential() ? op.getPath() + formatSequenceNumber(siblings.getCreated()) : op.getPath();
        Reason.NODE_EXISTS.throwUnless(findNode(path) == null);
        Reason.NO_CHILDREN_FOR_EPHEMERALS.throwUnless(parent.getOwner() == 0);
        // ZooKeeper quotas are not enforced.
        Reason.UNIMPLEMENTED.throwUnless(!TreePaths.isQuotaNode(path) || usesLegacyAclRules());
        Znode node = op.getNode().toBuilder()
                .clearAcl()
                .addAllAcl(acl)
                .setWriter(writer)
                .setCzxid(zxid)
                .setMzxid(zxid)
                .setCtime(request.getTimeMillis())
                .setMtime(request.getTimeMillis())
                .build();
        updateChildCounts(
                parentPath,
                siblings.toBuilder().setCreated(siblings.getCreated() + 1).setPresent(siblings.getPresent() + 1));
        grows = true;
        return putNodeAndBuildResult(path, node, true);
    }

    private List<ZnodeAcl> resolveAcl(TreeOp op) {
        List<ZnodeAcl> acl = Acls.validateAndExpand(op.getNode().getAclList(), request.getIdentitiesList());
        Reason.INVALID_ACL.throwUnless(!usesLegacyAclRules() || acl.stream().noneMatch(Acls::needsSecurityFeature));
        return acl;
    }

    /** Returns whether the ACL rules of feature level 1 apply, because some members may still run that release. */
    private boolean usesLegacyAclRules() {
        return !Feature.ZOOKEEPER_SECURITY.isAvailableAt(stored.featureLevel());
    }

    private static String formatSequenceNumber(int number) {
        return number < 0
                ? String.format(Locale.ROOT, "%010d", number)
                : Long.toString(10_000_000_000L + number).substring(1);
    }

    private TreeOpResult delete(TreeOp op) {
        String path = op.getPath();
        Reason.BAD_ARGUMENTS.throwUnless(!TreePaths.BUILT_IN.containsKey(path));
        requirePermission(TreePaths.parent(path), Acls.DELETE);
        Znode node = requireNode(path);
        requireVersion(op, node);
        Reason.NOT_EMPTY.throwUnless(readChildCounts(path, node).getPresent() == 0);
        changes.put(TreePaths.NODES + path, Optional.empty());
        changes.put(TreePaths.CHILDREN + path, Optional.empty());
        decrementParentChildCount(path);
        return TreeOpResult.getDefaultInstance();
    }

    /** Decrements the child count of a deleted node's parent. */
    public void decrementParentChildCount(String path) {
        String parentPath = TreePaths.parent(path);
        ZnodeChildren siblings = readChildCounts(parentPath, TreePaths.UNWRITTEN);
        if (siblings.getPresent() > 0) {
            updateChildCounts(parentPath, siblings.toBuilder().setPresent(siblings.getPresent() - 1));
        }
    }

    private TreeOpResult setData(TreeOp op) {
        Znode old = requirePermission(op.getPath(), Acls.WRITE);
        requireVersion(op, old);
        Znode.Builder node = bumpVersionsAfterRestore(old);
        node.clearData()
                .setWriter(writer)
                .setVersion(node.getVersion() + 1)
                .setMzxid(zxid)
                .setMtime(request.getTimeMillis());
        if (op.getNode().hasData()) {
            node.setData(op.getNode().getData());
            grows |= node.getData().size() > old.getData().size();
        }
        return putNodeAndBuildResult(op.getPath(), node.build(), false);
    }

    private TreeOpResult setAcl(TreeOp op) {
        List<ZnodeAcl> acl = resolveAcl(op);
        Znode old = requirePermission(op.getPath(), Acls.ADMIN);
        Reason.BAD_VERSION.throwUnless(op.getVersion() == -1 || op.getVersion() == old.getAversion());
        Znode.Builder node = bumpVersionsAfterRestore(old);
        node.clearAcl().addAllAcl(acl).setAversion(node.getAversion() + 1);
        grows |= serializedAclSize(acl) > serializedAclSize(old.getAclList());
        return putNodeAndBuildResult(op.getPath(), node.build(), false);
    }

    private static int serializedAclSize(List<ZnodeAcl> acl) {
        return Znode.newBuilder().addAllAcl(acl).build().getSerializedSize();
    }

    /**
     * Makes a node's version jump on its first change after a restore, because clients may have seen versions that were
     * lost. A revision does not fit into the 31-bit version, so the new value is derived from the time of the restore,
     * which also differs between two restores of one backup.
     */
    private Znode.Builder bumpVersionsAfterRestore(Znode old) {
        long restored = stored.restoredRevision();
        if (restored == 0 || NodeImport.lastChangeRevision(old) > restored) {
            return old.toBuilder();
        }
        int version = FIRST_RESTORED_VERSION + (int) (restored / 1000 % RESTORED_VERSIONS);
        return old.toBuilder().setVersion(version).setAversion(version).setMzxid(zxid);
    }

    private static void requireVersion(TreeOp op, Znode node) {
        Reason.BAD_VERSION.throwUnless(op.getVersion() == -1 || op.getVersion() == node.getVersion());
        Reason.BAD_VERSION.throwUnless(op.getMzxid() == 0 || op.getMzxid() == node.getMzxid());
    }

    private TreeOpResult putNodeAndBuildResult(String path, Znode node, boolean isNew) {
        put(path, node);
        if (!hasResults) {
            return TreeOpResult.getDefaultInstance();
        }
        return TreeOpResult.newBuilder()
                .setPath(path)
                .setNode(node.toBuilder().clearData().clearAcl().clearWriter())
                .setDataLength(node.getData().size())
                .setChildren(isNew ? TreePaths.initialChildCounts(path, node) : readChildCounts(path, node))
                .build();
    }

    /** Adds a node to this edit without any checks. */
    void put(String path, Znode node) {
        changes.put(TreePaths.NODES + path, Optional.of(node));
        writtenBytes += node.getSerializedSize();
    }

    void put(String path, ZnodeChildren children) {
        changes.put(TreePaths.CHILDREN + path, Optional.of(children));
    }

    void markAsGrowingStore() {
        grows = true;
    }

    private void updateChildCounts(String path, ZnodeChildren.Builder children) {
        put(path, children.setPzxid(zxid).build());
    }

    private Znode requirePermission(String path, int permission) {
        Znode node = requireNode(path);
        List<ZnodeAcl> identities = request.getIdentitiesList();
        if (usesLegacyAclRules()) { // An IPv6 entry can get into a node through the etcd API.
            identities = identities.stream()
                    .filter(identity -> !identity.getScheme().equals("ip") || !IpRange.isV6(identity.getId()))
                    .toList();
        }
        Reason.NO_AUTH.throwUnless(Acls.allows(node, permission, identities));
        return node;
    }

    Znode requireNode(String path) {
        Znode node = findNode(path);
        if (node == null) {
            throw new TreeException(Reason.NO_NODE);
        }
        return node;
    }

    @Nullable Znode findNode(String path) {
        Znode node = (Znode) readPendingOrStored(TreePaths.NODES + path, Znode.parser());
        if (node != null) {
            return node;
        }
        return path.equals(TreePaths.CONFIG) && usesLegacyAclRules()
                ? TreePaths.UNWRITTEN
                : TreePaths.builtInNode(path);
    }

    ZnodeChildren readChildCounts(String path, Znode node) {
        return readPendingOrStored(TreePaths.CHILDREN + path, ZnodeChildren.parser()) instanceof ZnodeChildren counted
                ? counted
                : TreePaths.initialChildCounts(path, node);
    }

    private @Nullable MessageLite readPendingOrStored(String key, Parser<? extends MessageLite> parser) {
        if (changes.containsKey(key)) {
            return changes.get(key).orElse(null);
        }
        byte[] value = stored.get(key);
        // Count only node bytes. Child counts are also read for results, which only one member builds, and the total
        // must be equal on all members.
        readBytes += value == null || !key.startsWith(TreePaths.NODES) ? 0 : value.length;
        try {
            return value == null ? null : ZeroCopyParser.parse(parser, UnsafeByteOperations.unsafeWrap(value));
        } catch (InvalidProtocolBufferException e) {
            return null; // A value that is not a valid record counts as missing.
        }
    }
}
