package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.common.Json;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every way to deregister for a team that has exceeded all its limits, in a store with a NOSPACE alarm. */
class DeregistrationLimitsTest {
    private static final String KEYS = "@sys/registry/instances/public/DEFAULT_GROUP/";
    private static final String NATIVE = "/registry/v1/services/%s/instances/a";
    private static final String NACOS = "?serviceName=%s&ip=127.0.0.1&port=80";

    private static final Call REGISTER = new Call("PUT", NATIVE, "{'host':'127.0.0.1','ttlSeconds':600}");
    private static final Call AGENT =
            new Call("PUT", "/v1/agent/service/register", "{'Name':'%s','Checks':[{'TTL':'1h'},{'TTL':'2h'}]}");
    private static final Call CATALOG =
            new Call("PUT", "/v1/catalog/register", "{'Node':'%s','Address':'127.0.0.1','Service':{'Service':'%s'}}");
    private static final Call PERSISTENT = new Call("POST", "/nacos/v1/ns/instance" + NACOS + "&ephemeral=false", "");
    private static final String TXN_DELETE = "{'Service':{'Verb':'delete','Node':'%s','Service':{'ID':'%s'}}}";

    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;
    private static ZooKeeper zooKeeper;
    private static TestMember.Stream<Payload, Payload> nacos;
    private static String token;

    /** A request of the team. {@code %s} stands for the name of a service. */
    record Call(String method, String path, String body) {
        HttpResult send(String service) {
            return http.send(
                    method,
                    path.replace("%s", service),
                    body.replace("%s", service).replace('\'', '"'),
                    "Authorization",
                    path.startsWith("/v3/") ? token : AuthFixture.basicAuthHeader("team")[1],
                    "Content-Type",
                    "application/json");
        }

        void succeed(String service) {
            HttpResult response = send(service);
            assertThat(response.status()).as(path + ": " + response.body()).isBetween(200, 204);
        }
    }

    record Way(String service, Call registration, Call deregistration) {}

    static List<Way> ways() {
        return List.of(
                new Way("native", REGISTER, new Call("DELETE", NATIVE, "")),
                new Way("marked", REGISTER, new Call("DELETE", NATIVE, "")),
                new Way("eureka", REGISTER, new Call("DELETE", "/eureka/apps/%s/a", "")),
                new Way(
                        "eureka-peer",
                        REGISTER,
                        new Call(
                                "POST",
                                "/eureka/peerreplication/batch",
                                "{'replicationList':[{'appName':'%s','id':'a','action':'Cancel'}]}")),
                new Way("agent", AGENT, new Call("PUT", "/v1/agent/service/deregister/%s", "")),
                new Way(
                        "catalog",
                        CATALOG,
                        new Call("PUT", "/v1/catalog/deregister", "{'Node':'%s','ServiceID':'%s'}")),
                new Way("node", CATALOG, new Call("PUT", "/v1/catalog/deregister", "{'Node':'%s'}")),
                new Way("txn", CATALOG, new Call("PUT", "/v1/txn", "[" + TXN_DELETE + "]")),
                overNacosHttp("nacos1", "/v1/ns"),
                overNacosHttp("nacos2", "/v2/ns"),
                overNacosHttp("nacos3", "/v3/client/ns"),
                overNacosHttp("nacos3-admin", "/v3/admin/ns"),
                new Way("etcd", REGISTER, new Call("POST", "/v3/kv/deleterange", keyOf("etcd"))),
                new Way(
                        "etcd-txn",
                        REGISTER,
                        new Call(
                                "POST",
                                "/v3/kv/txn",
                                "{'success':[{'request_delete_range':" + keyOf("etcd-txn") + "}]}")));
    }

    private static Way overNacosHttp(String service, String api) {
        String path = "/nacos" + api + "/instance" + NACOS;
        return new Way(service, new Call("POST", path, ""), new Call("DELETE", path, ""));
    }

