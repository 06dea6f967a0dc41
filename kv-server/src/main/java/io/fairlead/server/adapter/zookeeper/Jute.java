package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes Jute, ZooKeeper's wire format. Truncated input throws an {@link IndexOutOfBoundsException}; a length
 * is never trusted before its bytes are available.
 */
final class Jute {
    private Jute() {}

    static @Nullable ByteString readBuffer(ByteBuf in) {
        int length = in.readInt();
        return length < 0 ? null : ByteString.copyFrom(in.readSlice(length).nioBuffer());
    }

    static String readString(ByteBuf in) {
        return in.readSlice(Math.max(0, in.readInt())).toString(UTF_8);
    }

    /** Reads an ACL. Of one that is too long, it keeps just enough for the store to reject it as invalid. */
    static List<ZnodeAcl> readAcl(ByteBuf in) {
        List<ZnodeAcl> acl = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ZnodeAcl entry = readAclEntry(in);
            if (acl.size() <= ZooKeeperLimits.ACL_ENTRIES.max()) {
                acl.add(entry);
            }
        }
        var unused = ZooKeeperLimits.ACL_ENTRIES.isExceededBy(acl.size());
        return acl;
    }

    private static ZnodeAcl readAclEntry(ByteBuf in) {
        ZnodeAcl.Builder entry = ZnodeAcl.newBuilder()
                .setPermissions(in.readInt())
                .setScheme(readString(in))
                .setId(readString(in));
        if (entry.getScheme().equals("x509") && !AclIdentities.isDistinguishedName(entry.getId())) {
            entry.clearScheme(); // Fails with INVALID_ACL, in order with the other operations.
        }
        return entry.build();
    }

    static void writeString(ByteBuf out, String text) {
        ByteBufUtil.writeUtf8(out.writeInt(ByteBufUtil.utf8Bytes(text)), text);
    }

    static void writeStrings(ByteBuf out, Collection<String> texts) {
        out.writeInt(texts.size());
        texts.forEach(text -> writeString(out, text));
    }

    static void writeData(ByteBuf out, Znode node) {
        out.writeInt(node.hasData() ? node.getData().size() : -1)
                .writeBytes(node.getData().asReadOnlyByteBuffer());
    }

    static void writeStat(ByteBuf out, Znode node, int dataLength, ZnodeChildren children) {
        out.writeLong(node.getCzxid())
                .writeLong(node.getMzxid())
                .writeLong(node.getCtime())
                .writeLong(node.getMtime());
        out.writeInt(node.getVersion()).writeInt(cversion(children)).writeInt(node.getAversion());
        out.writeLong(node.getOwner())
                .writeInt(dataLength)
                .writeInt(children.getPresent())
                .writeLong(children.getPzxid());
    }

    /** Returns the child version: the number of child creations plus deletions. */
    static int cversion(ZnodeChildren children) {
        return 2 * children.getCreated() - children.getPresent();
    }

    /** Reads the operations of a multi. {@code read} receives each type and reads the body from the same buffer. */
    static void readMultiOps(ByteBuf in, IntConsumer read) {
        int count = 0;
        for (int type = in.readInt(); !in.readBoolean(); type = in.readInt()) {
            ZooKeeperLimits.MULTI_OPS.check(++count);
            in.skipBytes(Integer.BYTES);
            read.accept(type);
        }
    }

    static ByteBuf writeMultiHeader(ByteBuf out, int type) {
        return out.writeInt(type).writeBoolean(false).writeInt(0);
    }

    static void writeMultiError(ByteBuf out, int error) {
        out.writeInt(-1).writeBoolean(false).writeInt(error).writeInt(error);
    }

    static void writeMultiEnd(ByteBuf out) {
        out.writeInt(-1).writeBoolean(true).writeInt(-1);
    }
}
