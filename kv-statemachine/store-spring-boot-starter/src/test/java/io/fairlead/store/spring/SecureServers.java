package io.fairlead.store.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberFlags;
import io.fairlead.store.FairleadStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Three servers with TLS and authentication, and a token that may use only the keys below {@code shop/}. */
final class SecureServers implements AutoCloseable {
    static final int COUNT = 3;

    private final List<String> endpoints = urls("https");
    private final List<String> peers = urls("http");
    private final List<Server> servers = new ArrayList<>();
    private final Path directory;
    private final Certificates tls;
    private final HttpClient http;

    SecureServers(Path directory) throws Exception {
        this.directory = directory;
        tls = Certificates.create(directory);
        http = HttpClient.newBuilder()
                .sslContext(SslBundle.of(new PemSslStoreBundle(
                                null, PemSslStoreDetails.forCertificate(tls.ca().toString())))
                        .createSslContext())
                .version(HttpClient.Version.HTTP_1_1)
                .build();
    }

    private static List<String> urls(String scheme) {
        return Stream.generate(() -> scheme + "://127.0.0.1:" + FreePort.next())
                .limit(COUNT)
                .toList();
    }

    /** Starts the servers, and returns the properties with which an application connects. */
    List<String> start() throws Exception {
        IntStream.range(0, COUNT)
                .mapToObj(index -> CompletableFuture.supplyAsync(() -> launch(index), task -> new Thread(task).start()))
                .toList()
                .forEach(server -> servers.add(server.join()));
        endpoints.forEach(this::awaitReady);
        // Tokens need the feature level that a new cluster reaches shortly after its start, as the store does.
        try (FairleadStore store =
                FairleadStore.connect(endpoints).tls(tls.ca()).open()) {
            store.awaitReady(Duration.ofSeconds(60));
        }
        post("/v3/auth/role/add", "{'name':'shop'}");
        post(
                "/v3/auth/role/grant",
                "{'name':'shop','perm':{'permType':'READWRITE','key':'%s','range_end':'%s'}}"
                        .formatted(base64("shop/"), base64("shop0")));
        String token = post("/auth/v1/tokens", "{'name':'shop','role':'shop'}")
                .replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
        post("/v3/auth/user/add", "{'name':'root','options':{'no_password':true}}");
        post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
        post("/v3/auth/enable", "{}");
        return List.of(
                "fairlead.store.endpoints=" + String.join(",", endpoints),
                "fairlead.store.key-prefix=shop/",
                "fairlead.store.token-file=" + Files.writeString(directory.resolve("token"), token),
                "fairlead.store.tls.bundle=store",
                "spring.ssl.bundle.pem.store.truststore.certificate=" + tls.ca());
    }

    void stop(int index) {
        servers.get(index).close();
    }

    void restart(int index) {
        servers.set(index, launch(index));
        awaitReady(endpoints.get(index));
    }

    private Server launch(int index) {
        String cluster = IntStream.range(0, COUNT)
                .mapToObj(i -> "n" + i + "=" + peers.get(i))
                .collect(Collectors.joining(","));
        MemberFlags flags = new MemberFlags(
                        "n" + index, directory.resolve("n" + index), endpoints.get(index), peers.get(index), cluster)
                .set("--election-timeout", "1000") // A busy machine must not cause an election.
                .set("--cert-file", tls.certificate().toString())
                .set("--key-file", tls.key().toString());
        return Server.start(Settings.parse(flags.toArguments().toArray(String[]::new)));
    }

    private void awaitReady(String endpoint) {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> send(HttpRequest.newBuilder(URI.create(endpoint + "/readyz"))));
    }

    private String post(String path, String json) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(endpoints.get(0) + path))
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        servers.forEach(Server::close);
    }
}
