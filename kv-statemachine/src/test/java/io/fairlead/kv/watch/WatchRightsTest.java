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
    private final RecordingWatchListener watch = new RecordingWatchListener();
    private final DenyOneKey permissions = new DenyOneKey();
    private WatchedStore store;
    private WatchStream stream;

    /** Permissions that allow every key except one. */
    private static final class DenyOneKey implements WatchRights {
        private long revision;
        private String key = "";

        void denyKey(String forbidden) {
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
        store = new WatchedStore(directory.resolve("kv"), workers, WatchLimits.DEFAULT);
        stream = store.openWatchStream(watch, permissions);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.US_ASCII);
    }

    private void createWatcher(String key) {
        stream.create(WatchSpec.of(KeyRange.of(bytes(key)), 0));
    }

    private List<String> drainMessages() {
        workers.runUntilIdle();
        return watch.drainMessages();
    }

    @Test
    void watch_without_permission_is_denied() {
        permissions.denyKey("a");
        createWatcher("a");
        createWatcher("b");

        assertThat(drainMessages()).containsExactly("denied PERMISSION_DENIED at 1", "created 0 at 1");
        store.put("a", "1");
        assertThat(drainMessages()).isEmpty();
        assertThat(store.watchCounts().watchers()).isEqualTo(1);
    }

    @Test
    void revoking_a_permission_cancels_the_watcher_before_the_next_event() {
        createWatcher("a");
        createWatcher("b");
        assertThat(drainMessages()).containsExactly("created 0 at 1", "created 1 at 1");

        permissions.denyKey("a");
        store.put("a", "1");

        assertThat(drainMessages()).containsExactly("ended 0 PERMISSION_DENIED at 2");
        store.put("b", "2");
        assertThat(drainMessages()).containsExactly("1: 3+b=2 at 3");
        assertThat(store.watchCounts().watchers()).isEqualTo(1);
    }

    @Test
    void idle_watcher_ends_within_a_second_of_losing_its_permission() {
        createWatcher("a");
        createWatcher("b");
        workers.advanceTime(5 * SECOND);
        assertThat(drainMessages()).containsExactly("created 0 at 1", "created 1 at 1");

        permissions.denyKey("a");
        workers.advanceTime(SECOND);

        assertThat(drainMessages()).containsExactly("ended 0 PERMISSION_DENIED at 1");
        assertThat(store.watchCounts().watchers()).isEqualTo(1);
    }

    @Test
    void periodic_permission_check_restarts_when_a_new_stream_opens() {
        createWatcher("a");
        stream.close();
        workers.advanceTime(SECOND);
        stream = store.openWatchStream(watch, permissions);
        createWatcher("a");
        drainMessages();

        permissions.denyKey("a");
        workers.advanceTime(SECOND);

        assertThat(drainMessages()).containsExactly("ended 0 PERMISSION_DENIED at 1");
    }

    @Test
    void revoking_a_permission_does_not_affect_other_streams_on_the_same_key() {
        RecordingWatchListener other = new RecordingWatchListener();
        createWatcher("a");
        store.openWatchStream(other).create(WatchSpec.of(KeyRange.of(bytes("a")), 0));
        createWatcher("a");
        workers.runUntilIdle();
        other.drainMessages();

        permissions.denyKey("a");
        store.put("a", "1");
        workers.runUntilIdle();

        assertThat(other.drainMessages()).containsExactly("0: 2+a=1 at 2");
    }
}
