package io.fairlead.server.adapter.rest;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.fairlead.server.HttpTester;
import io.fairlead.server.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that any member reports the status, watchers and slow requests of the whole cluster. */
@Tag("extended")
class ClusterRoutesTest {
    @TempDir
    private Path directory;

    private static List<String> fieldValues(JsonNode list, String field) {
        return list.findValuesAsText(field);
    }

    @Test
    void any_member_reports_the_status_of_all_members() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            HttpTester http = new HttpTester(cluster.clientPort(0));
            for (int i = 0; i < 100; i++) {
                http.send("PUT", "/config/v1/documents/x", "x" + i);
            }

            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                JsonNode members =
                        http.send("GET", "/cluster/v1/members").json().get("members");
                assertThat(fieldValues(members, "name")).containsExactlyInAnyOrder("n0", "n1", "n2");
                assertThat(fieldValues(members, "answers")).containsOnly("true");
                assertThat(fieldValues(members, "leader")).doesNotContain("0").hasSize(3);
                assertThat(fieldValues(members, "behind")).containsOnly("0");
                JsonNode hour = http.send("GET", "/cluster/v1/hour").json().get("members");
                assertThat(hour)
                        .allSatisfy(member ->
                                assertThat(member.get("seconds")).isNotEmpty().hasSameSizeAs(member.get("writes")));
            });

            cluster.kill(2);
            JsonNode members = http.send("GET", "/cluster/v1/members").json().get("members");
            assertThat(members)
                    .allSatisfy(member -> assertThat(member.get("answers").asBoolean())
                            .isEqualTo(!member.get("name").asText().equals("n2")));
        }
    }

    @Test
    void watchers_and_document_readers_on_all_members_are_listed() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            HttpTester http = new HttpTester(cluster.clientPort(0));
            http.send("PUT", "/registry/v1/services/orders/instances/1", "{\"host\":\"10.0.0.1\"}");
            http.send("PUT", "/config/v1/documents/orders.yml", "a: 1");
            String document = "/config/v1/documents/orders.yml?client=orders-1&wait=1m&known=";
            HttpTester other = new HttpTester(cluster.clientPort(2));

            try (Client client = cluster.newClient(1)) {
                var unused = client.getWatchClient()
                        .watch(
                                bytes("@sys/registry/"),
                                WatchOption.builder().isPrefix(true).build(),
                                notifications -> {});
                other.send("GET", document + "0");
                CompletableFuture<HttpTester.HttpResult> waiting =
                        CompletableFuture.supplyAsync(() -> other.send("GET", document + "1"));
                await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                    JsonNode watchers = http.send("GET", "/registry/v1/services/orders/watchers")
                            .json()
                            .get("watchers");
                    assertThat(fieldValues(watchers, "member")).containsExactly("n1");
                    assertThat(fieldValues(watchers, "address").get(0)).startsWith("127.0.0.1:");
                    JsonNode readers = http.send("GET", "/config/v1/documents/orders.yml/readers")
                            .json();
                    assertThat(fieldValues(readers.get("readers"), "client")).containsExactly("orders-1");
                    assertThat(fieldValues(readers.get("readers"), "version")).containsExactly("1");
                    assertThat(fieldValues(readers.get("watchers"), "member")).containsExactly("n2");
                });

                http.send("PUT", "/config/v1/documents/orders.yml", "a: 2");
                assertThat(waiting.join().body()).isEqualTo("a: 2");
                assertThat(fieldValues(
                                http.send("GET", "/config/v1/documents/orders.yml/readers")
                                        .json()
                                        .get("readers"),
                                "version"))
                        .containsExactly("2");
            }
        }
    }

    @Test
    void slow_request_is_reported_with_its_cause() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 1)) {
            cluster.setOptions("--warning-unary-request-duration=1us");
            cluster.startAll();
            HttpTester http = new HttpTester(cluster.clientPort(0));
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                http.send("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}");
                assertThat(Files.readString(cluster.logFile(0))).contains("about=[put a]");
            });

            JsonNode calls = http.send("GET", "/cluster/v1/slow-calls").json().get("calls");
            assertThat(calls).anySatisfy(call -> {
                assertThat(call.get("call").asText()).contains("Put");
                assertThat(call.get("because").asText()).isNotEmpty();
                assertThat(call.get("member").asText()).isEqualTo("n0");
            });
        }
    }
}
