package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.FuzzedMember;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/** Fuzz targets that send bytes over a ZooKeeper connection to a running member. */
public final class ZooKeeperConnectionInput {
    private static final int PING_XID = -2;
    private static final Record HANDSHAKE = new ConnectRequest(0, 0, 4000, 0, new byte[16], false);

    /** The connection that is reused until the member closes it, because each new session costs a write. */
    private static @Nullable Socket session;

    private ZooKeeperConnectionInput() {}

    /** Returns fuzz targets for the raw bytes of a new connection, and for one operation in an established session. */
    public static List<Decoder> decoders() throws IOException {
        List<String> paths = List.of("/a", "/b");
        List<byte[]> operations = List.of(
                encodeOperation(OpCode.CREATE, new CreateRequest("/a", new byte[2], Ids.OPEN_ACL_UNSAFE, 0)),
                encodeOperation(OpCode.CREATE2, new CreateRequest("/a/b", new byte[2], Ids.CREATOR_ALL_ACL, 3)),
                encodeOperation(OpCode.CREATE_CONTAINER, new CreateRequest("/b", new byte[0], Ids.OPEN_ACL_UNSAFE, 4)),
                encodeOperation(
                        OpCode.CREATE_TTL, new CreateTTLRequest("/c", new byte[0], Ids.OPEN_ACL_UNSAFE, 5, 100)),
                encodeOperation(OpCode.SET_DATA, new SetDataRequest("/a", new byte[1], -1)),
                encodeOperation(
                        OpCode.SET_ACL,
                        new SetACLRequest(
                                "/b",
                                List.of(new ACL(31, new Id("ip", "127.0.0.0/8")), new ACL(1, new Id("digest", "a:b"))),
                                -1)),
                encodeOperation(OpCode.CHECK, new CheckVersionRequest("/a", 1)),
                encodeOperation(
                        OpCode.MULTI, new MultiOperationRecord(List.of(Op.check("/a", -1), Op.delete("/c", -1)))),
                encodeOperation(
                        OpCode.MULTI_READ, new MultiOperationRecord(List.of(Op.getData("/a"), Op.getChildren("/")))),
                encodeOperation(OpCode.EXISTS, new ExistsRequest("/a", true)),
                encodeOperation(OpCode.GET_DATA, new GetDataRequest("/a", true)),
                encodeOperation(OpCode.GET_CHILDREN, new GetChildrenRequest("/a", true)),
                encodeOperation(OpCode.GET_CHILDREN2, new GetChildrenRequest("/", false)),
                encodeOperation(OpCode.GET_ACL, new GetACLRequest("/b")),
                encodeOperation(OpCode.GET_EPHEMERALS, new GetEphemeralsRequest("/")),
                encodeOperation(OpCode.GET_ALL_CHILDREN_NUMBER, new GetAllChildrenNumberRequest("/")),
                encodeOperation(OpCode.SYNC, new SyncRequest("/a")),
                encodeOperation(OpCode.ADD_WATCH, new AddWatchRequest("/a", 1)),
                encodeOperation(OpCode.CHECK_WATCHES, new RemoveWatchesRequest("/a", 3)),
                encodeOperation(OpCode.REMOVE_WATCHES, new RemoveWatchesRequest("/a", 2)),
                encodeOperation(OpCode.SET_WATCHES, new SetWatches(1, paths, paths, paths)),
                encodeOperation(OpCode.SET_WATCHES2, new SetWatches2(1, paths, paths, paths, paths, paths)),
                encodeOperation(OpCode.AUTH, new AuthPacket(0, "digest", "a:b".getBytes(UTF_8))),
                encodeOperation(OpCode.DELETE, new DeleteRequest("/b", -1)),
                encodeOperation(OpCode.WHO_AM_I),
                encodeOperation(OpCode.PING),
                encodeOperation(OpCode.CLOSE_SESSION));
        return List.of(
                FuzzedMember.newFuzzTarget(
                        "zookeeper: frames and handshakes",
                        List.of(
                                encodeFrames(encode(HANDSHAKE), encodeOperation(OpCode.PING)),
                                encodeFrames(encode(new ConnectRequest(0, 1, 4000, 7, new byte[16], true))),
                                "mntr".getBytes(UTF_8),
                                "cons".getBytes(UTF_8)),
                        ZooKeeperConnectionInput::sendRaw),
                FuzzedMember.newFuzzTarget(
                        "zookeeper: operations", operations, ZooKeeperConnectionInput::sendOperation));
    }

    private static byte[] encodeOperation(int code, Record... body) throws IOException {
        byte[] encoded = encode(body);
        return ByteBuffer.allocate(8 + encoded.length)
                .putInt(1)
                .putInt(code)
                .put(encoded)
                .array();
    }

    private static byte[] encode(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Record record : records) {
            BinaryOutputArchive.getArchive(bytes).writeRecord(record, "");
        }
        return bytes.toByteArray();
    }

    private static byte[] encodeFrames(byte[]... bodies) {
        ByteBuffer frames = ByteBuffer.allocate(
                Stream.of(bodies).mapToInt(body -> 4 + body.length).sum());
        Stream.of(bodies).forEach(body -> frames.putInt(body.length).put(body));
        return frames.array();
    }

    private static void sendRaw(FuzzedMember member, byte[] input) throws IOException {
        try (Socket socket = member.connectToZooKeeper()) {
            socket.getOutputStream().write(input);
            socket.shutdownOutput();
            var unused = socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            // The member has closed the connection before it had read everything.
        }
    }

    /** Sends a ping after the operation, and reads until its reply or until the member closes the connection. */
    private static void sendOperation(FuzzedMember member, byte[] input) throws IOException {
        Socket socket = session == null ? member.connectToZooKeeper() : session;
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            if (session == null) {
                socket.getOutputStream().write(encodeFrames(encode(HANDSHAKE)));
                in.skipNBytes(in.readInt());
                session = socket;
            }
            socket.getOutputStream()
                    .write(encodeFrames(
                            input,
                            ByteBuffer.allocate(8)
                                    .putInt(PING_XID)
                                    .putInt(OpCode.PING)
                                    .array()));
            int xid;
            do {
                int length = in.readInt();
                xid = in.readInt();
                in.skipNBytes(length - 4L);
            } while (xid != PING_XID);
        } catch (EOFException | SocketException e) {
            socket.close();
            session = null;
        }
    }
}
