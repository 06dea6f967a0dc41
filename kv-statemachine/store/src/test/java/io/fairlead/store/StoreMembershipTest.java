package io.fairlead.store;

import static io.fairlead.store.RawKeys.awaitProblem;
import static io.fairlead.store.RawKeys.count;
import static io.fairlead.store.RawKeys.failureOf;
import static io.fairlead.store.RawKeys.failureOfFuture;
import static io.fairlead.store.RawKeys.put;
import static io.fairlead.store.StoreCluster.HANG_GUARD;
import static io.fairlead.store.StoreCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.store.StoreException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class StoreMembershipTest {
    @TempDir
    Path root;

    @Test
    @Tag("extended")
    void differing_lists_are_named_and_can_be_corrected() {
        try (StoreCluster cluster = new StoreCluster(root, 3, builder -> {})) {
            cluster.open(0, cluster.builder(0).peers(cluster.address(1)));
            cluster.open(
                    1,
                    cluster.builder(1)
                            .peers(" " + cluster.address(2) + ", " + cluster.address(0) + ",", cluster.address(2)));
            cluster.open(
                    2,
                    cluster.builder(2)
                            .peers(IntStream.of(2, 0, 1)
                                    .mapToObj(i -> cluster.address(i).replace("127.0.0.1", "LocalHost"))
                                    .toList()));
            awaitProblem(cluster.store(1), cluster.address(0) + " was started with the peers");

            put(cluster.restart(0), "a");

            assertThat(count(cluster.store(2))).isEqualTo(1);
            assertThat(cluster.store(2).status().members()).hasSize(3);
            // Levels above 3 are raised once all members have reported theirs.
            await(() -> cluster.store(2).member().peek(KvStore::featureLevel, 0) == FeatureLevel.SUPPORTED);
        }
    }

    @Test
    @Tag("extended")
    void members_survive_new_and_swapped_addresses_and_then_an_emptied_disk() throws IOException {
        try (StoreCluster cluster = StoreCluster.start(root, 3)) {
            put(cluster.store(0), "a");
            cluster.stopAll();
            String first = cluster.address(0);
            cluster.move(0, cluster.address(1));
            cluster.move(1, first);
            cluster.move(2, FreeAddress.next());
            cluster.startAll();
            List<String> moved =
                    IntStream.range(0, 3).mapToObj(cluster::address).sorted().toList();
            await(() -> IntStream.range(0, 3)
                    .allMatch(i -> cluster.store(i).status().members().equals(moved)));

            cluster.stop(2);
            DurableFiles.deleteTree(cluster.directory(2));
            assertThat(count(cluster.restart(2))).isEqualTo(1);

            cluster.isolate(0);
            put(cluster.store(cluster.leader()), "needs the repaired member");
        }
    }

    @Test
    void a_store_that_ran_alone_grows_and_shrinks() throws IOException {
        try (StoreCluster cluster =
                new StoreCluster(root, 0, builder -> builder.allowJoining(true).leaseTtl(Duration.ofHours(1)))) {
            put(cluster.open(0, FairleadStore.builder(cluster.directory(0)).requestTimeout(HANG_GUARD)), "a");
            FairleadStore first = cluster.restart(0);
            FencedLock held = first.lock("l");
            assertThat(failureOf(first::leave).reason()).isEqualTo(Reason.REJECTED);
            assertThat(held.isHeld()).isTrue();
            held.close();
            FairleadStore second = cluster.open(1, cluster.builder(1).join(cluster.address(0)));
            cluster.open(2, cluster.builder(2).peers(cluster.address(0))).awaitReady(HANG_GUARD);
            assertThat(count(second)).isEqualTo(1);

            cluster.stop(2);
            DurableFiles.deleteTree(cluster.directory(2));
            assertThat(count(cluster.open(2, cluster.builder(2).join(cluster.address(0)))))
                    .isEqualTo(1);
            cluster.stop(2);
            assertThat(failureOf(FairleadStore.builder(cluster.directory(2))::open))
                    .hasMessageContaining("set address()");

            assertThat(second.removeMember(cluster.address(2))).isTrue();
            assertThat(second.removeMember(cluster.address(2))).isFalse();
            first.map("m", Codec.STRING).withLifetime(Lifetime.MEMBER).put("k", "v");
            held = first.lock("l");
            SingletonTask task = first.runSingleton("s", lock -> new CountDownLatch(1).await());
            await(task::isRunning);
            first.leave();
            assertThat(held.isHeld()).isFalse();
            assertThat(task.isRunning()).isFalse();
            assertThat(first.stopped()).isCompleted();

            second = cluster.open(1, cluster.builder(1).join(cluster.address(0)));
            assertThat(count(second)).isEqualTo(1);
            assertThat(second.status().members()).containsExactly(cluster.address(1));
            assertThat(failureOfFuture(cluster.restart(2).stopped()).reason()).isEqualTo(Reason.REMOVED);
            assertThat(failureOfFuture(cluster.restart(0).stopped()).reason()).isEqualTo(Reason.REMOVED);
        }
    }

    @Test
    void a_refused_join_names_the_setting() {
        try (StoreCluster cluster = StoreCluster.start(root, 1)) {
            assertThat(failureOfFuture(cluster.restart(1).stopped())).hasMessageContaining("allowJoining(true)");
            awaitProblem(cluster.open(2, cluster.builder(2).clusterName("other")), "has another clusterName");
        }
    }
}
