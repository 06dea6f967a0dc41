package com.example.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the packaged services as processes behind the gateway, and calls them while things fail. */
@KvCluster(members = 3)
class ShopTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Process> processes = new ArrayList<>();
    private final List<String> responses = new CopyOnWriteArrayList<>();

    @TempDir
    Path cache;

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void no_call_fails_during_a_canary_release_a_restart_and_outages(EmbeddedKv kv) throws Exception {
        publish(kv, "pricing.yml", "price: 10");
        publish(kv, "gateway.yml", Files.readString(Path.of("../gateway.yml")));
        Process old = start("pricing");
        start("orders");
        ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
        try (ConfigurableApplicationContext gateway = SpringApplication.run(Gateway.class, options("--server.port=0"))) {
            URI quote = URI.create("http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port") + "/orders/3");
            await().atMost(PATIENCE).until(() -> call(quote).equals("3 for 30"));
            caller.scheduleWithFixedDelay(() -> responses.add(call(quote)), 0, 20, TimeUnit.MILLISECONDS);

            start("pricing", "--spring.cloud.fairlead.config.labels=canary");
            publish(kv, "pricing.yml/gray?label=canary", "price: 12");
            awaitResponses("3 for 30", "3 for 36");

            old.destroy();
            assertThat(old.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            kv.leader().orElseThrow().kill();
            awaitResponses("3 for 36");

            kv.members().forEach(EmbeddedMember::kill);
            awaitResponses("3 for 36");

            kv.heal();
            publish(kv, "pricing.yml/gray?label=canary", "price: 14");
            awaitResponses("3 for 42");
            caller.shutdown();
            assertThat(caller.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            caller.shutdownNow();
        }
        assertThat(responses).containsOnly("3 for 30", "3 for 36", "3 for 42");
    }

    /** Waits for 50 further responses that are exactly these. */
    private void awaitResponses(String... expected) {
        int before = responses.size();
        await().atMost(PATIENCE).untilAsserted(() -> {
            List<String> all = List.copyOf(responses);
            assertThat(all).hasSizeGreaterThan(before + 50);
            assertThat(all.subList(all.size() - 50, all.size())).containsOnly(expected);
        });
    }

    private String[] options(String... more) {
        return Stream.concat(
                        Stream.of(
                                "--server.address=127.0.0.1",
                                "--spring.cloud.fairlead.endpoints=" + System.getProperty(KvCluster.ENDPOINTS_PROPERTY),
                                "--spring.cloud.fairlead.cache.directory=" + cache),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private Process start(String service, String... more) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-jar"));
        command.add("../" + service + "/target/" + service + "-1.jar");
        command.addAll(List.of(options(more)));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", service + processes.size() + ".log").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private String call(URI uri) {
        return http.sendAsync(HttpRequest.newBuilder(uri).timeout(PATIENCE).build(), HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> failure == null ? response.body().strip() : failure.toString())
                .join();
    }

    private void publish(EmbeddedKv kv, String document, String content) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(kv.endpoints().get(0).resolve("/config/v1/documents/" + document))
                .PUT(HttpRequest.BodyPublishers.ofString(content))
                .build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    }
}
