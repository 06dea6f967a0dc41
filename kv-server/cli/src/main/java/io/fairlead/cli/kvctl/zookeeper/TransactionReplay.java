package io.fairlead.cli.kvctl.zookeeper;

import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.TreePaths;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Applies logged transactions to a tree. The snapshot may already show some of them, or later ones. Transactions carry
 * resulting values rather than increments, and one whose node is missing is skipped, so the tree is right at the end.
 */
final class TransactionReplay {
    private static final int CLOSE_SESSION = -11;
    private static final int CREATE_SESSION = -10;
    private static final int ERROR = -1;
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 5;
    private static final int SET_ACL = 7;
    private static final int CHECK = 13;
    private static final int MULTI = 14;
    private static final int CREATE2 = 15;
    private static final int RECONFIG = 16;
    private static final int CREATE_CONTAINER = 19;
    private static final int DELETE_CONTAINER = 20;
    private static final int CREATE_TTL = 21;
    private static final int DIGEST_BYTES = 12;

    private final SourceTree tree;
    private long session;
    private long zxid;
    private long timeMillis;
    private long count;

    private record Operation(int type, JuteInput body) {}

    TransactionReplay(SourceTree tree) {
        this.tree = tree;
    }

    /** The number of transactions that were applied. */
    long appliedCount() {
        return count;
    }

    /** The time of the last transaction; 0 if there was none. */
    long lastTransactionTimeMillis() {
        return timeMillis;
    }

    /** Throws if transactions are missing between the tree and {@code next}. Each epoch counts from 1. */
    void requireNoZxidGap(long next) throws IOException {
        boolean startsEpoch = next >>> 32 > tree.zxid >>> 32 && (next & 0xFFFF_FFFFL) <= 1;
        if (next > tree.zxid + 1 && !startsEpoch) {
            throw new IOException("the transactions between zxid " + DataFiles.formatZxid(tree.zxid) + " and "
                    + DataFiles.formatZxid(next) + " are missing");
        }
    }

    void apply(byte[] record) throws IOException {
        try (JuteInput in = new JuteInput(new ByteArrayInputStream(record))) {
            session = in.readLong();
            in.skipNBytes(Integer.BYTES); // Skip the client's request ID.
            zxid = in.readLong();
            timeMillis = in.readLong();
            if (zxid > tree.zxid) {
                requireNoZxidGap(zxid);
                apply(in.readInt(), in);
                tree.recordedDigest = hasOnlyDigestLeft(in)
                        ? OptionalLong.of(ByteBuffer.wrap(record).getLong(record.length - Long.BYTES))
                        : OptionalLong.empty();
                tree.zxid = zxid;
                count++;
            }
        } catch (EOFException e) {
            throw new IOException("transaction " + DataFiles.formatZxid(zxid) + " is too short", e);
        }
    }

    private static boolean hasOnlyDigestLeft(JuteInput in) throws IOException {
        in.mark(DIGEST_BYTES);
        boolean isDigest = in.available() == DIGEST_BYTES && in.readInt() == SourceTree.DIGEST_VERSION;
        in.reset();
        return isDigest;
    }

    private void apply(int type, JuteInput in) throws IOException {
        switch (type) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> applyCreate(type, in);
            case DELETE, DELETE_CONTAINER -> applyDelete(in.readString());
            case SET_DATA, RECONFIG -> applySetData(in);
            case SET_ACL -> applySetAcl(in);
            case MULTI -> applyMulti(in);
            case CLOSE_SESSION -> applyCloseSession(in);
            case CREATE_SESSION, ERROR -> in.skipNBytes(Integer.BYTES);
            case CHECK -> {}
            default ->
                throw new IOException("transaction " + DataFiles.formatZxid(zxid) + " has the unknown type " + type);
        }
    }

    private void applyCreate(int type, JuteInput in) throws IOException {
        String path = in.readString();
        SourceNode node = new SourceNode();
        node.data = in.readBuffer();
        node.acl = in.readAcl();
        if (type == CREATE || type == CREATE2) {
            node.owner = in.readBoolean() ? session : 0;
        }
        int created = in.readInt();
        if (type == CREATE_CONTAINER) {
            node.owner = SourceNode.CONTAINER;
        } else if (type == CREATE_TTL) {
            node.owner = SourceNode.TTL | in.readLong();
        }
        node.czxid = zxid;
        node.mzxid = zxid;
        node.pzxid = zxid;
        node.ctime = timeMillis;
        node.mtime = timeMillis;
        SourceNode parent = tree.nodes().get(TreePaths.parent(path));
        if (parent != null) {
            if (created > parent.created) {
                parent.created = created;
                parent.pzxid = zxid;
            }
            tree.put(path, node); // If the snapshot has a later state of the node, the rest of the log restores it.
        }
    }

    private void applyDelete(String path) {
        SourceNode parent = tree.nodes().get(TreePaths.parent(path));
        if (parent != null) {
            parent.pzxid = Math.max(parent.pzxid, zxid);
        }
        tree.remove(path);
    }

    private void applySetData(JuteInput in) throws IOException {
        SourceNode node = tree.nodes().get(in.readString());
        byte[] data = in.readBuffer();
        int version = in.readInt();
        if (node != null) {
            tree.setData(node, data);
            node.version = version;
            node.mzxid = zxid;
            node.mtime = timeMillis;
        }
    }

    private void applySetAcl(JuteInput in) throws IOException {
        SourceNode node = tree.nodes().get(in.readString());
        List<ZnodeAcl> acl = in.readAcl();
        int aversion = in.readInt();
        if (node != null) {
            node.acl = acl;
            node.aversion = aversion;
        }
    }

    /**
     * Applies a multi transaction, unless it failed. A failed multi is also logged, with at least one error operation.
     */
    private void applyMulti(JuteInput in) throws IOException {
        List<Operation> operations = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            int type = in.readInt();
            byte[] body = Objects.requireNonNullElse(in.readBuffer(), new byte[0]);
            operations.add(new Operation(type, new JuteInput(new ByteArrayInputStream(body))));
        }
        if (operations.stream().noneMatch(operation -> operation.type == ERROR)) {
            for (Operation operation : operations) {
                apply(operation.type, operation.body);
            }
        }
    }

    /** Deletes a session's ephemeral nodes. Since ZooKeeper 3.6, the transaction may list their paths. */
    private void applyCloseSession(JuteInput in) throws IOException {
        if (in.available() > 0 && !hasOnlyDigestLeft(in)) {
            for (int left = in.readInt(); left > 0; left--) {
                applyDelete(in.readString());
            }
        }
        tree.ephemeralsOf(session).forEach(this::applyDelete);
    }
}
