package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeOpResult;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * A request that changes the tree. Decodes it for the store and encodes the store's result as its reply.
 *
 * @param types the op code of each operation
 */
record WriteRequest(int xid, boolean isMulti, List<Integer> types, TreeWrite treeWrite) {
    private static final int EPHEMERAL = 1;
    private static final int SEQUENTIAL = 2;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int CONTAINER = 4;
    private static final int WITH_TTL = 5;
    private static final int SEQUENTIAL_WITH_TTL = 6;
    private static final long MAX_TTL_MILLIS = 0xFF_FFFF_FFFFL;

    /** Decodes a request. Throws a {@code LimitExceededException} for a path or a multi that is too large. */
    static WriteRequest read(ByteBuf in, long session) {
        int xid = in.readInt();
        int code = in.readInt();
        List<Integer> types = new ArrayList<>(1);
        TreeWrite.Builder treeWrite = TreeWrite.newBuilder();
        IntConsumer addOp = type -> {
            types.add(type);
            treeWrite.addOps(readOp(type, in, session));
        };
        if (code == OpCode.MULTI) {
            Jute.readMultiOps(in, addOp);
        } else {
            addOp.accept(code);
        }
        return new WriteRequest(xid, code == OpCode.MULTI, types, treeWrite.build());
    }

    private static TreeOp.Builder readOp(int type, ByteBuf in, long session) {
        TreeOp.Builder op = TreeOp.newBuilder().setPath(Jute.readString(in));
        return switch (type) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
                readCreate(op, type, in, session);
            case OpCode.DELETE -> op.setType(TreeOp.Type.DELETE).setVersion(in.readInt());
            case OpCode.CHECK -> op.setType(TreeOp.Type.CHECK).setVersion(in.readInt());
            case OpCode.SET_DATA ->
                op.setType(TreeOp.Type.SET_DATA).setNode(readData(in)).setVersion(in.readInt());
            case OpCode.SET_ACL ->
                op.setType(TreeOp.Type.SET_ACL)
                        .setNode(Znode.newBuilder().addAllAcl(Jute.readAcl(in)))
                        .setVersion(in.readInt());
            default -> throw new TreeException(Reason.MARSHALLING_ERROR);
        };
    }

    private static Znode.Builder readData(ByteBuf in) {
        ByteString data = Jute.readBuffer(in);
        return data == null ? Znode.newBuilder() : Znode.newBuilder().setData(data);
    }

    private static TreeOp.Builder readCreate(TreeOp.Builder op, int type, ByteBuf in, long session) {
        ZooKeeperLimits.checkPath(op.getPath());
        Znode.Builder node = readData(in).addAllAcl(Jute.readAcl(in));
        int mode = in.readInt();
        long ttl = type == OpCode.CREATE_TTL ? in.readLong() : 0;
        if (mode < 0 || mode > SEQUENTIAL_WITH_TTL || (mode >= WITH_TTL) != (ttl > 0) || ttl > MAX_TTL_MILLIS) {
            op.clearPath(); // Fails with BAD_ARGUMENTS, in order with the other operations.
        }
        node.setOwner(mode == EPHEMERAL || mode == EPHEMERAL_SEQUENTIAL ? session : 0)
                .setContainer(mode == CONTAINER)
                .setTtlMillis(Math.max(0, ttl));
        return op.setType(TreeOp.Type.CREATE)
                .setNode(node)
                .setSequential(mode == SEQUENTIAL || mode == EPHEMERAL_SEQUENTIAL || mode == SEQUENTIAL_WITH_TTL);
    }

    /** Writes the reply body, or throws the error. A multi reports the errors of its operations in the body. */
    void writeReply(TreeWriteResult result, ByteBuf out) {
        int error = result.getError();
        if (error != 0
                && (!isMulti || error == Reason.SESSION_EXPIRED.code() || error == Reason.SESSION_MOVED.code())) {
            throw new TreeException(Reason.of(error));
        }
        if (!isMulti) {
            writeReply(types.get(0), result.getOps(0), out);
            return;
        }
        int failedIndex = Math.min(result.getOpsCount(), types.size() - 1);
        for (int i = 0; i < types.size(); i++) {
            if (error != 0) {
                Jute.writeMultiError(
                        out, i < failedIndex ? 0 : i == failedIndex ? error : Reason.RUNTIME_INCONSISTENCY.code());
            } else {
                int type = switch (types.get(i)) {
                    case OpCode.CREATE2 -> OpCode.CREATE;
                    case OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> OpCode.CREATE2;
                    default -> types.get(i);
                };
                writeReply(type, result.getOps(i), Jute.writeMultiHeader(out, type));
            }
        }
        Jute.writeMultiEnd(out);
    }

    private static void writeReply(int type, TreeOpResult result, ByteBuf out) {
        if (type == OpCode.DELETE || type == OpCode.CHECK) {
            return;
        }
        if (type != OpCode.SET_DATA && type != OpCode.SET_ACL) {
            Jute.writeString(out, result.getPath());
        }
        if (type != OpCode.CREATE) {
            Jute.writeStat(out, result.getNode(), result.getDataLength(), result.getChildren());
        }
    }
}
