package io.fairlead.store;

import static io.fairlead.store.RawKeys.failureOf;
import static io.fairlead.store.RawKeys.failureOfFuture;
import static io.fairlead.store.RawKeys.put;
import static io.fairlead.store.RawKeys.putAsync;
import static io.fairlead.store.StoreCluster.HANG_GUARD;
import static io.fairlead.store.StoreCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.store.StoreException.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class StoreMemberTest {
    @TempDir
    Path root;

    private FairleadStore.Builder alone() {
        return FairleadStore.builder(root).requestTimeout(HANG_GUARD);
    }

    private static Set<Thread> threads() {
        return new HashSet<>(Thread.getAllStackTraces().keySet());
    }

    @Test
    void a_failed_open_names_the_cause_and_leaves_nothing_behind() throws IOException {
        Set<Thread> before = threads();
        try (ServerSocket used = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + used.getLocalPort();
            assertThat(failureOf(alone().restoreFrom(root.resolve("none"))::open))
                    .hasMessageContaining("does not exist");
            assertThat(failureOf(alone().address(address).peers(FreeAddress.next())::open))
                    .hasMessageContaining(address);
            assertThat(failureOf(alone().address(address)::open)).hasMessageContaining(address);
        }
        assertThat(failureOf(alone().clusterName("other")::open)).hasMessageContaining("clusterName");
        assertThat(failureOf(FairleadStore.builder(root.resolve("data"))::open))
                .hasMessageContaining("empty directory");
        try (FairleadStore store = alone().open()) {
            assertThat(failureOf(alone()::open)).hasMessageContaining("is locked");
            put(store, "a");
        }
        assertThat(threads()).isSubsetOf(before);
    }

    @Test
    void invalid_settings_are_refused() {
        for (String address : List.of("a", "a:0", "a:70000", "http://a:1", "0.0.0.0:1", "[::]:1", "")) {
            assertThatThrownBy(() -> alone().address(address)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(alone().peers(FreeAddress.next())::open).hasMessageContaining("set address()");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void a_burst_without_a_leader_is_bounded_and_has_no_effect() {
        FairleadStore store =
                alone().address(FreeAddress.next()).peers(FreeAddress.next()).open();
        List<CompletableFuture<KvResult>> writes;
        CompletableFuture<Void> closedAgain;
        try (store) {
            assertThat(failureOfFuture(putAsync(store, "a", new byte[StoreSettings.MAX_REQUEST_BYTES]))
                            .reason())
                    .isEqualTo(Reason.TOO_LARGE);
            writes = IntStream.range(0, 40)
                    .mapToObj(i -> putAsync(store, "a", new byte[1 << 20]))
                    .toList();
            closedAgain = store.stopped().thenRun(store::close);
        }
        assertThat(writes)
                .allMatch(CompletableFuture::isDone)
                .map(RawKeys::failureOfFuture)
                .noneMatch(StoreException::isOutcomeUnknown)
                .map(StoreException::reason)
                .containsOnly(Reason.CLOSED, Reason.OVERLOADED);
        closedAgain.join();
        assertThat(store.status().state()).isEqualTo(StoreStatus.State.STOPPED);
        assertThat(store.metrics()).containsEntry("store.pending_operations", 0L);
    }

    @Test
    void a_write_that_times_out_without_a_leader_has_a_known_outcome() {
        try (FairleadStore store = alone().address(FreeAddress.next())
                .peers(FreeAddress.next())
                .requestTimeout(Duration.ofMillis(50))
                .open()) {
            StoreException failure = failureOf(() -> put(store, "a"));
            assertThat(failure.reason()).isEqualTo(Reason.UNAVAILABLE);
            assertThat(failure.isOutcomeUnknown()).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void writes_ride_out_a_failover_once_and_close_leaves_no_thread() {
        Set<Thread> before = threads();
        try (StoreCluster cluster = StoreCluster.start(root, 3)) {
            int leader = cluster.leader();
            FairleadStore follower = cluster.store((leader + 1) % 3);
            long revision = put(follower, "a");
            cluster.isolate(leader);
            CompletableFuture<KvResult> stranded = putAsync(cluster.store(leader), "b", new byte[1]);

            assertThat(put(follower, "c")).isEqualTo(revision + 1);
            cluster.heal();
            assertThat(stranded.join().revision()).isEqualTo(revision + 2);

            IntStream.range(0, 3).forEach(cluster::isolate);
            IntStream.range(0, 3).forEach(cluster::stop);
        }
        assertThat(threads()).isSubsetOf(before);
    }

    @Test
    void history_is_compacted_and_a_full_store_recovers_after_removals() {
        try (FairleadStore store = alone().historyRetention(Duration.ofSeconds(1))
                .maxBytes(1 << 20)
                .open()) {
            long revision = put(store, "a");
            await(() -> store.member().peek(KvStore::compactedRevision, 0L) >= revision);

            Random random = new Random(1);
            byte[] value = new byte[100_000];
            KvResult refused = IntStream.range(0, 1_000)
                    .mapToObj(i -> {
                        random.nextBytes(value);
                        return putAsync(store, "k" + i, value).join();
                    })
                    .filter(KvResult::isError)
                    .findFirst()
                    .orElseThrow();
            assertThat(Failures.of(refused).reason()).isEqualTo(Reason.NO_SPACE);
            store.lock("cleanup").close();
            assertThat(failureOf(() -> store.map("m", Codec.BYTES).put("k", value))
                            .reason())
                    .isEqualTo(Reason.NO_SPACE);

            store.member()
                    .write(
                            KvCommand.Kind.DELETE_RANGE,
                            DeleteRangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k"))
                                    .setRangeEnd(ByteString.copyFromUtf8("l"))
                                    .build())
                    .toCompletableFuture()
                    .join();
            await(() -> !putAsync(store, "a", value).join().isError());
        }
    }

    @Test
    void close_interrupts_a_blocked_callback() {
        CompletableFuture<Boolean> interrupted;
        try (FairleadStore store = FairleadStore.builder(root).open()) {
            interrupted = store.stopped().thenApply(stopped -> {
                try {
                    new CountDownLatch(1).await();
                    return false;
                } catch (InterruptedException e) {
                    return true;
                }
            });
        }
        assertThat(interrupted).succeedsWithin(HANG_GUARD).isEqualTo(true);
    }

    @Test
    void a_write_on_an_isolated_leader_has_an_unknown_outcome() {
        try (StoreCluster cluster =
                StoreCluster.start(root, 2, builder -> builder.electionTimeout(Duration.ofSeconds(2)))) {
            int leader = cluster.leader();
            StoreMap<String> map = cluster.store(leader).map("m", Codec.STRING);
            map.put("k", "before");
            cluster.isolate(leader);
            CompletableFuture<Long> write = map.putAsync("k", "isolated");
            await(() -> !cluster.store(leader).status().isLeader());
            cluster.stop(leader);

            assertThat(failureOfFuture(write).isOutcomeUnknown()).isTrue();
        }
    }

    @Test
    void large_listing_is_refused_and_large_snapshot_arrives_in_pages() throws InterruptedException {
        try (FairleadStore store =
                FairleadStore.builder(root).requestTimeout(HANG_GUARD).open()) {
            store.member().listingLimit = 1_000;
            StoreMap<String> map = store.map("m", Codec.STRING);
            QueueListener<String> listener = new QueueListener<>();
            map.watch("", listener);
            store.map("m", Codec.STRING).put("k", "v".repeat(1_000));
            assertThat(listener.next()).isInstanceOf(Listing.class);
            assertThat(listener.next()).isInstanceOf(Change.class);

            assertThat(failureOf(() -> map.list("")).reason()).isEqualTo(Reason.TOO_LARGE);
            assertThat(map.list("", 1).entries()).hasSize(1);
            Change<String> second = new Change<>("l", Optional.of(""), map.put("l", ""));
            assertThat(listener.next()).isEqualTo(second);
            store.member().notifyRestarted(true);
            assertThat(((Listing<?>) listener.next()).entries()).hasSize(1);
            assertThat(listener.next()).isEqualTo(second);
            long revision = map.put("m", "");
            assertThat(listener.next()).isEqualTo(new Change<>("m", Optional.of(""), revision));
        }
    }

    @Test
    void locks_and_singletons_resume_after_a_suspension() {
        try (FairleadStore store =
                FairleadStore.builder(root).requestTimeout(HANG_GUARD).open()) {
            Locks locks = new Locks(store.member(), new Calls(Runnable::run), Duration.ofHours(1), "test");
            FencedLock held = locks.lock("l");
            try (SingletonTask task = locks.runSingleton("s", lock -> new CountDownLatch(1).await())) {
                await(task::isRunning);
                locks.suspend(Failures.removed());
                await(() -> !task.isRunning());

                locks.resume();

                assertThat(locks.lock("l").token()).isGreaterThan(held.token());
                await(task::isRunning);
            }
        }
    }
}
