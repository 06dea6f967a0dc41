package io.fairlead.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperAutoServiceRegistration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Each client registers a service in the namespace "prod", and calls all five services. A service has two instances,
 * which serve only TLS. "east" has three times the weight of "west". As callers, "east" uses Spring's weighted load
 * balancer, and "west" prefers its own zone. See application.yaml for the clients' settings.
 */
@KvCluster
class AllPairsTest {
    private static final List<String> CLIENTS = List.of("eureka", "consul", "nacos", "zookeeper", "fairlead");
    private static final int CALLS = 8;

    private final Map<String, ConfigurableApplicationContext> east = new HashMap<>();
    private final Map<String, ConfigurableApplicationContext> west = new HashMap<>();

    @EnableAutoConfiguration
    @RestController
    static class Application {
        @Value("${own.zone}")
        private String zone;

        @GetMapping("/zone")
        String zone() {
            return zone;
        }

        @Bean
        @LoadBalanced
        RestTemplate balanced(SslBundles bundles) {
            return new RestTemplate(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                    .sslContext(bundles.getBundle("caller").createSslContext())
                    .build()));
        }
    }

    @Test
    void calls_follow_tls_weights_zones_and_drains(EmbeddedKv kv, @TempDir Path directory) throws Exception {
        Path keys = createCertificate(directory.resolve("keys.p12"));
        for (String client : CLIENTS) {
            east.put(client, start(kv, keys, client, "east", 3, "weighted"));
            west.put(client, start(kv, keys, client, "west", 1, "zone-preference"));
        }
        // A service with only Nacos instances is returned as by Nacos, whose weight field this balancer does not read.
        assertCallsToWest("weights", east, 2, Map.of("nacos", 4));
        assertCallsToWest("zones", west, CALLS, Map.of());

        // ZooKeeper clients read each other's own znodes, which an operator's overrides do not change.
        changeInstances(kv, "east", HttpMethod.PATCH, "", "{\"weight\":0.5}");
        changeInstances(kv, "west", HttpMethod.PATCH, "", "{\"weight\":1.5}");
        assertCallsToWest("overridden weights", east, 6, Map.of("zookeeper", 2));

        changeInstances(kv, "west", HttpMethod.POST, "/drain", "");
        assertCallsToWest("drain", west, 0, Map.of("zookeeper", CALLS));
        west.get("zookeeper").getBean(ZookeeperAutoServiceRegistration.class).stop();
        assertCallsToWest("drain and deregistration", east, 0, Map.of());
    }

    /** Checks all 25 pairs. {@code toOwnService} has the clients for which their own service has another result. */
    private static void assertCallsToWest(
            String step,
            Map<String, ConfigurableApplicationContext> callers,
            int usual,
            Map<String, Integer> toOwnService) {
        for (String caller : CLIENTS) {
            RestTemplate http = callers.get(caller).getBean("balanced", RestTemplate.class);
            for (String provider : CLIENTS) {
                int expected = caller.equals(provider) ? toOwnService.getOrDefault(caller, usual) : usual;
                String url = "http://by-" + provider + "/zone";
                await(step + ": " + caller + " calls " + provider)
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .atMost(Duration.ofSeconds(60))
                        .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage())
                                .matches("No instances.*|Service Instance cannot be null.*"))
                        .untilAsserted(() -> assertThat(Stream.generate(() -> http.getForObject(url, String.class))
                                        .limit(CALLS))
                                .filteredOn("west"::equals)
                                .hasSize(expected));
            }
        }
    }

    private static void changeInstances(EmbeddedKv kv, String zone, HttpMethod method, String action, String body) {
        RestClient operator = RestClient.create(kv.endpoints().get(0) + "/registry/v1/services");
        for (String client : CLIENTS) {
            JsonNode found = operator.get()
                    .uri("/by-{client}/resolve?namespace=prod&zone={zone}", client, zone)
                    .retrieve()
                    .body(JsonNode.class);
            operator.method(method)
                    .uri(
                            "/by-{client}/instances/{id}" + action + "?namespace=prod",
                            client,
                            found.at("/instances/0/id").asText())
                    .body(body)
                    .retrieve()
                    .toBodilessEntity();
        }
    }

    private static ConfigurableApplicationContext start(
            EmbeddedKv kv, Path keys, String client, String zone, int weight, String balancer) throws IOException {
        return SpringApplication.run(
                Application.class,
                "--spring.profiles.active=" + client,
                "--spring.application.name=by-" + client,
                "--spring.cloud.loadbalancer.configurations=" + balancer,
                "--member.port=" + kv.endpoints().get(0).getPort(),
                "--member.zookeeper=" + kv.members().get(0).zooKeeper(),
                "--own.port=" + freePort(),
                "--own.keys=" + keys.toUri(),
                "--own.zone=" + zone,
                "--own.weight=" + weight);
    }

    /** The Eureka and ZooKeeper clients must know a TLS port before the server starts. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private static Path createCertificate(Path keys) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of("-genkeypair -keyalg EC -dname CN=provider -ext san=dns:localhost".split(" ")));
        command.addAll(List.of("-storepass", "password", "-keystore", keys.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        return keys;
    }

    @AfterEach
    void stopApplications() {
        east.values().forEach(ConfigurableApplicationContext::close);
        west.values().forEach(ConfigurableApplicationContext::close);
    }
}
