package io.fairlead.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import de.codecentric.boot.admin.server.services.InstanceRegistry;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Calls go from the gateway to {@code orders}, and from there with Feign to {@code billing}. */
@EnabledIf("io.fairlead.shop.Nginx#isInstalled")
class ShopTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String TOKEN = "6f1d2c3b-7a49-4e58-9c60-shop-test-token";
    private static final String SCOPE = "?namespace=prod&group=shop";

    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
    private final ScheduledExecutorService customer = Executors.newSingleThreadScheduledExecutor();
    private EmbeddedKv cluster;
    private Nginx nginx;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws InterruptedException {
        customer.shutdownNow();
        applications.forEach(ConfigurableApplicationContext::close);
        nginx.stop();
        cluster.close();
    }

    @Test
    void no_call_fails_through_a_publication_a_rolling_restart_and_a_wiped_cluster() throws Exception {
        Files.writeString(directory.resolve("token"), TOKEN + "\n");
        nginx = new Nginx(directory);
        startEmptyCluster();
        publishPrice("10");
        ConfigurableApplicationContext admin = start(Admin.class, "admin");
        ConfigurableApplicationContext gateway = start(Gateway.class, "gateway");
        ConfigurableApplicationContext billing = start(Billing.class, "billing");
        start(Orders.class, "orders");
        ThrowingRunnable adminShowsAll = () -> assertThat(admin.getBean(InstanceRegistry.class)
                        .getInstances()
                        .collectList()
                        .block())
                .filteredOn(instance ->
                        instance.isRegistered() && instance.getStatusInfo().isUp())
                .extracting(instance -> instance.getRegistration().getName())
                .containsExactlyInAnyOrder("admin", "gateway", "billing", "orders");
        eventually(adminShowsAll);
        eventually(() -> assertThat(get(gateway, "/orders/manage/health")).startsWith("200"));

        // The first Feign call is made during an outage.
        nginx.stop();
        assertThat(get(gateway, "/orders/quote")).isEqualTo("200 10");
        nginx.start(cluster.endpoints());

        Queue<String> quotes = new ConcurrentLinkedQueue<>();
        customer.scheduleWithFixedDelay(() -> quotes.add(get(gateway, "/orders/quote")), 0, 100, TimeUnit.MILLISECONDS);
        publishPrice("11");
        awaitPrice("11");

        for (EmbeddedMember member : cluster.members()) {
            member.stop();
            member.start();
            eventually(() -> assertThat(
                            send(HttpRequest.newBuilder(member.endpoint().resolve("/readyz"))))
                    .startsWith("200"));
        }
        publishPrice("12");
        awaitPrice("12");
        assertThat(get(gateway, "/quote")).startsWith("404");

        cluster.close();
        nginx.stop();
        startEmptyCluster();
        eventually(() -> assertThat(request("GET", "/registry/v1/services?namespace=prod", ""))
                .contains("admin", "gateway", "billing", "orders"));
        eventually(() ->
                assertThat(get(billing, "/manage/health")).startsWith("200").contains("STALE", "\"member\""));
        assertThat(get(gateway, "/orders/quote")).isEqualTo("200 12");
        assertThat(get(start(Billing.class, "billing", "--spring.cloud.fairlead.discovery.register=false"), "/price"))
                .as("a start from the cache")
                .isEqualTo("200 12");

        publishPrice("13");
        awaitPrice("13");
        eventually(() -> assertThat(quotes).contains("200 13"));
        eventually(adminShowsAll);
        assertThat(quotes).isSubsetOf("200 10", "200 11", "200 12", "200 13");
    }

    private void startEmptyCluster() throws IOException {
        cluster = EmbeddedKv.builder().members(3).start();
        setUp("/v3/auth/role/add", "{'name':'shop'}");
        for (String type : List.of("service", "document")) {
            setUp(
                    "/auth/v1/roles/shop/grants",
                    "{'access':'write','type':'" + type + "','name':'*','namespace':'prod','group':'shop'}");
        }
        setUp("/auth/v1/tokens", "{'name':'shop','role':'shop','token':'" + TOKEN + "'}");
        setUp("/v3/auth/user/add", "{'name':'root','password':'root'}");
        setUp("/v3/auth/role/add", "{'name':'root'}");
        setUp("/v3/auth/user/grant", "{'user':'root','role':'root'}");
        setUp("/v3/auth/enable", "{}");
        nginx.start(cluster.endpoints());
    }

    private ConfigurableApplicationContext start(Class<?> type, String name, String... arguments) {
        ConfigurableApplicationContext application = new SpringApplicationBuilder(type)
                .profiles("prod", name)
                .properties(Map.of(
                        "spring.application.name",
                        name,
                        "site.url",
                        nginx.url(),
                        "site.directory",
                        directory.toString()))
                .run(arguments);
        applications.add(application);
        return application;
    }

    private void publishPrice(String price) {
        assertThat(request("PUT", "/config/v1/documents/application.yml" + SCOPE, "price: " + price))
                .startsWith("20");
    }

    private void awaitPrice(String price) {
        eventually(() -> assertThat(applications).allSatisfy(application -> {
            assertThat(application.getEnvironment().getProperty("price")).isEqualTo(price);
            assertThat(get(application, "/manage/health")).startsWith("200").doesNotContain("STALE");
        }));
    }

    private void setUp(String path, String json) {
        assertThat(send(toCluster("POST", path, json.replace('\'', '"')))).startsWith("20");
    }

    private String request(String method, String path, String body) {
        return send(toCluster(method, path, body).header("Authorization", "Bearer " + TOKEN));
    }

    private HttpRequest.Builder toCluster(String method, String path, String body) {
        return HttpRequest.newBuilder(cluster.endpoints().get(0).resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    private static String get(ConfigurableApplicationContext application, String path) {
        return send(HttpRequest.newBuilder(URI.create(
                "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + path)));
    }

    /** Returns the status and the body, or the failure. */
    private static String send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.timeout(Duration.ofSeconds(60)).build(), HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) ->
                        failure == null ? response.statusCode() + " " + response.body() : failure.toString())
                .join();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(250))
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(assertion);
    }
}
