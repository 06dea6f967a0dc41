package io.fairlead.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.fairlead.cli.recovery.ForceNewCluster;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.raft.Survivor;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.TestFlags;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.consul.ConsulCalls;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.ReplicaException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the behavior that clients observe after a restore, a forced recovery or a crash of all members. */
@Tag("extended")
class RestoreClientsTest {
    private static final String DOCUMENT = "/config/v1/documents/orders.yml";
    private static final String SERVICE = "/v1/health/service/web";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private static HttpTester httpClientFor(EmbeddedMember member) {
        return new HttpTester(member.endpoint().getPort(), TIMEOUT);
    }

    private static long publishDocument(HttpTester http, String text) {
        HttpResult published = http.send("PUT", DOCUMENT, text);
        assertThat(published.status()).as(published.body()).isEqualTo(200);
        return published.json().path("version").asLong();
    }

    private static void registerConsulService(HttpTester http, String id) {
        String service = "{\"Name\":\"web\",\"ID\":\"" + id + "\",\"Address\":\"10.0.0.1\",\"Port\":80}";
        assertThat(http.send("PUT", "/v1/agent/service/register", service).status())
                .isEqualTo(200);
    }

    private static long consulIndex(HttpResult response) {
        return Long.parseLong(response.headers().firstValue("x-consul-index").orElseThrow());
    }

    private static long revision(EmbeddedMember member) {
        return member.server().replica().revision();
    }

    private Path saveBackup(EmbeddedKv kv) throws Exception {
        Path file = directory.resolve("backup.db");
        try (Client client = Client.builder().endpoints(kv.endpoints()).build();
                OutputStream out = Files.newOutputStream(file)) {
            client.getMaintenanceClient().snapshot(out).get(60, TimeUnit.SECONDS);
        }
        return file;
    }

    /** Restores each member on its own, as operators do on separate machines. */
    private void restoreAllMembers(EmbeddedKv kv, Path backup, String... options) throws Exception {
        await().atMost(TIMEOUT).until(() -> !initialClusterFlagValue(kv).matches("(.*,)?=.*"));
        String cluster = initialClusterFlagValue(kv);
        kv.members().forEach(EmbeddedMember::kill);
        for (EmbeddedMember member : kv.members()) {
            Path data = directory.resolve(member.name());
            TestMember.deleteRecursively(data);
            RestoredCluster.restoreMember(
                    backup,
                    CommandLine.populateCommand(new RestoreOptions(), options).toRestoreParameters(backup),
                    member.name(),
                    cluster,
                    "etcd-cluster",
                    data,
                    changes -> {});
        }
        kv.heal();
    }

    private static String initialClusterFlagValue(EmbeddedKv kv) {
        return kv
                .members()
                .get(0)
                .server()
                .replica()
                .members(Caller.SERVER, Freshness.LOCAL)
                .toCompletableFuture()
                .join()
                .stream()
                .map(member -> member.getName() + "=" + member.getPeerURLs(0))
                .sorted()
                .collect(Collectors.joining(","));
    }

    /** Each request with a token changes the time of its last use. */
    private static String withoutLastUse(String json) {
        return json.replaceAll(",\"lastUsed\":\"[^\"]*\"", "");
    }

