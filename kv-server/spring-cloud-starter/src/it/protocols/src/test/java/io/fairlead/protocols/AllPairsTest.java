package io.fairlead.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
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
import org.springframework.cloud.zookeeper.CuratorFrameworkCustomizer;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperAutoServiceRegistration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.NoOpResponseErrorHandler;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Each client registers a service in the namespace "prod", and calls all five services. A service has two instances,
 * which serve only TLS. "east" has three times the weight of "west". As callers, "east" uses Spring's weighted load
 * balancer, and "west" prefers its own zone. Authentication is enabled, each client has a token of the team that owns
 * the namespace, and all applications have Actuator. See application.yaml for the clients' settings.
 */
@KvCluster
class AllPairsTest {
    private static final List<String> CLIENTS = List.of("eureka", "consul", "nacos", "zookeeper", "fairlead");
    private static final Map<String, String> INDICATORS = Map.of(
            "eureka", "eureka",
            "consul", "consul",
            "nacos", "nacosDiscovery",
            "zookeeper", "zookeeper",
            "fairlead", "fairleadClient");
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

        /** Spring Cloud ZooKeeper has no property for credentials. */
        @Bean
        CuratorFrameworkCustomizer zooKeeperLogin(@Value("${own.token}") String token) {
            return curator -> curator.authorization("digest", ("any:" + token).getBytes(StandardCharsets.UTF_8));
        }

        @Bean
        @LoadBalanced
        RestTemplate balanced(SslBundles bundles) {
            return trustingProviders(bundles);
        }

        static RestTemplate trustingProviders(SslBundles bundles) {
            return new RestTemplate(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                    .sslContext(bundles.getBundle("caller").createSslContext())
                    .build()));
        }
    }

    @Test
    void calls_follow_tls_weights_zones_and_drains(EmbeddedKv kv, @TempDir Path directory) throws Exception {
        Path keys = createCertificate(directory.resolve("keys.p12"));
        RestClient operator = enableAuthentication(kv);
        for (String client : CLIENTS) {
            String token = createToken(operator, client, "role", "team");
            east.put(client, start(kv, keys, client, token, "east", 3, "weighted"));
            west.put(client, start(kv, keys, client, token, "west", 1, "zone-preference"));
        }
        east.forEach(AllPairsTest::assertHealthy);
        west.forEach(AllPairsTest::assertHealthy);

        // A service with only Nacos instances is returned as by Nacos, whose weight field this balancer does not read.
        assertCallsToWest("weights", east, 2, Map.of("nacos", 4));
        assertCallsToWest("zones", west, CALLS, Map.of());

        // ZooKeeper clients read each other's own znodes, which an operator's overrides do not change.
        changeInstances(operator, "east", HttpMethod.PATCH, "", "{\"weight\":0.5}");
        changeInstances(operator, "west", HttpMethod.PATCH, "", "{\"weight\":1.5}");
        assertCallsToWest("overridden weights", east, 6, Map.of("zookeeper", 2));

        changeInstances(operator, "west", HttpMethod.POST, "/drain", "");
        assertCallsToWest("drain", west, 0, Map.of("zookeeper", CALLS));
        west.get("zookeeper").getBean(ZookeeperAutoServiceRegistration.class).stop();
        assertCallsToWest("drain and deregistration", east, 0, Map.of());
    }

    /** Returns a client with a token of root. */
    private static RestClient enableAuthentication(EmbeddedKv kv) {
        RestClient open = RestClient.create(kv.endpoints().get(0).toString());
        post(open, "/v3/auth/user/add", Map.of("name", "root", "password", "root"));
        post(open, "/v3/auth/user/grant", Map.of("user", "root", "role", "root"));
        post(open, "/v3/auth/role/add", Map.of("name", "team"));
        post(open, "/auth/v1/roles/team/grants", Map.of("access", "write", "type", "namespace", "name", "prod"));
        String token = createToken(open, "operator", "user", "root");
        post(open, "/v3/auth/enable", Map.of());
        return open.mutate().defaultHeader("Authorization", "Bearer " + token).build();
    }

    private static String createToken(RestClient operator, String name, String holderType, String holder) {
        return post(operator, "/auth/v1/tokens", Map.of("name", name, holderType, holder))
                .get("token")
                .asText();
    }

    private static JsonNode post(RestClient client, String path, Map<String, String> body) {
        return client.post()
                .uri(path)
                .contentType(MediaType.APPLICATION_JSON)
                .body(body)
                .retrieve()
                .body(JsonNode.class);
    }

    /** The client's own indicator must be among the components, or UP would prove nothing. */
    private static void assertHealthy(String client, ConfigurableApplicationContext application) {
        RestTemplate http = Application.trustingProviders(application.getBean(SslBundles.class));
        http.setErrorHandler(new NoOpResponseErrorHandler());
        String url = "https://localhost:" + application.getEnvironment().getProperty("own.port") + "/actuator/health";
        await("health of " + client)
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    JsonNode health = http.getForObject(url, JsonNode.class);
                    assertThat(health.path("status").asText()).as("%s", health).isEqualTo("UP");
                    assertThat(health.findPath(INDICATORS.get(client)).path("status").asText())
                            .as("%s", health)
                            .isEqualTo("UP");
                });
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

    private static void changeInstances(
            RestClient operator, String zone, HttpMethod method, String action, String body) {
        for (String client : CLIENTS) {
            JsonNode found = operator.get()
                    .uri("/registry/v1/services/by-{client}/resolve?namespace=prod&zone={zone}", client, zone)
                    .retrieve()
                    .body(JsonNode.class);
            operator.method(method)
                    .uri(
                            "/registry/v1/services/by-{client}/instances/{id}" + action + "?namespace=prod",
                            client,
                            found.at("/instances/0/id").asText())
                    .body(body)
                    .retrieve()
                    .toBodilessEntity();
        }
    }

    private static ConfigurableApplicationContext start(
            EmbeddedKv kv, Path keys, String client, String token, String zone, int weight, String balancer)
            throws IOException {
        return SpringApplication.run(
                Application.class,
                "--spring.profiles.active=" + client,
                "--spring.application.name=by-" + client,
                "--spring.cloud.loadbalancer.configurations=" + balancer,
                "--member.port=" + kv.endpoints().get(0).getPort(),
                "--member.zookeeper=" + kv.members().get(0).zooKeeper(),
                "--own.port=" + FreePort.next(), // The Eureka and ZooKeeper clients must know a TLS port in advance.
                "--own.keys=" + keys.toUri(),
                "--own.token=" + token,
                "--own.zone=" + zone,
                "--own.weight=" + weight);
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
