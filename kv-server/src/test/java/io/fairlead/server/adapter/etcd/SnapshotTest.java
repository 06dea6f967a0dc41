package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.SnapshotRequest;
import io.fairlead.kv.proto.SnapshotResponse;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import io.grpc.Context;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests downloading snapshots through the Maintenance service. */
@Tag("extended")
class SnapshotTest {
    /** Enough keys to exceed the flow-control windows when the client does not read. */
    private static final int KEYS = 100;

    private static final int VALUE_BYTES = 60_000;
    private static final int BLOB_BYTES = 32 << 10;

    private static InProcessMember member;
    private static GrpcTestClient calls;

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        member = new InProcessMember(data);
        calls = new GrpcTestClient(member.port());
        for (int key = 0; key < KEYS; key++) {
            put(key, VALUE_BYTES);
        }
    }

    @AfterAll
    static void stop() {
        calls.close();
        member.close();
    }

    private static void put(int key, int valueBytes) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key" + key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        calls.call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance());
    }

    private static Iterator<SnapshotResponse> startSnapshotDownload() {
        return calls.callServerStreaming(
                "etcdserverpb.Maintenance/Snapshot",
                SnapshotRequest.getDefaultInstance(),
                SnapshotResponse.getDefaultInstance());
    }

    /** Validates the chunks and the digest of a snapshot stream, and returns the assembled file. */
    private static byte[] assembleSnapshot(Iterator<SnapshotResponse> messages) throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        long left = -1;
        while (left != 0) {
            SnapshotResponse next = messages.next();
            long before = left < 0 ? next.getRemainingBytes() + BLOB_BYTES : left;
            assertThat(next.getBlob().size()).isEqualTo((int) Math.min(BLOB_BYTES, before));
            assertThat(next.getRemainingBytes())
                    .isEqualTo(before - next.getBlob().size());
            assertThat(next.getVersion()).isEqualTo("3.6.0");
            next.getBlob().writeTo(file);
            left = next.getRemainingBytes();
        }
        SnapshotResponse last = messages.next();
        assertThat(last.getBlob().toByteArray())
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(file.toByteArray()));
        assertThat(last.getRemainingBytes()).isZero();
        assertThat(messages.hasNext()).isFalse();
        return file.toByteArray();
    }

    /** Returns the keys of a snapshot file, each with the length of its value. */
    private List<String> readKeys(byte[] file) throws IOException {
        Path path = directory.resolve("snapshot.db");
        Files.write(path, file);
        List<String> keys = new ArrayList<>();
        try (BoltFile bolt = BoltFile.open(path)) {
            bolt.visitBucket("key", (revision, value) -> {
                KeyValue keyValue = KeyValue.parseFrom(value);
                keys.add(keyValue.getKey().toStringUtf8() + "="
                        + keyValue.getValue().size());
                return true;
            });
        }
        return keys;
    }

    @Test
    void snapshot_is_streamed_in_chunks_followed_by_its_digest() throws Exception {
        byte[] file = assembleSnapshot(startSnapshotDownload());

        assertThat(file.length % 512).isZero();
        assertThat(readKeys(file)).contains("key1=" + VALUE_BYTES).hasSizeGreaterThanOrEqualTo(KEYS);
    }

    @Test
    void snapshot_is_available_through_the_json_gateway() throws Exception {
        List<SnapshotResponse> messages = new ArrayList<>();
        for (String line :
                member.post("/v3/maintenance/snapshot", "{}").body().lines().toList()) {
            SnapshotResponse.Builder message = SnapshotResponse.newBuilder();
            JsonFormat.parser().merge(line.substring("{\"result\":".length(), line.length() - 1), message);
            messages.add(message.build());
        }

        assertThat(readKeys(assembleSnapshot(messages.iterator()))).hasSizeGreaterThanOrEqualTo(KEYS);
    }

    @Test
    void snapshot_excludes_writes_made_during_the_download() throws Exception {
        Iterator<SnapshotResponse> messages = startSnapshotDownload();
        SnapshotResponse first = messages.next();
        for (int key = 0; key < KEYS; key++) {
            put(key, 7);
        }

        List<SnapshotResponse> all = new ArrayList<>(List.of(first));
        messages.forEachRemaining(all::add);

        assertThat(readKeys(assembleSnapshot(all.iterator()))).doesNotContain("key1=7");
        assertThat(readKeys(assembleSnapshot(startSnapshotDownload()))).contains("key1=7");
        for (int key = 0; key < KEYS; key++) {
            put(key, VALUE_BYTES);
        }
    }

    @Test
    void download_above_the_concurrency_limit_is_rejected_until_another_is_cancelled() {
        List<Context.CancellableContext> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 4; i++) {
                Context.CancellableContext client = Context.current().withCancellation();
                clients.add(client);
                client.run(() ->
                        assertThat(startSnapshotDownload().next().getBlob()).isNotEmpty());
            }
            assertThatThrownBy(() -> startSnapshotDownload().next())
                    .hasMessageContaining("etcdserver: too many requests");

            clients.get(0).cancel(Status.CANCELLED.asException());

            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> assembleSnapshot(startSnapshotDownload()).length > 0);
        } finally {
            clients.forEach(client -> client.cancel(null));
        }
    }
}
