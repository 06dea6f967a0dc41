package io.fairlead.client;

import static io.fairlead.client.Cluster.eventually;
import static io.fairlead.client.Cluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client tells a deletion from a cluster that has lost its data. */
class LostDataTest {
    private final String url = "http://127.0.0.1:" + FreePort.next();

    @TempDir
    Path cache;

    private Cluster newCluster() {
        return new Cluster(1, "--listen-client-urls=" + url, "--advertise-client-urls=" + url);
    }

    private FairleadClient newClient() {
        return FairleadClient.builder("test")
                .endpoints(url)
                .cacheDirectory(cache)
                .build();
    }

    @Test
    void empty_cluster_changes_neither_the_view_nor_the_cache() {
        try (FairleadClient running = newClient()) {
            try (Cluster old = newCluster()) {
                old.register("billing", "1");
                old.publish("a.yml", "v: 0");
                old.publish("a.yml", "v: 1");
                running.follow(List.of(running.name("billing")), List.of(running.name("a.yml")));
                running.instance("orders", 80)
                        .ttl(Duration.ofHours(1))
                        .drainTime(Duration.ZERO)
                        .register();
            }
            try (Cluster empty = newCluster()) {
                eventually(() -> assertThat(running.instances("orders")).hasSize(1));
                assertRetained(running);
                eventually(() -> assertThat(cache)
                        .isDirectoryContaining(file -> !DiskCache.load(new PrivateFile(
                                        cache, file.getFileName().toString()))
                                .snapshot()
                                .retained
                                .isEmpty()));
                assertRetained(empty.client(empty.builder().cacheDirectory(cache)));

                empty.register("billing", "1");
                empty.publish("a.yml", "v: 2");
                eventually(() -> assertThat(running.status().isStale()).isFalse());
                assertThat(running.document("a.yml").content()).isEqualTo("v: 2");
            }
        }
    }

    @Test
    @Tag("extended")
    void client_starts_from_its_cache_if_the_cluster_has_lost_its_token() {
        AtomicReference<String> token = new AtomicReference<>("");
        try (Cluster old = newCluster()) {
            old.publish("a.yml", "v: 1");
            token.set(AuthFixture.enableAuth(old.http())
                    .addUser("shop", "read document a.yml")
                    .createToken("t", "shop"));
            assertThat(old.client(old.builder().cacheDirectory(cache).token(token::get))
                            .findDocument("a.yml"))
                    .isPresent();
        }
        try (Cluster empty = newCluster()) {
            AuthFixture teams = AuthFixture.enableAuth(empty.http()).addUser("shop", "write service shop");
            FairleadClient client =
                    empty.client(empty.builder().cacheDirectory(cache).token(token::get));

            assertThat(client.document("a.yml").content()).isEqualTo("v: 1");
            assertThat(client.status().problem()).contains("rejected the token");
            Registration registration =
                    client.instance("shop", 80).drainTime(Duration.ZERO).register();

            token.set(teams.createToken("t", "shop"));
            eventually(() -> assertThat(registration.isRegistered()).isTrue());
        }
    }

    private static void assertRetained(FairleadClient client) {
        assertThat(client.document("a.yml").content()).isEqualTo("v: 1");
        assertThat(ids(client.instances("billing"))).containsExactly("1");
        assertThat(client.serviceNames()).contains("billing");
        assertThat(client.status().problem()).contains("lost its data", "a.yml", "billing");
    }

    @Test
    void new_cluster_with_a_higher_revision_is_recognized() {
        try (Cluster old = newCluster();
                FairleadClient client = newClient()) {
            old.register("billing", "old");
            assertThat(client.instances("billing")).hasSize(1);
        }
        try (Cluster other = newCluster();
                FairleadClient client = newClient()) {
            IntStream.range(0, 9).forEach(i -> other.publish("b.yml", "v: " + i));
            other.register("billing", "new");

            assertThat(ids(client.instances("billing"))).containsExactly("new", "old");
            assertThat(client.status().isStale()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void restore_does_not_replace_newer_data(@TempDir Path directory) throws IOException {
        Path backup = directory.resolve("backup.db");
        try (Cluster old = newCluster();
                FairleadClient client = newClient();
                OutputStream out = Files.newOutputStream(backup)) {
            old.publish("a.yml", "v: 0");
            for (String line : old.send("POST", "/v3/maintenance/snapshot", "{}")
                    .body()
                    .lines()
                    .toList()) {
                out.write(Base64.getDecoder()
                        .decode(Json.parse(line).getObject("result").getString("blob", "")));
            }
            old.publish("a.yml", "v: 1");
            old.register("billing", "1");
            client.follow(List.of(client.name("billing")), List.of(client.name("a.yml")));
        }
        try (Cluster restored = new Cluster(
                        1,
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--initial-backup-file=" + backup);
                FairleadClient client = newClient()) {
            assertRetained(client);

            restored.send("DELETE", "/config/v1/documents/a.yml", "");
            eventually(() -> assertThat(client.findDocument("a.yml")).isEmpty());
        }
    }

    @Test
    @Tag("extended")
    void deletion_arrives_after_a_disconnection_and_a_compaction() throws IOException {
        try (Cluster cluster = newCluster()) {
            for (boolean compacts : List.of(false, true)) {
                cluster.register("billing", "1");
                cluster.publish("a.yml", "v: 1");
                try (FairleadClient client = newClient()) {
                    client.follow(List.of(client.name("billing")), List.of(client.name("a.yml")));
                }
                cluster.send("DELETE", "/registry/v1/services/billing/instances/1", "");
                cluster.send("DELETE", "/config/v1/documents/a.yml", "");
                if (compacts) {
                    long revision = Json.parse(cluster.send("PUT", "/config/v1/documents/b.yml", "v: 1")
                                    .body())
                            .getLong("revision");
                    cluster.send("POST", "/v3/kv/compaction", "{'revision':" + revision + "}");
                }
                try (FairleadClient client = newClient()) {
                    assertThat(client.findDocument("a.yml")).isEmpty();
                    assertThat(client.instances("billing")).isEmpty();
                    assertThat(client.status().isStale()).isFalse();
                }
            }
        }
    }
}
