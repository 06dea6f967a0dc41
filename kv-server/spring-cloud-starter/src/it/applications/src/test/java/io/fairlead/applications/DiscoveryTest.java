package io.fairlead.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.client.FairleadClient;
import io.fairlead.server.embedded.KvCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

@KvCluster
class DiscoveryTest extends ApplicationTest {
    private static final String SERVLET = "spring.main.web-application-type=servlet";

    private final List<HttpServer> backends = new ArrayList<>();

    @Configuration
    @EnableAutoConfiguration
    @RestController
    static class Application {
        final CountDownLatch isWorking = new CountDownLatch(1);
        final CompletableFuture<String> result = new CompletableFuture<>();

        @Bean
        @LoadBalanced
        RestTemplate balanced() {
            return new RestTemplate();
        }

        @GetMapping("/work")
        String work() {
            isWorking.countDown();
            return result.join();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class Gateway {
        final AtomicReference<CompletableFuture<String>> timeout = new AtomicReference<>(new CompletableFuture<>());

        /** Cancels a routed call, as the time limit of a circuit breaker does. */
        @Bean
        GlobalFilter timeLimit() {
            return new TimeLimit(timeout);
        }

        record TimeLimit(AtomicReference<CompletableFuture<String>> timeout) implements GlobalFilter, Ordered {
            @Override
            public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
                return chain.filter(exchange).timeout(Mono.fromFuture(timeout.get(), true), Mono.empty());
            }

            @Override
            public int getOrder() {
                return 0;
            }
        }

        @Bean
        @LoadBalanced
        WebClient.Builder balanced() {
            return WebClient.builder();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class WithRunner {
        String health;

        @Bean
        CommandLineRunner runner(ConfigurableApplicationContext context) {
            return arguments ->
                    health = send(to(context, "/shop/manage/health")).body();
        }
    }

    @AfterEach
    void stopBackends() {
        backends.forEach(backend -> backend.stop(0));
    }

    /** Registers an instance of {@code billing} that responds with its ID. */
    private HttpServer backend(String id, int status, String fields) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("connection", "close");
            exchange.sendResponseHeaders(status, id.length());
            exchange.getResponseBody().write(id.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        backends.add(server);
        request(
                "PUT",
                "/registry/v1/services/billing/instances/" + id,
                ("{'host':'127.0.0.1','ttlSeconds':0,'port':"
                                + server.getAddress().getPort() + fields + "}")
                        .replace('\'', '"'));
        return server;
    }

    private static Map<String, Long> count(int calls, Supplier<String> call) {
        return Stream.generate(call).limit(calls).collect(Collectors.groupingBy(id -> id, Collectors.counting()));
    }

    private static Supplier<String> billingOf(ConfigurableApplicationContext application) {
        return () -> {
            try {
                return application.getBean(RestTemplate.class).getForObject("http://billing/", String.class);
            } catch (RuntimeException e) {
                return "failed";
            }
        };
    }

    @Test
    void an_application_registers_and_follows_its_readiness() {
        ConfigurableApplicationContext application = start(
                Application.class,
                SERVLET,
                "spring.cloud.loadbalancer.zone=east",
                "~.discovery.weight=3",
                "~.discovery.metadata.version=2",
                "management.endpoints.web.exposure.include=serviceregistry");
        DiscoveryClient discovery = application.getBean(DiscoveryClient.class);

        assertThat(discovery.getServices()).containsExactly("orders");
        assertThat(discovery.getInstances("orders")).singleElement().satisfies(instance -> {
            assertThat(instance.getUri()).isEqualTo(to(application, "").build().uri());
            assertThat(instance.getMetadata()).isEqualTo(Map.of("version", "2", "zone", "east", "weight", "3"));
        });
        assertThat(application
                        .getBean(ReactiveDiscoveryClient.class)
                        .getInstances("orders")
                        .collectList()
                        .block())
                .isEqualTo(discovery.getInstances("orders"));

        AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
        eventually(() -> assertThat(discovery.getInstances("orders")).isEmpty());
        AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);
        eventually(() -> assertThat(discovery.getInstances("orders")).hasSize(1));

        send(to(application, "/actuator/serviceregistry")
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"status\":\"OUT_OF_SERVICE\"}")));
        eventually(() -> assertThat(discovery.getInstances("orders")).isEmpty());
        assertThat(send(to(application, "/actuator/serviceregistry")).body()).contains("OUT_OF_SERVICE");
    }

