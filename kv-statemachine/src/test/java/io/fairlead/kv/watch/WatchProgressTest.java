package io.fairlead.kv.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvStateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that progress notifications are ordered with events, and that a progress request for a revision stays pending
 * until that revision is reached.
 */
class WatchProgressTest {
    private static final KeyRange KEY = KeyRange.of("k".getBytes(UTF_8));

    private final SeededWorkers workers = new SeededWorkers(7);
    private final List<String> received = new ArrayList<>();
    /** The writes to apply while an event is being delivered, one write per event. */
    private final Queue<Runnable> duringEvents = new ArrayDeque<>();

    private boolean isReady = true;
    private WatchedStore store;
    private WatchStream stream;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new WatchedStore(directory, workers, WatchLimits.DEFAULT);
        stream = store.openWatchStream(new Recorder());
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void watchFrom(long revision) {
        stream.create(WatchSpec.of(KEY, revision));
        workers.runUntilIdle();
    }

    @Test
    void progress_covers_an_event_that_was_committed_and_delivered_during_the_request() {
        watchFrom(0);
        duringEvents.add(() -> store.put("k", "second"));

        stream.requestProgress();
        store.put("k", "x".repeat((int) WatchLimits.DEFAULT.targetMessageBytes()));
        workers.runUntilIdle();

        assertThat(received).containsExactly("event 2", "event 3", "progress 3");
    }

    @Test
    void progress_does_not_cover_an_event_that_is_not_delivered_yet() {
        watchFrom(0);
        duringEvents.add(() -> store.put("k", "second"));

        stream.requestProgress();
        store.put("k", "first");
        workers.runUntilIdle();

        assertThat(received).containsExactly("event 2", "progress 2", "event 3");
    }

    @Test
    void progress_request_completes_after_the_watcher_catches_up_from_disk() {
        store.put("k", "old");
        store.put("other", "");

        stream.create(WatchSpec.of(KEY, 1));
        stream.requestProgress(3);
        workers.runUntilIdle();

        assertThat(received).containsExactly("event 3", "progress 3");
    }

    @Test
    void progress_request_is_completed_by_a_write_to_unwatched_keys() {
        watchFrom(0);
        stream.requestProgress(3);
        store.put("other", "");
        workers.runUntilIdle();
        assertThat(received).isEmpty();

        store.put("other", "");
        workers.runUntilIdle();
        store.put("other", "");
        workers.runUntilIdle();

        assertThat(received).containsExactly("progress 3");
    }

    @Test
    void progress_request_does_not_wait_for_a_request_with_a_higher_revision() {
        watchFrom(0);
        stream.requestProgress(1_000);
        stream.requestProgress(2);
        store.put("other", "");
        workers.runUntilIdle();

        assertThat(received).containsExactly("progress 2");
    }

    @Test
    void pending_progress_requests_are_coalesced_into_one_notification() {
        for (int i = 0; i < 20_000; i++) {
            stream.requestProgress(1);
        }
        workers.runUntilIdle();
        isReady = false;
        watchFrom(0);
        assertThat(received).isEmpty();

        isReady = true;
        stream.resume();
        workers.runUntilIdle();

        assertThat(received).containsExactly("progress 1");
    }

    @Test
    void events_arrive_if_a_snapshot_was_restored_before_the_start(@TempDir Path directory) throws IOException {
        store.put("k", "saved");
        KvStateMachine restored = KvStateMachine.open(directory, KvOptions.defaults());
        try {
            restored.restore(new ByteArrayInputStream(store.snapshot()), store.lastLogIndex());
            restored.watches().start(workers);
            restored.watches().open(new Recorder()).create(WatchSpec.of(KEY, 0));
            workers.runUntilIdle();

            restored.apply(store.nextCommand(KvCommand.Kind.PUT, WatchedStore.putRequest("k", "new")));
            workers.runUntilIdle();

            assertThat(received).containsExactly("event 3");
        } finally {
            restored.closeWithoutFlush();
        }
    }

    @Test
    void skipping_revisions_ends_older_watchers_and_is_reported_as_progress() {
        watchFrom(50);
        long revision = store.skipRevisions();
        workers.runUntilIdle();

        watchFrom(0);
        stream.requestProgress(revision);
        workers.runUntilIdle();

        assertThat(received).containsExactly("compacted", "progress " + revision);
    }

    private final class Recorder implements WatchListener {
        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            received.add("event " + events.revision());
            if (!duringEvents.isEmpty()) {
                duringEvents.remove().run();
            }
        }

        @Override
        public void progress(long watchId, long revision) {
            received.add("progress " + revision);
        }

        @Override
        public void created(long watchId, long revision) {}

        @Override
        public void refused(Refusal refusal, long revision) {}

        @Override
        public void compacted(long watchId, long compactedRevision) {
            received.add("compacted");
        }

        @Override
        public void cancelled(long watchId, long revision) {}
    }
}
