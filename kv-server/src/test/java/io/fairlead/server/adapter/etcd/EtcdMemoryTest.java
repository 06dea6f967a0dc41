package io.fairlead.server.adapter.etcd;

import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.JsonFormat;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.LeaderResponse;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.LockResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.SnapshotRequest;
import io.fairlead.kv.proto.SnapshotResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionRequest;
import io.fairlead.server.api.proto.reflection.v1.ServerReflectionResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that memory held for etcd clients is charged to the member's memory budget. */
class EtcdMemoryTest {
    private static final String LONG_KEY = "k".repeat(200_000);

    private static TestMember member;
    private static MemoryBudget memory;

    private final List<MemoryBudget.Account> others = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        member = new TestMember();
        memory = member.replica().memory();
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    @AfterEach
    void assertAllMemoryIsReleased() {
        others.forEach(MemoryBudget.Account::close);
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .untilAsserted(() -> assertThat(memory.bytes(Use.SUBSCRIPTIONS) + memory.bytes(Use.REQUESTS))
                        .isZero());
    }

    /** Uses up 75% of one category of the memory budget, so that only small requests are still admitted. */
    private void fillMemoryBudget(Use use) {
        MemoryBudget.Account other = memory.open(use);
        other.charge(memory.maxBytes(use) / 4 * 3);
        others.add(other);
    }

