package io.fairlead.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of docs/clients/java.md. */
class ManualTest {
    private final BlockingQueue<String> applied = new LinkedBlockingQueue<>();

    @Test
    void examples_work(@TempDir Path cache) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/price", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        int port = server.getAddress().getPort();
        HttpClient http = HttpClient.newHttpClient();
        BlockingQueue<String> settings = new LinkedBlockingQueue<>();
        try (Cluster cluster = new Cluster(1)) {
            cluster.publish("orders.yml", "a: 1");
            List<URI> endpoints = cluster.kv.endpoints();

            FairleadClient client = FairleadClient.builder("orders")
                    .endpoints(endpoints)
                    .zone("east")
                    .cacheDirectory(cache)
                    .build();

            Registration registration = client.instance("pricing", port)
                    .metadata("version", "2")
                    .drainTime(Duration.ofSeconds(1))
                    .register();

            LoadBalancer pricing = client.loadBalancer("pricing")
                    .policy(Policy.LEAST_CONNECTIONS)
                    .metadata("version", "2")
                    .build();
            HttpResponse<String> response = pricing.call(instance -> http.send(
                    HttpRequest.newBuilder(instance.uri().resolve("/price")).build(),
                    HttpResponse.BodyHandlers.ofString()));
            assertThat(response.statusCode()).isEqualTo(204);

            String content = client.document("orders.yml").content();
            client.watchDocument("orders.yml", found -> found.ifPresent(now -> settings.add(now.content())));
            assertThat(settings.take()).isEqualTo(content);

            Name service = client.name("pricing");
            Name document = client.name("orders.yml");
            client.follow(List.of(service), List.of(document));
            client.watch(snapshot -> apply(snapshot.instances(service), snapshot.findDocument(document)));
            assertThat(applied.take()).isEqualTo("1 true");

            registration.drain();
            server.stop(0);
            client.close();

            assertThat(cluster.client().instances("pricing")).isEmpty();
        }
    }

    private void apply(List<Instance> instances, Optional<Document> document) {
        applied.add(instances.size() + " " + document.isPresent());
    }
}
