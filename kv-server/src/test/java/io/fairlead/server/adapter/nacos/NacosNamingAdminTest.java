package io.fairlead.server.adapter.nacos;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.naming.NamingMaintainService;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the Nacos naming admin API. Persistent instances use loopback addresses, because the server probes them. */
@ExtendWith(NacosClientSettings.class)
class NacosNamingAdminTest {
    private static final String V3 = "v3/admin/ns/";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static HttpResult sendNacosRequest(String method, String path) {
        return http.send(method, "/nacos/" + path);
    }

    private static HttpResult sendExpectingOk(String method, String path) {
        HttpResult response = sendNacosRequest(method, path);
        assertThat(response.status()).as(path + ": " + response.body()).isEqualTo(200);
        return response;
    }

    private static JsonNode fetchDataField(String path) {
        return sendExpectingOk("GET", path).json().get("data");
    }

    private static String sendAndGetError(String method, String path) {
        HttpResult response = sendNacosRequest(method, path);
        return response.status() + " " + response.json().get("code");
    }

    private static String urlEncodeJson(String text) {
        return URLEncoder.encode(text.replace('\'', '"'), UTF_8);
    }

    private static String clusterUpdatePath(String service, String checker) {
        return V3 + "cluster?clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true&serviceName=" + service
                + "&healthChecker=" + urlEncodeJson(checker);
    }

    private static String fetchHealthCheckOutput(String service) {
        return http.send("GET", "/registry/v1/services/" + service)
                .json()
                .at("/instances/0/checks/0/output")
                .asText();
    }

    @Test
    void service_is_created_once_and_listed_without_instances() {
        String service = "service?namespaceId=life&groupName=G&serviceName=Pay";
        assertThat(sendAndGetError("PUT", V3 + service)).isEqualTo("400 21008");
        sendExpectingOk("POST", V3 + service + "&protectThreshold=0.5&metadata=a=1");
        assertThat(sendAndGetError("POST", "v2/ns/" + service)).isEqualTo("400 21007");
        assertThat(sendAndGetError("PUT", V3 + service + "&selector=" + urlEncodeJson("{'type':'label'}")))
                .isEqualTo("400 21006");
        assertThat(fetchDataField("v2/ns/" + service).toString())
                .contains("\"serviceName\":\"Pay\"", "clusterMap", "0.5");

        String list = V3 + "service/list?namespaceId=life&serviceNameParam=";
        assertThat(fetchDataField(list + "P.y").findValuesAsText("name")).containsExactly("Pay");
        assertThat(fetchDataField(list + "&ignoreEmptyService=true")
                        .get("totalCount")
                        .asInt())
                .isZero();
        assertThat(sendAndGetError("GET", list + "(")).isEqualTo("400 20002");

        String instance = V3 + "instance?namespaceId=life&groupName=G&serviceName=Pay&ip=127.0.0.1&port=80";
        assertThat(sendAndGetError("POST", instance + "&weight=10001")).isEqualTo("400 21001");
        sendExpectingOk(
                "POST", instance + "&metadata=preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000");
        assertThat(sendExpectingOk("GET", "v1/ns/catalog/services?namespaceId=life&withInstances=true")
                        .json()
                        .at("/0/clusterMap/DEFAULT/hosts/0/valid")
                        .asBoolean())
                .isTrue();
        assertThat(sendAndGetError("DELETE", V3 + service)).isEqualTo("400 21009");
        sendExpectingOk("DELETE", instance);
        sendExpectingOk("DELETE", V3 + service);
        assertThat(sendAndGetError("GET", V3 + service)).isEqualTo("400 21008");
        assertThat(sendAndGetError("DELETE", V3 + "service?serviceName=never")).isEqualTo("400 21008");
    }

    @Test
    void metadata_updates_are_merged_with_the_registered_metadata() {
        String instance = "instance?serviceName=labels&ip=127.0.0.1&port=";
        String batch = "instance/metadata/batch?serviceName=labels&metadata=";
        sendExpectingOk("POST", "v1/ns/" + instance + "1&metadata=own=1");
        sendExpectingOk("POST", "v1/ns/" + instance + "2");
        sendExpectingOk("PUT", "v1/ns/" + instance + "1&metadata=put=1");
        assertThat(sendExpectingOk("PUT", "v1/ns/" + batch + "all=1").json().get("updated"))
                .hasSize(2);
        assertThat(fetchDataField(V3 + instance + 1).get("metadata"))
                .hasToString("{\"all\":\"1\",\"own\":\"1\",\"put\":\"1\"}");

        String first = "&instances=" + urlEncodeJson("[{'ip':'127.0.0.1','port':1},{'ip':'127.0.0.1','port':9}]");
        assertThat(sendExpectingOk("DELETE", V3 + batch + "all=,own=" + first)
                        .json()
                        .at("/data/updated"))
                .hasToString("[\"127.0.0.1:1:unknown:DEFAULT:ephemeral\"]");
        assertThat(sendAndGetError("PUT", V3 + batch + "bad=1&instances=x")).isEqualTo("400 20002");
        assertThat(fetchDataField(V3 + instance + 1).get("metadata")).hasToString("{\"own\":\"1\",\"put\":\"1\"}");
        assertThat(fetchDataField(V3 + instance + 2).get("metadata")).hasToString("{\"all\":\"1\"}");
    }

