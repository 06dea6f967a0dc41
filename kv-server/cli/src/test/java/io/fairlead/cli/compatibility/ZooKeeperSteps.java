package io.fairlead.cli.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;

/** Sends the ZooKeeper requests of a script. It writes the frames itself, because the client hides some operations. */
final class ZooKeeperSteps implements AutoCloseable {
    private static final int NOTIFICATION = -1;

    private final RecordedMember member;
    private final Queue<BinaryInputArchive> events = new ArrayDeque<>();
    private Socket socket = new Socket();

    ZooKeeperSteps(RecordedMember member) {
        this.member = member;
    }

    /** Runs {@code OPERATION FIELD... [> RESPONSE_RECORD...]}. */
    void send(Step step, Result result) throws IOException, ReflectiveOperationException {
        List<String> words = step.words();
        int arrow = words.contains(">") ? words.indexOf(">") : words.size();
        List<String> fields = new ArrayList<>(words.subList(1, arrow));
        BinaryInputArchive response;
        if (step.target().equals("connect")) {
            socket.close();
            socket = connect();
            write(fields);
            response = readFrame();
        } else if (step.target().equals("event")) {
            while (events.isEmpty()) {
                readReply(result);
            }
            response = events.remove();
        } else {
            member.called.add("zk " + step.target());
            fields.addAll(0, List.of("1", String.valueOf(member.zooKeeperOpCodes.get(step.target()))));
            write(fields);
            do {
                response = readReply(result);
            } while (events.contains(response));
        }
        for (int i = arrow + 1; i < words.size() && !result.isFailure; i++) {
            var record = Class.forName("org.apache.zookeeper.proto." + words.get(i))
                    .asSubclass(org.apache.jute.Record.class)
                    .getConstructor()
                    .newInstance();
            record.deserialize(response, "");
            String path = "body/" + (i - arrow - 1);
            result.putJson(path, Result.JSON.valueToTree(record));
            if (record instanceof GetDataResponse data && data.getData() != null) {
                result.putText(path + "/data", new String(data.getData(), UTF_8));
            }
        }
    }

    void sendFourLetterWord(Step step, Result result) throws IOException {
        try (Socket own = connect()) {
            own.getOutputStream().write(step.target().getBytes(UTF_8));
            // The values are measurements, so only the name in each line is kept.
            new String(own.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .forEach(line -> result.put(line.split("[\t=:]", 2)[0].replaceAll("\\d+", "N"), "line"));
        }
    }

    /** Writes a snapshot file as a ZooKeeper server does. */
    static void writeSnapshot(Path file) throws IOException, KeeperException {
        DataTree tree = new DataTree();
        tree.createNode("/imported", "one".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 1, 1);
        new FileSnap(file.toFile().getParentFile()).serialize(tree, new HashMap<>(), file.toFile(), false);
    }

    private Socket connect() throws IOException {
        Socket opened = new Socket(InetAddress.getLoopbackAddress(), member.ports.zooKeeper());
        opened.setSoTimeout((int) RecordedMember.TIMEOUT.toMillis());
        return opened;
    }

    private void write(List<String> fields) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive out = BinaryOutputArchive.getArchive(bytes);
        for (String field : fields) {
            if (field.matches("-?\\d+")) {
                out.writeInt(Integer.parseInt(field), "");
            } else if (field.matches("\\d+L")) {
                out.writeLong(Long.parseLong(field.replace("L", "")), "");
            } else if (field.matches("true|false")) {
                out.writeBool(Boolean.parseBoolean(field), "");
            } else {
                out.writeString(field, "");
            }
        }
        socket.getOutputStream()
                .write(ByteBuffer.allocate(4 + bytes.size())
                        .putInt(bytes.size())
                        .put(bytes.toByteArray())
                        .array());
    }

    private BinaryInputArchive readFrame() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(in.readNBytes(in.readInt())));
    }

    private BinaryInputArchive readReply(Result result) throws IOException {
        BinaryInputArchive frame = readFrame();
        ReplyHeader header = new ReplyHeader();
        header.deserialize(frame, "");
        if (header.getXid() == NOTIFICATION) {
            events.add(frame);
        } else {
            result.isFailure = header.getErr() != 0;
            result.put("status", header.getErr());
        }
        return frame;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
