package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreeEdit;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.ServiceWeights;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.jspecify.annotations.Nullable;

/** Fuzz targets for the parsers of the ZooKeeper adapter. */
public final class ZooKeeperInput {
    private ZooKeeperInput() {}

    /** Returns fuzz targets for write requests, and for Curator and Dubbo service nodes. */
    public static List<Decoder> decoders() throws IOException {
        ByteArrayOutputStream multi = new ByteArrayOutputStream();
        BinaryOutputArchive out = BinaryOutputArchive.getArchive(multi);
        out.writeInt(1, "xid");
        out.writeInt(OpCode.MULTI, "type");
        out.writeRecord(
                new MultiOperationRecord(List.of(
                        Op.create("/a", new byte[3], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, 5),
                        Op.create("/b", new byte[0], Ids.READ_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL),
                        Op.setData("/a", new byte[1], 0),
                        Op.check("/a", 1),
                        Op.delete("/a", -1))),
                "request");
        return List.of(
                new Decoder(
                        "zookeeper: writes",
                        List.of(multi.toByteArray()),
                        TreeException.class,
                        ZooKeeperInput::parseAndApplyWriteRequest),
                Decoder.withTextSamples(
                        "zookeeper: services of Curator",
                        TreeException.class,
                        input -> parseServiceNode("/services/a/b", input),
                        "{\"address\":\"10.0.0.1\",\"port\":80,\"payload\":{\"metadata\":{\"dubbo.endpoints\":\"[]\"}}}"),
                Decoder.withTextSamples(
                        "zookeeper: providers of Dubbo",
                        TreeException.class,
                        input -> parseServiceNode("/dubbo/a.B/providers/" + new String(input, UTF_8), input),
                        "dubbo%3A%2F%2F10.0.0.1%3A20880%2Fa.B%3Fversion%3D1%26group%3Dg"));
    }

    private static byte @Nullable [] parseAndApplyWriteRequest(byte[] input) {
        WriteRequest write;
        try {
            write = WriteRequest.read(Unpooled.wrappedBuffer(input), 1);
        } catch (IndexOutOfBoundsException e) {
            throw new TreeException(TreeException.Reason.MARSHALLING_ERROR);
        }
        write.treeWrite()
                .getOpsList()
                .forEach(new TreeEdit(
                        key -> null, 2, TreeRequest.newBuilder().setSession(1).build(), true)::apply);
        return null;
    }

    private static byte @Nullable [] parseServiceNode(String path, byte[] data) {
        ServiceNodeCodec format = new ServiceNodeCodec("/services");
        Instance instance;
        try {
            instance = format.toInstance(
                    path, Znode.newBuilder().setData(ByteString.copyFrom(data)).build());
        } catch (IllegalArgumentException | LimitExceededException e) {
            return null; // The server logs that the znode is not an instance.
        }
        var unused = format.toNode(instance, new ServiceNodeCodec.NodeFormat(ServiceWeights.UNSCALED, true));
        return null;
    }
}
