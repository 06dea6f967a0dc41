package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.EtcdProcess;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.embedded.process.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests migrating data to and from a real etcd. Requires the Debian packages {@code etcd-server} and
 * {@code etcd-client}.
 */
@Tag("extended")
class EtcdSnapshotTest {
    private static final int LEASE = 4711;
    private static final int TXNS = 200;
    private static final int OPS = 100;

    @TempDir
    Path directory;

    private final String peerUrl = "http://127.0.0.1:" + FreePort.next();

    @BeforeEach
    void assumeEtcdIsInstalled() throws InterruptedException {
        assumeTrue(EtcdProcess.isInstalled(), "etcd is not installed: apt-get install etcd-server etcd-client");
    }

    /** Writes test data: many small keys, some large values, a lease, and both compacted and retained versions. */
    private static void writeTestData(GrpcTestClient calls) {
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_000).build();
        calls.call("etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
        Random random = new Random(1);
        long compacted = 0;
        for (int i = 0; i < TXNS; i++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int j = 0; j < OPS; j++) {
                txn.addSuccess(randomPutOp("key" + j + "/" + random.nextInt(TXNS), random.nextInt(300), random));
            }
            long revision = calls.call("etcdserverpb.KV/Txn", txn.build(), TxnResponse.getDefaultInstance())
                    .getHeader()
                    .getRevision();
            if (i == TXNS / 2) {
                compacted = revision;
            }
        }
        for (int i = 0; i < 5; i++) {
            TxnRequest large = TxnRequest.newBuilder()
                    .addSuccess(randomPutOp("large" + i, 1_000_000, random))
                    .build();
            calls.call("etcdserverpb.KV/Txn", large, TxnResponse.getDefaultInstance());
        }
        deleteRange(calls, "key1", "key2");
        CompactionRequest compaction = CompactionRequest.newBuilder()
                .setRevision(compacted)
                .setPhysical(true)
                .build();
        calls.call("etcdserverpb.KV/Compact", compaction, CompactionResponse.getDefaultInstance());
        deleteRange(calls, "key3", "key4");
    }

    private static RequestOp randomPutOp(String key, int valueBytes, Random random) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(value))
                        .setLease(key.startsWith("key5/") ? LEASE : 0))
                .build();
    }

    private static void deleteRange(GrpcTestClient calls, String from, String to) {
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(from))
                .setRangeEnd(ByteString.copyFromUtf8(to))
                .build();
        calls.call("etcdserverpb.KV/DeleteRange", delete, DeleteRangeResponse.getDefaultInstance());
    }

    private static RangeResponse readAllKeys(GrpcTestClient calls, long revision) {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setRevision(revision)
                .build();
        return calls.call("etcdserverpb.KV/Range", all, RangeResponse.getDefaultInstance());
    }

    private static HashKVResponse fetchHashKv(GrpcTestClient calls, long revision) {
        return calls.call(
                "etcdserverpb.Maintenance/HashKV",
                HashKVRequest.newBuilder().setRevision(revision).build(),
                HashKVResponse.getDefaultInstance());
    }

    private static LeaseTimeToLiveResponse fetchLeaseTimeToLive(GrpcTestClient calls) {
        return calls.call(
                "etcdserverpb.Lease/LeaseTimeToLive",
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build(),
                LeaseTimeToLiveResponse.getDefaultInstance());
    }

    @Test
    void etcd_restores_a_fairlead_snapshot() throws Exception {
        Path snapshot = directory.resolve("snapshot.db");
        Path data = directory.resolve("etcd");
        try (InProcessMember member = new InProcessMember(directory);
                GrpcTestClient fairlead = new GrpcTestClient(member.port())) {
            writeTestData(fairlead);
            EtcdProcess.runEtcdctl("--endpoints=" + member.url(), "snapshot", "save", snapshot.toString());
            assertThat(EtcdProcess.runEtcdctl("snapshot", "status", snapshot.toString(), "--write-out=json"))
                    .contains("\"revision\":"
                            + readAllKeys(fairlead, 0).getHeader().getRevision() + ",");
            EtcdProcess.restoreSnapshot(snapshot, data, peerUrl);

            try (EtcdProcess etcd = new EtcdProcess(data, peerUrl)) {
                GrpcTestClient reference = etcd.grpcClient();
                long newest = readAllKeys(fairlead, 0).getHeader().getRevision();
                assertThat(readAllKeys(reference, 0).getHeader().getRevision()).isEqualTo(newest);
                for (long revision : new long[] {newest, newest - 1, newest - 3, newest - 50}) {
                    assertSameKeyValues(
                            readAllKeys(fairlead, revision).getKvsList(),
                            readAllKeys(reference, revision).getKvsList());
                    assertThat(fetchHashKv(reference, revision).getHash())
                            .isEqualTo(fetchHashKv(fairlead, revision).getHash());
                }
                assertThat(fetchHashKv(reference, 0).getCompactRevision())
                        .isEqualTo(fetchHashKv(fairlead, 0).getCompactRevision());
                assertThat(fetchLeaseTimeToLive(reference).getGrantedTTL()).isEqualTo(3_000);
                assertThat(fetchLeaseTimeToLive(reference).getKeysList())
                        .containsExactlyInAnyOrderElementsOf(
                                fetchLeaseTimeToLive(fairlead).getKeysList());
                deleteRange(reference, "a", "z"); // A large deletion makes bbolt rebalance the restored pages.
                assertThat(readAllKeys(reference, 0).getKvsList()).isEmpty();
            }
        }
    }

    private static void assertSameKeyValues(List<KeyValue> expected, List<KeyValue> actual) {
        assertThat(expected.equals(actual))
                .as("the same keys, values and revisions")
                .isTrue();
    }

    @Test
    void fairlead_restores_an_etcd_snapshot() throws Exception {
        Path snapshot = directory.resolve("snapshot.db");
        try (EtcdProcess etcd = new EtcdProcess(directory.resolve("etcd"), peerUrl)) {
            GrpcTestClient reference = etcd.grpcClient();
            writeTestData(reference);
            EtcdProcess.runEtcdctl("--endpoints=" + etcd.url(), "snapshot", "save", snapshot.toString());
            List<Path> restored = RestoredCluster.restore(
                    snapshot, KvRestore.Terms.EXACT, "", "etcd-cluster", directory.resolve("restored"));
            Files.move(restored.get(0), directory.resolve("data"));

            try (InProcessMember member = new InProcessMember(directory);
                    GrpcTestClient fairlead = new GrpcTestClient(member.port())) {
                long newest = readAllKeys(reference, 0).getHeader().getRevision();
                assertThat(readAllKeys(fairlead, 0).getHeader().getRevision()).isEqualTo(newest);
                for (long revision : new long[] {newest, newest - 1, newest - 50}) {
                    assertSameKeyValues(
                            readAllKeys(reference, revision).getKvsList(),
                            readAllKeys(fairlead, revision).getKvsList());
                    assertThat(fetchHashKv(fairlead, revision).getHash())
                            .isEqualTo(fetchHashKv(reference, revision).getHash());
                }
                assertThat(fetchLeaseTimeToLive(fairlead).getKeysList())
                        .containsExactlyInAnyOrderElementsOf(
                                fetchLeaseTimeToLive(reference).getKeysList());
            }
        }
    }

    /** The last writes that etcd acknowledged are only in its write-ahead log, and not yet in its database. */
    @Test
    void fairlead_restores_the_data_directory_of_a_killed_etcd() throws Exception {
        Path data = directory.resolve("etcd");
        long newest;
        HashKVResponse hash;
        LeaseTimeToLiveResponse lease;
        try (EtcdProcess etcd = new EtcdProcess(data, peerUrl)) {
            GrpcTestClient reference = etcd.grpcClient();
            writeTestData(reference);
            EtcdProcess.runEtcdctl("--endpoints=" + etcd.url(), "role", "add", "late");
            deleteRange(reference, "key5/", "key5/1");
            newest = readAllKeys(reference, 0).getHeader().getRevision();
            hash = fetchHashKv(reference, newest);
            lease = fetchLeaseTimeToLive(reference);
            assertThatThrownBy(() -> KvRestore.verify(data)).hasMessageContaining("a running etcd member has locked");
            etcd.kill();
        }

        List<Path> restored =
                RestoredCluster.restore(data, KvRestore.Terms.EXACT, "", "etcd-cluster", directory.resolve("restored"));
        Files.move(restored.get(0), directory.resolve("data"));

        try (InProcessMember member = new InProcessMember(directory);
                GrpcTestClient fairlead = new GrpcTestClient(member.port())) {
            assertThat(readAllKeys(fairlead, 0).getHeader().getRevision()).isEqualTo(newest);
            assertThat(fetchHashKv(fairlead, newest).getHash()).isEqualTo(hash.getHash());
            assertThat(fetchLeaseTimeToLive(fairlead).getKeysList())
                    .containsExactlyInAnyOrderElementsOf(lease.getKeysList());
            assertThat(EtcdProcess.runEtcdctl("--endpoints=" + member.url(), "role", "list"))
                    .isEqualTo("late\n");
        }
    }

    @Test
    void bbolt_reader_reads_a_snapshot_written_by_etcd() throws Exception {
        Path snapshot = directory.resolve("snapshot.db");
        Map<String, KeyValue> expected = new TreeMap<>();
        try (EtcdProcess etcd = new EtcdProcess(directory.resolve("etcd"), peerUrl)) {
            writeTestData(etcd.grpcClient());
            readAllKeys(etcd.grpcClient(), 0)
                    .getKvsList()
                    .forEach(keyValue -> expected.put(keyValue.getKey().toStringUtf8(), keyValue));
            EtcdProcess.runEtcdctl("--endpoints=" + etcd.url(), "snapshot", "save", snapshot.toString());
        }

        Map<String, KeyValue> found = new TreeMap<>();
        try (BoltFile file = BoltFile.open(snapshot)) {
            assertThat(file.checkDigest()).isTrue();
            assertThat(file.readBucketNames()).contains("key", "lease", "meta", "members");
            file.visitBucket("key", (revision, value) -> {
                KeyValue keyValue = KeyValue.parseFrom(value);
                if (revision.length == 18) {
                    found.remove(keyValue.getKey().toStringUtf8());
                } else {
                    found.put(keyValue.getKey().toStringUtf8(), keyValue);
                }
                return true;
            });
        }

        assertThat(found.equals(expected))
                .as("the same keys, values and revisions")
                .isTrue();
        assertThat(found).hasSizeGreaterThan(5_000).containsKey("large4").doesNotContainKey("key1/1");
    }
}
