package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.server.HttpTester;
import io.fairlead.server.Remedy;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.StartException;
import io.fairlead.server.bootstrap.entry.Ids;
import io.fairlead.server.embedded.process.FreePort;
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
import org.junit.jupiter.api.Tag;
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
    private int addressShift;

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stopMember);
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(3 + (member + addressShift) % 3);
    }

    private String initialClusterOption(int... members) {
        return IntStream.of(members).mapToObj(i -> "n" + i + "=" + peerUrl(i)).collect(Collectors.joining(","));
    }

    private Path dataDirectory(int member) {
        return directory.resolve("n" + member);
    }

    private ServerConfig buildServerConfig(int member, String members, String token, String... flags) {
        Stream<String> common = Stream.of(
                "--name=n" + member,
                "--data-dir=" + dataDirectory(member),
                "--listen-client-urls=http://127.0.0.1:" + ports.get(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-cluster=" + members,
                "--initial-cluster-token=" + token,
                "--bcrypt-cost=4",
                "--election-timeout=1000");
        return Settings.parse(Stream.concat(common, Stream.of(flags)).toArray(String[]::new));
    }

    private Server startMember(int member, String members, String... flags) {
        Server server = Server.start(buildServerConfig(member, members, "production", flags));
        running.put(member, server);
        return server;
    }

    private void stopMember(int member) {
        Optional.ofNullable(running.remove(member)).ifPresent(Server::close);
    }

    private HttpTester.HttpResult sendExpectingOk(
            int member, String method, String path, String body, String... headers) {
        HttpTester.HttpResult response = new HttpTester(ports.get(member)).send(method, path, body, headers);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private void awaitReady(int member) {
        HttpTester http = new HttpTester(ports.get(member));
        await().atMost(TIMEOUT).until(() -> http.send("GET", "/readyz").status() == 200);
    }

    private Path createBackupWithAuthEnabled() throws IOException {
        Replica replica = startMember(0, initialClusterOption(0)).replica();
        sendExpectingOk(0, "PUT", "/v1/kv/a", "kept");
        sendExpectingOk(0, "POST", "/v3/auth/user/add", ROOT);
        sendExpectingOk(0, "POST", "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        sendExpectingOk(0, "POST", "/v3/auth/enable", "{}");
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
        stopMember(0);
        DurableFiles.deleteTree(dataDirectory(0));
        return file;
    }

    @Test
    @Tag("extended")
    void member_that_starts_before_its_separately_restored_peers_joins_them_and_accepts_their_tokens()
            throws IOException {
        Path backup = createBackupWithAuthEnabled();
        String all = initialClusterOption(0, 1, 2);
        KvRestore.Terms terms = new KvRestore.Terms(0, 1, true, true);
        RestoredCluster.restoreMember(backup, terms, "n0", all, "restore", dataDirectory(0), changes -> {});
        RestoredCluster.restoreMember(
                backup, terms, "n1", initialClusterOption(2, 1, 0), "restore", dataDirectory(1), changes -> {});

        Server early = startMember(2, all);
        assertThat(new HttpTester(ports.get(2)).send("GET", "/v1/kv/a?stale").status())
                .isGreaterThanOrEqualTo(500);
        assertThat(startMember(0, all).replica().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
        startMember(1, all);
        assertThat(early.firstLeader()).succeedsWithin(TIMEOUT);
        awaitReady(2);

        String token = sendExpectingOk(0, "POST", "/v3/auth/authenticate", ROOT)
                .json()
                .path("token")
                .asText();
        for (int member = 0; member < 3; member++) {
            assertThat(sendExpectingOk(member, "GET", "/v1/kv/a?raw", "", "Authorization", token)
                            .body())
                    .isEqualTo("kept");
        }
    }

    @Test
    @Tag("extended")
    void added_member_joins_only_with_the_token_of_the_cluster() throws IOException {
        startMember(0, initialClusterOption(0));
        sendExpectingOk(0, "PUT", "/v1/kv/a", "kept");
        String both = initialClusterOption(0, 1);
        assertThat(findPeersInRunningCluster(buildServerConfig(1, both, "production")))
                .as("before it is added")
                .isEmpty();

        sendExpectingOk(0, "POST", "/v3/cluster/member/add", "{\"peerURLs\":[\"" + peerUrl(1) + "\"]}");
        assertThat(findPeersInRunningCluster(buildServerConfig(1, both, "staging")))
                .isEmpty();
        startMember(1, both);
        awaitReady(1);

        assertThat(sendExpectingOk(1, "GET", "/v1/kv/a?raw", "").body()).isEqualTo("kept");
        stopAll();
        assertThat(StoredIdentity.read(dataDirectory(1), false).isUsed()).isTrue();
    }

    @Test
    void member_with_data_keeps_its_ids_although_another_cluster_lists_it() throws IOException {
        startMember(1, initialClusterOption(1));
        sendExpectingOk(1, "PUT", "/v1/kv/a", "own");
        stopMember(1);
        Files.delete(dataDirectory(1).resolve(ClusterFile.NAME));
        startMember(0, initialClusterOption(0));
        awaitReady(0);
        sendExpectingOk(0, "POST", "/v3/cluster/member/add", "{\"peerURLs\":[\"" + peerUrl(1) + "\"]}");

        startMember(1, initialClusterOption(0, 1));

        assertThat(sendExpectingOk(1, "GET", "/v1/kv/a?raw", "").body()).isEqualTo("own");
    }

    @Test
    @Tag("extended")
    void empty_member_that_starts_first_at_the_address_of_another_returns_as_itself() throws IOException {
        IntStream.range(0, 3).forEach(member -> startMember(member, initialClusterOption(0, 1, 2)));
        awaitReady(0);
        sendExpectingOk(0, "PUT", "/v1/kv/a", "kept");
        for (int member = 0; member < 3; member++) {
            Path names = dataDirectory(member).resolve(ClusterFile.NAME);
            await().atMost(TIMEOUT).until(() -> Files.readAllLines(names).size() == 4);
        }
        stopAll();
        Optional<Ids> own = StoredIdentity.read(dataDirectory(0), false).ids();
        DurableFiles.deleteTree(dataDirectory(0));
        addressShift = 1;

        IntStream.range(0, 3).forEach(member -> startMember(member, initialClusterOption(0, 1, 2)));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                sendExpectingOk(0, "GET", "/v1/kv/a?raw", "").body())
                        .isEqualTo("kept"));

        assertThat(StoredIdentity.read(dataDirectory(0), false).ids()).isEqualTo(own);
    }

    @Test
    @Tag("extended")
    void members_that_must_not_create_a_cluster_wait_for_their_peers_and_stop_if_those_are_empty() {
        String guard = "--initial-require-auth";
        assertThatThrownBy(() -> startMember(0, initialClusterOption(0), guard))
                .isInstanceOf(RefusedStartException.class)
                .hasMessageContaining("--initial-require-auth");
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        startMember(0, initialClusterOption(0, 1), guard).onFailure(failure::complete);

        Server unguarded = startMember(1, initialClusterOption(0, 1));

        assertThat(failure).succeedsWithin(TIMEOUT).isInstanceOf(RefusedStartException.class);
        assertThat(unguarded.firstLeader()).isNotDone();
    }

    @Test
    void directory_without_its_member_file_is_refused_and_left_unchanged() throws IOException {
        startMember(0, initialClusterOption(0));
        stopAll();
        Files.delete(dataDirectory(0).resolve("member"));

        assertThatThrownBy(() -> startMember(0, initialClusterOption(0, 1)))
                .isInstanceOf(RefusedStartException.class)
                .hasMessageContaining(dataDirectory(0).toString())
                .hasMessageContaining("move the whole directory aside");
        assertThat(dataDirectory(0).resolve("member")).doesNotExist();
    }

    @Test
    void kept_store_of_another_history_stops_its_member_and_the_message_names_the_directory() throws IOException {
        String both = initialClusterOption(0, 1);
        startMember(1, initialClusterOption(1));
        sendExpectingOk(1, "PUT", "/v1/kv/a", "other");
        stopMember(1);
        for (String name : List.of("member", "raft", ClusterFile.NAME)) {
            DurableFiles.deleteTree(dataDirectory(1).resolve(name));
        }
        startMember(0, initialClusterOption(0));
        sendExpectingOk(0, "POST", "/v3/cluster/member/add", "{\"peerURLs\":[\"" + peerUrl(1) + "\"]}");

        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        try {
            startMember(1, both).onFailure(failure::complete);
        } catch (StartException e) {
            failure.complete(e); // The leader was faster than the rest of the start.
        }

        assertThat(failure).succeedsWithin(TIMEOUT);
        assertThat(Remedy.describe(failure.join(), dataDirectory(1)))
                .contains("history conflict", "Its files are kept. To rejoin the other members")
                .containsOnlyOnce("move the whole directory " + dataDirectory(1) + " aside")
                .endsWith("run force-new-cluster on it")
                .doesNotContain("state machine's files", "disaster recovery");
    }

    private static Map<Long, String> findPeersInRunningCluster(ServerConfig options) throws IOException {
        DataDirectory.prepare(options.dataDirectory());
        return new ClusterSearch(options, Optional.empty()).peers();
    }
}
