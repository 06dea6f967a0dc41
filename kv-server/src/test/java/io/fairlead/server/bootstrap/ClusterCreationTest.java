package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.KvBackup;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.server.HttpTester;
import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.members.InitialStoreQuery;
import io.fairlead.server.members.PeerQuery;
import io.fairlead.server.members.PeerReply;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --initial-root-password-file} and {@code --initial-backup-file}. */
class ClusterCreationTest {
    @TempDir
    Path directory;

    private final List<Integer> ports = Stream.generate(FreePort::next).limit(6).toList();
    private final Map<Integer, Server> running = new HashMap<>();

    @AfterEach
    void stopAll() {
        running.values().forEach(Server::close);
        running.clear();
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(3 + member);
    }

    private ServerConfig config(int member, int size, String... flags) {
        Stream<String> common = Stream.of(
                "--name=n" + member,
                "--data-dir=" + directory.resolve("n" + member),
                "--listen-client-urls=http://127.0.0.1:" + ports.get(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-cluster="
                        + IntStream.range(0, size)
                                .mapToObj(i -> "n" + i + "=" + peerUrl(i))
                                .collect(Collectors.joining(",")),
                "--bcrypt-cost=4",
                TestFlags.STABLE_LEADER);
        return Settings.parse(Stream.concat(common, Stream.of(flags)).toArray(String[]::new));
    }

    private Server start(int member, int size, String... flags) {
        Server server = Server.start(config(member, size, flags));
        running.put(member, server);
        return server;
    }

    private String passwordFlag(String content) throws IOException {
        return "--initial-root-password-file=" + Files.writeString(directory.resolve("root password"), content);
    }

    private HttpTester.HttpResult send(int member, String password, String method, String path, String body) {
        String basic =
                "Basic " + Base64.getEncoder().encodeToString(("root:" + password).getBytes(StandardCharsets.UTF_8));
        HttpTester http = new HttpTester(ports.get(member));
        return password.isEmpty()
                ? http.send(method, path, body)
                : http.send(method, path, body, "Authorization", basic);
    }

    private void awaitReady() {
        running.forEach((member, server) -> await().ignoreExceptions()
                .until(() -> server.replica().hasCaughtUp()
                        && send(member, "", "GET", "/readyz", "").status() == 200));
    }

    private void put(String password, String value) {
        assertThat(send(0, password, "PUT", "/v1/kv/a", value).status()).isEqualTo(200);
    }

    private String get(int member, String password) {
        return send(member, password, "GET", "/v1/kv/a?raw", "").body();
    }

    private void assertNeedsCredentials(int member) {
        assertThat(send(member, "", "POST", "/v3/maintenance/hash", "{}").body())
                .contains("user name is empty");
        assertThat(send(member, "", "PUT", "/v1/kv/a", "x").status()).isBetween(401, 403);
        assertThat(send(member, "", "GET", "/livez", "").status()).isEqualTo(200);
    }

    private Optional<String> objectionOf(int peer, String... ownFlags) {
        ServerConfig config = config(peer, 3, ownFlags);
        PeerReply reply = new PeerQuery(config.self(), List.of(config.self()), "", Optional.empty())
                .run()
                .join()
                .replies()
                .get(0);
        return InitialStoreQuery.objection(
                reply.name(), reply.initialStore(), InitialStore.read(config).fingerprint());
    }

    private String backupFlag(String password, String... flags) throws IOException {
        Replica replica = start(0, 1, flags).replica();
        awaitReady();
        put(password, "saved");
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
        stopAll();
        DurableFiles.deleteTree(directory.resolve("n0"));
        return "--initial-backup-file=" + file;
    }

    @Test
    @Tag("extended")
    void replaced_disk_resynchronizes_although_the_peers_are_down_and_the_backup_is_gone() throws IOException {
        String[] flags = {backupFlag(""), passwordFlag("\uFEFFs3 cret\r\n")};
        IntStream.range(0, 3).forEach(member -> start(member, 3, flags));
        awaitReady();
        assertNeedsCredentials(1);
        assertThat(get(2, "s3 cret")).isEqualTo("saved");
        put("s3 cret", "newer");
        stopAll();

        start(0, 3, flags);
        assertThat(objectionOf(0, flags).orElseThrow()).contains("existing cluster");
        stopAll();
        DurableFiles.deleteTree(directory.resolve("n2"));
        Files.delete(directory.resolve("backup.db"));
        passwordFlag("other");
        start(2, 3, flags);
        assertNeedsCredentials(2);
        start(0, 3, flags);
        start(1, 3, flags);
        awaitReady();
        assertThat(get(2, "s3 cret")).isEqualTo("newer");
    }

    @Test
    @Tag("extended")
    void cluster_is_created_when_all_members_have_the_same_password() throws IOException {
        start(0, 3, passwordFlag("other"));
        start(1, 3);
        String flag = passwordFlag("secret\n");
        start(2, 3, flag);
        assertThat(objectionOf(0, flag).orElseThrow()).contains("differs");
        assertThat(objectionOf(1, flag).orElseThrow()).contains("has no usable");
        assertNeedsCredentials(2);
        stopAll();

        IntStream.range(0, 3).forEach(member -> start(member, 3, flag));
        awaitReady();
        put("secret", "first");
        assertThat(get(1, "secret")).isEqualTo("first");
        assertNeedsCredentials(1);
    }

    @Test
    @Tag("extended")
    void password_replaces_that_of_the_backup_and_a_restart_repeats_neither() throws IOException {
        String[] flags = {backupFlag("old", passwordFlag("old")), passwordFlag("new")};
        start(0, 1, flags);
        assertNeedsCredentials(0);
        awaitReady();
        put("new", "newer");
        String token = send(0, "", "POST", "/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"new\"}")
                .json()
                .path("token")
                .asText();
        new HttpTester(ports.get(0)).send("POST", "/v3/auth/disable", "{}", "Authorization", token);
        stopAll();

        start(0, 1, flags);
        awaitReady();
        assertThat(get(0, "")).isEqualTo("newer");
    }

    @Test
    void interrupted_installation_is_completed() throws IOException {
        String flag = passwordFlag("secret");
        ServerConfig config = config(0, 1, flag);
        Path built = directory.resolve("n0/initial-store.built");
        InitialStore.read(config).build(config, directory.resolve("store"), built);
        Files.move(built.resolve("raft"), directory.resolve("n0/raft"));

        start(0, 1, flag);
        awaitReady();
        assertNeedsCredentials(0);
    }

    @Test
    void unusable_files_stop_the_first_start() throws IOException {
        assertThatThrownBy(() -> start(0, 3, passwordFlag("\uFEFF\r\n"))).hasMessageContaining("the password is empty");
        assertThatThrownBy(() -> start(0, 1, passwordFlag("a\nb"))).hasMessageContaining("one line");
        Path backup = directory.resolve("backup.db");
        assertThatThrownBy(() -> start(0, 1, "--initial-backup-file=" + backup)).hasMessageContaining("does not exist");
        Files.writeString(backup, "not a backup");
        assertThatThrownBy(() -> start(0, 1, "--initial-backup-file=" + backup))
                .hasMessageContaining("--initial-backup-file");
        assertThat(directory.resolve("n0/member")).doesNotExist();
    }
}
