package io.fairlead.server.members;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.cluster.Member;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.TestMember;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding, removing and replacing members through etcd's cluster API. */
@Tag("extended")
class MembersTest {
    @TempDir
    private Path directory;

    /** Writes consecutive numbers in the background, with retries, until it is closed. */
    private static final class BackgroundWriter implements AutoCloseable {
        private final Client client;
        private final AtomicBoolean isStopped = new AtomicBoolean();
        private final AtomicLong acknowledged = new AtomicLong();
        private final Thread thread = new Thread(this::writeUntilStopped, "counter");

        BackgroundWriter(Client client) {
            this.client = client;
            thread.start();
        }

        private void writeUntilStopped() {
            for (long next = 1; !isStopped.get(); ) {
                try {
                    client.getKVClient()
                            .put(bytes("count/" + next), bytes(Long.toString(next)))
                            .get(30, TimeUnit.SECONDS);
                    acknowledged.set(next);
                    next++;
                } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
                    // The put is idempotent, so the loop simply retries it.
                } catch (InterruptedException e) {
                    return;
                }
            }
        }

        void awaitProgress() {
            long before = acknowledged.get();
            await().atMost(Duration.ofSeconds(30)).until(() -> acknowledged.get() > before + 10);
        }

        long stopAndCountWrites() throws InterruptedException {
            isStopped.set(true);
            thread.join();
            return acknowledged.get();
        }

