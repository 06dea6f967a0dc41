package io.fairlead.server.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmRequest.AlarmAction;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.health.HealthCheckResponse;
import io.fairlead.server.api.proto.health.HealthCheckResponse.ServingStatus;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a store at its quota: history is compacted, and too much live data raises an alarm that every protocol reports.
 */
class FullStoreTest {
    private static final int QUOTA_BYTES = 3_000_000;
    private static final String QUOTA = "--quota-backend-bytes=" + QUOTA_BYTES;

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private static Replica replica(EmbeddedMember member) {
        return member.server().replica();
    }

    private static CompletableFuture<KvResult> putValueOfSize(EmbeddedMember member, String key, int bytes) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
        return replica(member).write(Caller.SERVER, KvCommand.Kind.PUT, put).toCompletableFuture();
    }

    private static <T> T readStore(EmbeddedMember member, Function<KvStore, T> read) {
        return replica(member)
                .read(Caller.SERVER, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, read)
                .toCompletableFuture()
                .join();
    }

    private static void overwriteKeyRepeatedly(EmbeddedMember member, int rounds, int concurrency, int bytes) {
        for (int round = 0; round < rounds; round++) {
            List<CompletableFuture<KvResult>> writes = IntStream.range(0, concurrency)
                    .mapToObj(i -> putValueOfSize(member, "hot", bytes))
                    .toList();
            assertThat(writes)
                    .as("round %d", round)
                    .noneMatch(write -> write.join().isError());
        }
    }

    /** Writes until the store is full, and returns the number of accepted writes. */
    private static int fillStore(EmbeddedMember member, Function<Integer, String> key) {
        for (int i = 0; i < 40; i++) {
            KvResult result = putValueOfSize(member, key.apply(i), 200_000).join();
            if (result.isError()) {
                assertThat(result.error()).isEqualTo(KvError.NO_SPACE);
                return i;
            }
        }
        throw new AssertionError("the store accepted more than twice its quota");
    }

    @Test
    @Tag("extended")
    void history_is_kept_while_it_fits_and_never_causes_a_rejection() throws InterruptedException {
        try (EmbeddedKv kv = TestFlags.cluster(3, QUOTA).start()) {
            EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
            EmbeddedMember follower = AdapterSupport.otherRunningMember(kv, leader);
            overwriteKeyRepeatedly(follower, 20, 1, 100_000);
            assertThat(readStore(follower, KvStore::compactedRevision)).isNegative();

            try (GrpcTestClient calls = new GrpcTestClient(follower.endpoint().getPort())) {
                WatchRequest.Builder watch = WatchRequest.newBuilder();
                watch.getCreateRequestBuilder().setKey(ByteString.copyFromUtf8("quiet"));
                var events = calls.openBidiStream(
                        "etcdserverpb.Watch/Watch", watch.build(), WatchResponse.getDefaultInstance());
                events.send(watch.build());
                assertThat(events.next().getCreated()).isTrue();

                for (int i = 0; i < 60; i++) {
                    overwriteKeyRepeatedly(follower, 1, 1, 100_000);
                    long kept = readStore(follower, store -> store.currentRevision() - store.compactedRevision());
                    assertThat(kept).as("revisions of 100 KB that are kept").isGreaterThan(8);
                }
                overwriteKeyRepeatedly(follower, 8, 1, 1_000_000);
                overwriteKeyRepeatedly(leader, 4, 30, 100_000);
                overwriteKeyRepeatedly(follower, 20, 500, 200);

                putValueOfSize(follower, "quiet", 1).join();
                assertThat(events.next().getEventsCount()).isOne();
            }
            leader.kill();
            await(() -> kv.leader().isPresent()
                    && replica(follower).raftStatus().leader()
                            == replica(AdapterSupport.awaitLeader(kv)).memberId());
            overwriteKeyRepeatedly(follower, 20, 1, 400_000);
            assertThat(replica(follower).alarms()).isEmpty();
        }
    }

    @Test
    void store_full_of_history_accepts_writes_after_restart_with_auto_compaction(@TempDir Path data) {
        try (EmbeddedKv kv = EmbeddedKv.builder()
                .directory(data)
                .options(QUOTA, "--auto-compaction-retention=0")
                .start()) {
            EmbeddedMember member = kv.members().get(0);
            fillStore(member, i -> "hot");
            assertThat(readStore(member, KvStore::compactedRevision)).isNegative();
            member.kill();
        }
        try (EmbeddedKv kv = EmbeddedKv.builder().directory(data).options(QUOTA).start()) {
            EmbeddedMember member = kv.members().get(0);
            overwriteKeyRepeatedly(member, 1, 1, 200_000);
            assertThat(replica(member).alarms()).isEmpty();
            long kept = readStore(member, store -> store.currentRevision() - store.compactedRevision());
            assertThat(kept).isGreaterThan(4);
        }
    }

    @Test
    @Tag("extended")
    void full_store_allows_session_resumption_and_deletes_and_recovers_when_space_is_freed() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().options(QUOTA).start()) {
            EmbeddedMember member = kv.members().get(0);
            await(() -> replica(member).featureLevel() >= FeatureLevel.ATOMIC_WRITES);
            HttpTester http = new HttpTester(member.endpoint().getPort());
            List<String> paths = List.of("/config/v1/documents/a.txt", "/v1/kv/a", "/v2/keys/a");
            paths.forEach(path -> assertThat(http.send("PUT", path, "value=1").status())
                    .as(path)
                    .isBetween(200, 201));
            ZooKeeper first = new ZooKeeper(member.zooKeeper(), 40_000, event -> {});
            first.create("/a", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            first.create("/b", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            first.create("/mine", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            http.send("POST", "/znodes/v1/services/stopped", "");
            byte[] address = "{\"address\":\"127.0.0.1\"}".getBytes(StandardCharsets.UTF_8);
            for (String id : List.of("deleted", "closed")) {
                first.create("/services/stopped/" + id, address, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            }
            await(() -> AdapterSupport.fetchInstanceHosts(http, "stopped").size() == 2);

            assertThat(fillStore(member, i -> "live/" + i)).isBetween(13, 15);
            assertThat(putValueOfSize(member, "small", 1).join().error()).isEqualTo(KvError.NO_SPACE);
            assertThat(readStore(member, KvStore::compactedRevision))
                    .as("no history is worth compacting")
                    .isNegative();

            member.kill();
            member.start();
            await(() -> first.getState().isConnected()
                    && replica(member).raftStatus().hasLeader());
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> first.exists("/mine", false) != null);
            assertThat(replica(member).alarms()).containsExactly(AlarmType.NOSPACE);
            first.delete("/a", -1);
            assertThatThrownBy(() -> first.setData("/b", new byte[1], -1)).hasMessageContaining("Quota");
            HttpTester restarted = new HttpTester(member.endpoint().getPort());
            assertThat(restarted
                            .send("POST", "/registry/v1/services/stopped/instances/closed/drain")
                            .headers()
                            .allValues("warning"))
                    .anyMatch(warning -> warning.contains("ZooKeeper callers still get the instance"));
            first.delete("/services/stopped/deleted", -1);
            first.close();
            await(() -> AdapterSupport.fetchInstanceHosts(restarted, "stopped").isEmpty());
            assertThat(restarted.send("GET", "/znodes/v1/mine").status()).isEqualTo(404);
            assertThat(restarted.send("DELETE", "/znodes/v1/b").status()).isBetween(200, 204);
            assertThat(paths)
                    .allSatisfy(
                            path -> assertThat(restarted.send("DELETE", path).status())
                                    .as(path)
                                    .isBetween(200, 204));

            restarted.send(
                    // Deletes the keys that start with "live/1" (the range is base64-encoded).
                    "POST", "/v3/kv/deleterange", "{\"key\":\"bGl2ZS8x\",\"range_end\":\"bGl2ZS8y\"}");
            overwriteKeyRepeatedly(member, 1, 1, 200_000);
            assertThat(replica(member).alarms()).isEmpty();
        }
    }

    private static String sendFourLetterWord(EmbeddedMember member, String word) throws IOException {
        String[] address = member.zooKeeper().split(":", -1);
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private static ServingStatus fetchGrpcHealth(GrpcTestClient calls, String service) {
        return calls.call(
                        "grpc.health.v1.Health/Check",
                        HealthCheckRequest.newBuilder().setService(service).build(),
                        HealthCheckResponse.getDefaultInstance())
                .getStatus();
    }

    private static void setAlarm(EmbeddedMember member, AlarmAction action, AlarmType type) {
        AlarmRequest request =
                AlarmRequest.newBuilder().setAction(action).setAlarm(type).build();
        replica(member)
                .write(Caller.SERVER, KvCommand.Kind.ALARM, request)
                .toCompletableFuture()
                .join();
    }

    @Test
    void readiness_probes_report_alarms_and_liveness_probes_do_not() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start();
                GrpcTestClient calls = new GrpcTestClient(kv.endpoints().get(0).getPort())) {
            EmbeddedMember member = kv.members().get(0);
            HttpTester http = new HttpTester(member.endpoint().getPort());
            List<String> probes = List.of(
                    "/health", "/eureka/status", "/v1/operator/autopilot/health", "/nacos/v1/console/health/readiness");
            for (AlarmType type : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
                setAlarm(member, AlarmAction.ACTIVATE, type);

                assertThat(probes).map(path -> http.send("GET", path).status()).containsExactly(503, 503, 429, 503);
                assertThat(probes)
                        .allSatisfy(path ->
                                assertThat(http.send("GET", path).body()).contains(type.name()));
                assertThat(List.of("/cluster/v1/members", "/v1/agent/self", "/nacos/v1/ns/operator/metrics"))
                        .allSatisfy(path ->
                                assertThat(http.send("GET", path).body()).contains(type.name()));
                assertThat(fetchGrpcHealth(calls, "etcdserverpb.KV")).isEqualTo(ServingStatus.NOT_SERVING);
                assertThat(sendFourLetterWord(member, "isro")).isEqualTo("ro");
                assertThat(sendFourLetterWord(member, "srvr")).contains("Mode: standalone\n", "Alarm: " + type);
                assertThat(sendFourLetterWord(member, "mntr"))
                        .contains(type == AlarmType.NOSPACE ? "zk_alarm_nospace\t1" : "zk_alarm_corrupt\t1");

                assertThat(List.of("/livez", "/nacos/v1/console/health/liveness"))
                        .map(path -> http.send("GET", path).status())
                        .containsOnly(200);
                assertThat(http.send("GET", "/v1/status/leader").body()).contains(":8300");
                assertThat(fetchGrpcHealth(calls, "")).isEqualTo(ServingStatus.SERVING);
                assertThat(sendFourLetterWord(member, "ruok")).isEqualTo("imok");

                setAlarm(member, AlarmAction.DEACTIVATE, type);

                assertThat(probes).map(path -> http.send("GET", path).status()).containsOnly(200);
                assertThat(fetchGrpcHealth(calls, "etcdserverpb.KV")).isEqualTo(ServingStatus.SERVING);
                assertThat(sendFourLetterWord(member, "isro")).isEqualTo("rw");
            }
        }
    }
}
