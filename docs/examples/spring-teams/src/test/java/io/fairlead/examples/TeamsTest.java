package io.fairlead.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.agent.model.NewService;
import com.fasterxml.jackson.databind.JsonNode;
import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import com.netflix.discovery.EurekaClientConfig;
import com.netflix.discovery.shared.resolver.DefaultEndpoint;
import com.netflix.discovery.shared.transport.EurekaHttpClient;
import com.netflix.discovery.shared.transport.jersey.TransportClientFactories;
import io.fairlead.server.embedded.EmbeddedKv;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.netflix.eureka.CloudEurekaClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * Two teams share a cluster: "orders" uses the Config and Eureka clients, and "billing" the Consul clients. Each client
 * has an API token with a single grant. See application.yaml for their settings.
 */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TeamsTest {
    private static final Map<String, String> TOKENS = new HashMap<>();

    private static EmbeddedKv kv;
    private static RestClient operator;
    private static ConfigurableApplicationContext orders;
    private static ConfigurableApplicationContext billing;

    @EnableAutoConfiguration
    static class Application {}

    @BeforeAll
    static void startClusterAndApplications() {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(30));
        kv = EmbeddedKv.start();
        enableAuthentication();
        createToken("orders", "read", "document", "orders*");
        createToken("orders", "write", "service", "orders");
        createToken("billing", "read", "consul-key", "config/billing/");
        createToken("billing", "write", "service", "billing");

        call("PUT", "/config/v1/documents/orders.yml", "pool: 10");
        call("PUT", "/config/v1/documents/billing.yml", "secret: 1");
        call("PUT", "/v1/kv/config/billing/pool", "20");
        call("PUT", "/v1/kv/config/orders/secret", "2");

        // Each application also requests the settings of the other.
        orders = start("orders", "--spring.cloud.config.name=orders,billing");
        billing = start(
                "billing",
                "--spring.cloud.consul.config.default-context=orders",
                // With the Config client on the class path too, Spring creates no Consul client without this.
                "--spring.cloud.config.discovery.enabled=true");
        // The Consul client finds its instance only after a heartbeat has passed the check.
        await().until(() -> isDiscovered(orders, "orders") && isDiscovered(billing, "billing"));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {orders, billing, kv}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @Test
    void config_client_reads_only_its_own_documents() {
        assertThat(orders.getEnvironment().getProperty("pool")).isEqualTo("10");
        assertThat(orders.getEnvironment().getProperty("secret")).isNull();

        // Spring logs this failure as an error.
        assertThatThrownBy(() -> start("orders", "--spring.cloud.config.name=billing"))
                .hasStackTraceContaining("403 Forbidden");
    }

    @Test
    void consul_config_client_follows_only_its_own_keys() {
        assertThat(billing.getEnvironment().getProperty("pool")).isEqualTo("20");

        call("PUT", "/v1/kv/config/billing/pool", "30");
        await().until(() -> "30".equals(billing.getEnvironment().getProperty("pool")));

        assertThat(billing.getEnvironment().getProperty("secret")).isNull();
        assertThatThrownBy(() -> billing.getBean(ConsulClient.class)
                        .getKVValue("config/orders/secret", TOKENS.get("billing-consul-key")))
                .hasMessageContaining("statusCode=403");
    }

    @Test
    void each_team_discovers_only_its_own_service() {
        assertThat(orders.getBean(DiscoveryClient.class).getServices()).containsExactly("orders");
        assertThat(billing.getBean(DiscoveryClient.class).getServices())
                .contains("billing")
                .doesNotContain("orders");
    }

    @Test
    void eureka_client_renews_its_lease() {
        var client = orders.getBean("scopedTarget.eurekaClient", CloudEurekaClient.class);

        await().untilAsserted(() ->
                assertThat(client.getLastSuccessfulHeartbeatTimePeriod()).isNotNegative());
    }

    @Test
    void eureka_client_cannot_change_the_other_service() {
        InstanceInfo own = orders.getBean(ApplicationInfoManager.class).getInfo();
        InstanceInfo other = new InstanceInfo.Builder(new InstanceInfo(own))
                .setAppName("billing")
                .setInstanceId("billing-1")
                .build();
        InstanceInfo withOtherVip = new InstanceInfo.Builder(new InstanceInfo(own))
                .setVIPAddress("billing")
                .build();
        EurekaHttpClient eureka = eurekaTransport(own);

        assertThat(List.of(
                        eureka.register(other),
                        eureka.register(withOtherVip),
                        eureka.sendHeartBeat("BILLING", "billing-1", other, null),
                        eureka.statusUpdate("BILLING", "billing-1", InstanceStatus.OUT_OF_SERVICE, other),
                        eureka.cancel("BILLING", "billing-1")))
                .extracting(response -> response.getStatusCode())
                .containsOnly(403);
        assertThat(isDiscovered(billing, "billing")).isTrue();
    }

    @Test
    void consul_client_cannot_change_the_other_service() {
        ConsulClient consul = billing.getBean(ConsulClient.class);
        String token = TOKENS.get("billing-service");
        NewService other = new NewService();
        other.setName("orders");
        other.setId("orders-2");
        other.setPort(8080);

        assertThatThrownBy(() -> consul.agentServiceRegister(other, token)).hasMessageContaining("statusCode=403");
        // The ID of an instance that the caller may not read is treated as unknown.
        assertThatThrownBy(() -> consul.agentServiceDeregister("orders-1", token))
                .hasMessageContaining("statusCode=404");
        assertThat(registeredIds("orders")).containsExactly("orders-1");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void both_deregister_when_they_stop() {
        billing.close();
        orders.close();

        assertThat(registeredIds("billing")).isEmpty();
        assertThat(registeredIds("orders")).isEmpty();
    }

    private static boolean isDiscovered(ConfigurableApplicationContext application, String service) {
        return application.getBean(DiscoveryClient.class).getInstances(service).size() == 1;
    }

    private static List<String> registeredIds(String service) {
        return call("GET", "/registry/v1/services/" + service, null).findValuesAsText("id");
    }

    /** The layer of the Eureka client that sends its requests, with the credentials of "orders". */
    private static EurekaHttpClient eurekaTransport(InstanceInfo own) {
        EurekaClientConfig config = orders.getBean(EurekaClientConfig.class);
        TransportClientFactories<?> factories = orders.getBean(TransportClientFactories.class);
        return factories
                .newTransportClientFactory(config, List.of(), own)
                .newClient(new DefaultEndpoint(
                        config.getEurekaServerServiceUrls("defaultZone").get(0)));
    }

    private static ConfigurableApplicationContext start(String team, String... more) {
        URI member = kv.endpoints().get(0);
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--spring.profiles.active=" + team);
        arguments.add("--member.host=" + member.getHost());
        arguments.add("--member.port=" + member.getPort());
        TOKENS.forEach((name, token) -> arguments.add("--token." + name + "=" + token));
        return SpringApplication.run(Application.class, arguments.toArray(String[]::new));
    }

    private static void enableAuthentication() {
        operator = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .baseUrl(kv.endpoints().get(0))
                .build();
        call("POST", "/v3/auth/user/add", Map.of("name", "root", "options", Map.of("no_password", true)));
        call("POST", "/v3/auth/role/add", Map.of("name", "root"));
        call("POST", "/v3/auth/user/grant", Map.of("user", "root", "role", "root"));
        String root = tokenOf("root");
        call("POST", "/v3/auth/enable", Map.of());
        operator = operator.mutate()
                .defaultHeader("Authorization", "Bearer " + root)
                .build();
    }

    private static void createToken(String team, String access, String type, String name) {
        String role = team + "-" + type;
        call("POST", "/v3/auth/role/add", Map.of("name", role));
        call("POST", "/auth/v1/roles/" + role + "/grants", Map.of("access", access, "type", type, "name", name));
        TOKENS.put(role, tokenOf(role));
    }

    private static String tokenOf(String role) {
        return call("POST", "/auth/v1/tokens", Map.of("name", role, "role", role))
                .get("token")
                .asText();
    }

    private static JsonNode call(String method, String path, Object body) {
        RestClient.RequestBodySpec request =
                operator.method(HttpMethod.valueOf(method)).uri(path);
        return (body == null ? request : request.body(body)).retrieve().body(JsonNode.class);
    }
}
