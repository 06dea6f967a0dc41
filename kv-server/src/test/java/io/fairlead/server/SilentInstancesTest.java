package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which addresses the callers of each protocol get after heartbeats have stopped. */
@Tag("extended")
class SilentInstancesTest {
    private static final String SERVICES = "/registry/v1/services/";
    private static final int TTL_SECONDS = 3;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, Runnable> heartbeats = new ConcurrentHashMap<>();
    private final Map<String, ServerSocket> ports = new ConcurrentHashMap<>();
    private TestMember member;
    private HttpTester http;

    @BeforeEach
    void start() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        var unused = timer.scheduleWithFixedDelay(
                () -> heartbeats.values().forEach(Runnable::run), 0, 300, TimeUnit.MILLISECONDS);
    }

    @AfterEach
    void stop() throws IOException {
        timer.shutdownNow();
        List.copyOf(ports.keySet()).forEach(this::closePort);
        member.close();
    }

    private int listen(String id) {
        try {
            ServerSocket socket = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
            ports.put(id, socket);
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void closePort(String id) {
        try {
            Objects.requireNonNull(ports.remove(id)).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send(String method, String path, String body) {
        assertThat(http.send(method, path, body, "Content-Type", "application/json")
                        .status())
                .isBetween(200, 204);
    }

    private void register(String service, String id, String host, int port) {
        String path = SERVICES + service + "/instances/" + id;
        send("PUT", path, "{\"host\":\"%s\",\"port\":%d,\"ttlSeconds\":%d}".formatted(host, port, TTL_SECONDS));
        heartbeats.put(id, () -> http.send("POST", path + "/heartbeat"));
    }

    private void registerWithEureka(String id) {
        send("POST", "/eureka/apps/BY-EUREKA", """
                {"instance": {"instanceId": "%s", "app": "BY-EUREKA", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1",
                 "status": "UP", "port": {"$": %d, "@enabled": true}, "dataCenterInfo": {"name": "MyOwn"},
                 "leaseInfo": {"durationInSecs": %d}}}""".formatted(id, listen(id), TTL_SECONDS));
        heartbeats.put(id, () -> http.send("PUT", "/eureka/apps/BY-EUREKA/" + id));
    }

    private void registerWithNacos(String id) {
        String query = "?serviceName=by-nacos&ip=127.0.0.1&port=" + listen(id);
        String timeouts = "preserved.heart.beat.timeout%3D3000,preserved.ip.delete.timeout%3D4000";
        send("POST", "/nacos/v1/ns/instance" + query + "&metadata=" + timeouts, "");
        heartbeats.put(id, () -> http.send("PUT", "/nacos/v1/ns/instance/beat" + query));
    }

    private void registerWithConsul(String id) {
        send("PUT", "/v1/agent/service/register", """
                {"ID": "%s", "Name": "by-consul", "Address": "127.0.0.1", "Port": %d,
                 "Check": {"TTL": "%ds", "Status": "passing"}}""".formatted(id, listen(id), TTL_SECONDS));
        heartbeats.put(id, () -> http.send("PUT", "/v1/agent/check/pass/service:" + id));
    }

    private JsonNode get(String path) {
        return http.send("GET", path, "", "Accept", "application/json").json();
    }

    private JsonNode registered(String service) {
        return get(SERVICES + service).path("instances");
    }

    private void assertThatCallersGet(String service, long count) {
        JsonNode eureka = http.send("GET", "/eureka/apps", "", "Accept", "application/json")
                .json()
                .at("/applications/application");
        assertThat(List.of(
                        (long) get(SERVICES + service + "?available")
                                .path("instances")
                                .size(),
                        (long) get("/v1/health/service/" + service + "?passing").size(),
                        (long) get("/nacos/v1/ns/instance/list?healthyOnly=true&serviceName=" + service)
                                .path("hosts")
                                .size(),
                        eureka.valueStream()
                                .filter(one -> one.path("name").asText().equalsIgnoreCase(service))
                                .flatMap(one -> one.path("instance").valueStream())
                                .filter(one -> one.path("status").asText().equals("UP"))
                                .count()))
                .as("%s in the native API, Consul, Nacos and Eureka", service)
                .containsOnly(count);
    }

    @Test
    void killed_instances_of_a_deployment_are_removed() {
        IntStream.range(0, 12).forEach(i -> register("orders", "i" + i, "127.0.0.1", listen("i" + i)));

        for (int i = 0; i < 8; i++) {
            heartbeats.remove("i" + i);
            closePort("i" + i);
        }

        eventually(() -> assertThat(registered("orders")).hasSize(4));
        assertThatCallersGet("orders", 4);
    }

    @Test
    void instances_of_a_dead_host_are_kept_but_not_offered() {
        IntStream.range(0, 7).forEach(i -> register("orders", "live" + i, "127.0.0.1", listen("live" + i)));
        IntStream.range(0, 5).forEach(i -> register("orders", "dead" + i, "192.0.2.1", 8000 + i));

        heartbeats.keySet().removeIf(id -> id.startsWith("dead"));

        eventually(() -> assertThatCallersGet("orders", 7));
        assertThat(registered("orders").findValues("silent")).hasSize(5);
        // Spring Cloud Consul calls unhealthy instances by default.
        assertThat(get("/v1/health/service/orders")).hasSize(7);

        send("POST", SERVICES + "orders/instances/dead0/heartbeat", "");
        assertThatCallersGet("orders", 8);
        assertThat(get(SERVICES + "orders/instances/dead0").has("silence")).isFalse();

        register("shop", "shop", "192.0.2.1", 8001);
        eventually(() -> assertThat(registered("orders").findValuesAsText("id"))
                .contains("dead2")
                .doesNotContain("dead1"));
    }

    @Test
    void services_that_are_cut_off_stay_available_until_their_ports_refuse() {
        List<String> services = List.of("by-http", "by-eureka", "by-nacos", "by-consul");
        for (int i = 0; i < 2; i++) {
            register("by-http", "http" + i, "127.0.0.1", listen("http" + i));
            registerWithEureka("eureka" + i);
            registerWithNacos("nacos" + i);
            registerWithConsul("consul" + i);
        }
        send("PUT", "/v1/session/create", "{\"Checks\":[\"service:consul0\"]}");

        heartbeats.clear();

        eventually(() -> assertThat(member.fetchMetric("fairlead_registry_silent_instances{state=\"offered\"}"))
                .isEqualTo(8));
        services.forEach(service -> assertThatCallersGet(service, 2));
        eventually(() -> assertThat(get("/v1/session/list")).isEmpty());
        eventually(
                () -> assertThat(get("/registry/v1/brake").path("held").asInt()).isEqualTo(8));
        assertThat(get("/registry/v1/summary?limit=10").findValuesAsText("state"))
                .hasSize(4)
                .containsOnly("unavailable");
        assertThat(member.fetchMetric("fairlead_registry_services{state=\"unavailable\"}"))
                .isEqualTo(4);

        List.copyOf(ports.keySet()).forEach(this::closePort);

        services.forEach(service -> eventually(() -> assertThatCallersGet(service, 0)));
        eventually(
                () -> assertThat(get("/registry/v1/brake").path("held").asInt()).isZero());
    }
}
