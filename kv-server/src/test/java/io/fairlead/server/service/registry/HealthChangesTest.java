package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that limits refuse no change of health, and still refuse everything else. */
class HealthChangesTest {
    private static final String INSTANCES = "/registry/v1/services/orders/instances/";
    private static final String NOTE = "?note=" + "x".repeat(3000);
    private static final String CATALOG =
            "{'Node':'n','Address':'192.0.2.9','Service':{'Service':'db'},'Check':{'CheckID':'c','Name':'c','ServiceID':'db','Status':'%s'}}";
    private static final String NACOS = "?serviceName=orders&ip=192.0.2.1&port=80";

    private final TestMember member;
    private final HttpTester http;

    HealthChangesTest() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        put(
                "/v1/agent/service/register",
                "{'Name':'orders','ID':'a','Checks':[{'CheckID':'one','TTL':'1h','Status':'passing'},{'CheckID':'two','TTL':'1s'}]}");
    }

    @AfterEach
    void stopMember() throws IOException {
        member.close();
    }

    @Test
    void prefix_quota_refuses_growth_but_no_change_of_health() {
        put("/v1/agent/check/register", "{'Name':'disk','TTL':'1h','Status':'passing'}");
        put(INSTANCES + "b", "{'host':'h','ttlSeconds':600}");
        registerWithEureka("UP", 1);
        http.send("POST", "/nacos/v1/ns/instance" + NACOS + "&ephemeral=false");
        limitAllKeys("bytes=1 keys=1 item=1");

        put("/v1/agent/check/fail/one" + NOTE, "");
        put("/v1/agent/check/pass/two" + NOTE, "");
        AdapterSupport.eventually(
                () -> assertThat(instance("a").at("/checks/1/output").asText()).contains("expired", "xxx"));
        put("/v1/agent/check/fail/disk" + NOTE, "");
        AdapterSupport.eventually(
                () -> assertThat(instance("a").path("nodeDown").asBoolean()).isTrue());
        put("/v1/agent/service/maintenance/a?enable=true&reason=upgrade", "");
        put("/v1/agent/maintenance?enable=true", "");
        put(INSTANCES + "b", "{'host':'h','ttlSeconds':600,'status':'OUT_OF_SERVICE'}");
        put("/eureka/apps/orders/b/status?value=DOWN&lastDirtyTimestamp=5", "");
        registerWithEureka("DOWN", 2);
        put("/eureka/apps/orders/e/status?value=OUT_OF_SERVICE", "");
        put("/nacos/v1/ns/instance" + NACOS + "&ephemeral=false&enabled=false", "");

        String larger = "{\"host\":\"" + "h".repeat(200) + "\",\"ttlSeconds\":600,\"status\":\"STARTING\"}";
        assertThat(http.send("PUT", INSTANCES + "b", larger).body()).contains("limit exceeded");
    }

    @Test
    void rate_limit_refuses_no_heartbeat_and_no_report() {
        registerWithEureka("UP", 1);
        http.send("POST", "/nacos/v1/ns/instance" + NACOS);
        put("/v1/catalog/register", CATALOG.formatted("passing"));
        put("/v1/agent/check/register", "{'Name':'disk','TTL':'1h','Status':'passing'}");
        limitAllKeys("requests=0");

        put("/v1/agent/check/pass/one", "");
        put("/v1/agent/check/fail/one", "");
        put("/v1/agent/check/pass/two", "");
        put("/eureka/apps/orders/e", "");
        registerWithEureka("DOWN", 2);
        put("/nacos/v1/ns/instance/beat" + NACOS, "");
        put("/nacos/v1/ns/health/instance" + NACOS + "&healthy=false", "");
        put("/v1/agent/service/maintenance/a?enable=true", "");
        put("/v1/agent/maintenance?enable=true", "");
        put("/v1/catalog/register", CATALOG.formatted("critical"));
        put(
                "/v1/txn",
                "[{'Check':{'Verb':'set','Check':{'Node':'n','CheckID':'c','Name':'c','ServiceID':'db','Status':'warning'}}}]");
        put("/eureka/apps/orders/e/status?value=OUT_OF_SERVICE", "");
        put("/nacos/v1/ns/instance" + NACOS + "&enabled=false", "");
        put(INSTANCES + "a/status?value=DOWN", "");
        send("POST", INSTANCES + "a/drain", "");
        assertThat(http.send("PUT", "/v1/agent/service/register", "{\"Name\":\"new\"}")
                        .status())
                .isEqualTo(429);

        assertThat(http.send("GET", INSTANCES + "a").status()).isEqualTo(429);
    }

    @Test
    void nearly_full_heap_records_a_status_with_a_short_output() {
        IndexAllowance allowance = member.replica().indexes();
        allowance
                .add("ballast", "ballast/", allowance.indexes().get(0).estimator())
                .tryHold(allowance.ceilingBytes() - (1 << 20));

        put("/v1/agent/check/fail/one" + NOTE, "");

        assertThat(instance("a").at("/checks/0").toString())
                .containsIgnoringCase("critical")
                .doesNotContain("x".repeat(100));
    }

    private JsonNode instance(String id) {
        return http.send("GET", INSTANCES + id).json();
    }

    private void registerWithEureka(String status, int timestamp) {
        send(
                "POST",
                "/eureka/apps/orders",
                "{'instance':{'instanceId':'e','app':'ORDERS','hostName':'h','ipAddr':'192.0.2.1',"
                        + "'dataCenterInfo':{'name':'MyOwn'},'status':'" + status + "','lastDirtyTimestamp':"
                        + timestamp + "}}");
    }

    private void put(String path, String json) {
        send("PUT", path, json);
    }

    private void send(String method, String path, String json) {
        var response = http.send(method, path, json.replace('\'', '"'), "Content-Type", "application/json");
        assertThat(response.status()).as("%.80s: %s", path, response.body()).isBetween(200, 204);
    }

    private void limitAllKeys(String limit) {
        StoreOps.transact(
                        member.replica(),
                        Caller.SERVER,
                        TxnRequest.newBuilder()
                                .addSuccess(
                                        StoreOps.put("@sys/limits/prefix/@sys/", ByteString.copyFromUtf8(limit), 0)))
                .toCompletableFuture()
                .join();
    }
}