    @Test
    void an_application_is_registered_only_after_its_runners_and_while_it_is_started() {
        ConfigurableApplicationContext application = start(
                WithRunner.class,
                "spring.main.web-application-type=reactive",
                "spring.webflux.base-path=/shop",
                "management.endpoints.web.base-path=/manage",
                "management.endpoint.health.show-details=always");
        assertThat(application.getBean(WithRunner.class).health).contains("STALE", "CommandLineRunner");

        application.stop();
        assertThat(request("GET", "/registry/v1/services/orders", "")).contains("\"instances\":[]");
        application.start();
        assertThat(request("GET", "/registry/v1/services/orders", ""))
                .contains("\"UP\"", "\"management.context-path\":\"/shop/manage\"");
    }

    @Test
    void a_gateway_follows_instances_and_keeps_its_routes(CapturedOutput output) throws IOException {
        backend("a", 200, ",'status':'STARTING'");
        ConfigurableApplicationContext gateway =
                startGateway("spring.config.import=fairlead:", "~.discovery.register=false");
        backend("a", 200, "");
        eventually(() -> assertThat(send(to(gateway, "/billing/")).body()).isEqualTo("a"));

        String routes =
                "spring.cloud.gateway.server.webflux.routes: [{id: rare, uri: 'lb://rare', predicates: ['%s=/rare']}]";
        publish("orders.yml", routes.formatted("Path"));
        FairleadClient client = gateway.getBean(FairleadClient.class);
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> client.snapshot().instances(client.name("rare")).isEmpty());
        publish("orders.yml", routes.formatted("Paht"));
        eventually(() -> assertThat(output).contains("the gateway rejects its routes"));

        assertThat(send(to(gateway, "/actuator/health")).body()).contains("STALE");
        assertThat(Stream.of("/billing/", "/rare", "/other")
                        .map(path -> send(to(gateway, path)).statusCode()))
                .containsExactly(200, 503, 404);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_instance_is_avoided_if_its_calls_are_canceled(boolean isRouted) throws IOException {
        backend("good", 200, "");
        HttpServer hanging = backend("hanging", 200, "");
        ConfigurableApplicationContext gateway = startGateway();
        AtomicReference<CompletableFuture<String>> timeout = gateway.getBean(Gateway.class).timeout;
        hanging.createContext("/slow", exchange -> timeout.get().complete("now"));
        eventually(() -> assertThat(send(to(gateway, "/billing/")).statusCode()).isEqualTo(200));
        WebClient client = isRouted
                ? WebClient.create(to(gateway, "/billing").build().uri().toString())
                : gateway.getBean(WebClient.Builder.class)
                        .baseUrl("http://billing")
                        .build();
        Supplier<String> call = () -> {
            timeout.set(new CompletableFuture<>());
            return client.get()
                    .uri("/slow")
                    .retrieve()
                    .bodyToMono(String.class)
                    .timeout(isRouted ? Mono.never() : Mono.fromFuture(timeout.get()), Mono.empty())
                    .defaultIfEmpty("timeout")
                    .block();
        };

        eventually(() -> assertThat(count(6, call)).containsOnlyKeys("good"));
    }

    private ConfigurableApplicationContext startGateway(String... properties) {
        Stream<String> common = Stream.of(
                "spring.main.web-application-type=reactive",
                "spring.cloud.gateway.server.webflux.enabled=true",
                "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
                "management.endpoint.health.show-details=always");
        return start(Gateway.class, Stream.concat(common, Stream.of(properties)).toArray(String[]::new));
    }

