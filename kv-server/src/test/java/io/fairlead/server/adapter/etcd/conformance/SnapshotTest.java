package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.SnapshotResponse;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshot downloads and store hashes. */
class SnapshotTest extends ConformanceTest {
    private static final long MAX_STORE_BYTES = 64 << 20;
    private static final int DIGEST_BYTES = 32;
    private static final int BLOB_BYTES = 32 << 10;

    @TempDir
    @Nullable Path directory;

    SnapshotTest(Endpoint etcd) {
        super(etcd);
        assumeTrue(etcd.fetchStatus().getDbSize() <= MAX_STORE_BYTES, "would read a store of more than 64 MiB");
    }

    @Test
    void snapshot_is_streamed_in_chunks_followed_by_its_digest() throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        long length = 0;
        Iterator<SnapshotResponse> messages = etcd.startSnapshotDownload();
        SnapshotResponse message = messages.next();
        long total = message.getBlob().size() + message.getRemainingBytes();
        while (messages.hasNext()) {
            assertThat(message.hasHeader()).isFalse();
            length += message.getBlob().size();
            assertThat(message.getBlob().size()).isEqualTo((int)
                    Math.min(BLOB_BYTES, total - length + message.getBlob().size()));
            assertThat(message.getRemainingBytes()).isEqualTo(total - length);
            digest.update(message.getBlob().toByteArray());
            message = messages.next();
        }

        assertThat(length).isEqualTo(total);
        assertThat(length % 512).isZero();
        assertThat(message.getRemainingBytes()).isZero();
        assertThat(message.getBlob().size()).isEqualTo(DIGEST_BYTES);
        assertThat(message.getBlob().toByteArray()).isEqualTo(digest.digest());
    }

    /** The expected hash depends on the existing data, so the test recomputes it from the records of a snapshot. */
    @Test
    void hash_kv_equals_the_hash_of_the_snapshot_records() throws Exception {
        assumeDedicatedCluster();
        put("a", "1");
        put("b", "1");
        etcd.delete(deleteRequest("a"));

        HashKVResponse response = etcd.hashKv(0);

        CRC32C hash = new CRC32C();
        hash.update("key".getBytes(StandardCharsets.US_ASCII));
        try (BoltFile file = BoltFile.open(fetchSnapshot())) {
            file.visitBucket("key", (revision, pair) -> {
                boolean isDeletion = revision.length > 17;
                if (!isDeletion || ByteBuffer.wrap(revision).getLong() > response.getCompactRevision()) {
                    hash.update(revision);
                    hash.update(pair);
                }
                return true;
            });
        }
        assertThat(response.getHash()).isEqualTo((int) hash.getValue());
    }

    private Path fetchSnapshot() throws IOException {
        Path path = Objects.requireNonNull(directory).resolve("snapshot.db");
        try (OutputStream out = Files.newOutputStream(path)) {
            Iterator<SnapshotResponse> messages = etcd.startSnapshotDownload();
            while (messages.hasNext()) {
                messages.next().getBlob().writeTo(out);
            }
        }
        return path;
    }

    @Test
    void hash_at_a_revision_is_unaffected_by_later_writes() {
        assumeDedicatedCluster();
        long revision = put("a", "1");
        int before = etcd.hashKv(revision).getHash();

        put("a", "2");

        HashKVResponse past = etcd.hashKv(revision);
        assertThat(past.getHash()).isEqualTo(before);
        assertThat(past.getHeader().getRevision()).isGreaterThan(revision);
        assertThat(etcd.hashKv(0).getHash()).isNotEqualTo(before);
        if (etcd.serverVersion().isAtLeast("3.6.0")) {
            assertThat(past.getHashRevision()).isEqualTo(revision);
        }
        assertFails(
                () -> etcd.hashKv(revision + 1_000_000_000),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void hash_is_encoded_as_a_json_number() throws Exception {
        String response = new SimpleHttpClient(etcd.address())
                .post("/v3/maintenance/hash", "{}")
                .body();

        assertThat(response).containsPattern("\"hash\": ?\\d+[,}]");
    }
}