    @Test
    void persistent_instance_is_probed_until_its_cluster_has_no_checker() throws IOException {
        String address = "?serviceName=db&ephemeral=false&ip=127.0.0.1&port=" + FreePort.next();
        sendExpectingOk("POST", "v1/ns/instance" + address);
        eventually(() -> assertThat(
                        fetchDataField(V3 + "instance" + address).get("healthy").asBoolean())
                .isFalse());
        for (boolean isHealthy : List.of(true, false, true)) {
            sendExpectingOk("PUT", "v1/ns/health/instance" + address + "&healthy=" + isHealthy);
            assertThat(fetchDataField(V3 + "instance" + address).get("healthy").asBoolean())
                    .isEqualTo(isHealthy);
        }
        sendExpectingOk("PUT", clusterUpdatePath("db", "{'type':'TCP'}"));
        assertThat(sendNacosRequest("PUT", "v1/ns/health/instance" + address + "&healthy=true")
                        .body())
                .startsWith("health check is still working");
        assertThat(sendNacosRequest("PUT", clusterUpdatePath("db", "{'type':'MYSQL'}"))
                        .body())
                .contains("'MYSQL' is not supported");

        sendExpectingOk("PUT", clusterUpdatePath("db", "{'type':'NONE'}"));
        sendExpectingOk("PUT", V3 + "service?serviceName=db&metadata=a=1");
        sendExpectingOk("POST", "v1/ns/instance" + address);
        for (boolean isHealthy : List.of(true, false)) {
            sendExpectingOk("PUT", V3 + "health/instance" + address + "&healthy=" + isHealthy);
            assertThat(fetchDataField(V3 + "instance" + address).get("healthy").asBoolean())
                    .isEqualTo(isHealthy);
        }
    }

    @Test
    void probe_sends_the_headers_and_decides_the_health() throws IOException {
        HttpServer target = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        target.createContext("/up", exchange -> {
            exchange.sendResponseHeaders(
                    "secret".equals(exchange.getRequestHeaders().getFirst("Key")) ? 200 : 403, -1);
            exchange.close();
        });
        target.start();
        try {
            String instance = V3 + "instance?serviceName=web&ephemeral=false&healthy=false&ip=127.0.0.1&port="
                    + target.getAddress().getPort();
            sendExpectingOk("POST", instance);
            eventually(() -> assertThat(fetchDataField(instance).get("healthy").asBoolean())
                    .isTrue());

            sendExpectingOk("PUT", clusterUpdatePath("web", "{'type':'HTTP','path':'/up'}"));
            eventually(() -> assertThat(fetchHealthCheckOutput("web")).contains("403"));
            sendExpectingOk(
                    "PUT", clusterUpdatePath("web", "{'type':'HTTP','path':'/up?x','headers':'Key: secret|Other:1'}"));
            eventually(() -> assertThat(fetchHealthCheckOutput("web")).contains("200"));

            long revision = fetchInstanceRevision("web");
            sendExpectingOk("POST", instance.replace("&healthy=false", ""));
            assertThat(fetchInstanceRevision("web")).isEqualTo(revision);
            assertThat(http.send("GET", "/registry/v1/services/web").body()).doesNotContain("secret");
        } finally {
            target.stop(0);
        }
    }

    private static long fetchInstanceRevision(String service) {
        return http.send("GET", "/registry/v1/services/" + service)
                .json()
                .at("/instances/0/revision")
                .asLong();
    }

    @Test
    void nacos_v1_and_v2_admin_routes_return_the_expected_fields() {
        String instance = "?serviceName=script&ip=127.0.0.1&port=1";
        sendExpectingOk("POST", "v2/ns/instance" + instance);
        sendExpectingOk("POST", "v1/cs/configs?tenant=script&group=G&dataId=listed&content=1");

        assertThat(sendExpectingOk("PUT", "v2/ns/instance/beat" + instance).body())
                .contains("\"code\":10200");
        Map.of(
                        "v1/ns/catalog/service?serviceName=script", "\"healthChecker\":{\"type\":\"TCP\"}",
                        "v1/ns/operator/switches", "\"healthCheckEnabled\":true",
                        "v1/cs/history/configs?tenant=script", "\"dataId\":\"listed\"",
                        "v2/cs/history/configs?namespaceId=script", "\"dataId\":\"listed\"",
                        "v2/console/namespace/list", "\"namespace\":\"script\"",
                        "v2/console/namespace?namespaceId=script", "\"configCount\":1",
                        "v2/core/cluster/node/self", "\"state\":\"UP\"")
                .forEach((path, part) ->
                        assertThat(sendExpectingOk("GET", path).body()).as(path).contains(part));
    }

