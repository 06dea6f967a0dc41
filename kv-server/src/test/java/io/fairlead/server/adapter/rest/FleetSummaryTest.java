package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the summary endpoints and metrics that cover all namespaces. */
class FleetSummaryTest {
    private static final String SMS =
            "service_available_instances{service_group=\"DEFAULT_GROUP\",service_name=\"sms\",service_namespace=\"prod\"}";

    private static String instanceUrlPath(String namespace, String service, int id) {
        return "/registry/v1/services/" + service + "/instances/" + id + "?namespace=" + namespace;
    }

    private static void createSampleData(HttpTester http) {
        http.send(
                "PUT",
                instanceUrlPath("prod", "cart", 1),
                "{\"host\":\"10.0.0.1\",\"zone\":\"east\",\"ttlSeconds\":0}");
        http.send(
                "PUT",
                instanceUrlPath("prod", "cart", 2),
                "{\"host\":\"10.0.0.2\",\"status\":\"DOWN\",\"ttlSeconds\":0}");
        http.send("PUT", instanceUrlPath("test", "cart", 1), "{\"host\":\"10.0.0.3\",\"ttlSeconds\":0}");
        http.send("PUT", instanceUrlPath("prod", "sms", 1), "{\"host\":\"10.0.0.4\",\"ttlSeconds\":0}");
        http.send("DELETE", instanceUrlPath("prod", "sms", 1));
        http.send("PUT", "/config/v1/documents/a.yml?namespace=prod", "a: 1");
        http.send("PUT", "/config/v1/documents/b.yml?namespace=test", "a: 1");
    }

    @Test
    @Tag("extended")
    void service_that_lost_all_instances_stays_in_the_summary_and_the_metrics_also_after_a_restart(
            @TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 1)) {
            cluster.startAll();
            HttpTester http = new HttpTester(cluster.clientPort(0));
            createSampleData(http);
            assertThat(http.send("GET", "/metrics").body()).contains("fairlead_config_publications_total 2.0");
            cluster.kill(0);
            cluster.restartKilled();
            cluster.awaitServing(0);

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                JsonNode summary =
                        http.send("GET", "/registry/v1/summary?namespace=prod").json();
                assertThat(summary.path("lost").findValuesAsText("service")).containsExactly("sms");
                assertThat(summary.path("services").toString())
                        .contains("\"instances\":2,\"available\":1", "\"east\":1");
            });
            assertThat(http.send("GET", "/metrics").body())
                    .contains(SMS + " 0.0", "fairlead_registry_services{state=\"lost\"} 1.0");

            http.send("PUT", instanceUrlPath("prod", "sms", 2), "{\"host\":\"10.0.0.4\"}");
            assertThat(http.send("GET", "/registry/v1/summary?allNamespaces")
                            .json()
                            .path("lost"))
                    .isEmpty();
            assertThat(http.send("GET", "/metrics").body()).contains(SMS + " 1.0");
        }
    }

    @Test
    void summaries_are_filtered_by_permission_and_only_the_metrics_port_names_services() throws IOException {
        int metrics = FreePort.next();
        try (TestMember member = new TestMember("--listen-metrics-urls=http://127.0.0.1:" + metrics)) {
            HttpTester http = new HttpTester(member.port());
            createSampleData(http);
            AuthFixture teams = AuthFixture.enableAuth(http).addUser("alice", "read namespace test");

            for (String path : List.of(
                    "/registry/v1/summary?allNamespaces",
                    "/registry/v1/namespaces",
                    "/registry/v1/events?allNamespaces&from=1",
                    "/registry/v1/diff?allNamespaces&from=1",
                    "/config/v1/changes?allNamespaces&from=1")) {
                assertThat(http.send("GET", path, "", teams.rootHeader()).body())
                        .as(path)
                        .contains("\"prod\"", "\"test\"");
                assertThat(http.send("GET", path, "", AuthFixture.basicAuthHeader("alice"))
                                .body())
                        .as(path)
                        .contains("\"test\"")
                        .doesNotContain("prod", "sms");
            }
            assertThat(http.send("GET", "/metrics").body())
                    .contains("fairlead_registry_services")
                    .doesNotContain("sms");
            assertThat(new HttpTester(metrics).send("GET", "/metrics").body()).contains(SMS);
        }
    }

    @Test
    void validate_endpoint_checks_syntax_without_storing_the_document() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());

            assertThat(http.send("POST", "/config/v1/documents/a.yml/validate", "a: 1\nb: [")
                            .json()
                            .path("problem")
                            .asText())
                    .contains("line 2");
            assertThat(http.send("POST", "/config/v1/documents/a.yml/validate", "a: 1")
                            .json()
                            .path("valid")
                            .asBoolean())
                    .isTrue();
            assertThat(http.send("GET", "/config/v1/documents/a.yml").status()).isEqualTo(404);
        }
    }
}
