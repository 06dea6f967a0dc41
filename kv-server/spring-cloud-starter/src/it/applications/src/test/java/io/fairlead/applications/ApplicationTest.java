package io.fairlead.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.embedded.EmbeddedKv;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts applications against a member. Each test has its own namespace. */
@ExtendWith(OutputCaptureExtension.class)
abstract class ApplicationTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final AtomicInteger TESTS = new AtomicInteger();

    final String namespace = "test" + TESTS.incrementAndGet();
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();
    EmbeddedKv kv;

    @TempDir
    Path cache;

    @BeforeEach
    void connect(EmbeddedKv cluster) {
        kv = cluster;
    }

    @AfterEach
    void stop() {
        started.forEach(ConfigurableApplicationContext::close);
    }

    /** In the properties, {@code ~} stands for {@code spring.cloud.fairlead}. A name without a value removes a default. */
    ConfigurableApplicationContext start(Class<?> application, String... properties) {
        Map<String, String> all = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(
                                "spring.application.name=orders",
                                "spring.main.web-application-type=none",
                                "spring.main.banner-mode=off",
                                "spring.cloud.gateway.server.webflux.enabled=false",
                                "server.port=0",
                                "server.address=127.0.0.1",
                                "~.endpoints=" + kv.endpoints().get(0),
                                "~.namespace=" + namespace,
                                "~.cache.directory=" + cache,
                                "~.discovery.drain-time=0"),
                        Stream.of(properties))
                .map(property -> property.replace("~", "spring.cloud.fairlead"))
                .forEach(property -> all.put(property.split("=")[0], "--" + property));
        all.values().removeIf(argument -> !argument.contains("="));
        ConfigurableApplicationContext context =
                new SpringApplicationBuilder(application).run(all.values().toArray(String[]::new));
        started.add(context);
        return context;
    }

    String request(String method, String path, String body) {
        HttpResponse<String> response = send(HttpRequest.newBuilder(URI.create(
                        kv.endpoints().get(0) + path + (path.contains("?") ? "&" : "?") + "namespace=" + namespace))
                .header("content-type", "text/plain")
                .method(method, HttpRequest.BodyPublishers.ofString(body)));
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    void publish(String document, String content) {
        request("PUT", "/config/v1/documents/" + document, content);
    }

    static HttpRequest.Builder to(ConfigurableApplicationContext application, String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + path));
    }

    static HttpResponse<String> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }
}
