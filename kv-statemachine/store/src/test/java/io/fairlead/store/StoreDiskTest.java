package io.fairlead.store;

import static io.fairlead.store.RawKeys.failureOf;
import static io.fairlead.store.StoreCluster.HANG_GUARD;
import static io.fairlead.store.StoreCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.store.StoreException.Reason;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a member with default settings on a volume of 200 MiB. */
@Tag("extended")
class StoreDiskTest {
    private final byte[] value = new byte[100_000];
    private Path volume;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        volume = directory;
        new Random(1).nextBytes(value);
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", volume.toString()), "cannot mount a volume");
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "--lazy", volume.toString());
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    private FairleadStore open() {
        return FairleadStore.builder(volume.resolve("store"))
                .requestTimeout(HANG_GUARD)
                .open();
    }

    @Test
    void history_yields_to_the_free_space() {
        try (FairleadStore store = open()) {
            StoreMap<byte[]> map = store.map("m", Codec.BYTES);
            Replica run = store.member().replica();
            for (int i = 0; i < 5_000; i++) {
                map.put("k" + i % 10, value);
            }
            assertThat(store.member().replica())
                    .as("the member has not restarted")
                    .isSameAs(run);
            assertThat(store.metrics()
                            .getOrDefault("store.compacted_revision", 0)
                            .longValue())
                    .isPositive();
        }
    }

    @Test
    void history_is_kept_while_there_is_space() {
        try (FairleadStore store = open()) {
            for (int i = 0; i < 100; i++) {
                store.map("m", Codec.BYTES).put("k", value);
            }
            assertThat(store.metrics()).containsEntry("store.compacted_revision", 0L);
            assertThat(store.status().problem()).isEmpty();
        }
    }

    @Test
    void live_data_is_refused_before_it_fills_the_disk_and_can_be_removed() {
        try (FairleadStore store = open()) {
            StoreMap<byte[]> map = store.map("m", Codec.BYTES);
            StoreException full = failureOf(() -> IntStream.range(0, 3_000).forEach(i -> map.put("k" + i, value)));

            assertThat(full).hasMessageContaining("disk");
            assertThat(full.reason()).isEqualTo(Reason.NO_SPACE);
            store.lock("cleanup").close();
            assertThat(map.removePrefix("")).isGreaterThan(300);
            IntStream.range(0, 100).forEach(i -> map.put("k" + i, value));
            assertThat(map.size()).isEqualTo(100);
        }
    }

    @Test
    void member_resumes_with_its_objects_after_a_full_disk() throws Exception {
        try (FairleadStore store = open()) {
            StoreMap<String> map = store.map("m", Codec.STRING);
            QueueListener<String> listener = new QueueListener<>();
            map.watch("", map.put("before", "1"), listener);
            SingletonTask task = store.runSingleton("job", lock -> new CountDownLatch(1).await());
            await(task::isRunning);
            Path filler = volume.resolve("filler");
            String large = "v".repeat(1 << 20);

            try (OutputStream out = Files.newOutputStream(filler)) {
                await(() -> {
                    assertThatIOException().isThrownBy(() -> {
                        for (int i = 0; i < 3_000; i++) {
                            out.write(value);
                        }
                    });
                    // No quota refuses a removal, and the log has to store its condition.
                    var unused = map.removeAsync("before", large);
                    return store.status().problem().orElse("").contains("is full");
                });
            }
            assertThat(store.status().state()).isEqualTo(StoreStatus.State.UNAVAILABLE);
            Files.delete(filler);

            await(() -> store.status().problem().isEmpty()
                    && store.metrics()
                                    .getOrDefault("store.pending_operations", 1)
                                    .longValue()
                            == 0);
            long revision = map.put("after", "2");
            assertThat(listener.next()).isEqualTo(new Change<>("after", Optional.of("2"), revision));
            assertThat(map.get("before")).contains("1");
            await(task::isRunning);
            assertThat(store.stopped()).isNotDone();
        }
    }
}
