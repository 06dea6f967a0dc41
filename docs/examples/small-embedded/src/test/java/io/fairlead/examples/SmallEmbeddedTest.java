package io.fairlead.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.io.File;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@KvCluster(members = 1)
@Timeout(60)
class SmallEmbeddedTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void a_registered_service_is_found(EmbeddedKv kv) throws Exception {
        send(kv, "PUT", "/registry/v1/services/orders/instances/orders-1", "{\"host\":\"10.1.0.7\",\"port\":8080}");

        String found = send(kv, "GET", "/registry/v1/services/orders?available", "");

        assertTrue(found.contains("\"host\":\"10.1.0.7\""), found);
    }

    @Test
    void a_published_document_is_read(EmbeddedKv kv) throws Exception {
        send(kv, "PUT", "/config/v1/documents/orders.yml", "greeting: hello\n");

        assertEquals("greeting: hello\n", send(kv, "GET", "/config/v1/documents/orders.yml", ""));
    }

    @Test
    void the_server_and_its_dependencies_take_less_than_40_mb() {
        long bytes = jars().filter(jar -> !jar.getName().matches("(junit|opentest4j|apiguardian)-.*"))
                .mapToLong(File::length)
                .sum();

        assertTrue(bytes > embeddedJar().length() && bytes < 40_000_000, bytes + " bytes");
    }

    @Test
    void the_jar_contains_the_licenses_of_its_libraries() throws Exception {
        try (ZipFile jar = new ZipFile(embeddedJar())) {
            assertNotNull(jar.getEntry("META-INF/LICENSE"));
            assertNotNull(jar.getEntry("META-INF/NOTICE"));
            String notices = new String(
                    jar.getInputStream(jar.getEntry("META-INF/THIRD-PARTY-NOTICES.txt"))
                            .readAllBytes(),
                    StandardCharsets.UTF_8);
            for (String text : List.of("The Netty Project", "Jackson JSON processor", "Copyright 2008 Google Inc.")) {
                assertTrue(notices.contains(text), text);
            }
        }
    }

    private static Stream<File> jars() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(File::new)
                .filter(File::isFile);
    }

    private static File embeddedJar() {
        return jars().filter(jar -> jar.getName().startsWith("fairlead-embedded-"))
                .findFirst()
                .orElseThrow();
    }

    private String send(EmbeddedKv kv, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(kv.endpoints().get(0).resolve(path))
                .method(method, BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        assertEquals(2, response.statusCode() / 100, response.body());
        return response.body();
    }
}
