package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the options that make a member behave more like a Eureka server. */
class EurekaRulesTest {
    private static final int PORT = FreePort.next();

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember("--eureka-port=" + PORT, "--eureka-lease-exists-rule");
        http = new HttpTester(PORT);
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static void registerInstance(String id, String status) {
        String body = "{\"instance\":{\"app\":\"A\",\"instanceId\":\"" + id + "\",\"hostName\":\"h\",\"ipAddr\":\"i\","
                + "\"status\":\"" + status + "\",\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}";
        assertThat(http.send("POST", "/eureka/apps/A", body).status()).isEqualTo(204);
    }

    private static String fetchInstanceStatus(HttpTester client, String id) {
        return client.send("GET", "/eureka/apps/A/" + id, "", "accept", "application/json")
                .json()
                .at("/instance/status")
                .asText();
    }

    @Test
    void dedicated_eureka_port_does_not_serve_other_apis() {
        registerInstance("ported", "UP");

        assertThat(fetchInstanceStatus(http, "ported")).isEqualTo("UP");
        assertThat(fetchInstanceStatus(new HttpTester(member.port()), "ported")).isEqualTo("UP");
        assertThat(http.send("GET", "/health").status()).isEqualTo(200);
        assertThat(http.send("GET", "/v3/kv/range").status()).isEqualTo(404);
        assertThat(http.send("GET", "/registry/v1/services").status()).isEqualTo(404);
    }

    @Test
    void lease_exists_rule_keeps_an_instance_up_when_it_registers_as_out_of_service() {
        registerInstance("steady", "UP");
        registerInstance("steady", "OUT_OF_SERVICE");
        assertThat(fetchInstanceStatus(http, "steady")).isEqualTo("UP");

        registerInstance("steady", "DOWN");
        registerInstance("steady", "OUT_OF_SERVICE");
        assertThat(fetchInstanceStatus(http, "steady")).isEqualTo("OUT_OF_SERVICE");
    }
}
