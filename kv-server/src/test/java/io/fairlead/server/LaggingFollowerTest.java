package io.fairlead.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RangeStreamResponse;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.LaggingCluster.Member;
import io.fairlead.server.embedded.KvMap;
import io.fairlead.server.embedded.LocalKv;
import io.fairlead.server.embedded.ValueCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a follower does not answer from its outdated store. Each test makes a change through the leader, and sends
 * a request to a follower that has not received the change.
 *
 * <p>Requests are written as "METHOD path body". In them, {@code $name} is a name that is unique to the test, and
 * {@code $key} is that name in Base64. {@code $id} is a unique number.
 */
class LaggingFollowerTest {
    /** A single run can miss a stale read; see {@link LaggingCluster#callWhileLagging}. */
    private static final int RUNS = 2;

    private static final String INSTANCE = "/registry/v1/services/$name/instances/a";
    private static final String READ_INSTANCE = "GET " + INSTANCE + "?consistent";
    private static final String READ_SERVICE = "GET /registry/v1/services/$name?consistent";
    private static final String REGISTER = "PUT " + INSTANCE + " {'host':'192.0.2.1','ttlSeconds':0}";
    private static final String REGISTER_WITH_CHECK = "PUT " + INSTANCE
            + " {'host':'h','ttlSeconds':0,'checks':[{'id':'c','definition':{'kind':'ttl','ttlMillis':3600000}}]}";
    private static final String REPORT_PASSING = "PUT " + INSTANCE + "/checks/c/status {'status':'passing'}";
    private static final String DOCUMENT = "/config/v1/documents/$name.yml";
    private static final String PUBLISH = "PUT " + DOCUMENT + " value: first";
    private static final String ETCD_PUT = "POST /v3/kv/put {'key':'$key'}";
    private static final String CONSUL_PUT = "PUT /v1/kv/$name first";
    private static final String CONSUL_REGISTER =
            "PUT /v1/agent/service/register {'Name':'$name','Check':{'TTL':'1h','Status':'passing'}}";
    private static final String NACOS_INSTANCE = "?serviceName=$name&ip=192.0.2.1&port=80";
    private static final String NACOS_REGISTER = "POST /nacos/v1/ns/instance" + NACOS_INSTANCE
            + "&metadata=preserved.heart.beat.timeout%3D1800000,preserved.ip.delete.timeout%3D3600000";

    private static final LaggingCluster CLUSTER = new LaggingCluster();
    private static final AtomicInteger NEXT_ID = new AtomicInteger(1000);

