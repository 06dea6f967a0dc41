package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that services using real Eureka and Consul clients, each in its own process, discover each other before and
 * after a leader failure.
 */
@Tag("exhaustive")
class EurekaClientsTest {
    private static final int TTL_SECONDS = 6;

    /** The member that is made the leader and then killed. */
    private static final int KILLED = 0;
    /** The member that stays up. Consul's client is configured with only this address. */
    private static final int SURVIVOR = 1;

    private static final Path CLIENTS = Path.of("target/clients").toAbsolutePath();
    private static final Path NODE_SERVICE =
            Path.of("src/test/resources/clients/eureka.js").toAbsolutePath();
    private static final String MISSING_CLIENT_HINT = " is missing; .ci/run installs it in " + CLIENTS;

    @TempDir
    private static Path directory;

    private static @Nullable ProcessCluster started;
    private final List<ClientProgram> programs = new ArrayList<>();

    /** A running service instance, with its registered name and the names of the instances it has discovered. */
    private record Peer(ClientProgram program, String name, Supplier<Set<String>> discoveredInstances) {}

    /** Starts and names the service instances for one client library. */
    private interface PeerFactory {
        Peer start(ProcessCluster cluster, String service, int port) throws IOException;

        String instanceNameForPort(int port);
    }

    @AfterEach
    void stopPrograms() {
        programs.forEach(ClientProgram::close);
    }

    @AfterAll
    static void stopCluster() {
        if (started != null) {
            started.close();
        }
    }

    private static ProcessCluster ensureClusterRunning() throws IOException {
        if (started == null) {
            started = new ProcessCluster(directory, 3);
            started.startAll();
        }
        started.restartKilled();
        return started;
    }

    private static String joinMemberUrls(ProcessCluster cluster, String path) {
        return IntStream.range(0, cluster.size())
                .mapToObj(member -> cluster.clientUrl(member) + path)
                .collect(Collectors.joining(","));
    }

    private ClientProgram startProgram(Map<String, String> environment, List<String> command) throws IOException {
        ClientProgram program = new ClientProgram(environment, command);
        programs.add(program);
        return program;
    }

    @ParameterizedTest(name = "with deltas: {0}")
    @ValueSource(booleans = {false, true})
    void npm_eureka_js_client_finds_its_peers_when_the_leader_dies(boolean hasDeltas) throws Exception {
        String modules = CLIENTS.resolve("node_modules").toString();
        assumeTrue(
                ClientProgram.runsSuccessfully(
                        Map.of("NODE_PATH", modules), List.of("node", "-e", "require('eureka-js-client')")),
                "npm's eureka-js-client" + MISSING_CLIENT_HINT);
        assertDiscoverySurvivesFailover("node-" + hasDeltas, new PeerFactory() {
            @Override
            public Peer start(ProcessCluster cluster, String service, int port) throws IOException {
                ClientProgram program = startProgram(
                        Map.of(
                                "NODE_PATH",
                                modules,
                                "EUREKA_URLS",
                                joinMemberUrls(cluster, ""),
                                "DELTA",
                                "" + hasDeltas,
                                "TTL",
                                "" + TTL_SECONDS),
                        List.of("node", NODE_SERVICE.toString(), service, instanceNameForPort(port), "" + port));
                return new Peer(program, instanceNameForPort(port), () -> {
                    List<String> lines = program.outputLines();
                    return lines.isEmpty()
                            ? Set.of()
                            : Set.of(lines.get(lines.size() - 1).split(" ", -1));
                });
            }

            @Override
            public String instanceNameForPort(int port) {
                return "n" + port;
            }
        });
    }