    @Test
    void namespace_needs_an_id_or_a_name() {
        assertThat(sendNacosRequest("POST", "v1/console/namespaces").status()).isEqualTo(400);
        assertThat(sendExpectingOk("POST", "v1/console/namespaces?namespaceName=Generated")
                        .body())
                .isEqualTo("true");
    }

    @Test
    void changing_a_nacos_switch_is_rejected_as_unsupported() {
        assertThat(fetchDataField(V3 + "ops/switches").get("healthCheckEnabled").asBoolean())
                .isTrue();
        assertThat(sendAndGetError("PUT", V3 + "ops/switches?entry=healthCheckEnabled&value=false"))
                .isEqualTo("501 40001");
        assertThat(sendAndGetError("PUT", V3 + "ops/log?logName=other&logLevel=INFO"))
                .isEqualTo("400 20002");
        assertThat(sendExpectingOk("GET", "v1/ns/operator/metrics?onlyStatus=false")
                        .body())
                .contains("UP", "clientCount");
    }

    private static Instance newInstance(String protocol) {
        Instance instance = new Instance();
        instance.setIp("127.0.0.1");
        instance.setPort(20880);
        instance.setInstanceId("id-" + protocol);
        instance.setMetadata(new HashMap<>(Map.of("protocol", protocol)));
        return instance;
    }

    private static List<String> fetchInstanceIds(String service) {
        return sendExpectingOk("GET", "v1/ns/instance/list?serviceName=" + service)
                .json()
                .findValuesAsText("instanceId");
    }

    @Test
    void instances_and_clients_can_share_an_address() throws Exception {
        NamingService older = NacosFactory.createNamingService("127.0.0.1:" + member.port());
        NamingService newer = NacosFactory.createNamingService("127.0.0.1:" + member.port());
        try {
            older.batchRegisterInstance("batch", "DEFAULT_GROUP", List.of(newInstance("dubbo"), newInstance("tri")));
            assertThat(fetchInstanceIds("batch")).containsExactly("id-dubbo", "id-tri");
            sendExpectingOk("PUT", "v1/ns/instance?serviceName=batch&ip=127.0.0.1&port=20880&enabled=false");
            assertThat(fetchInstanceIds("batch")).isEmpty();

            older.registerInstance("shared", newInstance("older"));
            newer.registerInstance("shared", newInstance("newer"));
            newer.deregisterInstance("shared", newInstance("newer"));
            assertThat(fetchInstanceIds("shared")).containsExactly("id-older");
            newer.registerInstance("shared", newInstance("newer"));
            older.deregisterInstance("shared", newInstance("older"));
            assertThat(fetchInstanceIds("shared")).containsExactly("id-newer");

            newer.getAllInstances("batch");
            String id = fetchDataField(V3 + "client/service/publisher/list?serviceName=shared")
                    .at("/0/clientId")
                    .asText();
            assertThat(fetchDataField("v2/ns/client/list").toString()).contains(id);
            assertThat(fetchDataField(V3 + "client?clientId=" + id)
                            .get("version")
                            .asText())
                    .startsWith("Nacos-Java-Client");
            assertThat(fetchDataField(V3 + "client/subscribe/list?clientId=" + id)
                            .findValuesAsText("serviceName"))
                    .containsExactly("batch");
            assertThat(fetchDataField(V3 + "service/subscribers?serviceName=batch")
                            .get("totalCount")
                            .asInt())
                    .isEqualTo(1);

            newer.deregisterInstance("shared", newInstance("newer"));
            assertThat(fetchInstanceIds("shared")).isEmpty();
        } finally {
            older.shutDown();
            newer.shutDown();
        }
    }

    @Test
    @SuppressWarnings("deprecation") // Applications still use NamingMaintainService.
    void maintain_service_of_the_java_client_works() throws Exception {
        NamingMaintainService admin = NacosFactory.createMaintainService("127.0.0.1:" + member.port());
        try {
            admin.createService("kept", "G", 0.25f);
            assertThatThrownBy(() -> admin.createService("kept", "G")).hasMessageContaining("already exists");
            admin.updateService("kept", "G", 0.5f, Map.of("a", "1"));
            assertThat(admin.queryService("kept", "G").getMetadata()).containsEntry("a", "1");

            String instance = V3 + "instance?groupName=G&serviceName=kept&ip=127.0.0.1&port=20880";
            sendExpectingOk("POST", instance + "&metadata=own=1");
            admin.updateInstance("kept", "G", newInstance("tri"));
            assertThat(fetchDataField(instance).get("metadata")).hasToString("{\"own\":\"1\",\"protocol\":\"tri\"}");
            sendExpectingOk("DELETE", instance);
            assertThat(admin.deleteService("kept", "G")).isTrue();
        } finally {
            admin.shutDown();
        }
    }
}
