package io.fairlead.server;

import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Runs a member inside the test JVM. It forms a single-member cluster unless its options list other members. */
public final class InProcessMember implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePort.next();
    private final String peerUrl = "http://127.0.0.1:" + FreePort.next();
    private final Server server;

    /** Starts the member. The text PEER in an option is replaced by the member's peer URL. */
    public InProcessMember(Path directory, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl));
        for (String option : TestFlags.forSingleMember(options)) {
            all.add(option.replace("PEER", peerUrl));
        }
        server = Server.start(Objects.requireNonNull(Settings.read(all.toArray(String[]::new), Map.of())));
        if (TestMember.isStandalone(options)) {
            // A request waits only briefly for a leader, which is not enough on an overloaded machine.
            server.firstLeader().copy().orTimeout(60, TimeUnit.SECONDS).join();
        }
    }

    public int port() {
        return port;
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public String peerUrl() {
        return peerUrl;
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send("GET", path, "");
    }

    public HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send("POST", path, body);
    }

    public HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    public Server server() {
        return server;
    }

    @Override
    public void close() {
        server.close();
    }
}
