package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.FreePort;
import io.fairlead.server.HttpTester;
import io.fairlead.server.RestartRequiredException;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members that start without data, with bootstrap options, in a cluster whose IDs differ from those derived from
 * the options.
 */
class EmptyMemberTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ROOT = "{\"name\":\"root\",\"password\":\"secret\"}";

    @TempDir
    Path directory;

    private final List<Integer> ports = Stream.generate(FreePort::next).limit(6).toList();
    private final Map<Integer, Server> running = new HashMap<>();

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(3 + member);
    }

    private String initialCluster(int... members) {
        return IntStream.of(members).mapToObj(i -> "n" + i + "=" + peerUrl(i)).collect(Collectors.joining(","));
    }

    private Path dataDirectory(int member) {
        return directory.resolve("n" + member);
    }

    private ServerConfig options(int member, String members, String token) {
        return Settings.parse(
                "--name=n" + member,
                "--data-dir=" + dataDirectory(member),
                "--listen-client-urls=http://127.0.0.1:" + ports.get(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-cluster=" + members,
                "--initial-cluster-token=" + token,
                "--bcrypt-cost=4",
                "--election-timeout=1000");
    }

    private Server start(int member, String members) {
        Server server = Server.start(options(member, members, "production"));
        running.put(member, server);
        return server;
    }

    private void stop(int member) {
        Optional.ofNullable(running.remove(member)).ifPresent(Server::close);
    }

    private HttpTester.HttpResult send(int member, String method, String path, String body, String... headers) {
        HttpTester.HttpResult response = new HttpTester(ports.get(member)).send(method, path, body, headers);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private void awaitReady(int member) {
        HttpTester http = new HttpTester(ports.get(member));
        await().atMost(TIMEOUT).until(() -> http.send("GET", "/readyz").status() == 200);
    }

    private Path backupWithAuthentication() throws IOException {
        Replica replica = start(0, initialCluster(0)).replica();
        send(0, "PUT", "/v1/kv/a", "kept");
        send(0, "POST", "/v3/auth/user/add", ROOT);
        send(0, "POST", "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        send(0, "POST", "/v3/auth/enable", "{}");
        Path file = directory.resolve("backup.db");
        try (KvBackup backup = replica.read(
                                Caller.SERVER,
                                Need.NOTHING,
                                Replica.Freshness.LINEARIZABLE,
                                Replica.Length.SHORT,
                                store -> store.backup(List.of(), 32 << 10))
                        .toCompletableFuture()
                        .join();
                OutputStream out = Files.newOutputStream(file)) {
            backup.writeTo(out);
        }
        stop(0);
        DataDirectory.delete(dataDirectory(0));
        return file;
    }

    @Test
    void member_that_starts_before_its_separately_restored_peers_joins_them_and_accepts_their_tokens()
            throws IOException {
        Path backup = backupWithAuthentication();
        String all = initialCluster(0, 1, 2);
        KvRestore.Terms terms = new KvRestore.Terms(0, 1, true, true);
        RestoredCluster.restoreMember(backup, terms, "n0", all, "restore", dataDirectory(0), changes -> {});
        RestoredCluster.restoreMember(
                backup, terms, "n1", initialCluster(2, 1, 0), "restore", dataDirectory(1), changes -> {});

        CompletableFuture<Throwable> needsRestart = new CompletableFuture<>();
        start(2, all).onFailure(needsRestart::complete);
        assertThat(new HttpTester(ports.get(2)).send("GET", "/v1/kv/a?stale").status())
                .isGreaterThanOrEqualTo(500);
        assertThat(start(0, all).replica().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
        start(1, all);
        assertThat(needsRestart).succeedsWithin(TIMEOUT).isInstanceOf(RestartRequiredException.class);
        stop(2);
        start(2, all);
        awaitReady(2);

        String token = send(0, "POST", "/v3/auth/authenticate", ROOT)
                .json()
                .path("token")
                .asText();
        for (int member = 0; member < 3; member++) {
            assertThat(send(member, "GET", "/v1/kv/a?raw", "", "Authorization", token)
                            .body())
                    .isEqualTo("kept");
        }
    }

    @Test
    void added_member_joins_only_with_the_token_of_the_cluster() throws IOException {
        start(0, initialCluster(0));
        send(0, "PUT", "/v1/kv/a", "kept");
        String both = initialCluster(0, 1);
        assertThat(findCluster(options(1, both, "production")))
                .as("before it is added")
                .isEmpty();

        send(0, "POST", "/v3/cluster/member/add", "{\"peerURLs\":[\"" + peerUrl(1) + "\"]}");
        assertThat(findCluster(options(1, both, "staging"))).isEmpty();
        start(1, both);
        awaitReady(1);

        assertThat(send(1, "GET", "/v1/kv/a?raw", "").body()).isEqualTo("kept");
        stopAll();
        assertThat(UnusedIdentity.isIn(dataDirectory(1))).isFalse();
    }

    @Test
    void member_with_data_keeps_its_ids_although_another_cluster_lists_it() throws IOException {
        start(1, initialCluster(1));
        send(1, "PUT", "/v1/kv/a", "own");
        stop(1);
        Files.delete(dataDirectory(1).resolve(ClusterFile.NAME));
        start(0, initialCluster(0));
        awaitReady(0);
        send(0, "POST", "/v3/cluster/member/add", "{\"peerURLs\":[\"" + peerUrl(1) + "\"]}");

        start(1, initialCluster(0, 1));

        assertThat(send(1, "GET", "/v1/kv/a?raw", "").body()).isEqualTo("own");
    }

    private static Optional<MemberIdentity> findCluster(ServerConfig options) {
        return new ClusterSearch(options, Optional.empty()).find().join();
    }
}
