package io.fairlead.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.bolt.BoltWriter;
import io.fairlead.kv.bolt.Layout;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.mvcc.VersionInput;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.raft.SnapshotFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Fuzz targets for the store: requests, log commands, its own and etcd's snapshots, and limits. */
public final class StoreInput {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private StoreInput() {}

    /** Returns a fuzz target for each format that the store reads. */
    public static List<Decoder> decoders() throws IOException {
        return List.of(
                new Decoder(
                        "store: transactions",
                        List.of(sampleTxn().toByteArray()),
                        InvalidProtocolBufferException.class,
                        input -> {
                            TxnRequest txn = TxnRequest.parseFrom(input);
                            var unused = KvRequests.validate(txn);
                            return null;
                        }),
                new Decoder("store: commands", List.of(sampleCommand()), MalformedMessageException.class, input -> {
                    KvCommand command;
                    try {
                        command = KvCommand.decode(ByteBuffer.wrap(input));
                    } catch (UnsupportedFeatureException newerRelease) {
                        return null;
                    }
                    return hasValidRequest(command)
                            ? toByteArray(KvCommand.encode(command.kind(), command.origin(), command.parseRequest()))
                            : null;
                }),
                new Decoder(
                        "store: versions of keys",
                        List.of(KeyValue.newBuilder()
                                .setKey(KEY)
                                .setCreateRevision(2)
                                .setModRevision(300)
                                .setVersion(4)
                                .setValue(KEY)
                                .setLease(5)
                                .build()
                                .toByteArray()),
                        MalformedMessageException.class,
                        VersionInput::roundTripKeyVersion),
                new Decoder(
                        "store: its snapshot",
                        List.of(sampleSnapshot()),
                        IOException.class,
                        StoreInput::roundTripSnapshot),
                new Decoder(
                        "store: snapshots of etcd",
                        List.of(sampleBoltFile()),
                        IOException.class,
                        Decoder.decodeViaTempFile(StoreInput::readAllBoltBuckets)),
                Decoder.withTextSamples(
                        "store: limits",
                        IllegalArgumentException.class,
                        input -> {
                            var unused = Limits.parse("@sys/limits/prefix/a".getBytes(StandardCharsets.UTF_8), input);
                            return null;
                        },
                        "keys=1000 bytes=10MiB",
                        "{\"keys\": 1000, \"requests\": \"7K\"}"));
    }

    private static byte[] toByteArray(ByteBuffer encoded) {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }

    private static TxnRequest sampleTxn() {
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(KEY).setValue(KEY).setLease(7))
                .build();
        RequestOp delete = RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(KEY))
                .build();
        RequestOp range = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(KEY).setLimit(5))
                .build();
        TxnRequest inner = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(KEY).setVersion(3))
                .addSuccess(put)
                .addFailure(delete)
                .build();
        return inner.toBuilder()
                .addSuccess(range)
                .addFailure(RequestOp.newBuilder().setRequestTxn(inner))
                .build();
    }

    private static byte[] sampleCommand() {
        return toByteArray(KvCommand.encode(KvCommand.Kind.TXN, new KvCommand.Origin(1, 2, "ann", 3), sampleTxn()));
    }

    /**
     * Returns whether a command's request can be parsed. A malformed request is reported only when the command is
     * applied.
     */
    private static boolean hasValidRequest(KvCommand command) {
        try {
            MessageLite request = command.parseRequest();
            return request.isInitialized();
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private static byte[] sampleSnapshot() throws IOException {
        Path directory = Files.createTempDirectory("snapshot");
        try {
            Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000004");
            Files.write(directory.resolve("000009.sst"), new byte[200]);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            SnapshotFiles.at(directory).writeTo(out);
            return out.toByteArray();
        } finally {
            Directories.delete(directory);
        }
    }

    private static byte[] roundTripSnapshot(byte[] input) throws IOException {
        Path directory = Files.createTempDirectory("snapshot");
        try {
            SnapshotFiles.at(directory).readFrom(new ByteArrayInputStream(input));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            SnapshotFiles.at(directory).writeTo(out);
            return out.toByteArray();
        } finally {
            Directories.delete(directory);
        }
    }

    private static byte[] sampleBoltFile() throws IOException {
        BoltWriter measuring = BoltWriter.forMeasuring();
        writeSampleBuckets(measuring);
        Layout layout = measuring.finish();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = bytes) {
            BoltWriter writer = new BoltWriter(out, layout);
            writeSampleBuckets(writer);
            writer.finish();
        }
        return bytes.toByteArray();
    }

    private static void writeSampleBuckets(BoltWriter writer) throws IOException {
        for (String bucket : List.of("key", "meta")) {
            writer.beginBucket(bucket);
            for (int i = 0; i < 50; i++) {
                writer.put(new byte[] {(byte) i}, new byte[500], 500);
            }
            writer.endBucket();
        }
    }

    private static void readAllBoltBuckets(Path file) throws IOException {
        try (BoltFile bolt = BoltFile.open(file)) {
            for (String bucket : bolt.readBucketNames()) {
                bolt.visitBucket(bucket, (key, value) -> true);
            }
        }
    }
}
