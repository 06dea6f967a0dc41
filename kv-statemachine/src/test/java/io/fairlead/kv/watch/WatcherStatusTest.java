package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the diagnostic listing of the watchers of a key range. */
class WatcherStatusTest {
    @TempDir
    Path directory;

    private final SeededWorkers workers = new SeededWorkers(1);
    private WatchedStore store;

    private record TestClient(String user, String address) implements WatchRights {
        @Override
        public long revision() {
            return 0;
        }

        @Override
        public Optional<KvError> refusal(KeyRange range) {
            return Optional.empty();
        }
    }

    @BeforeEach
    void open() {
        store = new WatchedStore(directory.resolve("kv"), workers, WatchLimits.DEFAULT);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static KeyRange prefixRange(String prefix) {
        return KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.US_ASCII));
    }

    private RecordingWatchListener createWatcher(String user, String prefix) {
        RecordingWatchListener watch = new RecordingWatchListener();
        store.openWatchStream(watch, new TestClient(user, "10.0.0.1:" + user.length()))
                .create(WatchSpec.of(prefixRange(prefix), 0));
        workers.runUntilIdle();
        return watch;
    }

    private List<WatcherStatus> listWatchers(String prefix, int limit) {
        var result = store.listWatchers(prefixRange(prefix), limit).toCompletableFuture();
        workers.runUntilIdle();
        return result.join();
    }

    @Test
    void listing_includes_watchers_whose_range_overlaps_the_prefix() {
        createWatcher("orders", "a/");
        createWatcher("payments", "a/b/");
        createWatcher("mail", "c/");

        assertThat(listWatchers("a/b/", 10)).extracting(WatcherStatus::user).containsExactly("orders", "payments");
        assertThat(listWatchers("a/c/", 10)).extracting(WatcherStatus::user).containsExactly("orders");
        assertThat(listWatchers("b/", 10)).isEmpty();
        assertThat(listWatchers("", 2)).hasSize(2);
    }

    @Test
    void slow_watcher_is_listed_with_its_last_delivered_revision() {
        createWatcher("quick", "a/");
        RecordingWatchListener slow = createWatcher("slow", "a/");
        store.put("a/1", "1");
        workers.runUntilIdle();
        slow.setCapacity(0);
        store.put("a/2", "2");
        store.put("a/3", "3");
        workers.runUntilIdle();

        assertThat(listWatchers("a/", 10))
                .satisfiesExactlyInAnyOrder(
                        synced -> assertThat(synced.revision()).isEqualTo(4),
                        lagging -> assertThat(lagging.revision()).isBetween(2L, 3L));
    }

    @Test
    void internal_watchers_are_not_listed() {
        store.openWatchStream(new RecordingWatchListener()).create(WatchSpec.of(prefixRange("a/"), 0));
        workers.runUntilIdle();

        assertThat(listWatchers("a/", 10)).isEmpty();
    }
}