    private final int id = NEXT_ID.getAndIncrement();
    private final String name = "case" + id;
    private final Member leader = CLUSTER.leader();
    private final Member follower = CLUSTER.follower();

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        CLUSTER.start(directory);
    }

    @AfterAll
    static void stopCluster() {
        CLUSTER.close();
    }

    static Stream<Arguments> requestsAfterChange() {
        return repeatCases(
                Arguments.of("registry_consistent_read", REGISTER, READ_INSTANCE, "192.0.2.1"),
                Arguments.of("registry_heartbeat", REGISTER, "POST " + INSTANCE + "/heartbeat", "204"),
                Arguments.of("registry_patch", REGISTER, "PATCH " + INSTANCE + " {'weight':7}", "192.0.2.1"),
                Arguments.of("registry_check_report", REGISTER_WITH_CHECK, REPORT_PASSING, "204"),
                Arguments.of("config_document", PUBLISH, "GET " + DOCUMENT, "first"),
                Arguments.of("config_list", PUBLISH, "GET /config/v1/documents", "$name"),
                Arguments.of("config_history", PUBLISH, "GET " + DOCUMENT + "/history", "action"),
                Arguments.of("config_version", PUBLISH, "GET " + DOCUMENT + "/history/1", "first"),
                Arguments.of(
                        "config_namespace",
                        "PUT /config/v1/namespaces/$name?description=first",
                        "GET /config/v1/namespaces/$name",
                        "first"),
                Arguments.of(
                        "config_namespace_list",
                        "PUT /config/v1/documents/a.txt?namespace=$name first",
                        "GET /config/v1/namespaces",
                        "$name"),
                Arguments.of("spring_environment", PUBLISH, "GET /spring/$name/default", "first"),
                Arguments.of(
                        "spring_label",
                        "PUT " + DOCUMENT + "?namespace=$name value: first",
                        "GET /spring/$name/default/$name",
                        "first"),
                Arguments.of("znode", "POST /znodes/v1/?op=create&name=$name first", "GET /znodes/v1/$name", "$name"),
                Arguments.of("etcd_range", ETCD_PUT, "POST /v3/kv/range {'key':'$key'}", "$key"),
                Arguments.of(
                        "etcd_read_only_txn",
                        ETCD_PUT,
                        "POST /v3/kv/txn {'success':[{'request_range':{'key':'$key'}}]}",
                        "$key"),
                Arguments.of(
                        "etcd_role_list",
                        "POST /v3/auth/role/add {'name':'$name'}",
                        "POST /v3/auth/role/list {}",
                        "$name"),
                Arguments.of(
                        "etcd_v2_quorum_read",
                        "PUT /v2/keys/$name?value=first",
                        "GET /v2/keys/$name?quorum=true",
                        "first"),
                Arguments.of(
                        "role_grants",
                        "POST /v3/auth/role/add {'name':'$name'}",
                        "GET /auth/v1/roles/$name/grants",
                        "200"),
                Arguments.of("consul_key", CONSUL_PUT, "GET /v1/kv/$name?raw", "first"),
                Arguments.of("consul_key_list", CONSUL_PUT, "GET /v1/kv/$name?keys", "$name"),
                Arguments.of(
                        "consul_read_only_txn",
                        CONSUL_PUT,
                        "PUT /v1/txn [{'KV':{'Verb':'get','Key':'$name'}}]",
                        "$name"),
                Arguments.of(
                        "consul_txn_with_check",
                        CONSUL_PUT,
                        "PUT /v1/txn [{'KV':{'Verb':'get','Key':'$name'}},{'KV':{'Verb':'delete','Key':'$name'}}]",
                        "$name"),
                Arguments.of(
                        "consul_session_list",
                        "PUT /v1/session/create {'Name':'$name'}",
                        "GET /v1/session/list",
                        "$name"),
                Arguments.of(
                        "consul_session_with_check",
                        CONSUL_REGISTER,
                        "PUT /v1/session/create {'ServiceChecks':[{'ID':'service:$name'}]}",
                        "ID"),
                Arguments.of("consul_agent_service", CONSUL_REGISTER, "GET /v1/agent/service/$name", "$name"),
                Arguments.of("consul_blocking_query", CONSUL_PUT, "GET /v1/kv/$name?raw&index=1&wait=1ms", "first"),
                Arguments.of(
                        "nacos_user_list",
                        "POST /v3/auth/user/add {'name':'$name','password':'secret'}",
                        "GET /nacos/v1/auth/users/search?username=$name",
                        "$name"),
                Arguments.of("consul_catalog", REGISTER, "GET /v1/catalog/service/$name", "192.0.2.1"),
                Arguments.of("consul_check_report", CONSUL_REGISTER, "PUT /v1/agent/check/warn/service:$name", "200"),
                Arguments.of(
                        "nacos_config",
                        PUBLISH,
                        "GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=$name.yml",
                        "first"),
                Arguments.of(
                        "nacos_instance_update",
                        NACOS_REGISTER,
                        "PUT /nacos/v1/ns/instance" + NACOS_INSTANCE + "&weight=7",
                        "ok"),
                Arguments.of(
                        "nacos_admin_instance",
                        NACOS_REGISTER,
                        "GET /nacos/v3/admin/ns/instance" + NACOS_INSTANCE,
                        "192.0.2.1"),
                Arguments.of(
                        "nacos_admin_instance_list",
                        NACOS_REGISTER,
                        "GET /nacos/v3/admin/ns/instance/list?serviceName=$name",
                        "192.0.2.1"),
                Arguments.of(
                        "nacos_admin_service_list",
                        NACOS_REGISTER,
                        "GET /nacos/v3/admin/ns/service/list?pageNo=1&pageSize=500",
                        "$name"),
                Arguments.of(
                        "nacos_service",
                        "POST /nacos/v1/ns/service?serviceName=$name",
                        "GET /nacos/v1/ns/service?serviceName=$name",
                        "$name"),
                Arguments.of(
                        "nacos_namespace_list",
                        "PUT " + INSTANCE + "?namespace=$name {'host':'h','ttlSeconds':0}",
                        "GET /nacos/v1/console/namespaces",
                        "$name"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("requestsAfterChange")
    @Tag("extended")
    void request_to_lagging_follower_sees_acknowledged_change(
            String label, String change, String request, String expected) throws Throwable {
        HttpResult response = sendWhileLagging(change, request);

        assertThat(response.status()).as(response.body()).isBetween(200, 204);
        assertThat(response.status() + " " + response.body()).as(label).contains(fillPlaceholders(expected));
    }

    static Stream<Arguments> readsOfChangedState() {
        String registerClient = NACOS_REGISTER.replace("port=80", "port=$id");
        return repeatCases(
                Arguments.of("revision_at_time", ETCD_PUT, "GET /cluster/v1/times?at=" + Long.MAX_VALUE, "/revision"),
                Arguments.of("nacos_client_list", registerClient, "GET /nacos/v2/ns/client/list", "/data"),
                Arguments.of(
                        "nacos_client",
                        registerClient,
                        "GET /nacos/v2/ns/client?clientId=192.0.2.1:$id%23true",
                        "/data/clientId"),
                Arguments.of("nacos_service_count", NACOS_REGISTER, "GET /nacos/v1/ns/health/server", "/msg"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("readsOfChangedState")
    void lagging_follower_does_not_return_the_state_before_a_change(
            String label, String change, String request, String field) throws Throwable {
        JsonNode before = send(leader, request).json().at(field);

        HttpResult response = sendWhileLagging(change, request);

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.json().at(field)).as(label).isNotEqualTo(before);
    }

    static Stream<Arguments> repeatedWrites() {
        return repeatCases(
                Arguments.of("registration", REGISTER, "DELETE " + INSTANCE, READ_INSTANCE, "192.0.2.1"),
                Arguments.of(
                        "instance_patch",
                        "PATCH " + INSTANCE + " {'zone':'first'}",
                        "PATCH " + INSTANCE + " {'zone':'second'}",
                        READ_INSTANCE,
                        "first"),
                Arguments.of(
                        "config_publication",
                        PUBLISH,
                        "PUT " + DOCUMENT + " value: second",
                        "GET " + DOCUMENT,
                        "first"),
                Arguments.of(
                        "release",
                        "POST /registry/v1/releases {'why':'test','instances':[{'service':'$name','id':'a','zone':'first'}]}",
                        "PATCH " + INSTANCE + " {'zone':'second'}",
                        READ_INSTANCE,
                        "first"),
                Arguments.of("consul_key", CONSUL_PUT, "PUT /v1/kv/$name second", "GET /v1/kv/$name?raw", "first"),
                Arguments.of(
                        "consul_create_if_absent",
                        "PUT /v1/kv/$name?cas=0 first",
                        "DELETE /v1/kv/$name",
                        "GET /v1/kv/$name?raw",
                        "first"),
                Arguments.of(
                        "consul_catalog_node",
                        "PUT /v1/catalog/register {'Node':'$name','Address':'192.0.2.1'}",
                        "PUT /v1/catalog/register {'Node':'$name','Address':'192.0.2.2'}",
                        "GET /v1/catalog/node/$name",
                        "192.0.2.1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("repeatedWrites")
    @Tag("extended")
    void write_that_looks_redundant_on_lagging_follower_takes_effect(
            String label, String write, String overwrite, String read, String expected) throws Throwable {
        sendAndAssertSuccess(leader, REGISTER);
        sendAndAssertSuccess(leader, write);

        assertThat(sendWhileLagging(overwrite, write).status()).isBetween(200, 204);

        assertThat(sendAndAssertSuccess(leader, read).body()).as(label).contains(expected);
    }

    @RepeatedTest(RUNS)
    void heartbeat_clears_timeout_that_follower_has_not_applied() throws Throwable {
        sendAndAssertSuccess(leader, NACOS_REGISTER);
        // The test records the timeout itself, because a real one would recur after the heartbeat.
        String prefix = "@sys/registry/instances/public/DEFAULT_GROUP/" + name;
        JsonNode stored = sendAndAssertSuccess(
                        leader,
                        "POST /v3/kv/range {'key':'%s','range_end':'%s'}"
                                .formatted(base64(prefix + "/"), base64(prefix + "0")))
                .json()
                .at("/kvs/0");
        JsonNode record = new ObjectMapper().readTree(stored.path("value").binaryValue());
        ((ObjectNode) record.path("silence")).put("isOver", true);
        sendAndAssertSuccess(follower, READ_SERVICE);

        CLUSTER.callWhileLagging(
                () -> {
                    sendAndAssertSuccess(
                            leader,
                            "POST /v3/kv/put {'key':%s,'value':'%s','ignore_lease':true}"
                                    .formatted(stored.path("key"), base64(record.toString())));
                    assertThat(isInstanceAvailable()).isFalse();
                },
                () -> sendAndAssertSuccess(follower, "PUT /nacos/v1/ns/instance/beat" + NACOS_INSTANCE));

        assertThat(isInstanceAvailable()).isTrue();
    }

    @RepeatedTest(RUNS)
    void passing_report_clears_check_failure_that_follower_has_not_applied() throws Throwable {
        sendAndAssertSuccess(leader, CONSUL_REGISTER);
        String report = "PUT /registry/v1/services/$name/instances/$name/checks/service:$name/status ";
        sendAndAssertSuccess(leader, report + "{'status':'passing'}");

        sendWhileLagging(report + "{'status':'critical'}", report + "{'status':'passing'}");

        assertThat(isInstanceAvailable()).isTrue();
    }

    @RepeatedTest(RUNS)
    void heartbeat_of_deregistered_instance_is_rejected() throws Throwable {
        for (int ttlSeconds : List.of(0, 3600)) {
            sendAndAssertSuccess(leader, "PUT " + INSTANCE + " {'host':'h','ttlSeconds':" + ttlSeconds + "}");

            assertThat(sendWhileLagging("DELETE " + INSTANCE, "POST " + INSTANCE + "/heartbeat")
                            .status())
                    .isEqualTo(404);
        }
    }

    @RepeatedTest(RUNS)
    @Tag("extended")
    void deregistration_removes_instance_that_follower_has_not_applied() throws Throwable {
        sendWhileLagging(REGISTER, "DELETE " + INSTANCE);
        sendWhileLagging(NACOS_REGISTER, "DELETE /nacos/v1/ns/instance" + NACOS_INSTANCE);
        sendWhileLagging(CONSUL_REGISTER, "PUT /v1/agent/service/deregister/$name");

        assertThat(send(leader, READ_SERVICE).json().findValues("host")).isEmpty();
    }

    @RepeatedTest(RUNS)
    void lease_lookup_lists_newly_attached_key() throws Throwable {
        sendAndAssertSuccess(leader, "POST /v3/lease/grant {'TTL':3600,'ID':" + id + "}");

        HttpResult response = sendWhileLagging(
                "POST /v3/kv/put {'key':'$key','lease':" + id + "}",
                "POST /v3/lease/timetolive {'keys':true,'ID':" + id + "}");

        assertThat(response.body()).contains(base64(name));
    }

    @RepeatedTest(RUNS)
    void serializable_range_waits_for_revision_that_follower_has_not_applied() throws Throwable {
        CompletableFuture<String> revision = new CompletableFuture<>();

        HttpResult response = CLUSTER.callWhileLagging(
                () -> revision.complete(sendAndAssertSuccess(leader, ETCD_PUT)
                        .json()
                        .at("/header/revision")
                        .asText()),
                () -> sendAndAssertSuccess(
                        follower,
                        "POST /v3/kv/range {'key':'$key','serializable':true,'revision':%s}"
                                .formatted(revision.join())));

        assertThat(response.body()).contains(base64(name));
    }

    @RepeatedTest(RUNS)
    @Tag("extended")
    void grpc_range_and_range_stream_see_acknowledged_put() throws Throwable {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(TestMember.utf8(name)).build();
        try (GrpcTestClient client = new GrpcTestClient(follower.port())) {
            RangeResponse unary = CLUSTER.callWhileLagging(
                    () -> sendAndAssertSuccess(leader, ETCD_PUT),
                    () -> client.call("etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance()));
            RangeStreamResponse streamed = CLUSTER.callWhileLagging(
                    () -> sendAndAssertSuccess(leader, ETCD_PUT),
                    () -> client.callServerStreaming(
                                    "etcdserverpb.KV/RangeStream", request, RangeStreamResponse.getDefaultInstance())
                            .next());

            assertThat(unary.getKvsList()).hasSize(1);
            assertThat(streamed.getRangeResponse().getKvs(0).getVersion()).isEqualTo(2);
        }
    }

    @RepeatedTest(RUNS)
    void election_leader_lookup_sees_acknowledged_campaign() throws Throwable {
        sendAndAssertSuccess(leader, "POST /v3/lease/grant {'TTL':3600,'ID':" + id + "}");

        HttpResult response = sendWhileLagging(
                "POST /v3/election/campaign {'name':'$key','value':'$key','lease':" + id + "}",
                "POST /v3/election/leader {'name':'$key'}");

        assertThat(response.json().at("/kv/value").asText()).isEqualTo(base64(name));
    }

    @RepeatedTest(RUNS)
    void config_stream_resumes_at_revision_that_follower_has_not_applied() throws Throwable {
        CompletableFuture<String> revision = new CompletableFuture<>();

        HttpTester.Event first = CLUSTER.callWhileLagging(
                () -> revision.complete(sendAndAssertSuccess(leader, ETCD_PUT)
                        .json()
                        .at("/header/revision")
                        .asText()),
                () -> {
                    try (HttpTester.EventStream events =
                            follower.http().openEventStream("/config/v1/events?after=" + revision.join())) {
                        return events.next();
                    }
                });

        assertThat(first.id()).isEqualTo(revision.join());
    }

    @RepeatedTest(RUNS)
    void nacos_service_whose_last_instance_has_left_can_be_deleted() throws Throwable {
        CLUSTER.callWhileLagging(
                () -> {
                    sendAndAssertSuccess(leader, REGISTER);
                    sendAndAssertSuccess(leader, "DELETE " + INSTANCE);
                },
                () -> sendAndAssertSuccess(follower, "DELETE /nacos/v3/admin/ns/service?serviceName=$name"));
    }

    @RepeatedTest(RUNS)
    void linearizable_member_list_sees_acknowledged_update() throws Throwable {
        String list = "POST /v3/cluster/member/list {'linearizable':true}";
        JsonNode member = sendAndAssertSuccess(leader, list).json().at("/members/0");
        String url = member.at("/peerURLs/0").asText();
        String alias = url.replace("127.0.0.1", "localhost");
        String update = "POST /v3/cluster/member/update {'ID':" + member.path("ID") + ",'peerURLs':['" + url;
        try {
            assertThat(sendWhileLagging(update + "','" + alias + "']}", list).body())
                    .contains(alias);
        } finally {
            sendAndAssertSuccess(leader, update + "']}");
        }
    }

    @RepeatedTest(RUNS)
    void subscription_starts_with_acknowledged_version() throws Throwable {
        sendAndAssertSuccess(leader, PUBLISH);

        JsonNode initial = CLUSTER.callWhileLagging(
                () -> sendAndAssertSuccess(leader, "PUT " + DOCUMENT + " value: second"),
                this::readFirstSubscriptionEvent);

        assertThat(initial.path("content").asText()).isEqualTo("value: second");
    }

    private JsonNode readFirstSubscriptionEvent() throws InterruptedException {
        String body = fillPlaceholders("{'documents':[{'name':'$name.yml'}]}");
        while (true) {
            try (HttpTester.EventStream events = follower.http().postForEvents("/registry/v1/subscribe", body)) {
                JsonNode event = events.next().json();
                // A member ends its subscriptions with 503 after a pause of a few seconds.
                if (event.path("status").asInt() != 503) {
                    return event;
                }
            }
        }
    }

    @RepeatedTest(RUNS)
    void zookeeper_session_that_follower_has_not_applied_can_be_resumed() throws Throwable {
        CompletableFuture<byte[]> session = new CompletableFuture<>();
        byte[] noSession = ByteBuffer.allocate(28).putLong(0).putInt(16).array();

        byte[] resumed = CLUSTER.callWhileLagging(
                () -> session.complete(connectZooKeeper(leader, noSession)),
                () -> connectZooKeeper(follower, session.join()));

        assertThat(resumed).isEqualTo(session.join()).isNotEqualTo(noSession);
    }

    /** Performs the ZooKeeper handshake. The argument and the result are an encoded session ID and password. */
    private static byte[] connectZooKeeper(Member member, byte[] session) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.zooKeeperPort())) {
            // The frame length, the protocol version, the last seen zxid and the timeout precede the session.
            byte[] request = ByteBuffer.allocate(48)
                    .putInt(44)
                    .putInt(0)
                    .putLong(0)
                    .putInt(60_000)
                    .put(session)
                    .array();
            socket.getOutputStream().write(request);
            socket.getInputStream().skipNBytes(3L * Integer.BYTES);
            return socket.getInputStream().readNBytes(session.length);
        }
    }

    @RepeatedTest(RUNS)
    void new_consul_session_can_be_renewed_and_can_acquire_lock() throws Throwable {
        for (String request : List.of("PUT /v1/session/renew/", "PUT /v1/kv/$name?acquire=")) {
            CompletableFuture<String> session = new CompletableFuture<>();

            HttpResult response = CLUSTER.callWhileLagging(
                    () -> session.complete(sendAndAssertSuccess(leader, "PUT /v1/session/create {'TTL':'1h'}")
                            .json()
                            .path("ID")
                            .asText()),
                    () -> sendAndAssertSuccess(follower, request + session.join()));

            assertThat(response.body()).containsAnyOf(session.join(), "true");
        }
    }

    @RepeatedTest(RUNS)
    void embedded_map_reads_see_acknowledged_put() throws Throwable {
        ValueCodec<String> codec = ValueCodec.of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
        KvMap<String> writer = LocalKv.of(leader.server()).map(name, codec);
        KvMap<String> reader = LocalKv.of(follower.server()).map(name, codec);

        var entry = CLUSTER.callWhileLagging(
                () -> writer.put("a", "1").toCompletableFuture().join(),
                () -> reader.get("a").toCompletableFuture().join());
        var entries = CLUSTER.callWhileLagging(
                () -> writer.put("b", "2").toCompletableFuture().join(),
                () -> reader.all().toCompletableFuture().join());

        assertThat(entry).isPresent();
        assertThat(entries).hasSize(2);
    }

    @RepeatedTest(RUNS)
    void zookeeper_read_after_sync_sees_all_missed_changes() throws Throwable {
        String path = "/" + name;
        List<ACL> acl = Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));
        ZooKeeper writer = new ZooKeeper("127.0.0.1:" + leader.zooKeeperPort(), 60_000, event -> {});
        ZooKeeper reader = new ZooKeeper("127.0.0.1:" + follower.zooKeeperPort(), 60_000, event -> {});
        try {
            writer.create(path, new byte[0], acl, CreateMode.PERSISTENT);
            reader.exists(path, false);

            List<String> children = CLUSTER.callWhileLagging(
                    () -> {
                        writer.create(path + "/recreated", new byte[] {1}, acl, CreateMode.PERSISTENT);
                        writer.create(path + "/deleted", new byte[0], acl, CreateMode.PERSISTENT);
                        writer.delete(path + "/recreated", 0);
                        writer.delete(path + "/deleted", 0);
                        writer.create(path + "/recreated", new byte[] {2}, acl, CreateMode.PERSISTENT);
                        writer.setData(path + "/recreated", new byte[] {3}, 0);
                    },
                    () -> {
                        CompletableFuture<Integer> synced = new CompletableFuture<>();
                        reader.sync(path, (code, syncedPath, context) -> synced.complete(code), null);
                        assertThat(synced.join()).isZero();
                        return reader.getChildren(path, false);
                    });

            assertThat(children).containsExactly("recreated");
            assertThat(reader.getData(path + "/recreated", false, null)).containsExactly(3);
            assertThat(reader.exists(path, false)).isEqualTo(writer.exists(path, false));
        } finally {
            reader.close();
            writer.close();
        }
    }

    @RepeatedTest(RUNS)
    @Tag("extended")
    void login_and_tokens_use_accounts_that_follower_has_not_applied() throws Throwable {
        AdapterSupport.enableAuthentication(leader.http());
        try {
            sendAsRoot("POST /v3/auth/user/add {'name':'$name','password':'old'}");
            HttpResult login = CLUSTER.callWhileLagging(
                    () -> sendAsRoot("POST /v3/auth/user/changepw {'name':'$name','password':'new'}"),
                    () -> send(follower, "POST /v3/auth/authenticate {'name':'$name','password':'old'}"));
            assertThat(login.body()).contains("authentication failed");

            assertNewUserCanSend(name + "-writer", ETCD_PUT);
            assertNewUserCanSend(name + "-reader", "POST /v3/kv/range {'key':'$key','serializable':true}");
        } finally {
            sendAsRoot("POST /v3/auth/disable {}");
            CLUSTER.awaitFollowerCaughtUp();
        }
    }

    static Stream<Arguments> privilegedRequests() {
        return repeatCases(
                Arguments.of("user_add", "POST /v3/auth/user/add {'name':'$name-other','password':'secret'}", "header"),
                Arguments.of("member_remove", "POST /v3/cluster/member/remove {'ID':1}", "member not found"),
                Arguments.of(
                        "leader_transfer", "POST /v3/maintenance/transfer-leadership {'targetID':1}", "not leader"));
    }

    /** The token is older than the grant, so it does not tell the follower that its accounts are outdated. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("privilegedRequests")
    @Tag("extended")
    void request_is_authorized_by_role_that_follower_has_not_applied(String label, String request, String expected)
            throws Throwable {
        sendAndAssertSuccess(leader, "POST /v3/auth/user/add {'name':'$name','password':'$name'}");
        AdapterSupport.enableAuthentication(leader.http());
        try {
            String token = AdapterSupport.fetchAuthToken(leader.http(), name);

            HttpResult response = CLUSTER.callWhileLagging(
                    () -> sendAsRoot("POST /v3/auth/user/grant {'user':'$name','role':'root'}"),
                    () -> send(follower, request, "Authorization", token));

            assertThat(response.status()).as(response.body()).isNotIn(401, 403);
            assertThat(response.body()).as(label).contains(fillPlaceholders(expected));
        } finally {
            sendAsRoot("POST /v3/auth/disable {}");
            CLUSTER.awaitFollowerCaughtUp();
        }
    }

    private void assertNewUserCanSend(String user, String request) throws Throwable {
        CompletableFuture<String> token = new CompletableFuture<>();
        CLUSTER.callWhileLagging(
                () -> {
                    sendAsRoot("POST /v3/auth/user/add {'name':'%s','password':'%s'}".formatted(user, user));
                    sendAsRoot("POST /v3/auth/user/grant {'user':'%s','role':'root'}".formatted(user));
                    token.complete(AdapterSupport.fetchAuthToken(leader.http(), user));
                },
                () -> sendAndAssertSuccess(follower, request, "Authorization", token.join()));
    }

    private boolean isInstanceAvailable() {
        return sendAndAssertSuccess(leader, READ_SERVICE)
                .json()
                .at("/instances/0/available")
                .asBoolean();
    }

    private HttpResult sendWhileLagging(String change, String request) throws Throwable {
        // The follower's registry cache must have the state before the change, or its fast paths are not taken.
        send(follower, READ_SERVICE);
        return CLUSTER.callWhileLagging(() -> sendAndAssertSuccess(leader, change), () -> send(follower, request));
    }

    private void sendAsRoot(String request) {
        sendAndAssertSuccess(leader, request, "Authorization", AdapterSupport.fetchAuthToken(leader.http(), "root"));
    }

    private HttpResult sendAndAssertSuccess(Member member, String request, String... headers) {
        HttpResult response = send(member, request, headers);
        assertThat(response.status()).as("%s: %s", request, response.body()).isBetween(200, 204);
        return response;
    }

    private HttpResult send(Member member, String request, String... headers) {
        String[] parts = fillPlaceholders(request).split(" ", 3);
        return member.http().send(parts[0], parts[1], parts.length == 3 ? parts[2] : "", headers);
    }

    private String fillPlaceholders(String template) {
        return template.replace("$name", name)
                .replace("$id", Integer.toString(id))
                .replace("$key", base64(name))
                .replace('\'', '"');
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static Stream<Arguments> repeatCases(Arguments... cases) {
        return Stream.of(cases).flatMap(arguments -> Collections.nCopies(RUNS, arguments).stream());
    }
}
