package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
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
    private static HttpTester local;
    private static HttpTester remote;

    @BeforeAll
    static void startPeeredMembers() throws IOException {
        int secondPort = FreePort.next();
        first = new TestMember("--eureka-peers=http://127.0.0.1:" + secondPort + "/eureka/");
        second = new TestMember(
                "--eureka-port=" + secondPort, "--eureka-peers=http://127.0.0.1:" + first.port() + "/eureka");
        local = new HttpTester(first.port());
        remote = new HttpTester(second.port());
    }

    @AfterAll
    static void stopMembers() throws IOException {
        first.close();
        second.close();
    }

    private static String instanceJson(String app, String extraFields) {
        return "{\"app\":\"" + app + "\",\"instanceId\":\"a\",\"hostName\":\"h\",\"ipAddr\":\"i\","
                + "\"dataCenterInfo\":{\"name\":\"MyOwn\"}" + extraFields + "}";
    }

    private static void registerInstance(HttpTester client, String app, String extraFields) {
        assertThat(client.send("POST", "/eureka/apps/" + app, "{\"instance\":" + instanceJson(app, extraFields) + "}")
                        .status())
                .isEqualTo(204);
    }

    private static String fetchInstanceStatus(HttpTester client, String app) {
        JsonNode found = client.send("GET", "/eureka/apps/" + app + "/a", "", "accept", "application/json")
                .json()
                .path("instance");
        return found.path("status").asText("NONE") + " "
                + found.path("overriddenStatus").asText("NONE");
    }

    private static void awaitStatus(HttpTester client, String app, String expected) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(
                        () -> assertThat(fetchInstanceStatus(client, app)).isEqualTo(expected));
    }

    private static JsonNode sendReplicationItem(String message) {
        return local.send("POST", BATCH, "{\"replicationList\":[" + message + "]}")
                .json()
                .at("/responseList/0");
    }

    @Test
    void registration_status_change_and_cancel_are_replicated_to_the_peer() {
        registerInstance(local, "SAID", ",\"lastDirtyTimestamp\":1000");
        awaitStatus(remote, "SAID", "UP UNKNOWN");

        local.send("PUT", "/eureka/apps/SAID/a/status?value=OUT_OF_SERVICE");
        awaitStatus(remote, "SAID", "OUT_OF_SERVICE OUT_OF_SERVICE");
        local.send("DELETE", "/eureka/apps/SAID/a/status?value=UP");
        awaitStatus(remote, "SAID", "UP UNKNOWN");

        local.send("DELETE", "/eureka/apps/SAID/a");
        awaitStatus(remote, "SAID", "NONE NONE");
    }

    @Test
    void instance_of_another_scope_is_not_replicated_and_does_not_cancel_its_namesake() {
        registerInstance(local, "NAMESAKE", "");
        awaitStatus(remote, "NAMESAKE", "UP UNKNOWN");
        String app = "/ns/prod/eureka/apps/NAMESAKE";
        assertThat(local.send("POST", app, "{\"instance\":" + instanceJson("NAMESAKE", "") + "}")
                        .status())
                .isEqualTo(204);
        assertThat(local.send("DELETE", app + "/a").status()).isEqualTo(200);

        registerInstance(local, "LATER", "");
        awaitStatus(remote, "LATER", "UP UNKNOWN");
        assertThat(fetchInstanceStatus(remote, "NAMESAKE")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void peer_that_does_not_know_an_instance_gets_it_at_the_next_heartbeat() {
        registerInstance(remote, "LOST", "");
        awaitStatus(local, "LOST", "UP UNKNOWN");
        sendReplicationItem("{\"appName\":\"LOST\",\"id\":\"a\",\"action\":\"Cancel\"}");
        assertThat(fetchInstanceStatus(local, "LOST")).isEqualTo("NONE NONE");

        remote.send("PUT", "/eureka/apps/LOST/a");

        awaitStatus(local, "LOST", "UP UNKNOWN");
    }

    @Test
    void outdated_peer_heartbeat_gets_409_with_the_newer_instance() {
        registerInstance(local, "NEWER", ",\"lastDirtyTimestamp\":2000");
        String heartbeat = "{\"appName\":\"NEWER\",\"id\":\"a\",\"action\":\"Heartbeat\",\"lastDirtyTimestamp\":";

        assertThat(sendReplicationItem(heartbeat + "2000}")).hasToString("{\"statusCode\":200}");
        assertThat(sendReplicationItem(heartbeat + "3000}")).hasToString("{\"statusCode\":404}");
        JsonNode response = sendReplicationItem(heartbeat + "1000}");
        assertThat(response.get("statusCode").asInt()).isEqualTo(409);
        assertThat(response.at("/responseEntity/lastDirtyTimestamp").asText()).isEqualTo("2000");
    }

    @Test
    void replicated_metadata_update_is_applied_unless_it_is_older() {
        registerInstance(local, "EDITED", ",\"lastDirtyTimestamp\":2000");
        String register = "{\"appName\":\"EDITED\",\"id\":\"a\",\"action\":\"Register\",\"instanceInfo\":";

        sendReplicationItem(
                register + instanceJson("EDITED", ",\"lastDirtyTimestamp\":2000,\"metadata\":{\"k\":\"new\"}") + "}");
        sendReplicationItem(
                register + instanceJson("EDITED", ",\"lastDirtyTimestamp\":1000,\"metadata\":{\"k\":\"old\"}") + "}");

        assertThat(local.send("GET", "/eureka/apps/EDITED/a").body()).contains("<k>new</k>");
    }

    @Test
    void batch_returns_a_status_for_each_item_in_order_including_invalid_items() {
        String register = "{\"appName\":\"PLACED\",\"id\":\"a\",\"action\":\"Register\",\"instanceInfo\":"
                + instanceJson("PLACED", "") + "}";
        String cancel = "{\"appName\":\"PLACED\",\"id\":\"a\",\"action\":\"Cancel\"}";

        JsonNode responses = local.send(
                        "POST",
                        BATCH,
                        "{\"replicationList\":[" + cancel + "," + register + "," + cancel
                                + ",{},{\"appName\":\"PLACED\"," + "\"id\":\"a\",\"action\":\"Register\"}]}")
                .json();

        assertThat(responses.findValuesAsText("statusCode")).containsExactly("404", "200", "200", "400", "400");
        assertThat(local.send("POST", BATCH, "{").status()).isEqualTo(400);
    }
}
