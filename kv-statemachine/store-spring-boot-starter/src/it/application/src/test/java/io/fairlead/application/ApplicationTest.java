package io.fairlead.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.LocalKv;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ApplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOCKS = "/actuator/fairleadlocks";

    private final HttpClient http = HttpClient.newHttpClient();
    private int port;

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    @Import(Billing.class)
    static class Application {}

    @RestController
    static class Billing {
        private final FairleadStore store;

        Billing(FairleadStore store) {
            this.store = store;
        }

        @Scheduled(cron = "0 * * * * *")
        @SchedulerLock(name = "invoices", lockAtLeastFor = "30s", lockAtMostFor = "10m")
        public void sendInvoices() {
            store.counter("invoices").incrementAndGet();
        }

        @GetMapping("/bill")
        public long bill() {
            try (FencedLock lock = store.lock("billing/eu")) {
                return store.counter("bills").incrementAndGet();
            }
        }
    }

    @Test
    void actuator_shows_the_store_and_shutdown_waits_for_a_request() {
        try (EmbeddedKv kv = EmbeddedKv.start();
                FairleadStore other = FairleadStore.connect(kv.endpoints().get(0).toString())
                        .instanceName("other")
                        .leaseTtl(TIMEOUT)
                        .requestTimeout(TIMEOUT)
                        .open();
                ConfigurableApplicationContext application = start(kv.endpoints().get(0))) {
            port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
            assertThat(application.getBean("fairleadStore")).isInstanceOf(LocalKv.class);
            awaitText("/actuator/health", "\"fairlead\":", "\"fairleadClient\":", "\"fairleadStore\":");
            awaitText("/actuator/health/fairleadStore", "\"UP\"", "\"reachable\":true", "\"failureTolerance\":0");
            awaitText("/actuator/metrics/fairlead.store.member.reachable", "\"value\":1.0", "\"tag\":\"member\"");
            awaitText("/actuator/metrics/fairlead.store.server.changes", "COUNT");

            application.getBean(Billing.class).sendInvoices();
            awaitText(LOCKS, "\"name\":\"invoices\"", "\"instance\":\"web\"");

            other.lock("billing/eu");
            CompletableFuture<String> first = send("GET", "/bill");
            awaitText(LOCKS, "\"instance\":\"other\"", "\"waiters\":[{\"instance\":\"web\"");
            long revision = other.lockInfo("billing/eu").orElseThrow().holder().revision();
            assertThat(send("DELETE", LOCKS + "?name=billing/eu&revision=" + revision).join())
                    .isEqualTo("{\"released\":true}");
            assertThat(first.join()).isEqualTo("1");

            application.getBean(FairleadStore.class).lock("forgotten");
            FencedLock held = other.lock("billing/eu");
            CompletableFuture<String> second = send("GET", "/bill");
            awaitText(LOCKS, "\"instance\":\"other\"", "\"waiters\":[{\"instance\":\"web\"");
            CompletableFuture<Void> closed = CompletableFuture.runAsync(application::close);
            await().atMost(TIMEOUT).until(this::refusesConnections);
            held.close();
            assertThat(second.join()).isEqualTo("2");
            closed.join();
            assertThat(other.tryLock("forgotten", TIMEOUT)).isPresent();
        }
    }

    private static ConfigurableApplicationContext start(URI server) {
        return SpringApplication.run(
                Application.class,
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--spring.cloud.fairlead.endpoints=" + server,
                "--spring.cloud.fairlead.cache.enabled=false",
                "--spring.cloud.fairlead.discovery.register=false",
                "--management.endpoints.web.exposure.include=health,metrics,fairleadlocks",
                "--management.endpoint.health.show-details=always",
                "--management.endpoint.fairleadlocks.access=unrestricted",
                "--fairlead.store.endpoints=" + server,
                "--fairlead.store.instance-name=web",
                "--fairlead.store.request-timeout=60s",
                "--fairlead.store.lease-ttl=1h");
    }

    private boolean refusesConnections() {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private void awaitText(String path, String... parts) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(send("GET", path).join()).contains(parts));
    }

    private CompletableFuture<String> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body);
    }
}
