package io.fairlead.server.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.HttpTester;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests active health checks. Every probe targets a server that the test starts. */
class ActiveChecksTest {
    private static final String SERVICE = "/registry/v1/services/asked";

    private static void registerInstanceWithCheck(HttpTester http, String id, int port, String check) {
        assertThat(http.send(
                                "PUT",
                                SERVICE + "/instances/" + id,
                                "{\"host\":\"127.0.0.1\",\"port\":" + port
                                        + ",\"ttlSeconds\":0,\"check\":{\"intervalSeconds\":1,\"timeoutSeconds\":60,\"failures\":1,"
                                        + check
                                        + "}}")
                        .status())
                .isEqualTo(200);
    }

    private static JsonNode awaitAvailability(HttpTester http, String id, boolean isAvailable) {
        return Awaitility.await(id + " is available: " + isAvailable)
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> http.send("GET", SERVICE + "/instances/" + id).json(),
                        found -> found.get("available").asBoolean() == isAvailable);
    }

    @Test
    void instance_is_available_while_its_health_check_passes() throws IOException {
        AtomicInteger status = new AtomicInteger(500);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        server.start();
        try (TestMember member = new TestMember("--registry-check-allow=127.0.0.0/8");
                ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            HttpTester http = new HttpTester(member.port());
            registerInstanceWithCheck(
                    http, "http", server.getAddress().getPort(), "\"kind\":\"http\",\"path\":\"/health\"");
            registerInstanceWithCheck(http, "tcp", socket.getLocalPort(), "\"kind\":\"tcp\"");
            registerInstanceWithCheck(http, "closed", FreePort.next(), "\"kind\":\"tcp\"");
            registerInstanceWithCheck(http, "grpc", member.port(), "\"kind\":\"grpc\"");
            registerInstanceWithCheck(http, "unknown", member.port(), "\"kind\":\"grpc\",\"path\":\"nobody.Knows\"");

            assertThat(awaitAvailability(http, "http", false)
                            .get("change")
                            .get("why")
                            .asText())
                    .startsWith("health check failed: HTTP GET")
                    .endsWith("500 Internal Server Error");
            assertThat(awaitAvailability(http, "unknown", false)
                            .get("change")
                            .get("why")
                            .asText())
                    .contains("NOT_FOUND");
            status.set(204);
            assertThat(awaitAvailability(http, "http", true)
                            .get("change")
                            .get("why")
                            .asText())
                    .isEqualTo("health check passed again");
            awaitAvailability(http, "closed", false);
            awaitAvailability(http, "tcp", true);
            awaitAvailability(http, "grpc", true);

            String unchecked = "{\"host\":\"127.0.0.1\",\"port\":1,\"ttlSeconds\":0}";
            assertThat(http.send("PUT", SERVICE + "/instances/closed", unchecked)
                            .json()
                            .get("available")
                            .asBoolean())
                    .as("without a check, the reported status applies")
                    .isTrue();
        } finally {
            server.stop(0);
        }
    }

    @Test
    void service_on_the_host_of_a_member_is_probed_but_the_ports_of_the_member_are_not() throws IOException {
        List<Integer> ports = Stream.generate(FreePort::next).limit(5).toList();
        try (TestMember member = new TestMember(
                        "--listen-metrics-urls=http://127.0.0.1:" + ports.get(0),
                        "--console-port=" + ports.get(1),
                        "--consul-port=" + ports.get(2),
                        "--zookeeper-port=" + ports.get(3),
                        "--dns-port=" + ports.get(4));
                ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            HttpTester http = new HttpTester(member.port());
            registerInstanceWithCheck(http, "near", socket.getLocalPort(), "\"kind\":\"tcp\"");
            assertThat(awaitFirstCheckResult(http, "near").get("output").asText())
                    .endsWith("Success");

            for (int port : ports) {
                registerInstanceWithCheck(http, "own" + port, port, "\"kind\":\"tcp\",\"leaveAfterSeconds\":1");
                JsonNode check = awaitFirstCheckResult(http, "own" + port);
                assertThat(check.get("output").asText())
                        .startsWith("not probed: ")
                        .contains("a port of a member");
                assertThat(check.get("status").asText()).isEqualTo("passing");
            }

            String name = SERVICE.substring(SERVICE.lastIndexOf('/') + 1);
            http.send(
                    "PUT",
                    "/v1/agent/service/register",
                    "{'Name':'%s','ID':'consul','Check':{'TCP':'localhost:%d','Interval':'1s'}}"
                            .formatted(name, member.port())
                            .replace('\'', '"'));
            assertThat(awaitFirstCheckResult(http, "consul").get("status").asText())
                    .as("a Consul check starts as critical")
                    .isEqualTo("warning");
            awaitAvailability(http, "consul", true);
        }
    }

    private static JsonNode awaitFirstCheckResult(HttpTester http, String id) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> http.send("GET", SERVICE + "/instances/" + id)
                                .json()
                                .at("/checks/0"),
                        check -> !check.path("output").asText().isEmpty());
    }

    @Test
    @Tag("extended")
    void ports_of_other_members_are_not_probed(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 2)) {
            List<Integer> ports = List.of(FreePort.next(), FreePort.next());
            for (int i = 0; i < ports.size(); i++) {
                cluster.setOptions("--consul-port=" + ports.get(i));
                cluster.start(i, 0, 1);
            }
            cluster.awaitServing(0);
            cluster.awaitServing(1);
            HttpTester http = new HttpTester(cluster.clientPort(0));
            // The same member always probes this instance, so one of the two ports belongs to a different member.
            for (int port : ports) {
                registerInstanceWithCheck(http, "other", port, "\"kind\":\"tcp\"");
                assertThat(awaitFirstCheckResult(http, "other").get("output").asText())
                        .contains(port + " is a port of a member");
            }
        }
    }
}
