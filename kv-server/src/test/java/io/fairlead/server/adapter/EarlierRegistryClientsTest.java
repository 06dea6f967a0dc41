package io.fairlead.server.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that registry requests which earlier releases accepted still work. All health checks probe the test's own
 * member.
 */
class EarlierRegistryClientsTest {
    private static final String SERVICES = "/registry/v1/services/";
    private static final String REGISTER = "/v1/agent/service/register";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws Exception {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws Exception {
        member.close();
    }

    private static HttpResult sendExpectingOk(String method, String path, String body) {
        HttpResult response = http.send(method, path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private static HttpResult putJsonExpectingOk(String path, String json) {
        return sendExpectingOk("PUT", path, json.replace('\'', '"'));
    }

    private static JsonNode getJsonExpectingOk(String path) {
        return sendExpectingOk("GET", path, "").json();
    }

    @ParameterizedTest
    @CsvSource({
        "a.test:81,0,a.test,81,0",
        "a.test:81,81,a.test,81,0",
        "[::1]:81,0,::1,81,0",
        "https://a.test,0,a.test,0,443"
    })
    void host_with_a_port_is_split(String inputHost, int inputPort, String host, int port, int securePort) {
        JsonNode stored = putJsonExpectingOk(
                        SERVICES + "split/instances/a", "{'host':'" + inputHost + "','port':" + inputPort + "}")
                .json();

        assertThat(stored.get("host").asText()).isEqualTo(host);
        assertThat(stored.get("port").asInt()).isEqualTo(port);
        assertThat(stored.get("securePort").asInt()).isEqualTo(securePort);
    }

    @Test
    void consul_service_is_editable_through_both_the_check_and_checks_fields() {
        putJsonExpectingOk(
                REGISTER,
                "{'Name':'both','Tags':['blue'],'Port':" + member.port()
                        + ",'Checks':[{'TCP':'localhost','Interval':'7s'},"
                        + "{'TTL':'1h','DeregisterCriticalServiceAfter':'1h'}]}");
        String path = SERVICES + "both/instances/both";
        ObjectNode read = (ObjectNode) getJsonExpectingOk(path);
        assertThat(read.at("/check/port").asInt()).isEqualTo(member.port());

        JsonNode rewritten =
                sendExpectingOk("PUT", path, read.put("weight", 2).toString()).json();
        for (String field : new String[] {"check", "node", "consulTags", "silence", "ttlSeconds"}) {
            assertThat(rewritten.get(field)).as(field).isEqualTo(read.get(field));
        }
        assertThat(rewritten.findValues("definition")).isEqualTo(read.findValues("definition"));

        rewritten.withObject("/checks/0/definition").put("intervalMillis", 8000);
        JsonNode changed = sendExpectingOk("PUT", path, rewritten.toString()).json();
        assertThat(changed.at("/check/intervalSeconds").asInt()).isEqualTo(8);

        changed.withObject("/check").put("intervalSeconds", 9);
        assertThat(sendExpectingOk("PUT", path, changed.toString()).json().findValuesAsText("intervalMillis"))
                .containsExactly("9000");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "agent/service/register | {'Name':'a','Connect':{'SidecarService':{}}} | Connect",
                "agent/service/register | {'Name':'a','Owner':'x','Weights':{'Warning':1}} | Owner",
                "agent/service/register | {'Name':'a','Check':{'TTL':'1h','Interval':'1s'}} | Interval",
                "kv/a?dc=prod | 1 | prod",
                "catalog/register | {'Node':'n','Service':{'Service':'b','Address':'b.test'}} | Address",
                "catalog/register | {'Node':'n','ID':'n','Address':'b.test','Service':{'Service':'b'}} | UUID",
                "catalog/deregister | {'Node':'n','ServiceID':'absent'} | nothing was removed"
            })
    void harmless_consul_input_gets_a_warning(String path, String body, String warning) {
        assertThat(putJsonExpectingOk("/v1/" + path, body)
                        .headers()
                        .firstValue("warning")
                        .orElse(""))
                .contains(warning);
    }

    @Test
    void catalog_requests_may_omit_the_node_if_the_service_id_is_unique() {
        for (String host : new String[] {"a.test", "b.test"}) {
            putJsonExpectingOk(
                    "/v1/catalog/register",
                    "{'Service':{'Service':'lone','Address':'" + host + "','Check':{'TTL':'1h'}}}");
        }
        assertThat(getJsonExpectingOk("/v1/health/checks/lone")).hasSize(2);
        assertThat(http.send("PUT", "/v1/catalog/deregister", "{\"ServiceID\":\"lone\"}")
                        .body())
                .contains("Must provide node");

        putJsonExpectingOk("/v1/catalog/deregister", "{'Node':'a.test','ServiceID':'lone'}");
        putJsonExpectingOk("/v1/catalog/deregister", "{'ServiceID':'lone'}");
        assertThat(getJsonExpectingOk("/v1/catalog/service/lone")).isEmpty();
    }

    @Test
    void deregistering_an_unknown_consul_id_is_not_found() {
        assertThat(http.send("PUT", "/v1/agent/service/deregister/absent").status())
                .isEqualTo(404);
        assertThat(http.send("PUT", "/v1/agent/check/deregister/absent").status())
                .isEqualTo(404);
    }

    @Test
    void nacos_service_requests_are_idempotent_but_create_does_not_overwrite() {
        String service = "/nacos/v1/ns/service?serviceName=again&protectThreshold=";
        for (String method : new String[] {"DELETE", "PUT", "POST", "POST"}) {
            sendExpectingOk(method, service + "0.5", "");
        }
        assertThat(http.send("POST", service + "0.1").body()).contains("already exists");
    }
}
