package io.fairlead.server.service.healthcheck;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.service.registry.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests health checks in a three-member cluster. Every probe targets a server that the test starts. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChecksInClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
    private final Map<Integer, HttpTester> clients = new ConcurrentHashMap<>();
    private final HttpServer target = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final EmbeddedKv cluster =
            TestFlags.cluster(3, "--registry-check-allow=127.0.0.1").start();

    ChecksInClusterTest() throws IOException {
        target.createContext("/", exchange -> {
            String name = exchange.getRequestURI().getPath().substring(1);
            boolean isKnown = name.equals("open")
                    || "hunter2".equals(exchange.getRequestHeaders().getFirst("X-Key"));
            exchange.sendResponseHeaders(isKnown ? statuses.getOrDefault(name, 200) : 401, -1);
            exchange.close();
        });
        target.start();
    }

    @AfterAll
    void stopClusterAndTarget() {
        cluster.close();
        target.stop(0);
    }

    private HttpTester leaderHttpClient() {
        return httpClientFor(await().atMost(TIMEOUT)
                .until(cluster::leader, Optional::isPresent)
                .orElseThrow());
    }

    private HttpTester httpClientFor(EmbeddedMember member) {
        return clients.computeIfAbsent(member.endpoint().getPort(), HttpTester::new);
    }

    private static String instanceUrlPath(String service, String id) {
        return "/registry/v1/services/" + service + "/instances/" + id;
    }

    private JsonNode registerInstanceWithChecks(String service, String id, String... checks) {
        String body = "{'host':'127.0.0.1','ttlSeconds':0,'checks':[" + String.join(",", checks) + "]}";
        var response = leaderHttpClient().send("PUT", instanceUrlPath(service, id), body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json();
    }

    private String httpCheckJson(String name, String extraFields) {
        return "{'id':'%s','definition':{'kind':'http','target':'http://localhost:%s/%s','headers':{'X-Key':['hunter2']},%s}}"
                .formatted(name, target.getAddress().getPort(), name, extraFields);
    }

    private JsonNode awaitCheckOutput(String path, int check, String text) {
        HttpTester http = leaderHttpClient();
        return await().atMost(TIMEOUT)
                .until(
                        () -> http.send("GET", path).json(),
                        found -> found.at("/checks/" + check + "/output")
                                .asText()
                                .contains(text));
    }

    private int reportCheckStatus(String path, String check, String status) {
        return leaderHttpClient()
                .send(
                        "PUT",
                        path + "/checks/" + check + "/status",
                        "{\"status\":\"" + status + "\",\"output\":\"said\"}")
                .status();
    }

    @Test
    void first_probe_sets_the_status_immediately_and_each_check_has_its_own_status() {
        String rarely = "'intervalMillis':3600000,'failuresBeforeCritical':3";
        statuses.put("bad", 500);
        String[] checks = {httpCheckJson("good", rarely), httpCheckJson("bad", rarely)};
        registerInstanceWithChecks("first", "a", checks);

        awaitCheckOutput(instanceUrlPath("first", "a"), 0, "200 OK");
        JsonNode found = awaitCheckOutput(instanceUrlPath("first", "a"), 1, "500");

        assertThat(found.get("checks").findValuesAsText("status")).containsExactly("passing", "critical");
        assertThat(found.get("available").asBoolean()).isFalse();
        assertThat(registerInstanceWithChecks("first", "a", checks))
                .as("registering again changes nothing")
                .isEqualTo(found);
        assertThat(leaderHttpClient()
                        .send("PUT", instanceUrlPath("first", "a"), found.toString())
                        .json())
                .as("registering with the response changes nothing")
                .isEqualTo(found);
        String key =
                Base64.getEncoder().encodeToString(InstanceKey.of("first", "a").storeKeyBytes());
        String stored = leaderHttpClient()
                .send("POST", "/v3/kv/range", "{\"key\":\"" + key + "\"}")
                .json()
                .at("/kvs/0/value")
                .asText();
        assertThat(new String(Base64.getDecoder().decode(stored), UTF_8) + found)
                .contains("registeredMillis")
                .doesNotContain("hunter2");
    }

    @Test
    void ttl_checks_expire_independently_and_a_repeated_report_writes_nothing() {
        String path = instanceUrlPath("ttl", "a");
        String check = "{'id':'%s','definition':{'kind':'ttl','ttlMillis':%s}}";
        registerInstanceWithChecks(
                "ttl",
                "a",
                check.formatted("one", 600_000),
                check.formatted("two", 600_000),
                check.formatted("short", 500));
        assertThat(List.of(
                        reportCheckStatus(path, "one", "passing"),
                        reportCheckStatus(path, "two", "warning"),
                        reportCheckStatus(path, "no", "passing")))
                .containsExactly(204, 204, 404);

        JsonNode expired = awaitCheckOutput(path, 2, "TTL expired");
        reportCheckStatus(path, "one", "passing");
        reportCheckStatus(path, "two", "warning");

        assertThat(expired.get("checks").findValuesAsText("status")).containsExactly("passing", "warning", "critical");
        assertThat(leaderHttpClient().send("GET", path).json()).isEqualTo(expired);
        reportCheckStatus(path, "short", "passing");
        assertThat(awaitCheckOutput(path, 2, "follows): said").get("available").asBoolean())
                .isFalse();
    }

    @Test
    void check_that_stays_critical_deregisters_its_instance() {
        statuses.put("gone", 500);
        registerInstanceWithChecks(
                "leaving", "probed", httpCheckJson("gone", "'intervalMillis':1000,'deregisterAfterMillis':300"));
        registerInstanceWithChecks(
                "leaving",
                "reported",
                "{'id':'t','status':'critical','definition':{'kind':'ttl','ttlMillis':600000,'deregisterAfterMillis':300}}");
        HttpTester http = leaderHttpClient();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(http.send("GET", "/registry/v1/services/leaving")
                                .json()
                                .path("instances"))
                        .isEmpty());
    }

    @Test
    void probes_are_distributed_and_taken_over_from_a_partitioned_member() {
        List<String> ids = IntStream.range(0, 32).mapToObj(i -> "i" + i).toList();
        ids.forEach(id -> registerInstanceWithChecks("shared", id, httpCheckJson("shared", "'intervalMillis':1000")));
        await().atMost(TIMEOUT)
                .until(() -> cluster.members().stream()
                        .allMatch(member -> httpClientFor(member)
                                .send("GET", "/metrics")
                                .body()
                                .matches("(?s).*\nfairlead_registry_probed_checks [1-9].*")));
        EmbeddedMember leader = cluster.leader().orElseThrow();
        cluster.partition(cluster.members().stream()
                .filter(member -> member != leader)
                .findFirst()
                .orElseThrow());
        try {
            statuses.put("shared", 503);
            ids.forEach(id -> assertThat(awaitCheckOutput(instanceUrlPath("shared", id), 0, "503")
                            .get("healthy")
                            .asBoolean())
                    .isFalse());
        } finally {
            cluster.heal();
        }
        ids.forEach(id -> leaderHttpClient().send("DELETE", instanceUrlPath("shared", id)));
    }

    @Test
    void health_checker_of_a_nacos_cluster_probes_its_persistent_instances() {
        statuses.put("open", 500);
        String instance = "/nacos/v1/ns/instance?serviceName=db&ephemeral=false&ip=127.0.0.1&port=";
        String checker =
                "/nacos/v1/ns/cluster?serviceName=db&clusterName=DEFAULT&useInstancePort4Check=false&checkPort="
                        + target.getAddress().getPort() + "&healthChecker=";
        leaderHttpClient().send("POST", instance + 1);

        assertThat(leaderHttpClient()
                        .send("PUT", checker + URLEncoder.encode("{\"type\":\"HTTP\",\"path\":\"/open\"}", UTF_8))
                        .body())
                .isEqualTo("ok");
        leaderHttpClient().send("POST", instance + 2);

        awaitCheckOutput(instanceUrlPath("db", "127.0.0.1%231%23DEFAULT"), 0, "500");
        awaitCheckOutput(instanceUrlPath("db", "127.0.0.1%232%23DEFAULT"), 0, "500");
        leaderHttpClient().send("PUT", checker + URLEncoder.encode("{\"type\":\"NONE\"}", UTF_8));
        assertThat(leaderHttpClient()
                        .send("GET", "/registry/v1/services/db?available")
                        .json()
                        .path("instances"))
                .hasSize(2);
    }
}
