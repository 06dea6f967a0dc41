package io.fairlead.kv;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.Member;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a backup of the store is a valid etcd database file. */
class KvBackupTest {
    private static final int BLOB_BYTES = 32 << 10;
    private static final List<Member> MEMBERS = List.of(
            Member.newBuilder()
                    .setID(0x8e9e05c52164694dL)
                    .setName("n\"0")
                    .addPeerURLs("http://127.0.0.1:2380")
                    .addClientURLs("http://127.0.0.1:2379")
                    .build(),
            Member.newBuilder()
                    .setID(7)
                    .setIsLearner(true)
                    .addPeerURLs("http://127.0.0.1:2381")
                    .build());

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void initBackupPath() {
        file = directory.resolve("backup.db");
    }

    private static void measureBackupSize(KvBackup backup) {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = backup.measure();
        }
    }

    private void writeBackup(KvBackup backup) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            measureBackupSize(backup);
            for (List<byte[]> blobs = backup.next(); !blobs.isEmpty(); blobs = backup.next()) {
                for (byte[] blob : blobs) {
                    out.write(blob);
                }
            }
        }
        assertThat(Files.size(file)).isEqualTo(backup.bytes());
    }

    private Map<String, String> readBucketAsText(String bucket) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (BoltFile bolt = BoltFile.open(file)) {
            bolt.visitBucket(bucket, (key, value) -> {
                texts.put(new String(key, UTF_8), new String(value, UTF_8));
                return true;
            });
        }
        return texts;
    }

    private Map<String, String> readBucketAsHex(String bucket) throws IOException {
        Map<String, String> hex = new TreeMap<>();
        try (BoltFile bolt = BoltFile.open(file)) {
            bolt.visitBucket(bucket, (key, value) -> {
                hex.put(HexFormat.of().formatHex(key), HexFormat.of().formatHex(value));
                return true;
            });
        }
        return hex;
    }

    private EtcdBucketHash readKeyBucket() throws IOException {
        EtcdBucketHash keys = new EtcdBucketHash();
        try (BoltFile bolt = BoltFile.open(file)) {
            bolt.visitBucket("key", (key, value) -> {
                keys.add(key, value);
                return true;
            });
        }
        return keys;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @Tag("extended")
    void backup_hashes_match_the_store_during_and_after_compaction(long seed) throws Exception {
        boolean isSlow = seed % 2 == 0;
        KvOptions defaults = KvOptions.defaults();
        KvOptions options = new KvOptions(
                defaults.blockCacheBytes(),
                defaults.memtableBytes(),
                defaults.keyCacheBytes(),
                isSlow ? 10 : 1000,
                isSlow ? 1_000_000 : 0);
        try (TestStore store = new TestStore(directory.resolve("kv"), options)) {
            Random random = new Random(seed);
            RandomRequests requests = new RandomRequests(random, true);
            long compacted = -1;
            for (int i = 0; i < 400; i++) {
                switch (random.nextInt(12)) {
                    case 0 -> store.apply(KvCommand.Kind.LEASE_GRANT, requests.randomLeaseGrant());
                    case 1 -> store.apply(KvCommand.Kind.DELETE_RANGE, requests.randomDelete());
                    case 2 ->
                        store.apply(
                                KvCommand.Kind.TXN,
                                requests.randomTxn(store.store().currentRevision(), compacted));
                    default -> store.apply(KvCommand.Kind.PUT, requests.randomPut());
                }
                if (i % 150 == 149) {
                    long revision = store.store().currentRevision() - random.nextInt(3);
                    compacted = Math.max(compacted, revision);
                    store.compact(compacted);
                }
            }
            if (!isSlow) {
                store.store().compacted(compacted).join();
            }
            try (KvBackup backup = store.store().backup(MEMBERS, BLOB_BYTES)) {
                writeBackup(backup);
            }

            EtcdBucketHash keys = readKeyBucket();
            long newest = store.store().currentRevision();
            for (long revision = compacted; revision <= newest; revision++) {
                HashKVResponse hash =
                        store.store().hashKv(revision).toMessage(TestStore.HEADER, HashKVResponse.parser());
                assertThat(keys.hashAtRevision(revision, compacted))
                        .as("revision %s", revision)
                        .isEqualTo(hash.getHash());
            }
        }
    }

    @Test
    void backup_is_unaffected_by_later_writes_and_compactions() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            for (int i = 0; i < 100; i++) {
                store.put("key" + i, "x".repeat(10_000));
            }
            try (KvBackup backup = store.store().backup(MEMBERS, BLOB_BYTES)) {
                backup.measure();
                for (int i = 0; i < 100; i++) {
                    store.put("key" + i, "y".repeat(20_000));
                }
                store.compact(150);
                store.store().compacted(150).join();
                writeBackup(backup);
            }
        }

        assertThat(readKeyBucket().size()).isEqualTo(100);
        assertThat(readBucketAsText("meta")).doesNotContainKey("finishedCompactRev");
    }

    @Test
    void backup_contains_all_leases_in_etcd_encoding() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            for (long id : new long[] {-1, Long.MIN_VALUE, 3, Long.MAX_VALUE, 1}) {
                store.apply(
                        KvCommand.Kind.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build());
            }
            store.apply(
                    KvCommand.Kind.LEASE_CHECKPOINT,
                    CheckpointLeasesRequest.newBuilder()
                            .setTerm(1)
                            .addCheckpoints(
                                    LeaseCheckpoint.newBuilder().setID(3).setRemainingTTL(20))
                            .build());
            try (KvBackup backup = store.store().backup(MEMBERS, BLOB_BYTES)) {
                writeBackup(backup);
            }
        }

        assertThat(readBucketAsHex("lease"))
                .hasSize(5)
                .containsEntry("0000000000000001", "0801103c")
                .containsEntry("0000000000000003", "0803103c1814")
                .containsEntry("ffffffffffffffff", "08ffffffffffffffffff01103c");
    }

    @Test
    void backup_contains_all_buckets_and_metadata_that_etcd_requires() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            store.put("a", "1");
            store.put("a", "2");
            store.compact(2);
            store.apply(
                    KvCommand.Kind.AUTH,
                    ChangeAuthRequest.newBuilder()
                            .setAddRole(AuthRoleAddRequest.newBuilder().setName("reader"))
                            .build());
            try (KvBackup backup = store.store().backup(MEMBERS, BLOB_BYTES)) {
                writeBackup(backup);
            }
        }

        try (BoltFile bolt = BoltFile.open(file)) {
            assertThat(bolt.readBucketNames())
                    .containsExactly(
                            "alarm",
                            "auth",
                            "authRoles",
                            "authUsers",
                            "cluster",
                            "key",
                            "lease",
                            "members",
                            "members_removed",
                            "meta");
        }
        assertThat(readBucketAsText("auth"))
                .containsEntry("authEnabled", "\0")
                .containsEntry("authRevision", encodeLong(2));
        assertThat(readBucketAsText("authRoles")).containsOnlyKeys("reader");
        assertThat(readBucketAsText("members"))
                .containsExactly(
                        Map.entry("7", "{\"id\":7,\"peerURLs\":[\"http://127.0.0.1:2381\"],\"isLearner\":true}"),
                        Map.entry(
                                "8e9e05c52164694d",
                                "{\"id\":10276657743932975437,\"peerURLs\":[\"http://127.0.0.1:2380\"],"
                                        + "\"name\":\"n\\\"0\",\"clientURLs\":[\"http://127.0.0.1:2379\"]}"));
        assertThat(readBucketAsText("meta"))
                .containsEntry("confState", "{\"voters\":[10276657743932975437],\"learners\":[7],\"auto_leave\":false}")
                .containsEntry("consistent_index", encodeLong(4))
                .containsEntry("term", encodeLong(1))
                .containsEntry("storageVersion", "3.6.0")
                .containsEntry("finishedCompactRev", encodeLong(2) + "_" + encodeLong(0))
                .containsEntry("scheduledCompactRev", encodeLong(2) + "_" + encodeLong(0));
    }

    private static String encodeLong(long number) {
        return new String(ByteBuffer.allocate(8).putLong(number).array(), US_ASCII);
    }

    @Test
    void closed_backup_returns_no_more_data() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            for (int i = 0; i < 100; i++) {
                store.put("key" + i, "x".repeat(10_000));
            }
            KvBackup unmeasured = store.store().backup(MEMBERS, BLOB_BYTES);
            unmeasured.close();
            KvBackup started = store.store().backup(MEMBERS, BLOB_BYTES);
            measureBackupSize(started);
            List<byte[]> first = started.next();
            started.close();
            started.close();

            assertThat(unmeasured.measure()).isFalse();
            assertThat(first).isNotEmpty().allMatch(blob -> blob.length == BLOB_BYTES);
            assertThat(started.next()).isEmpty();
        }
    }

    @Test
    void open_backup_keeps_the_old_database_after_a_snapshot_restore() throws IOException {
        Path kv = directory.resolve("kv");
        try (TestStore store = new TestStore(kv)) {
            byte[] empty = store.snapshot();
            store.put("a", "1");
            KvBackup backup = store.store().backup(MEMBERS, BLOB_BYTES);
            store.restore(empty, store.lastLogIndex());

            writeBackup(backup);
            assertThat(readKeyBucket().size()).isEqualTo(1);
            assertThat(databaseDirectories(kv)).hasSize(2);
            backup.close();

            assertThat(databaseDirectories(kv)).hasSize(1);
        }
    }

    private static List<Path> databaseDirectories(Path kv) throws IOException {
        try (Stream<Path> files = Files.list(kv)) {
            return files.filter(Files::isDirectory).toList();
        }
    }
}