    @Test
    void a_shutdown_drains_finishes_its_requests_and_deregisters() throws Exception {
        ConfigurableApplicationContext application = start(Application.class, SERVLET, "~.discovery.drain-time=1s");
        Application controller = application.getBean(Application.class);
        HttpRequest.Builder work = to(application, "/work");
        CompletableFuture<HttpResponse<String>> response =
                CompletableFuture.supplyAsync(() -> send(work), task -> new Thread(task).start());
        controller.isWorking.await();

        Thread shutdown = new Thread(application::close);
        shutdown.start();

        eventually(() ->
                assertThat(request("GET", "/registry/v1/services/orders", "")).contains("\"DRAINING\""));
        controller.result.complete("done");
        assertThat(response.get().body()).isEqualTo("done");
        shutdown.join();
        assertThat(request("GET", "/registry/v1/services/orders", "")).contains("\"instances\":[]");
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("fairlead-client"));
    }

    @Test
    void calls_follow_zones_weights_and_the_published_filter() throws IOException {
        backend("a", 200, ",'zone':'east'");
        backend("b", 200, ",'zone':'east','weight':3");
        backend("c", 200, ",'zone':'west','metadata':{'version':'2'}");
        Supplier<String> billing = billingOf(start(Application.class, "~.zone=east", "spring.config.import=fairlead:"));
        assertThat(count(40, billing)).isEqualTo(Map.of("a", 10L, "b", 30L));

        request("POST", "/registry/v1/services/billing/instances/b/drain", "");
        eventually(() -> assertThat(count(8, billing)).containsOnlyKeys("a"));

        publish("orders.yml", "spring.cloud.fairlead.loadbalancer.services.billing.metadata.version: 2");
        eventually(() -> assertThat(count(8, billing)).containsOnlyKeys("c"));
    }

    @Test
    void instances_that_fail_are_avoided() throws IOException {
        backend("good", 200, "");
        backend("failing", 500, "");
        backend("dead", 200, "").stop(0);

        assertThat(count(30, billingOf(start(Application.class)))).isEqualTo(Map.of("good", 26L, "failed", 4L));
    }

    @Test
    void springs_own_balancers_get_weights_and_changes_at_once() throws IOException {
        backend("a", 200, "");
        backend("b", 200, ",'weight':3");
        Supplier<String> billing =
                billingOf(start(Application.class, "spring.cloud.loadbalancer.configurations=weighted"));
        assertThat(count(40, billing)).isEqualTo(Map.of("a", 10L, "b", 30L));

        request("DELETE", "/registry/v1/services/billing/instances/b", "");

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(count(8, billing)).containsOnlyKeys("a"));
    }

    @Test
    void a_reactive_gateway_routes_to_new_services_by_source_and_hint() throws IOException {
        ConfigurableApplicationContext gateway = startGateway("~.loadbalancer.policy=source-ip");
        backend("a", 200, "");
        backend("b", 200, ",'metadata':{'hint':'beta'}");
        eventually(() -> assertThat(gateway.getBean(DiscoveryClient.class).getInstances("billing"))
                .hasSize(2));
        eventually(() -> assertThat(send(to(gateway, "/billing/")).statusCode()).isEqualTo(200));

        AtomicInteger client = new AtomicInteger();
        Supplier<HttpRequest.Builder> ofNextClient =
                () -> to(gateway, "/billing/").header("X-Forwarded-For", "10.0.0." + client.incrementAndGet());
        assertThat(count(10, () -> send(to(gateway, "/billing/")).body())).hasSize(1);
        assertThat(count(20, () -> send(ofNextClient.get()).body())).containsOnlyKeys("a", "b");
        assertThat(count(
                        20,
                        () -> send(ofNextClient.get().header("X-SC-LB-Hint", "beta"))
                                .body()))
                .containsOnlyKeys("b");
    }
}
