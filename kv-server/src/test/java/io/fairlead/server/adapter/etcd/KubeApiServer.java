package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Runs a real kube-apiserver on the loopback interface, and sends it requests as an administrator. */
final class KubeApiServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final int port = FreePort.next();
    private final String token = UUID.randomUUID().toString();
    private final HttpClient http;
    private final Path log;
    private final Process process;

    /** Returns the program that {@code KUBE_APISERVER} names, or the one on the {@code PATH}. */
    static Optional<Path> findExecutable() {
        return Stream.concat(
                        Stream.ofNullable(System.getenv("KUBE_APISERVER")).map(Path::of),
                        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                                .map(directory -> Path.of(directory, "kube-apiserver")))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * Starts the API server without waiting until it is ready. Secrets bypass its watch cache, so their lists and
     * watches reach the store.
     */
    KubeApiServer(Path directory, Certificates certificates, String authority, List<String> members) throws Exception {
        certificates.issueCertificate("apiserver");
        Path certificate = certificates.certificateFile("apiserver");
        Path key = certificates.keyFile("apiserver");
        log = directory.resolve("apiserver.log");
        http = HttpClient.newBuilder().sslContext(certificates.clientContext()).build();
        process = new ProcessBuilder(
                        findExecutable().orElseThrow().toString(),
                        "--etcd-servers=" + String.join(",", members),
                        "--etcd-cafile=" + certificates.certificateFile(authority),
                        "--etcd-certfile=" + certificate,
                        "--etcd-keyfile=" + key,
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--secure-port=" + port,
                        "--endpoint-reconciler-type=none",
                        "--tls-cert-file=" + certificate,
                        "--tls-private-key-file=" + key,
                        "--token-auth-file="
                                + Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters"),
                        "--authorization-mode=AlwaysAllow",
                        "--service-cluster-ip-range=10.96.0.0/24",
                        "--service-account-issuer=https://127.0.0.1:" + port,
                        "--service-account-key-file=" + certificate,
                        "--service-account-signing-key-file=" + key,
                        "--watch-cache-sizes=secrets#0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    void awaitReady() throws IOException {
        await("the API server is ready")
                .atMost(Duration.ofMinutes(3))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !process.isAlive() || send("GET", "/readyz", "").statusCode() == 200);
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        return http.send(
                adminRequestBuilder(path)
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    JsonNode getJson(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return parseJson(response.body());
    }

    /**
     * Starts a watch, and returns the list to which its events are appended. As with etcd, a slow election ends a watch
     * with "no leader". It is then resumed after its last event, as Kubernetes clients do.
     */
    List<JsonNode> startWatch(String collection, String version) throws IOException, InterruptedException {
        Stream<String> first = openWatch(collection, version);
        List<JsonNode> events = new CopyOnWriteArrayList<>();
        Thread reader = new Thread(() -> {
            try {
                Stream<String> lines = first;
                while (readUntilNoLeader(lines, events)) {
                    lines = openWatch(
                            collection,
                            events.isEmpty()
                                    ? version
                                    : events.get(events.size() - 1)
                                            .at("/object/metadata/resourceVersion")
                                            .asText());
                }
            } catch (IOException | UncheckedIOException | InterruptedException ended) {
                // The API server has stopped. If it stopped too early, the test detects the missing events.
            }
        });
        reader.setDaemon(true);
        reader.start();
        return events;
    }

    private Stream<String> openWatch(String collection, String version) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = http.send(
                adminRequestBuilder(collection + "?watch=1&resourceVersion=" + version)
                        .build(),
                BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    /** Returns false if the watch has ended for another reason. */
    private static boolean readUntilNoLeader(Stream<String> lines, List<JsonNode> events) {
        try (lines) {
            for (Iterator<String> rest = lines.iterator(); rest.hasNext(); ) {
                JsonNode event = parseJson(rest.next());
                if (event.at("/object/message").asText().contains("no leader")) {
                    return true;
                }
                events.add(event);
            }
            return false;
        }
    }

    private HttpRequest.Builder adminRequestBuilder(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(90))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json");
    }

    private static JsonNode parseJson(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new IllegalStateException(json, e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
