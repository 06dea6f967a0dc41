package io.fairlead.cli.kvctl.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** A znode as ZooKeeper persists it. */
final class SourceNode {
    /** ZooKeeper stores the kind of a node, and its TTL, in place of the owning session. */
    static final long CONTAINER = Long.MIN_VALUE;

    static final long TTL = 0xFFL << 56;
    private static final long TTL_MILLIS_MASK = (1L << 40) - 1;

    byte @Nullable [] data;

    /**
     * The node's ACL. Null if the ACL was created while the snapshot was being written; replaying the log then sets it.
     */
    @Nullable List<ZnodeAcl> acl;

    long czxid;
    long mzxid;
    long pzxid;
    long ctime;
    long mtime;
    int version;
    int aversion;

    /** The number of children ever created, which is the sequence counter. Clients see a cversion derived from it. */
    int created;

    long owner;

    /**
     * Returns the node's TTL, or 0. Also accepts the encoding of ZooKeeper 3.5.3, which marked TTL nodes with the
     * container bit.
     */
    long ttlMillis() {
        long kind = owner & ~TTL_MILLIS_MASK;
        return kind == TTL || kind == CONTAINER ? owner & TTL_MILLIS_MASK : 0;
    }

    boolean isEphemeral() {
        return owner != 0 && owner != CONTAINER && ttlMillis() == 0;
    }

    int dataLength() {
        return data == null ? 0 : data.length;
    }

    /** The node's share of ZooKeeper's tree digest, version 2. */
    long digest(String path) {
        if (path.startsWith("/zookeeper/")) {
            return 0;
        }
        CRC32 crc = new CRC32();
        crc.update((path.equals("/") ? "" : path).getBytes(UTF_8));
        if (data != null) {
            crc.update(data);
        }
        ByteBuffer stat = ByteBuffer.allocate(60);
        stat.putLong(czxid).putLong(mzxid).putLong(pzxid).putLong(ctime).putLong(mtime);
        crc.update(stat.putInt(version)
                .putInt(created)
                .putInt(aversion)
                .putLong(owner)
                .flip());
        return crc.getValue();
    }

    TreeOp.Builder toImportOp(String path) {
        Znode.Builder node = Znode.newBuilder()
                .addAllAcl(Objects.requireNonNullElse(acl, List.of()))
                .setCzxid(czxid)
                .setMzxid(mzxid)
                .setCtime(ctime)
                .setMtime(mtime)
                .setVersion(version)
                .setAversion(aversion)
                .setContainer(owner == CONTAINER)
                .setTtlMillis(ttlMillis());
        if (data != null) {
            node.setData(UnsafeByteOperations.unsafeWrap(data));
        }
        return TreeOp.newBuilder()
                .setType(TreeOp.Type.IMPORT)
                .setPath(path)
                .setNode(node)
                .setChildren(ZnodeChildren.newBuilder().setCreated(created).setPzxid(pzxid));
    }
}