    @Test
    void grants_tokens_and_anonymous_roles_survive_a_restart_and_a_restore() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().directory(directory).start()) {
            EmbeddedMember member = kv.members().get(0);
            AuthFixture teams = AuthFixture.enableAuth(httpClientFor(member))
                    .addUser("orders", "write document orders*")
                    .addRole("open", "read document orders.yml")
                    .setAnonymousRole("http", "open");
            String[] token = AuthFixture.bearerHeader(teams.createToken("kept", "orders"));
            String[] revoked = AuthFixture.bearerHeader(teams.createToken("revoked", "orders"));
            teams.sendAsRoot("DELETE", "/auth/v1/tokens/revoked", "");
            List<String> lists = List.of("/auth/v1/roles/orders/grants", "/auth/v1/tokens", "/auth/v1/anonymous");
            List<String> before = lists.stream()
                    .map(path ->
                            withoutLastUse(teams.sendAsRoot("GET", path, "").body()))
                    .toList();
            Runnable assertUnchanged = () -> {
                HttpTester http = httpClientFor(member);
                assertThat(lists.stream()
                                .map(path -> withoutLastUse(http.send("GET", path, "", teams.rootHeader())
                                        .body())))
                        .isEqualTo(before);
                assertThat(http.send("PUT", DOCUMENT, "a: 1", token).status()).isEqualTo(200);
                assertThat(http.send("PUT", "/config/v1/documents/billing", "a", token)
                                .status())
                        .isEqualTo(403);
                assertThat(http.send("GET", DOCUMENT, "", revoked).status()).isEqualTo(401);
                assertThat(http.send("GET", DOCUMENT).body()).isEqualTo("a: 1");
                assertThat(http.send("PUT", DOCUMENT, "a: 2").status()).isEqualTo(401);
            };

            member.kill();
            kv.heal();
            assertUnchanged.run();

            Path backup = directory.resolve("backup.db");
            try (Client client = Client.builder()
                            .endpoints(kv.endpoints())
                            .user(ByteSequence.from("root", UTF_8))
                            .password(ByteSequence.from("root", UTF_8))
                            .build();
                    OutputStream out = Files.newOutputStream(backup)) {
                client.getMaintenanceClient().snapshot(out).get(60, TimeUnit.SECONDS);
            }
            restoreAllMembers(kv, backup);
            assertUnchanged.run();
        }
    }

    @Test
    void consul_keys_and_sessions_get_higher_indexes_after_a_restore() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().directory(directory).start()) {
            EmbeddedMember member = kv.members().get(0);
            await().atMost(TIMEOUT).until(() -> member.server().replica().featureLevel() == FeatureLevel.SUPPORTED);
            ConsulCalls consul = new ConsulCalls(httpClientFor(member));
            String session = consul.createSession("{}");
            consul.putKey("app/same", "saved");
            consul.putKey("app/limit", "saved");
            consul.putKey("app/lock?acquire=" + session, "saved");
            Path backup = saveBackup(kv);
            consul.putKey("app/lock", "lost");
            consul.putKey("app/limit", "lost");
            consul.createSession("{}");
            long lostLock = consul.getEntry("app/lock").path("ModifyIndex").asLong();
            long lostLimit = consul.getEntry("app/limit").path("ModifyIndex").asLong();
            Map<String, Long> known = new LinkedHashMap<>();
            for (String path : List.of("kv/app/same?", "kv/app/limit?", "kv/app/?recurse&", "session/list?")) {
                known.put("/v1/" + path, consulIndex(consul.http().send("GET", "/v1/" + path)));
            }

            restoreAllMembers(kv, backup);

            known.forEach((path, index) -> {
                HttpResult response = consul.http().send("GET", path + "wait=10m&index=" + index);
                assertThat(consulIndex(response)).as(path).isGreaterThan(index);
                assertThat(consulIndex(consul.http().send("GET", path + "wait=10ms&index=" + consulIndex(response))))
                        .as(path)
                        .isEqualTo(consulIndex(response));
            });
            consul.destroySession(session);
            assertThat(consul.putKey("app/limit?cas=" + lostLimit, "stale")).isFalse();
            assertThat(consul.putKey("app/lock?cas=" + lostLock, "stale")).isFalse();
        }
    }

    @Test
    void restoring_one_backup_twice_reuses_no_version_and_answers_waiting_clients() throws Exception {
        try (EmbeddedKv kv = TestFlags.cluster(3).directory(directory).start()) {
            HttpTester http = httpClientFor(kv.members().get(0));
            publishDocument(http, "limit: saved");
            registerConsulService(http, "saved");
            Path backup = saveBackup(kv);

            for (int round = 0; round < 2; round++) {
                long lostVersion = publishDocument(http, "limit: lost" + round);
                registerConsulService(http, "lost");
                long lostIndex = consulIndex(http.send("GET", SERVICE));

                restoreAllMembers(kv, backup);
                http = httpClientFor(kv.members().get(0));

                HttpTester restored = http;
                await("the registry is loaded")
                        .atMost(TIMEOUT)
                        .until(() -> restored.send("GET", SERVICE).status() == 200);
                HttpResult services = http.send("GET", SERVICE + "?wait=10m&index=" + lostIndex);
                assertThat(services.body()).contains("saved").doesNotContain("lost");
                await().atMost(TIMEOUT).until(() -> consulIndex(restored.send("GET", SERVICE)) > lostIndex);
                assertThat(http.send("GET", DOCUMENT + "?wait=10m&known=" + lostVersion)
                                .body())
                        .isEqualTo("limit: saved");
                try (HttpTester.EventStream events =
                        http.openEventStream("/config/v1/events", "last-event-id", "" + lostIndex)) {
                    assertThat(events.next().kind()).isEqualTo("ready");
                    assertThat(events.next().kind()).isEqualTo("reset");
                }
                try (HttpTester.EventStream events =
                        http.openEventStream("/registry/v1/events", "last-event-id", "" + lostIndex)) {
                    assertThat(events.next().kind()).isEqualTo("error");
                }
                assertThat(fetchEurekaAppsHash(http, "/delta")).isNotEqualTo(fetchEurekaAppsHash(http, ""));

                long version = publishDocument(http, "limit: repaired");
                assertThat(version).isGreaterThan(lostVersion);
                assertThat(http.send("PUT", DOCUMENT, "limit: stale", "if-match", "\"" + lostVersion + "\"")
                                .status())
                        .isEqualTo(409);
                assertThat(http.send("GET", DOCUMENT + "/history").json().findValuesAsText("version"))
                        .containsExactly("" + version, "1");
                await().atMost(TIMEOUT)
                        .until(() -> kv.members().stream()
                                        .map(RestoreClientsTest::revision)
                                        .distinct()
                                        .count()
                                == 1);
            }
        }
    }

    private static String fetchEurekaAppsHash(HttpTester http, String path) {
        return http.send("GET", "/eureka/apps" + path, "", "accept", "application/json")
                .json()
                .at("/applications/apps__hashcode")
                .asText();
    }

    @Test
    void restore_with_bump_revision_adds_exactly_that_amount() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().directory(directory).start()) {
            EmbeddedMember member = kv.members().get(0);
            publishDocument(httpClientFor(member), "limit: saved");
            long saved = revision(member);
            Path backup = saveBackup(kv);

            restoreAllMembers(kv, backup, "--bump-revision", "0");
            assertThat(publishDocument(httpClientFor(member), "limit: next")).isEqualTo(2);
            assertThat(revision(member)).isEqualTo(saved + 1);

            restoreAllMembers(kv, backup, "--bump-revision", "500");
            assertThat(revision(member)).isEqualTo(saved + 500);
        }
    }

    @Test
    void zookeeper_watch_fires_for_a_node_that_a_restore_has_reverted() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().directory(directory).start()) {
            EmbeddedMember member = kv.members().get(0);
            List<String> states = new CopyOnWriteArrayList<>();
            ZooKeeper client = new ZooKeeper(
                    member.zooKeeper(),
                    40_000,
                    event -> states.add(event.getState().name()));
            try {
                client.create("/limit", "saved".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                Path backup = saveBackup(kv);
                client.setData("/limit", "lost".getBytes(UTF_8), -1);
                CountDownLatch changed = new CountDownLatch(1);
                client.getData(
                        "/limit",
                        event -> {
                            if (event.getType() == EventType.NodeDataChanged) {
                                changed.countDown();
                            }
                        },
                        null);

                restoreAllMembers(kv, backup);

                assertThat(changed.await(30, TimeUnit.SECONDS))
                        .as("connection states %s", states)
                        .isTrue();
            } finally {
                client.close();
            }
        }
    }

    @Test
    void znode_versions_lost_in_a_restore_are_not_reused() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.builder().directory(directory).start()) {
            String node = "/znodes/v1/limit";
            httpClientFor(kv.members().get(0)).send("POST", node, "saved");
            Path backup = saveBackup(kv);
            Set<Integer> versions = new HashSet<>(Set.of(0));

            for (int round = 0; round < 3; round++) {
                HttpTester http = httpClientFor(kv.members().get(0));
                await().atMost(TIMEOUT).until(() -> http.send("GET", node).status() == 200);
                int previous = 0;
                for (int write = 0; write < 3; write++) {
                    assertThat(http.send("PUT", node + "?version=" + previous, round + "." + write)
                                    .status())
                            .isEqualTo(200);
                    int version = http.send("GET", node).json().path("version").asInt();
                    assertThat(versions.add(version))
                            .as("version %s is new", version)
                            .isTrue();
                    if (write > 0) {
                        assertThat(version).isEqualTo(previous + 1);
                    }
                    previous = version;
                }
                restoreAllMembers(kv, backup);
            }
        }
    }

    @Test
    void forced_recovery_skips_the_revisions_of_lost_writes_once() throws Exception {
        try (EmbeddedKv kv = TestFlags.cluster(3).directory(directory).start()) {
            EmbeddedMember leader = kv.leader().orElseThrow();
            EmbeddedMember survivor = kv.members().stream()
                    .filter(member -> !member.equals(leader))
                    .findFirst()
                    .orElseThrow();
            publishDocument(httpClientFor(survivor), "limit: kept");
            survivor.kill();
            long lostVersion = publishDocument(httpClientFor(leader), "limit: lost");
            long lostRevision = revision(leader);
            kv.members().forEach(EmbeddedMember::kill);
            StringJoiner lost = new StringJoiner(",");
            for (EmbeddedMember member : kv.members()) {
                if (!member.equals(survivor)) {
                    lost.add(Long.toHexString(
                            Survivor.read(directory.resolve(member.name())).memberId()));
                }
            }
            String data = directory.resolve(survivor.name()).toString();
            assertThat(ForceNewCluster.commandLine().execute(data, "--lost", lost.toString(), "--yes"))
                    .isZero();

            survivor.start();
            assertThat(revision(survivor)).isGreaterThan(lostRevision);
            assertThat(httpClientFor(survivor).send("GET", DOCUMENT).body()).isEqualTo("limit: kept");
            assertThat(publishDocument(httpClientFor(survivor), "limit: repaired"))
                    .isGreaterThan(lostVersion);

            long revision = revision(survivor);
            survivor.kill();
            survivor.start();
            assertThat(httpClientFor(survivor).send("GET", DOCUMENT).body()).isEqualTo("limit: repaired");
            assertThat(revision(survivor)).isEqualTo(revision);
        }
    }

    @Test
    void member_without_quorum_serves_after_a_clean_stop_but_not_after_a_crash_with_an_unconfirmed_log() {
        try (EmbeddedKv kv = TestFlags.cluster(3).directory(directory).start()) {
            EmbeddedMember member = kv.leader().orElseThrow();
            isolateLeaderWithUncommittedEntry(kv, member);
            assertThat(httpClientFor(member).send("GET", "/eureka/apps").status())
                    .isEqualTo(200);
            member.stop();
            member.start();
            await().atMost(TIMEOUT)
                    .until(() ->
                            httpClientFor(member).send("GET", "/eureka/apps").status() == 200);

            member.kill();
            member.start();
            assertThat(member.server().replica().hasCaughtUp()).isFalse();
            assertThat(httpClientFor(member).send("GET", "/eureka/apps").status())
                    .isEqualTo(503);

            kv.heal();
            await().atMost(TIMEOUT)
                    .until(() ->
                            httpClientFor(member).send("GET", "/eureka/apps").status() == 200);
        }
    }

    private static void isolateLeaderWithUncommittedEntry(EmbeddedKv kv, EmbeddedMember leader) {
        registerConsulService(httpClientFor(leader), "served");
        kv.partition(leader);
        PutRequest put =
                PutRequest.newBuilder().setKey(TestMember.utf8("unconfirmed")).build();
        assertThat(leader.server().replica().write(Caller.SERVER, KvCommand.Kind.PUT, put))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .matches(failure -> !((ReplicaException) failure).isSafeToRetry(), "was appended to the log");
    }
}
