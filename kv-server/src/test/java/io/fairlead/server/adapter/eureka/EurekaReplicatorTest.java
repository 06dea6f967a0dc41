package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.FreePort;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests Eureka peer replication between two clusters. */
class EurekaReplicatorTest {
    private static final String BATCH = "/eureka/peerreplication/batch/";

    private static TestMember first;
    private static TestMember second;
    private static HttpTester here;
    private static HttpTester there;

    @BeforeAll
    static void start() throws IOException {
        int secondPort = FreePort.next();
        first = new TestMember("--eureka-peers=http://127.0.0.1:" + secondPort + "/eureka/");
        second = new TestMember(
                "--eureka-port=" + secondPort, "--eureka-peers=http://127.0.0.1:" + first.port() + "/eureka");
        here = new HttpTester(first.port());
        there = new HttpTester(second.port());
    }

    @AfterAll
    static void stop() throws IOException {
        first.close();
        second.close();
    }

    private static String instance(String app, String more) {
        return "{\"app\":\"" + app + "\",\"instanceId\":\"a\",\"hostName\":\"h\",\"ipAddr\":\"i\","
                + "\"dataCenterInfo\":{\"name\":\"MyOwn\"}" + more + "}";
    }

    private static void register(HttpTester where, String app, String more) {
        assertThat(where.send("POST", "/eureka/apps/" + app, "{\"instance\":" + instance(app, more) + "}")
                        .status())
                .isEqualTo(204);
    }

    private static String status(HttpTester where, String app) {
        JsonNode found = where.send("GET", "/eureka/apps/" + app + "/a", "", "accept", "application/json")
                .json()
                .path("instance");
        return found.path("status").asText("NONE") + " "
                + found.path("overriddenStatus").asText("NONE");
    }

    private static void awaitStatus(HttpTester where, String app, String expected) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(() -> assertThat(status(where, app)).isEqualTo(expected));
    }

    private static JsonNode tell(String message) {
        return here.send("POST", BATCH, "{\"replicationList\":[" + message + "]}")
                .json()
                .at("/responseList/0");
    }

    @Test
    void what_clients_say_here_is_known_there() {
        register(here, "SAID", ",\"lastDirtyTimestamp\":1000");
        awaitStatus(there, "SAID", "UP UNKNOWN");

        here.send("PUT", "/eureka/apps/SAID/a/status?value=OUT_OF_SERVICE");
        awaitStatus(there, "SAID", "OUT_OF_SERVICE OUT_OF_SERVICE");
        here.send("DELETE", "/eureka/apps/SAID/a/status?value=UP");
        awaitStatus(there, "SAID", "UP UNKNOWN");

        here.send("DELETE", "/eureka/apps/SAID/a");
        awaitStatus(there, "SAID", "NONE NONE");
    }

    @Test
    void a_peer_that_does_not_know_an_instance_gets_it_at_the_next_heartbeat() {
        register(there, "LOST", "");
        awaitStatus(here, "LOST", "UP UNKNOWN");
        tell("{\"appName\":\"LOST\",\"id\":\"a\",\"action\":\"Cancel\"}");
        assertThat(status(here, "LOST")).isEqualTo("NONE NONE");

        there.send("PUT", "/eureka/apps/LOST/a");

        awaitStatus(here, "LOST", "UP UNKNOWN");
    }

    @Test
    void whoever_is_behind_is_told_what_is_newer() {
        register(here, "NEWER", ",\"lastDirtyTimestamp\":2000");
        String heartbeat = "{\"appName\":\"NEWER\",\"id\":\"a\",\"action\":\"Heartbeat\",\"lastDirtyTimestamp\":";

        assertThat(tell(heartbeat + "2000}")).hasToString("{\"statusCode\":200}");
        assertThat(tell(heartbeat + "3000}")).hasToString("{\"statusCode\":404}");
        JsonNode answer = tell(heartbeat + "1000}");
        assertThat(answer.get("statusCode").asInt()).isEqualTo(409);
        assertThat(answer.at("/responseEntity/lastDirtyTimestamp").asText()).isEqualTo("2000");
    }

    @Test
    void metadata_that_an_operator_sets_on_a_peer_arrives() {
        register(here, "EDITED", ",\"lastDirtyTimestamp\":2000");
        String register = "{\"appName\":\"EDITED\",\"id\":\"a\",\"action\":\"Register\",\"instanceInfo\":";

        tell(register + instance("EDITED", ",\"lastDirtyTimestamp\":2000,\"metadata\":{\"k\":\"new\"}") + "}");
        tell(register + instance("EDITED", ",\"lastDirtyTimestamp\":1000,\"metadata\":{\"k\":\"old\"}") + "}");

        assertThat(here.send("GET", "/eureka/apps/EDITED/a").body()).contains("<k>new</k>");
    }

    @Test
    void each_message_is_answered_in_its_place_also_those_that_are_wrong() {
        String register = "{\"appName\":\"PLACED\",\"id\":\"a\",\"action\":\"Register\",\"instanceInfo\":"
                + instance("PLACED", "") + "}";
        String cancel = "{\"appName\":\"PLACED\",\"id\":\"a\",\"action\":\"Cancel\"}";

        JsonNode answers = here.send(
                        "POST",
                        BATCH,
                        "{\"replicationList\":[" + cancel + "," + register + "," + cancel
                                + ",{},{\"appName\":\"PLACED\"," + "\"id\":\"a\",\"action\":\"Register\"}]}")
                .json();

        assertThat(answers.findValuesAsText("statusCode")).containsExactly("404", "200", "200", "400", "400");
        assertThat(here.send("POST", BATCH, "{").status()).isEqualTo(400);
    }
}
