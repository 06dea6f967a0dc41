package io.fairlead.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.spring.ClusterMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

@Timeout(120)
class GreetingsTest {
    private final HttpClient browser = HttpClient.newHttpClient();

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Greetings.class).properties("server.port=0").properties(properties).run();
    }

    private String call(ConfigurableApplicationContext instance, String path, String body)
            throws IOException, InterruptedException {
        String port = instance.getEnvironment().getProperty("local.server.port");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (body != null) {
            request.PUT(HttpRequest.BodyPublishers.ofString(body)).header("Content-Type", "text/plain");
        }
        return browser.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    @Test
    void an_instance_on_its_own_needs_no_settings_and_is_watched() throws Exception {
        try (ConfigurableApplicationContext instance = start()) {
            call(instance, "/greetings/fr", "bonjour");

            assertThat(call(instance, "/greetings/fr", null)).isEqualTo("bonjour");
            assertThat(call(instance, "/actuator/health", null)).contains("\"fairlead\":{", "\"endpoints\":[");
            assertThat(call(instance, "/actuator/metrics/etcd.server.has.leader", null))
                    .contains("\"value\":1.0");
        }
    }

    @Test
    void what_one_instance_is_told_the_others_know_when_its_member_is_gone(@TempDir Path directory) throws Exception {
        List<Integer> ports = freePorts(6);
        String cluster = "a=%s,b=%s,c=%s".formatted(url(ports.get(3)), url(ports.get(4)), url(ports.get(5)));
        // One after the other: each sets up the logging of this JVM, which two cannot do at once.
        List<ConfigurableApplicationContext> instances = IntStream.range(0, 3)
                .mapToObj(i -> start(
                        "spring.jmx.enabled=false",
                        "fairlead.server.name=" + "abc".charAt(i),
                        "fairlead.server.data-dir=" + directory.resolve("" + i),
                        "fairlead.server.listen-client-urls=" + url(ports.get(i)),
                        "fairlead.server.advertise-client-urls=" + url(ports.get(i)),
                        "fairlead.server.listen-peer-urls=" + url(ports.get(3 + i)),
                        "fairlead.server.initial-advertise-peer-urls=" + url(ports.get(3 + i)),
                        "fairlead.server.initial-cluster=" + cluster))
                .toList();
        call(instances.get(0), "/greetings/de", "moin");

        instances.get(0).getBean(ClusterMember.class).close();

        assertThat(call(instances.get(1), "/greetings/de", null)).isEqualTo("moin");
        assertThat(call(instances.get(2), "/greetings/de", null)).isEqualTo("moin");
        instances.forEach(ConfigurableApplicationContext::close);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    /** Below those that the system hands out, so that no web server of the instances gets one of them meanwhile. */
    private static List<Integer> freePorts(int count) {
        return IntStream.range(14_000, 15_000).filter(GreetingsTest::isFree).limit(count).boxed().toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