    private static TestMember.Stream<WatchRequest, WatchResponse> openWatchStream() {
        return member.openStream(
                "etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
    }

    private static WatchRequest createWatchRequest(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8(key)))
                .build();
    }

    private static TestMember.Stream<LeaderRequest, LeaderResponse> observeElection(String name) {
        var stream = member.openStream(
                "v3electionpb.Election/Observe",
                LeaderRequest.getDefaultInstance(),
                LeaderResponse.getDefaultInstance());
        stream.send(LeaderRequest.newBuilder().setName(utf8(name)).build());
        return stream;
    }

    @Test
    void watch_without_memory_for_its_key_is_cancelled_and_the_stream_continues() throws Exception {
        fillMemoryBudget(Use.SUBSCRIPTIONS);
        try (var stream = openWatchStream()) {
            stream.send(createWatchRequest(LONG_KEY));
            assertThat(stream.next().getCancelReason()).contains("ResourceExhausted", "subscription_memory_bytes");

            stream.send(createWatchRequest("short"));
            assertThat(stream.next().getCanceled()).isFalse();
            member.put("short", 0);
            assertThat(stream.next().getEventsCount()).isOne();
        }
    }

    @Test
    void watch_stream_without_memory_for_its_queue_is_closed() throws Exception {
        fillMemoryBudget(Use.REQUESTS);
        try (var stream = openWatchStream()) {
            stream.send(createWatchRequest(LONG_KEY));
            assertThat(stream.awaitStatus().getDescription()).contains("request_memory_bytes");
        }
    }

    @Test
    void lock_or_observer_without_memory_is_rejected_without_effect() throws Exception {
        fillMemoryBudget(Use.SUBSCRIPTIONS);
        long revision = member.replica().revision();

        assertThatThrownBy(() -> member.callUnary(
                        "v3lockpb.Lock/Lock",
                        LockRequest.newBuilder().setName(utf8(LONG_KEY)).build(),
                        LockResponse.getDefaultInstance()))
                .hasMessageContaining("subscription_memory_bytes");
        try (var stream = observeElection(LONG_KEY)) {
            assertThat(stream.awaitStatus().getDescription()).contains("subscription_memory_bytes");
        }
        assertThat(member.replica().revision()).isEqualTo(revision);
    }

    @Test
    void observer_ignores_further_requests() throws Exception {
        member.put("first/1", 0);
        member.put("second/1", 0);
        try (var stream = observeElection("first")) {
            stream.send(LeaderRequest.newBuilder().setName(utf8("second")).build());
            assertThat(stream.next().getKv().getKey()).isEqualTo(utf8("first/1"));
            member.put("first/1", 0);
            assertThat(stream.next().getKv().getKey()).isEqualTo(utf8("first/1"));
        }
    }

    @Test
    void transaction_is_charged_by_its_parsed_size() {
        TxnRequest request = nestInTransaction(nestInTransaction(TxnRequest.getDefaultInstance()));
        assertThat(member.callUnary("etcdserverpb.KV/Txn", request, TxnResponse.getDefaultInstance())
                        .getResponsesCount())
                .isEqualTo(40);

        fillMemoryBudget(Use.REQUESTS);

        assertThatThrownBy(() -> member.callUnary("etcdserverpb.KV/Txn", request, TxnResponse.getDefaultInstance()))
                .hasMessageContaining("request_memory_bytes");
    }

    private static TxnRequest nestInTransaction(TxnRequest inner) {
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(
                        40, RequestOp.newBuilder().setRequestTxn(inner).build()))
                .build();
    }

    @Test
    void unauthenticated_snapshot_request_does_not_count_toward_the_download_limit() throws Exception {
        try (TestMember secured = new TestMember()) {
            AdapterSupport.enableAuthentication(new HttpTester(secured.port()));
            long before = EtcdLimits.SNAPSHOT_DOWNLOADS.timesExceeded();
            List<TestMember.Stream<SnapshotRequest, SnapshotResponse>> streams = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                streams.add(secured.openStream(
                        "etcdserverpb.Maintenance/Snapshot",
                        SnapshotRequest.getDefaultInstance(),
                        SnapshotResponse.getDefaultInstance()));
            }
            streams.forEach(stream -> stream.send(SnapshotRequest.getDefaultInstance()));

            for (var stream : streams) {
                assertThat(stream.awaitStatus().getDescription()).isEqualTo("etcdserver: user name is empty");
            }
            assertThat(EtcdLimits.SNAPSHOT_DOWNLOADS.timesExceeded()).isEqualTo(before);
        }
    }

    @Test
    void large_reflection_request_is_not_echoed() throws Exception {
        try (var stream = member.openStream(
                "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                ServerReflectionRequest.getDefaultInstance(),
                ServerReflectionResponse.getDefaultInstance())) {
            stream.send(ServerReflectionRequest.newBuilder().setHost(LONG_KEY).build());
            assertThat(stream.awaitStatus().getDescription()).contains("reflection_request_bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lock_request_that_waits_over_http_is_charged_as_a_subscription(boolean isGrpcWeb) throws Exception {
        LockRequest lock = LockRequest.newBuilder()
                .setName(utf8(isGrpcWeb + "n".repeat(10_000)))
                .build();
        member.callUnary("v3lockpb.Lock/Lock", lock, LockResponse.getDefaultInstance());
        byte[] body = isGrpcWeb
                ? ByteBuffer.allocate(5 + lock.getSerializedSize())
                        .put((byte) 0)
                        .putInt(lock.getSerializedSize())
                        .put(lock.toByteArray())
                        .array()
                : utf8(JsonFormat.printer().print(lock)).toByteArray();
        String head = isGrpcWeb
                ? "POST /v3lockpb.Lock/Lock HTTP/1.1\r\nContent-Type: application/grpc-web"
                : "POST /v3/lock/lock HTTP/1.1";

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
            utf8(head + "\r\nHost: localhost\r\nContent-Length: " + body.length + "\r\n\r\n")
                    .writeTo(socket.getOutputStream());
            socket.getOutputStream().write(body);

            Awaitility.await().pollInterval(Duration.ofMillis(5)).untilAsserted(() -> {
                assertThat(memory.bytes(Use.SUBSCRIPTIONS))
                        .isGreaterThan(LockQueue.waiterBytes(lock.getName(), utf8("")) + body.length);
                assertThat(memory.bytes(Use.REQUESTS)).isZero();
                assertThat(member.readKeysWithPrefix(lock.getName().toStringUtf8())
                                .getCount())
                        .isEqualTo(2);
            });
        }
        // Delete the lock's keys now, because their later removal would change the revision during another test.
        member.callUnary(
                "etcdserverpb.KV/DeleteRange",
                DeleteRangeRequest.newBuilder()
                        .setKey(lock.getName())
                        .setRangeEnd(lock.getName().concat(utf8("0")))
                        .build(),
                DeleteRangeResponse.getDefaultInstance());
    }
}
