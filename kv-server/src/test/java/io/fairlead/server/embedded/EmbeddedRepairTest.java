package io.fairlead.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.kv.maintenance.CorruptStore;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.server.HttpTester;
import io.fairlead.server.Server;
import io.fairlead.server.StartException;
import io.fairlead.server.TestFlags;
import io.fairlead.server.bootstrap.StoreFaults;
import io.fairlead.server.replica.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a server inside an application repairs itself, and reports what it cannot repair. */
class EmbeddedRepairTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static EmbeddedKv startWithKey(int members) {
        EmbeddedKv kv =
                TestFlags.cluster(members, "--initial-corrupt-check=true").start();
        assertThat(mapOf(kv.members().get(0)).put("a", "right")).succeedsWithin(TIMEOUT);
        return kv;
    }

    private static KvMap<String> mapOf(EmbeddedMember member) {
        return member.store().map("m/", ValueCodec.TEXT);
    }

    private static Path stopAndFindStore(EmbeddedMember member) {
        member.stop();
        return member.dataDirectory().resolve("kv");
    }

    private static void awaitRightValue(KvMap<String> map) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> map.get("a")
                        .toCompletableFuture()
                        .join()
                        .orElseThrow()
                        .value()
                        .equals("right"));
    }

    @Test
    @Tag("extended")
    void corrupt_store_is_repaired_at_the_start() throws IOException {
        try (EmbeddedKv kv = startWithKey(3)) {
            EmbeddedMember member = kv.members().get(0);
            StoreFaults.truncateTables(stopAndFindStore(member));

            member.start();

            awaitRightValue(mapOf(member));
            assertThat(member.dataDirectory().resolve("kv.distrusted")).isDirectory();
        }
    }

    @Test
    void only_member_keeps_its_corrupt_store() throws IOException {
        try (EmbeddedKv kv = startWithKey(1)) {
            EmbeddedMember member = kv.members().get(0);
            StoreFaults.truncateTables(stopAndFindStore(member));

            assertThatThrownBy(member::start)
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("the store cannot be opened");
            assertThat(CorruptStore.isMarked(member.dataDirectory())).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void diverged_store_is_repaired_while_running_and_its_watches_are_told() {
        try (EmbeddedKv kv = startWithKey(3)) {
            EmbeddedMember member = kv.members().get(0);
            StoreFaults.putBypassingLog(stopAndFindStore(member), "m/a", "wrong");
            kv.partition(member); // Delays the comparison.
            kv.members().get(1).awaitLeader();
            assertThat(mapOf(kv.members().get(1)).put("b", "right")).succeedsWithin(TIMEOUT);
            member.start();
            Server server = member.server();
            KvMap<String> map = mapOf(member);
            Set<String> watched = ConcurrentHashMap.newKeySet();
            CompletableFuture<RuntimeException> ended = new CompletableFuture<>();
            KvListener<String> listener = new KvListener<>() {
                @Override
                public void put(KvEntry<String> entry) {
                    watched.add(entry.key());
                }

                @Override
                public void ended(RuntimeException why) {
                    ended.complete(why);
                }
            };
            var unused = map.watch(listener);

            kv.heal();

            awaitRightValue(map);
            await().atMost(TIMEOUT).until(server::problem, String::isEmpty);
            assertThat(ended).succeedsWithin(TIMEOUT).isInstanceOf(RefusedException.class);
            KvWatch watch = map.watch(listener);
            assertThat(map.put("c", "right")).succeedsWithin(TIMEOUT);
            await().atMost(TIMEOUT).until(() -> watched.contains("c"));
            assertThat(server.metrics())
                    .anyMatch(figure -> figure.name().equals("etcd_debugging_mvcc_keys_total") && figure.value() >= 3);
            watch.close();
        }
    }

    @Test
    @Tag("extended")
    void removal_reaches_the_application() {
        try (EmbeddedKv kv = startWithKey(3)) {
            EmbeddedMember member = kv.members().get(0);
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            member.server().onFailure(failure::complete);

            new HttpTester(kv.endpoints().get(1).getPort())
                    .send(
                            "POST",
                            "/v3/cluster/member/remove",
                            "{\"ID\":\"" + Long.toUnsignedString(member.id()) + "\"}");

            assertThat(failure).succeedsWithin(TIMEOUT).isInstanceOf(GroupStoppedException.class);
            assertThat(member.server().problem()).contains("removed");
            assertThat(mapOf(member).get("a"))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("removed");
            assertThat(member.server().metrics())
                    .anyMatch(figure -> figure.name().equals("etcd_server_has_leader"));
        }
    }
}
