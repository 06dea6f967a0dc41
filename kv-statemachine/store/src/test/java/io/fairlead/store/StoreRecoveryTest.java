package io.fairlead.store;

import static io.fairlead.store.RawKeys.awaitProblem;
import static io.fairlead.store.RawKeys.count;
import static io.fairlead.store.RawKeys.failureOf;
import static io.fairlead.store.RawKeys.put;
import static io.fairlead.store.RawKeys.putAsync;
import static io.fairlead.store.StoreCluster.HANG_GUARD;
import static io.fairlead.store.StoreCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.store.StoreException.Reason;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class StoreRecoveryTest {
    @TempDir
    Path root;

    private static List<Path> files(Path directory, String pattern) {
        return filesBelow(directory.resolve("data/kv").toFile())
                .filter(file -> file.getName().matches(pattern))
                .map(File::toPath)
                .sorted()
                .toList();
    }

    /** A running RocksDB deletes obsolete files at any time, which makes {@link Files#walk} fail. */
    private static Stream<File> filesBelow(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(StoreRecoveryTest::filesBelow);
    }

    private static void corrupt(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, 10, 30, (byte) 0x55);
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }

    @Test
    @Tag("extended")
    void a_corrupt_store_is_kept_until_the_peers_can_replace_it() throws IOException {
        try (StoreCluster cluster = StoreCluster.start(root, 3)) {
            put(cluster.store(0), "a");
            cluster.stopAll();
            Path manifest = files(cluster.directory(0), "MANIFEST.*").get(0);
            corrupt(manifest);

            FairleadStore store = cluster.restart(0);
            awaitProblem(store, "corrupt");
            assertThat(manifest).exists();
            cluster.restart(1);
            cluster.restart(2);

            assertThat(count(store)).isEqualTo(1);
        }
    }

    @Test
    void corruption_that_a_read_finds_is_repaired_behind_the_same_object() throws Exception {
        try (StoreCluster cluster = StoreCluster.start(root, 3, builder -> builder.leaseTtl(HANG_GUARD))) {
            FairleadStore store = cluster.store(0);
            QueueListener<String> listener = new QueueListener<>();
            store.map("m", Codec.STRING).watch("", listener);
            assertThat(listener.next()).isInstanceOf(Listing.class);
            FencedLock held = cluster.store(1).lock("l");
            CompletableFuture<FencedLock> waiter = store.lockAsync("l");
            await(() -> count(store) == 2);
            byte[] value = new byte[100_000];
            new Random(1).nextBytes(value);
            putAsync(store, "a", value).join();
            KvStore local = store.member()
                    .read(true, false, any -> any)
                    .toCompletableFuture()
                    .join();
            long applied = local.appliedIndex();
            local.startFlush();
            await(() -> local.flushedIndex() >= applied);
            put(store, "b");
            for (Path table : files(cluster.directory(0), ".*sst")) {
                if (table.toFile().length() > value.length) {
                    corrupt(table);
                }
            }

            RangeRequest get = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("a"))
                    .build();
            KvResult read = store.member()
                    .read(true, false, any -> any.range(get))
                    .toCompletableFuture()
                    .join();

            assertThat(read.body()).containsSequence(value);
            assertThat(local.isOpen()).isFalse();
            long revision = store.map("m", Codec.STRING).put("k", "v");
            assertThat(listener.next()).isEqualTo(new Change<>("k", Optional.of("v"), revision));
            assertThat(waiter).isNotDone();
            held.close();
            assertThat(waiter.get().token()).isGreaterThan(held.token());
        }
    }

    @Test
    void a_corrupt_store_without_peers_is_not_discarded() throws IOException {
        FairleadStore.Builder builder = FairleadStore.builder(root).requestTimeout(HANG_GUARD);
        try (FairleadStore store = builder.open()) {
            put(store, "a");
        }
        corrupt(files(root, "MANIFEST.*").get(0));
        List<Path> tables = files(root, ".*sst");

        assertThat(failureOf(builder::open).reason()).isEqualTo(Reason.FAILED);
        assertThat(files(root, ".*sst")).isNotEmpty().isEqualTo(tables);
    }

    @Test
    @Tag("extended")
    void first_member_that_creates_a_second_store_after_losing_its_disk_stops() throws IOException {
        try (StoreCluster cluster = StoreCluster.start(root, 3)) {
            put(cluster.store(0), "a");
            cluster.stop(0);
            DurableFiles.deleteTree(cluster.directory(0));
            FairleadStore.Builder alone =
                    FairleadStore.builder(cluster.directory(0)).address(cluster.address(0));

            assertThat(cluster.open(0, alone).stopped().toCompletableFuture())
                    .failsWithin(StoreCluster.HANG_GUARD)
                    .withThrowableThat()
                    .withMessageContaining("where another store has a member");
            cluster.stop(0);
            assertThat(failureOf(alone::open)).hasMessageContaining("history conflict");

            DurableFiles.deleteTree(cluster.directory(0));
            assertThat(count(cluster.restart(0))).isEqualTo(1);
        }
    }

    @Test
    void a_restore_happens_once_advances_revisions_and_keeps_old_members_out() throws IOException {
        Path backup = root.resolve("backups/store.db");
        try (StoreCluster old = StoreCluster.start(root.resolve("old"), 3);
                StoreCluster restored =
                        new StoreCluster(root.resolve("new"), 3, builder -> builder.restoreFrom(backup))) {
            put(old.store(0), "a");
            old.store(1).backup(backup);
            Path cut = Files.write(
                    root.resolve("cut"), Arrays.copyOf(Files.readAllBytes(backup), (int) Files.size(backup) - 32));
            assertThat(failureOf(FairleadStore.builder(root.resolve("other")).restoreFrom(cut)::open))
                    .hasMessageContaining("is truncated, corrupt");
            long lost = put(old.store(0), "lost");
            old.stopAll();
            IntStream.range(0, 3).forEach(i -> restored.move(i, old.address(i)));

            restored.startAll();
            assertThat(count(restored.store(2))).isEqualTo(1);
            assertThat(put(restored.store(0), "b")).isGreaterThan(lost + 1_000_000_000);

            restored.stop(0);
            awaitProblem(old.restart(0), "belongs to another store");
            old.store(0).backupLocal(root.resolve("survivor.db"));
            assertThat(KvRestore.verify(root.resolve("survivor.db")).newest()).isEqualTo(lost);
            old.stop(0);

            DurableFiles.deleteTree(restored.directory(0));
            assertThat(count(restored.restart(0))).isEqualTo(2);
            Files.delete(backup);
            assertThat(count(restored.restart(1))).isEqualTo(2);
        }
    }
}