        @Override
        public void close() {
            thread.interrupt();
            client.close();
        }
    }

    private static Map<String, Long> fetchMemberIdsByName(Client client) throws Exception {
        Map<String, Long> ids = new TreeMap<>();
        for (Member member :
                client.getClusterClient().listMember().get(30, TimeUnit.SECONDS).getMembers()) {
            ids.put(member.getName(), member.getId());
        }
        return ids;
    }

    private static void addMember(ProcessCluster cluster, Client client, int member, int... all) throws Exception {
        client.getClusterClient()
                .addMember(List.of(URI.create(cluster.peerUrl(member))))
                .get(30, TimeUnit.SECONDS);
        cluster.startJoiningMember(member, all);
        cluster.awaitServing(member);
    }

    @Test
    void cluster_grows_from_one_to_five_and_shrinks_under_load() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 5)) {
            cluster.start(0, 0);
            cluster.awaitServing(0);
            try (Client client = cluster.newClient();
                    BackgroundWriter writer = new BackgroundWriter(cluster.newClient())) {
                addMember(cluster, client, 1, 0, 1);
                addMember(cluster, client, 2, 0, 1, 2);
                writer.awaitProgress();
                addMember(cluster, client, 3, 0, 1, 2, 3);
                addMember(cluster, client, 4, 0, 1, 2, 3, 4);
                await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(() -> assertThat(fetchMemberIdsByName(client))
                                .containsOnlyKeys("n0", "n1", "n2", "n3", "n4"));
                writer.awaitProgress();

                Map<String, Long> ids = fetchMemberIdsByName(client);
                for (int member : new int[] {cluster.findLeader(), 4, 3, 2, 1, 0}) {
                    Long id = ids.size() > 2 ? ids.remove("n" + member) : null;
                    if (id != null) {
                        client.getClusterClient().removeMember(id).get(30, TimeUnit.SECONDS);
                        assertThat(cluster.awaitExit(member)).isZero();
                        assertThat(Files.readString(cluster.logFile(member)))
                                .contains("permanently removed from the cluster");
                        writer.awaitProgress();
                    }
                }

                long last = writer.stopAndCountWrites();
                assertThat(fetchMemberIdsByName(client)).containsOnlyKeys(ids.keySet());
                assertThat(client.getKVClient()
                                .get(
                                        bytes("count/"),
                                        io.etcd.jetcd.options.GetOption.builder()
                                                .isPrefix(true)
                                                .withCountOnly(true)
                                                .build())
                                .get(30, TimeUnit.SECONDS)
                                .getCount())
                        .isGreaterThanOrEqualTo(last);
            }
        }
    }

    @Test
    void removed_or_never_added_member_exits_with_an_explanation() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 4)) {
            for (int member = 0; member < 3; member++) {
                cluster.start(member, 0, 1, 2);
            }
            cluster.awaitServing(0);
            try (Client client = cluster.newClient(0)) {
                cluster.awaitServing(2);
                await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(
                                () -> assertThat(fetchMemberIdsByName(client)).containsOnlyKeys("n0", "n1", "n2"));
                cluster.kill(2);
                client.getClusterClient()
                        .removeMember(fetchMemberIdsByName(client).getOrDefault("n2", 0L))
                        .get(30, TimeUnit.SECONDS);
                cluster.start(2, 0, 1, 2);

                assertThat(cluster.awaitExit(2)).isZero();
                assertThat(Files.readString(cluster.logFile(2))).contains("permanently removed from the cluster");

                cluster.startJoiningMember(3, 0, 1, 3);

                assertThat(cluster.awaitExit(3)).isOne();
                assertThat(Files.readString(cluster.logFile(3)))
                        .contains("etcdctl member add n3 --peer-urls=" + cluster.peerUrl(3));
                assertThatThrownBy(() ->
                                client.getClusterClient().removeMember(4711).get(30, TimeUnit.SECONDS))
                        .hasMessageContaining("etcdserver: member not found");
            }
        }
    }

    private static void replaceMember(ProcessCluster cluster, int member) throws Exception {
        try (Client client = cluster.newClient(0)) {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(fetchMemberIdsByName(client)).containsOnlyKeys("n0", "n1", "n2"));
            cluster.kill(member);
            client.getClusterClient()
                    .removeMember(fetchMemberIdsByName(client).getOrDefault("n" + member, 0L))
                    .get(30, TimeUnit.SECONDS);
            TestMember.deleteRecursively(cluster.dataDirectory(member));
            addMember(cluster, client, member, 0, 1, 2);
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(fetchMemberIdsByName(client)).containsOnlyKeys("n0", "n1", "n2"));
        }
    }

    /**
     * A replaced member's address now belongs to its replacement, which would reject connections meant for the old ID.
     */
    @Test
    void restarted_member_does_not_connect_to_replaced_members() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            // Replace twice, to remove both an initial member and one that was added later.
            for (int times = 0; times < 2; times++) {
                replaceMember(cluster, 2);
            }

            cluster.kill(0);
            long before = Files.size(cluster.logFile(0));
            cluster.start(0);
            cluster.awaitServing(0);

            assertThat(Files.readString(cluster.logFile(0)).substring((int) before))
                    .doesNotContain("tried to connect to member");
        }
    }

    /** The member's ID cannot be derived from its options, and the log that records the ID is unreadable. */
    @Test
    void added_member_resynchronizes_when_its_log_is_corrupt() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            replaceMember(cluster, 2);
            try (Client client = cluster.newClient(2)) {
                for (int i = 0; i < 20; i++) {
                    client.getKVClient()
                            .put(bytes("k" + i), bytes("value " + i))
                            .get(30, TimeUnit.SECONDS);
                }
            }
            assertThat(cluster.stop(2)).isZero();
            try (Stream<Path> files = Files.list(cluster.dataDirectory(2).resolve("raft/1/log"))) {
                for (Path file : files.toList()) {
                    Files.writeString(
                            file,
                            Files.readString(file, StandardCharsets.ISO_8859_1).replace("127.0.0.1", "127.0.0.2"),
                            StandardCharsets.ISO_8859_1);
                }
            }

            cluster.startJoiningMember(2, 0, 1, 2);

            cluster.awaitServing(2);
            try (Client client = cluster.newClient(2)) {
                assertThat(client.getKVClient()
                                .get(bytes("k7"))
                                .get(30, TimeUnit.SECONDS)
                                .getKvs()
                                .get(0)
                                .getValue())
                        .isEqualTo(bytes("value 7"));
            }
        }
    }
}