    /** Covers the Eureka and Consul clients on Spring Boot 4. The starter's {@code AllPairsTest} runs them on Boot 3. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"eureka-boot4", "consul-boot4"})
    void spring_cloud_finds_its_peers_when_the_leader_dies(String version) throws Exception {
        Path program = CLIENTS.resolve("greeter-" + version + ".jar");
        assumeTrue(Files.exists(program), program.getFileName() + MISSING_CLIENT_HINT);
        boolean isEureka = version.startsWith("eureka");
        assertDiscoverySurvivesFailover("spring-" + version, new PeerFactory() {
            @Override
            public Peer start(ProcessCluster cluster, String service, int port) throws IOException {
                HttpTester http = new HttpTester(port);
                List<String> command = new ArrayList<>(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote", // Shortens JVM startup.
                        "-jar",
                        program.toString(),
                        "--server.port=" + port,
                        "--spring.application.name=" + service));
                command.addAll(isEureka ? eurekaOptions(cluster) : consulOptions(cluster, instanceNameForPort(port)));
                return new Peer(
                        startProgram(Map.of(), command),
                        instanceNameForPort(port),
                        () -> fetchDiscoveredInstances(http));
            }

            @Override
            public String instanceNameForPort(int port) {
                return "http://127.0.0.1:" + port;
            }
        });
    }

    private static List<String> eurekaOptions(ProcessCluster cluster) {
        return List.of(
                "--eureka.client.service-url.defaultZone=" + joinMemberUrls(cluster, "/eureka/"),
                "--eureka.client.registry-fetch-interval-seconds=1",
                "--eureka.instance.lease-renewal-interval-in-seconds=1",
                "--eureka.instance.lease-expiration-duration-in-seconds=" + TTL_SECONDS);
    }

    private static List<String> consulOptions(ProcessCluster cluster, String name) {
        return List.of(
                "--eureka.client.enabled=false",
                "--spring.config.import=",
                "--spring.cloud.consul.host=127.0.0.1",
                "--spring.cloud.consul.port=" + cluster.clientPort(SURVIVOR),
                "--spring.cloud.consul.discovery.instance-id=" + name.replaceAll("\\W", "-"),
                "--spring.cloud.consul.discovery.prefer-ip-address=true",
                "--spring.cloud.consul.discovery.ip-address=127.0.0.1",
                "--spring.cloud.consul.discovery.query-passing=true",
                "--spring.cloud.consul.discovery.heartbeat.enabled=true",
                "--spring.cloud.consul.discovery.heartbeat.ttl=" + TTL_SECONDS + "s");
    }

    /** Returns the instances that a sample application has discovered, or an empty set if it has not started yet. */
    private static Set<String> fetchDiscoveredInstances(HttpTester http) {
        try {
            Set<String> found = new TreeSet<>();
            for (JsonNode uri : http.send("GET", "/instances").json()) {
                found.add(uri.asText());
            }
            return found;
        } catch (UncheckedIOException e) {
            return Set.of();
        }
    }

    private void assertDiscoverySurvivesFailover(String service, PeerFactory factory) throws Exception {
        ProcessCluster cluster = ensureClusterRunning();
        Peer first = factory.start(cluster, service, FreePort.next());
        Peer second = factory.start(cluster, service, FreePort.next());
        awaitDiscovered(first, first.name, second.name);
        awaitDiscovered(second, first.name, second.name);

        cluster.moveLeader(KILLED);
        cluster.kill(KILLED);
        HttpTester survivor = new HttpTester(cluster.clientPort(SURVIVOR));
        String expiring = factory.instanceNameForPort(1);
        registerWithoutHeartbeats(survivor, service, expiring);
        awaitInstanceExpiry(expiring, first, second);

        second.program.stop();
        awaitDiscovered(first, first.name);
        cluster.restartKilled();
        Peer third = factory.start(cluster, service, FreePort.next());
        awaitDiscovered(first, first.name, third.name);
        third.program.kill();
        awaitDiscovered(first, first.name);
    }

    /** Registers an instance that sends no heartbeats. Its expiry shows that a full TTL has passed. */
    private static void registerWithoutHeartbeats(HttpTester member, String service, String name) {
        String body = "{\"instance\":{\"app\":\"" + service + "\",\"instanceId\":\"" + name
                + "\",\"hostName\":\"127.0.0.1\",\"ipAddr\":\"127.0.0.1\",\"port\":1,\"leaseInfo\":{\"durationInSecs\":"
                + TTL_SECONDS + "},\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}";
        Awaitility.await("a new leader takes registrations")
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        member.send("POST", "/eureka/apps/" + service, body).status() == 204);
    }

    /**
     * Waits until the peers have seen an instance appear and expire, and asserts that they keep seeing each other
     * meanwhile.
     */
    private static void awaitInstanceExpiry(String expiring, Peer... peers) {
        Set<String> seen = new TreeSet<>();
        Awaitility.await("the instance without heartbeats appears and expires")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    boolean isGone = true;
                    for (Peer peer : peers) {
                        Set<String> found = peer.discoveredInstances.get();
                        assertThat(found).contains(peers[0].name, peers[1].name);
                        isGone &= !found.contains(expiring);
                        seen.addAll(found);
                    }
                    return isGone && seen.contains(expiring);
                });
    }

    private static void awaitDiscovered(Peer peer, String... names) {
        Awaitility.await(peer.name + " finds " + String.join(", ", names))
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> assertThat(peer.discoveredInstances.get()).containsExactlyInAnyOrder(names));
    }
}
