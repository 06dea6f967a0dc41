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

/** Tests the authorization of watchers, including permission changes during a watch. */
class WatchRightsTest {
    private static final long SECOND = 1_000_000_000;

    @TempDir
    Path directory;

    private final SeededWorkers workers = new SeededWorkers(1);
    private final RecordedWatch watch = new RecordedWatch();
    private final Forbidden rights = new Forbidden();
    private WatchedStore store;
    private WatchStream stream;

    /** Permissions that allow every key except one. */
    private static final class Forbidden implements WatchRights {
        private long revision;
        private String key = "";

        void become(String forbidden) {
            revision++;
            key = forbidden;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public Optional<KvError> refusal(KeyRange range) {
            return !key.isEmpty() && range.contains(bytes(key))
                    ? Optional.of(KvError.PERMISSION_DENIED)
                    : Optional.empty();
        }
    }

    @BeforeEach
    void open() {
        store = new WatchedStore(directory.resolve("kv"), workers, Limits.USUAL);
        stream = store.open(watch, rights);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.US_ASCII);
    }

    private void watch(String key) {
        stream.create(WatchSpec.of(KeyRange.of(bytes(key)), 0));
    }

    private List<String> heard() {
        workers.settle();
        return watch.heard();
    }

    @Test
    void a_range_that_its_hearer_may_not_watch_has_no_watcher() {
        rights.become("a");
        watch("a");
        watch("b");

        assertThat(heard()).containsExactly("denied PERMISSION_DENIED at 1", "created 0 at 1");
        store.put("a", "1");
        assertThat(heard()).isEmpty();
        assertThat(store.counts().watchers()).isEqualTo(1);
    }

    @Test
    void a_right_that_is_taken_away_ends_the_watcher_before_it_hears_more() {
        watch("a");
        watch("b");
        assertThat(heard()).containsExactly("created 0 at 1", "created 1 at 1");

        rights.become("a");
        store.put("a", "1");

        assertThat(heard()).containsExactly("ended 0 PERMISSION_DENIED at 2");
        store.put("b", "2");
        assertThat(heard()).containsExactly("1: 3+b=2 at 3");
        assertThat(store.counts().watchers()).isEqualTo(1);
    }

    @Test
    void an_idle_watcher_ends_within_a_second_of_losing_its_permission() {
        watch("a");
        watch("b");
        workers.pass(5 * SECOND);
        assertThat(heard()).containsExactly("created 0 at 1", "created 1 at 1");

        rights.become("a");
        workers.pass(SECOND);

        assertThat(heard()).containsExactly("ended 0 PERMISSION_DENIED at 1");
        assertThat(store.counts().watchers()).isEqualTo(1);
    }

    @Test
    void idle_watchers_are_checked_again_after_a_time_without_streams() {
        watch("a");
        stream.close();
        workers.pass(SECOND);
        stream = store.open(watch, rights);
        watch("a");
        heard();

        rights.become("a");
        workers.pass(SECOND);

        assertThat(heard()).containsExactly("ended 0 PERMISSION_DENIED at 1");
    }

    @Test
    void others_who_watch_the_same_go_on_hearing() {
        RecordedWatch other = new RecordedWatch();
        watch("a");
        store.open(other).create(WatchSpec.of(KeyRange.of(bytes("a")), 0));
        watch("a");
        workers.settle();
        other.heard();

        rights.become("a");
        store.put("a", "1");
        workers.settle();

        assertThat(other.heard()).containsExactly("0: 2+a=1 at 2");
    }
}
