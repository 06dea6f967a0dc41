package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.tls.Certificates;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a real kube-apiserver on three members with mutual TLS, as {@code docs/compatibility/kubernetes.md} says. */
@Tag("exhaustive")
class KubernetesTest {
    private static final String NAMESPACE = "/api/v1/namespaces/shop/";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int OBJECTS = 60;

    /** The tested resource types. ConfigMaps are read from the API server's watch cache, and Secrets from the store. */
    private static final List<String> KINDS = List.of("configmaps", "secrets");

    @Test
    void api_server_loses_no_object_and_no_event_when_the_leader_is_killed(@TempDir Path directory) throws Exception {
        assumeTrue(KubeApiServer.findExecutable().isPresent(), "kube-apiserver is not installed");
        Certificates certificates = new Certificates(directory, "ca");
        HttpClient probes = HttpClient.newBuilder()
                .sslContext(certificates.clientContext(certificates.issueCertificate("member")))
                .build();
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            startClusterWithMutualTls(cluster, certificates);
            List<String> members =
                    IntStream.range(0, 3).mapToObj(cluster::clientUrl).toList();
            members.forEach(member -> awaitReady(probes, member));
            try (KubeApiServer api = new KubeApiServer(directory, certificates, "ca", members)) {
                api.awaitReady();
                assertThat(createObject(api, "/api/v1/namespaces", "shop")).isEqualTo(201);
                List<List<JsonNode>> watches = new ArrayList<>();
                for (String kind : KINDS) {
                    String version = api.getJson(NAMESPACE + kind)
                            .at("/metadata/resourceVersion")
                            .asText();
                    watches.add(api.startWatch(NAMESPACE + kind, version));
                }

                int leader = await().atMost(TIMEOUT).until(() -> findLeader(probes, members), found -> found >= 0);
                List<String> names = createObjectsDuringFailover(api, cluster, leader);

                for (int i = 0; i < KINDS.size(); i++) {
                    assertThat(listPagesWhileDeletingLastObject(api, KINDS.get(i)))
                            .isEqualTo(names);
                    List<JsonNode> events = watches.get(i);
                    await().atMost(TIMEOUT)
                            .untilAsserted(() -> assertThat(events.size())
                                    .as(
                                            "events, the last being %s",
                                            events.isEmpty() ? "none" : events.get(events.size() - 1))
                                    .isGreaterThan(names.size()));
                    assertThat(events.subList(0, names.size()))
                            .allSatisfy(event ->
                                    assertThat(event.path("type").asText()).isEqualTo("ADDED"))
                            .map(event -> event.at("/object/metadata/name").asText())
                            .isEqualTo(names);
                    assertThat(events.get(names.size()).path("type").asText()).isEqualTo("DELETED");
                }
                cluster.start(leader);
                awaitReady(probes, members.get(leader));
                api.awaitReady();
            }
        }
    }

    private static void startClusterWithMutualTls(ProcessCluster cluster, Certificates certificates)
            throws IOException {
        List<String> options = new ArrayList<>(List.of("--watch-progress-notify-interval=5s"));
        for (String prefix : List.of("--", "--peer-")) {
            options.add(prefix + "client-cert-auth=true");
            options.add(prefix + "trusted-ca-file=" + certificates.certificateFile("ca"));
            options.add(prefix + "cert-file=" + certificates.certificateFile("member"));
            options.add(prefix + "key-file=" + certificates.keyFile("member"));
        }
        cluster.useTls();
        cluster.setOptions(options.toArray(String[]::new));
        for (int member = 0; member < cluster.size(); member++) {
            cluster.start(member);
        }
    }

    /** Creates objects of each kind, and returns their names. Only a write that is not acknowledged is repeated. */
    private static List<String> createObjectsDuringFailover(KubeApiServer api, ProcessCluster cluster, int leader)
            throws Exception {
        List<String> names = new ArrayList<>();
        CompletableFuture<Void> killed = CompletableFuture.completedFuture(null);
        int failures = 0;
        for (int i = 0; i < OBJECTS; i++) {
            if (i == OBJECTS / 3) {
                killed = CompletableFuture.runAsync(() -> cluster.kill(leader));
            } else if (i == 2 * OBJECTS / 3) {
                killed.join();
            }
            String name = "object-%03d".formatted(i);
            names.add(name);
            for (String kind : KINDS) {
                int status = createObject(api, NAMESPACE + kind, name);
                assertThat(status).as("a first attempt does not conflict").isNotEqualTo(409);
                while (status != 201 && status != 409) {
                    assertThat(++failures)
                            .as("failed writes, the last with %d", status)
                            .isLessThan(10);
                    status = createObject(api, NAMESPACE + kind, name);
                }
            }
        }
        return names;
    }

    private static int createObject(KubeApiServer api, String path, String name) throws Exception {
        return api.send("POST", path, "{\"metadata\":{\"name\":\"" + name + "\"}}")
                .statusCode();
    }

    /**
     * Lists objects page by page, and deletes the last object after the first page. That object must still be listed,
     * because all pages are read at one revision.
     */
    private static List<String> listPagesWhileDeletingLastObject(KubeApiServer api, String kind) throws Exception {
        List<String> names = new ArrayList<>();
        String next = "";
        do {
            JsonNode page = api.getJson(
                    NAMESPACE + kind + "?limit=25&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8));
            if (names.isEmpty()) {
                String last = NAMESPACE + kind + "/object-%03d".formatted(OBJECTS - 1);
                assertThat(api.send("DELETE", last, "").statusCode()).isEqualTo(200);
            }
            assertThat(page.path("items").size()).isLessThanOrEqualTo(25);
            page.path("items")
                    .forEach(item -> names.add(item.at("/metadata/name").asText()));
            next = page.at("/metadata/continue").asText();
        } while (!next.isEmpty());
        return names;
    }

    private static void awaitReady(HttpClient probes, String member) {
        await(member + " is ready")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> httpGet(probes, member + "/readyz").statusCode() == 200);
    }

    /** Returns the position of the leader, or -1. */
    private static int findLeader(HttpClient probes, List<String> members) throws Exception {
        for (int i = 0; i < members.size(); i++) {
            if (httpGet(probes, members.get(i) + "/metrics").body().contains("\netcd_server_is_leader 1")) {
                return i;
            }
        }
        return -1;
    }

    private static HttpResponse<String> httpGet(HttpClient probes, String url) throws Exception {
        return probes.send(
                HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
    }
}
