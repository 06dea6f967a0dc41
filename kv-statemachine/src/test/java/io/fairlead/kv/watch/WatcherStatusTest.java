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

    private record Somebody(String user, String address) implements WatchRights {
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
        store = new WatchedStore(directory.resolve("kv"), workers, Limits.USUAL);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static KeyRange below(String prefix) {
        return KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.US_ASCII));
    }

    private RecordedWatch watch(String user, String prefix) {
        RecordedWatch watch = new RecordedWatch();
        store.open(watch, new Somebody(user, "10.0.0.1:" + user.length())).create(WatchSpec.of(below(prefix), 0));
        workers.settle();
        return watch;
    }

    private List<WatcherStatus> watching(String prefix, int most) {
        var asked = store.watching(below(prefix), most).toCompletableFuture();
        workers.settle();
        return asked.join();
    }

    @Test
    void whoever_is_told_of_one_of_the_keys_is_named() {
        watch("orders", "a/");
        watch("payments", "a/b/");
        watch("mail", "c/");

        assertThat(watching("a/b/", 10)).extracting(WatcherStatus::user).containsExactly("orders", "payments");
        assertThat(watching("a/c/", 10)).extracting(WatcherStatus::user).containsExactly("orders");
        assertThat(watching("b/", 10)).isEmpty();
        assertThat(watching("", 2)).hasSize(2);
    }

    @Test
    void who_reads_nothing_is_as_far_as_it_was_told() {
        watch("quick", "a/");
        RecordedWatch slow = watch("slow", "a/");
        store.put("a/1", "1");
        workers.settle();
        slow.takeOnly(0);
        store.put("a/2", "2");
        store.put("a/3", "3");
        workers.settle();

        assertThat(watching("a/", 10))
                .satisfiesExactlyInAnyOrder(
                        one -> assertThat(one.revision()).isEqualTo(4),
                        other -> assertThat(other.revision()).isBetween(2L, 3L));
    }

    @Test
    void the_server_s_own_watchers_are_nobody() {
        store.open(new RecordedWatch()).create(WatchSpec.of(below("a/"), 0));
        workers.settle();

        assertThat(watching("a/", 10)).isEmpty();
    }
}
