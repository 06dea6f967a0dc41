package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.FreePort;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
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
    static void start() throws IOException {
        member = new TestMember("--eureka-port=" + PORT, "--eureka-lease-exists-rule");
        http = new HttpTester(PORT);
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static void register(String id, String status) {
        String body = "{\"instance\":{\"app\":\"A\",\"instanceId\":\"" + id + "\",\"hostName\":\"h\",\"ipAddr\":\"i\","
                + "\"status\":\"" + status + "\",\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}";
        assertThat(http.send("POST", "/eureka/apps/A", body).status()).isEqualTo(204);
    }

    private static String status(HttpTester where, String id) {
        return where.send("GET", "/eureka/apps/A/" + id, "", "accept", "application/json")
                .json()
                .at("/instance/status")
                .asText();
    }

    @Test
    void eurekas_clients_have_a_port_of_their_own_where_no_others_are() {
        register("ported", "UP");

        assertThat(status(http, "ported")).isEqualTo("UP");
        assertThat(status(new HttpTester(member.port()), "ported")).isEqualTo("UP");
        assertThat(http.send("GET", "/health").status()).isEqualTo(200);
        assertThat(http.send("GET", "/v3/kv/range").status()).isEqualTo(404);
        assertThat(http.send("GET", "/registry/v1/services").status()).isEqualTo(404);
    }

    @Test
    void who_is_up_stays_up_when_he_registers_as_out_of_service() {
        register("steady", "UP");
        register("steady", "OUT_OF_SERVICE");
        assertThat(status(http, "steady")).isEqualTo("UP");

        register("steady", "DOWN");
        register("steady", "OUT_OF_SERVICE");
        assertThat(status(http, "steady")).isEqualTo("OUT_OF_SERVICE");
    }
}
