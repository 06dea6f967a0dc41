package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DefragmentRequest;
import io.fairlead.kv.proto.DefragmentResponse;
import io.fairlead.kv.proto.HashRequest;
import io.fairlead.kv.proto.HashResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.MemberListRequest;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gRPC Maintenance service: hashes, compaction, defragmentation and alarms. */
class MaintenanceServiceTest {
    private static int fetchStoreHash(GrpcTestClient calls) {
        HashResponse response = calls.call(
                "etcdserverpb.Maintenance/Hash", HashRequest.getDefaultInstance(), HashResponse.getDefaultInstance());
        assertThat(response.getHeader().getRevision()).isPositive();
        return response.getHash();
    }

    /** Waits until the member has published its name, because that write changes the store. */
    private static void awaitMemberNamePublished(GrpcTestClient calls) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> !calls.call(
                                "etcdserverpb.Cluster/MemberList",
                                MemberListRequest.getDefaultInstance(),
                                MemberListResponse.getDefaultInstance())
                        .getMembers(0)
                        .getName()
                        .isEmpty());
    }

    @Test
    void hash_changes_with_keys_and_leases_and_not_with_a_defragmentation(@TempDir Path data) throws Exception {
        try (InProcessMember member = new InProcessMember(data);
                GrpcTestClient calls = new GrpcTestClient(member.port())) {
            awaitMemberNamePublished(calls);
            int empty = fetchStoreHash(calls);
            PutRequest put =
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
            calls.call("etcdserverpb.KV/Put", put, PutResponse.getDefaultInstance());
            int withKey = fetchStoreHash(calls);

            DefragmentResponse defragmented = calls.call(
                    "etcdserverpb.Maintenance/Defragment",
                    DefragmentRequest.getDefaultInstance(),
                    DefragmentResponse.getDefaultInstance());

            assertThat(defragmented.hasHeader()).isFalse();
            assertThat(fetchStoreHash(calls)).isEqualTo(withKey).isNotEqualTo(empty);

            // The lease comes last, because the store records the time that passes while it has one.
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();
            calls.call("etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
            assertThat(fetchStoreHash(calls)).isNotEqualTo(withKey);
        }
    }

    private static AlarmResponse fetchAlarms(GrpcTestClient calls) {
        return calls.call(
                "etcdserverpb.Maintenance/Alarm",
                AlarmRequest.getDefaultInstance(),
                AlarmResponse.getDefaultInstance());
    }

    private static long putValueOfSize(GrpcTestClient calls, int bytes) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
        return calls.call("etcdserverpb.KV/Put", put, PutResponse.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    @Test
    @Tag("extended")
    void physical_compaction_responds_after_old_versions_are_deleted(@TempDir Path data) throws Exception {
        try (InProcessMember member = new InProcessMember(data);
                GrpcTestClient calls = new GrpcTestClient(member.port())) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = 0; i < 100; i++) {
                puts.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("k" + i));
            }
            for (int i = 0; i < 200; i++) {
                calls.call("etcdserverpb.KV/Txn", puts.build(), TxnResponse.getDefaultInstance());
            }
            long revision = putValueOfSize(calls, 1);
            CompactionRequest physical = CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(true)
                    .build();

            calls.call("etcdserverpb.KV/Compact", physical, CompactionResponse.getDefaultInstance());

            assertThat(member.server()
                            .replica()
                            .read(
                                    Caller.SERVER,
                                    Need.NOTHING,
                                    Freshness.LOCAL,
                                    Length.SHORT,
                                    store -> store.compacted(revision).isDone()))
                    .isCompletedWithValue(true);
            assertThatThrownBy(() ->
                            calls.call("etcdserverpb.KV/Compact", physical, CompactionResponse.getDefaultInstance()))
                    .hasMessageContaining("required revision has been compacted");
        }
    }

    @Test
    @Tag("extended")
    void full_store_raises_nospace_and_accepts_writes_after_compaction(@TempDir Path data) throws Exception {
        try (InProcessMember member =
                        new InProcessMember(data, "--quota-backend-bytes=16777216", "--auto-compaction-retention=0");
                GrpcTestClient calls = new GrpcTestClient(member.port())) {
            assertThatThrownBy(() -> IntStream.range(0, 32).forEach(i -> putValueOfSize(calls, 1 << 20)))
                    .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");

            assertThat(fetchAlarms(calls).getAlarmsList())
                    .extracting(AlarmMember::getAlarm)
                    .containsExactly(AlarmType.NOSPACE);
            assertThat(member.get("/health").body()).contains("ALARM NOSPACE");
            long revision = fetchAlarms(calls).getHeader().getRevision();
            calls.call(
                    "etcdserverpb.KV/Compact",
                    CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build(),
                    CompactionResponse.getDefaultInstance());
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> fetchAlarms(calls).getAlarmsList().isEmpty());
            assertThat(putValueOfSize(calls, 1)).isEqualTo(revision + 1);
        }
    }

    @Test
    void put_succeeds_directly_after_compaction_defragmentation_and_disarming(@TempDir Path data) throws Exception {
        try (InProcessMember member =
                        new InProcessMember(data, "--quota-backend-bytes=53248", "--auto-compaction-retention=0");
                GrpcTestClient calls = new GrpcTestClient(member.port())) {
            assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> putValueOfSize(calls, 4096)))
                    .hasMessageContaining("database space exceeded");
            AlarmResponse raised = fetchAlarms(calls);
            long revision = raised.getHeader().getRevision();

            calls.call(
                    "etcdserverpb.KV/Compact",
                    CompactionRequest.newBuilder().setRevision(revision).build(),
                    CompactionResponse.getDefaultInstance());
            calls.call(
                    "etcdserverpb.Maintenance/Defragment",
                    DefragmentRequest.getDefaultInstance(),
                    DefragmentResponse.getDefaultInstance());
            calls.call(
                    "etcdserverpb.Maintenance/Alarm",
                    AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setMemberID(raised.getHeader().getMemberId())
                            .setAlarm(AlarmType.NOSPACE)
                            .build(),
                    AlarmResponse.getDefaultInstance());

            assertThat(putValueOfSize(calls, 64)).isEqualTo(revision + 1);
        }
    }

    @Test
    void members_endpoint_on_the_peer_port_lists_the_members(@TempDir Path data) throws Exception {
        try (InProcessMember member = new InProcessMember(data, "--name=n1");
                GrpcTestClient calls = new GrpcTestClient(member.port())) {
            awaitMemberNamePublished(calls);
            HttpRequest request = HttpRequest.newBuilder(URI.create(member.peerUrl() + "/members"))
                    .build();

            HttpResponse<String> response =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());

            assertThat(response.headers().firstValue("X-Etcd-Cluster-ID")).isPresent();
            assertThat(response.body()).contains("\"peerURLs\":[\"" + member.peerUrl() + "\"]", "\"name\":\"n1\"");
        }
    }
}