    @BeforeAll
    static void registerAndExceedAllLimits() throws Exception {
        int zooKeeperPort = FreePort.next();
        member = new TestMember("--zookeeper-port=" + zooKeeperPort, "--consul-key-prefix=/kv/");
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http)
                .addUser("team", "write service *", "write node *", "write consul-key *", "write znode /");
        token = teams.createToken("team", "team");
        teams.sendAsRoot(
                "PUT", NATIVE.formatted("foreign") + "?namespace=other", "{\"host\":\"h\",\"ttlSeconds\":600}");
        ways().forEach(way -> way.registration.succeed(way.service));
        new Call("PUT", NATIVE + "/status?value=OUT_OF_SERVICE&keep", "").succeed("marked");
        new Call("PATCH", NATIVE, "{'weight':2}").succeed("marked");
        List.of("lease", "stays", "conditional").forEach(REGISTER::succeed);
        CATALOG.succeed("mixed");
        PERSISTENT.succeed("persistent");

        nacos = member.openStream(
                "BiRequestStream/requestBiStream", Payload.getDefaultInstance(), Payload.getDefaultInstance());
        nacos.send(payload("ConnectionSetupRequest", "{'abilityTable':{}}"));
        nacos.next();
        zooKeeper = new ZooKeeper("127.0.0.1:" + zooKeeperPort, 30_000, event -> {});
        zooKeeper.addAuthInfo("digest", ("any:" + token).getBytes(UTF_8));
        AdapterSupport.eventually(
                () -> assertThat(zooKeeper.exists("/services", false)).isNotNull());
        for (String path : List.of("/other", "/services/static", "/services/static/a")) {
            zooKeeper.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        for (String path : List.of("/provider", "/until-close")) {
            zooKeeper.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        assertThat(sendInstance("InstanceRequest", "registerInstance", "grpc")).isZero();
        assertThat(sendBatch(1, 2, 3)).isZero();

        teams.sendAsRoot("PUT", "/config/v1/quotas/public", "{\"instances\":1,\"bytes\":1}");
        putLimit("prefix/@sys/registry/", "keys=1 bytes=1 item=1");
        putLimit("user/team", "requests=0 watches=0 leases=0");
        teams.sendAsRoot(
                "POST",
                "/v3/maintenance/alarm",
                "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":\"%s\"}"
                        .formatted(Long.toUnsignedString(member.replica().memberId())));
        assertThat(member.replica().alarms()).isNotEmpty();
    }

    @AfterAll
    static void stopMember() throws Exception {
        zooKeeper.close();
        nacos.close();
        member.close();
    }

    @ParameterizedTest
    @MethodSource("ways")
    void deregistration_is_accepted_and_its_repetition_is_limited(Way way) {
        assertThat(instancesOf(way.service)).hasSize(1);

        way.deregistration.succeed(way.service);

        assertThat(instancesOf(way.service)).isEmpty();
        HttpResult again = way.deregistration.send(way.service);
        assertThat(again.status() + again.body()).contains("429");
    }

    @Test
    void lease_of_an_own_instance_can_be_revoked() {
        assertThat(revokeLeaseOf("@sys/registry/instances/other/").status()).isEqualTo(429);
        assertThat(revokeLeaseOf(KEYS + "lease/").status()).isEqualTo(200);

        assertThat(instancesOf("lease")).isEmpty();
    }

    @Test
    void nacos_connection_can_deregister_but_not_replace_instances() {
        assertThat(sendInstance("InstanceRequest", "deregisterInstance", "grpc"))
                .isZero();
        assertThat(sendInstance("PersistentInstanceRequest", "deregisterInstance", "persistent"))
                .isZero();
        assertThat(sendBatch(1, 4)).isEqualTo(429);
        assertThat(sendBatch(1, 3)).isZero();

        assertThat(instancesOf("grpc")).isEmpty();
        assertThat(instancesOf("persistent")).isEmpty();
        assertThat(instancesOf("batch")).hasSize(2);
        assertThat(sendInstance("InstanceRequest", "deregisterInstance", "batch"))
                .isZero();
        assertThat(instancesOf("batch")).isEmpty();
    }

    @Test
    void zookeeper_client_can_delete_only_its_registrations() throws Exception {
        zooKeeper.delete("/provider", -1);
        zooKeeper.delete("/services/static/a", -1);
        assertThatThrownBy(() -> zooKeeper.delete("/other", -1)).isInstanceOf(KeeperException.class);

        zooKeeper.close();

        AdapterSupport.eventually(() -> assertThat(read("@sys/zookeeper/tree"))
                .map(entry ->
                        new String(Base64.getDecoder().decode(entry.path("key").asText()), UTF_8))
                .anyMatch(key -> key.endsWith("other"))
                .noneMatch(key -> key.matches("(?s).*(provider|until-close|static.a)")));
    }

    @Test
    void deregistration_carries_no_other_work_past_the_limit() {
        String delete = "{'request_delete_range':" + keyOf("stays") + "}";
        List<Call> calls = List.of(
                new Call("GET", NATIVE.formatted("stays"), ""),
                new Call("PUT", "/v1/txn", "[" + TXN_DELETE + ",{'KV':{'Verb':'delete','Key':'a'}}]"),
                new Call("PUT", "/v1/txn", "[" + TXN_DELETE + ",{'KV':{'Verb':'get-tree','Key':''}}]"),
                new Call(
                        "POST", "/v3/kv/txn", "{'success':[" + delete + ",{'request_range':" + keyOf("stays") + "}]}"));

        assertThat(calls)
                .allSatisfy(call -> assertThat(call.send("mixed").status()).isEqualTo(429));
        assertThat(instancesOf("mixed")).hasSize(1);
        assertThat(instancesOf("stays")).hasSize(1);
    }

    @Test
    void deregistration_whose_condition_fails_cannot_be_repeated_without_limit() {
        String key = base64(KEYS + "conditional/a");
        Call call = new Call(
                "POST",
                "/v3/kv/txn",
                "{'compare':[{'key':'" + key + "','target':'VERSION','version':'99'}],"
                        + "'success':[{'request_delete_range':{'key':'" + key + "'}}]}");

        call.succeed("");

        assertThat(IntStream.range(0, 1000).anyMatch(any -> call.send("").status() == 429))
                .isTrue();
    }

    private static HttpResult revokeLeaseOf(String prefix) {
        String lease = read(prefix).get(0).path("lease").asText();
        return new Call("POST", "/v3/lease/revoke", "{'ID':'" + lease + "'}").send("");
    }

    private static List<JsonNode> instancesOf(String service) {
        return read(KEYS + service + "/");
    }

    private static List<JsonNode> read(String prefix) {
        String range = "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64(prefix), base64(prefix + "~"));
        return teams.sendAsRoot("POST", "/v3/kv/range", range)
                .json()
                .path("kvs")
                .valueStream()
                .toList();
    }

    private static void putLimit(String subject, String limit) {
        teams.sendAsRoot(
                "POST",
                "/v3/kv/put",
                "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("@sys/limits/" + subject), base64(limit)));
    }

    private static String keyOf(String service) {
        return "{'key':'" + base64(KEYS + service + "/a") + "'}";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static int sendInstance(String type, String action, String service) {
        return errorCodeOf(
                type,
                "{'type':'%s','serviceName':'%s','instance':{'ip':'127.0.0.1','port':80}}".formatted(action, service));
    }

    private static int sendBatch(int... ports) {
        return errorCodeOf(
                "BatchInstanceRequest",
                IntStream.of(ports)
                        .mapToObj(port -> "{'ip':'127.0.0.1','port':" + port + "}")
                        .collect(Collectors.joining(",", "{'serviceName':'batch','instances':[", "]}")));
    }

    private static int errorCodeOf(String type, String json) {
        Payload response = member.callUnary("Request/request", payload(type, json), Payload.getDefaultInstance());
        try {
            return Json.MAPPER
                    .readTree(response.getBody().getValue().toByteArray())
                    .path("errorCode")
                    .asInt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Payload payload(String type, String json) {
        Payload.Builder payload = Payload.newBuilder();
        payload.getMetadataBuilder().setType(type).putHeaders("accessToken", token);
        payload.getBodyBuilder().setValue(ByteString.copyFromUtf8(json.replace('\'', '"')));
        return payload.build();
    }
}
