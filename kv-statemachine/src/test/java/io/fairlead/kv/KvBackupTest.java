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
    void nameFile() {
        file = directory.resolve("backup.db");
    }

    private static void measure(KvBackup backup) {
        boolean goesOn = true;
        while (goesOn) {
            goesOn = backup.measure();
        }
    }

    private void write(KvBackup backup) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            measure(backup);
            for (List<byte[]> blobs = backup.next(); !blobs.isEmpty(); blobs = backup.next()) {
                for (byte[] blob : blobs) {
                    out.write(blob);
                }
            }
        }
        assertThat(Files.size(file)).isEqualTo(backup.bytes());
    }

    private Map<String, String> texts(String bucket) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (BoltFile bolt = BoltFile.open(file)) {
            bolt.read(bucket, (key, value) -> {
                texts.put(new String(key, UTF_8), new String(value, UTF_8));
                return true;
            });
        }
        return texts;
    }

    private Map<String, String> hex(String bucket) throws IOException {
        Map<String, String> hex = new TreeMap<>();
        try (BoltFile bolt = BoltFile.open(file)) {
            bolt.read(bucket, (key, value) -> {
                hex.put(HexFormat.of().formatHex(key), HexFormat.of().formatHex(value));
                return true;
            });
        }
        return hex;
    }

    private EtcdBucketHash keys() throws IOException {
        EtcdBucketHash keys = new EtcdBucketHash();
        try (BoltFile bolt = BoltFile.open(file)) {
            bolt.read("key", (key, value) -> {
                keys.add(key, value);
                return true;
            });
        }
        return keys;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void its_hashes_are_those_of_the_store_however_far_the_compaction_is(long seed) throws Exception {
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
                    case 0 -> store.apply(KvCommand.Kind.LEASE_GRANT, requests.grant());
                    case 1 -> store.apply(KvCommand.Kind.DELETE_RANGE, requests.delete());
                    case 2 ->
                        store.apply(
                                KvCommand.Kind.TXN, requests.txn(store.store().currentRevision(), compacted));
                    default -> store.apply(KvCommand.Kind.PUT, requests.put());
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
                write(backup);
            }

            EtcdBucketHash keys = keys();
            long newest = store.store().currentRevision();
            for (long revision = compacted; revision <= newest; revision++) {
                HashKVResponse hash =
                        store.store().hashKv(revision).toMessage(TestStore.HEADER, HashKVResponse.parser());
                assertThat(keys.at(revision, compacted))
                        .as("revision %s", revision)
                        .isEqualTo(hash.getHash());
            }
        }
    }

    @Test
    void it_is_the_store_of_the_moment_at_which_it_began() throws IOException {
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
                write(backup);
            }
        }

        assertThat(keys().size()).isEqualTo(100);
        assertThat(texts("meta")).doesNotContainKey("finishedCompactRev");
    }

    @Test
    void it_has_the_leases_in_the_order_of_their_bytes() throws IOException {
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
                write(backup);
            }
        }

        assertThat(hex("lease"))
                .hasSize(5)
                .containsEntry("0000000000000001", "0801103c")
                .containsEntry("0000000000000003", "0803103c1814")
                .containsEntry("ffffffffffffffff", "08ffffffffffffffffff01103c");
    }

    @Test
    void it_has_all_that_an_etcd_looks_for() throws IOException {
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
                write(backup);
            }
        }

        try (BoltFile bolt = BoltFile.open(file)) {
            assertThat(bolt.buckets())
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
        assertThat(texts("auth")).containsEntry("authEnabled", "\0").containsEntry("authRevision", text(2));
        assertThat(texts("authRoles")).containsOnlyKeys("reader");
        assertThat(texts("members"))
                .containsExactly(
                        Map.entry("7", "{\"id\":7,\"peerURLs\":[\"http://127.0.0.1:2381\"],\"isLearner\":true}"),
                        Map.entry(
                                "8e9e05c52164694d",
                                "{\"id\":10276657743932975437,\"peerURLs\":[\"http://127.0.0.1:2380\"],"
                                        + "\"name\":\"n\\\"0\",\"clientURLs\":[\"http://127.0.0.1:2379\"]}"));
        assertThat(texts("meta"))
                .containsEntry("confState", "{\"voters\":[10276657743932975437],\"learners\":[7],\"auto_leave\":false}")
                .containsEntry("consistent_index", text(4))
                .containsEntry("term", text(1))
                .containsEntry("storageVersion", "3.6.0")
                .containsEntry("finishedCompactRev", text(2) + "_" + text(0))
                .containsEntry("scheduledCompactRev", text(2) + "_" + text(0));
    }

    private static String text(long number) {
        return new String(ByteBuffer.allocate(8).putLong(number).array(), US_ASCII);
    }

    @Test
    void one_that_nobody_wants_any_more_ends() throws IOException {
        try (TestStore store = new TestStore(directory.resolve("kv"))) {
            for (int i = 0; i < 100; i++) {
                store.put("key" + i, "x".repeat(10_000));
            }
            KvBackup unmeasured = store.store().backup(MEMBERS, BLOB_BYTES);
            unmeasured.close();
            KvBackup begun = store.store().backup(MEMBERS, BLOB_BYTES);
            measure(begun);
            List<byte[]> first = begun.next();
            begun.close();
            begun.close();

            assertThat(unmeasured.measure()).isFalse();
            assertThat(first).isNotEmpty().allMatch(blob -> blob.length == BLOB_BYTES);
            assertThat(begun.next()).isEmpty();
        }
    }

    @Test
    void a_store_that_is_replaced_meanwhile_stays_until_it_is_written() throws IOException {
        Path kv = directory.resolve("kv");
        try (TestStore store = new TestStore(kv)) {
            byte[] empty = store.snapshot();
            store.put("a", "1");
            KvBackup backup = store.store().backup(MEMBERS, BLOB_BYTES);
            store.restore(empty, store.index());

            write(backup);
            assertThat(keys().size()).isEqualTo(1);
            assertThat(databases(kv)).hasSize(2);
            backup.close();

            assertThat(databases(kv)).hasSize(1);
        }
    }

    private static List<Path> databases(Path kv) throws IOException {
        try (Stream<Path> files = Files.list(kv)) {
            return files.filter(Files::isDirectory).toList();
        }
    }
}
