package io.fairlead.kv.watch;

import static io.fairlead.kv.watch.WatchedStore.put;
import static io.fairlead.kv.watch.WatchedStore.putRequest;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.RequestOp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests several watchers on one stream: their options, progress notifications, and the release of their resources. */
class WatchStreamTest {
    private static final KeyRange A = KeyRange.of("a".getBytes(US_ASCII));
    private static final KeyRange B = KeyRange.of("b".getBytes(US_ASCII));
    private static final long INTERVAL = WatchedStore.PROGRESS_INTERVAL.toNanos();

    private final SeededWorkers workers = new SeededWorkers(1);
    private final RecordingWatchListener watch = new RecordingWatchListener();
    private WatchedStore store;
    private WatchStream stream;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new WatchedStore(directory, workers, WatchLimits.DEFAULT);
        stream = store.openWatchStream(watch);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private List<String> drainMessages() {
        workers.runUntilIdle();
        return watch.drainMessages();
    }

    private void createWatchers(WatchSpec... specs) {
        List.of(specs).forEach(stream::create);
        assertThat(drainMessages()).hasSameSizeAs(specs).allMatch(line -> line.startsWith("created"));
    }

    private void cancelWatcher(long id) {
        stream.cancel(id);
        assertThat(drainMessages()).singleElement().asString().startsWith("cancelled " + id);
    }

    private static WatchSpec specWithProgressNotify(KeyRange range, long from) {
        return new WatchSpec(range, from, false, true, true, 0, true);
    }

    @Test
    void watchers_of_one_key_keep_their_own_options() {
        store.put("a", "1");
        createWatchers(
                WatchSpec.of(A, 0),
                new WatchSpec(A, 0, true, true, true, 0, false),
                new WatchSpec(A, 0, false, false, true, 0, false),
                new WatchSpec(A, 0, false, true, false, 0, false),
                new WatchSpec(A, 0, true, false, true, 0, false));

        store.put("a", "2");
        assertThat(drainMessages()).containsExactlyInAnyOrder("0: 3+a=2 at 3", "1: 3+a=2(1) at 3", "3: 3+a=2 at 3");
        cancelWatcher(1);
        cancelWatcher(3);
        store.delete("a");
        assertThat(drainMessages()).containsExactlyInAnyOrder("0: 4-a at 4", "2: 4-a at 4", "4: 4-a(2) at 4");
    }

    @Test
    void cancelling_watchers_of_one_key_in_any_order_keeps_the_others() {
        WatchSpec spec = WatchSpec.of(A, 0);
        createWatchers(spec, spec, spec, spec, spec);

        cancelWatcher(2);
        cancelWatcher(1);
        store.put("a", "1");
        assertThat(drainMessages()).containsExactlyInAnyOrder("0: 2+a=1 at 2", "3: 2+a=1 at 2", "4: 2+a=1 at 2");

        cancelWatcher(4);
        cancelWatcher(3);
        store.put("a", "2");
        assertThat(drainMessages()).containsExactly("0: 3+a=2 at 3");

        cancelWatcher(0);
        store.put("a", "3");
        assertThat(workers.runOneTask())
                .as("a write of the unwatched key wakes a worker")
                .isFalse();
    }

    @Test
    void fragments_end_at_a_revision_if_possible_and_report_no_later_revision() {
        store.put("a", "1");
        store.applyTxn(put(putRequest("a", "2")), put(putRequest("b", "2")));
        store.put("z", "3");

        stream.create(new WatchSpec(KeyRange.between(A.from(), new byte[] {'c'}), 2, false, true, true, 400, false));

        assertThat(drainMessages()).containsExactly("created 0 at 4", "0: 2+a=1 at 2", "0: 3+a=2 3+b=2 at 4");
    }

    /** More than 1,000 previous values are read from disk, while the earlier event is still in memory. */
    @Test
    void event_before_a_large_deletion_with_previous_values_is_not_lost() {
        store.applyTxn(IntStream.range(0, 1_001)
                .mapToObj(i -> put(putRequest("k" + i, "v")))
                .toArray(RequestOp[]::new));
        createWatchers(new WatchSpec(KeyRange.all(), 0, true, true, true, 0, false));

        store.put("a", "1");
        store.deleteRange("k", "l");

        List<String> messages = drainMessages();
        assertThat(messages).hasSize(2).startsWith("0: 3+a=1 at 3");
        assertThat(messages.get(1).split(" "))
                .filteredOn(word -> word.endsWith("(v)"))
                .hasSize(1_001);
    }

    @Test
    void no_revision_is_added_to_a_message_that_has_reached_the_size_limit() {
        String half = "v".repeat((int) WatchLimits.DEFAULT.targetMessageBytes() / 2);
        for (int i = 0; i < 3; i++) {
            store.put("a", half);
        }

        stream.create(WatchSpec.of(A, 2));

        assertThat(drainMessages())
                .map(line -> line.replace(half, "v"))
                .containsExactly("created 0 at 4", "0: 2+a=v 3+a=v at 3", "0: 4+a=v at 4");
    }

    @Test
    void progress_includes_an_installed_snapshot_without_a_later_write(@TempDir Path other) throws IOException {
        try (WatchedStore leader = new WatchedStore(other, new SeededWorkers(0), WatchLimits.DEFAULT)) {
            leader.put("b", "1");
            store.restore(leader.snapshot(), leader.lastLogIndex());
        }
        createWatchers(WatchSpec.of(A, 0));

        stream.requestProgress();

        assertThat(drainMessages()).containsExactly("progress -1 at 2");
    }

    @Test
    void paused_watcher_resumes_from_memory_within_the_revision() {
        createWatchers(new WatchSpec(KeyRange.all(), 0, false, true, true, 1, false));
        watch.setCapacity(2);
        store.applyTxn(put(putRequest("a", "1")), put(putRequest("b", "1")), put(putRequest("c", "1")));
        assertThat(drainMessages()).containsExactly("0: 2+a=1 ... at 2", "0: 2+b=1 ... at 2");

        watch.setCapacity(10);
        stream.resume();
        assertThat(drainMessages()).containsExactly("0: 2+c=1 at 2");

        stream.resume();
        assertThat(drainMessages()).isEmpty();
    }

    @Test
    void progress_waits_until_the_start_revision_of_a_watcher_is_the_next_one() {
        createWatchers(WatchSpec.of(A, 4));
        store.put("b", "1");
        stream.requestProgress();
        assertThat(drainMessages()).isEmpty();

        store.put("b", "2");
        stream.requestProgress();
        assertThat(drainMessages()).containsExactly("progress -1 at 3");
    }

    @Test
    void cancelled_watcher_of_a_future_revision_does_not_block_progress() {
        createWatchers(WatchSpec.of(A, 0), WatchSpec.of(A, 100));
        cancelWatcher(1);

        stream.requestProgress();

        assertThat(drainMessages()).containsExactly("progress -1 at 1");
    }

    @Test
    void progress_request_is_kept_if_the_events_before_it_fill_the_listener() {
        createWatchers(WatchSpec.of(A, 0));
        watch.setCapacity(1);
        stream.requestProgress();
        store.put("a", "1");
        assertThat(drainMessages()).containsExactly("0: 2+a=1 at 2");

        watch.setCapacity(10);
        stream.resume();

        assertThat(drainMessages()).containsExactly("progress -1 at 2");
    }

    @Test
    void progress_request_for_a_future_revision_is_answered_when_writes_reach_it() {
        createWatchers(WatchSpec.of(A, 0));
        stream.requestProgress(4);
        for (int revision = 2; revision <= 4; revision++) {
            assertThat(drainMessages()).isEmpty();
            store.put("b", "v");
        }
        assertThat(drainMessages()).containsExactly("progress -1 at 4");

        store.put("b", "v");
        assertThat(workers.runOneTask()).as("a later write wakes a worker").isFalse();
    }

    @Test
    void periodic_progress_is_sent_once_to_each_watcher_that_requested_it() {
        createWatchers(
                WatchSpec.of(A, 0),
                specWithProgressNotify(A, 0),
                specWithProgressNotify(B, 0),
                specWithProgressNotify(B, 100));

        workers.advanceTime(INTERVAL);
        assertThat(drainMessages()).containsExactlyInAnyOrder("progress 1 at 1", "progress 2 at 1");

        watch.setCapacity(0);
        workers.advanceTime(INTERVAL);
        assertThat(drainMessages()).isEmpty();
    }

    @Test
    void closing_a_stream_twice_releases_its_watchers_and_timer_once() {
        createWatchers(specWithProgressNotify(A, 0));

        stream.close();
        stream.close();
        stream.create(WatchSpec.of(B, 0));

        assertThat(drainMessages()).isEmpty();
        assertThat(store.watchCounts()).isEqualTo(new WatchCounts(0, 0, 0, 0));
        assertThat(workers.scheduledTimerCount()).isZero();
    }

    @Test
    void ended_watcher_no_longer_counts_against_the_limit() {
        stream = store.openWatchStream(watch, new OneWatcher());
        createWatchers(WatchSpec.of(A, 0));

        stream.create(WatchSpec.of(B, 0));
        assertThat(drainMessages()).containsExactly("too many: one watcher");
        store.put("b", "1");
        assertThat(drainMessages()).isEmpty();

        cancelWatcher(0);
        createWatchers(WatchSpec.of(B, 0));
    }

    @Test
    void listener_receives_the_key_size_of_each_dequeued_request() {
        createWatchers(WatchSpec.of(KeyRange.between(new byte[] {1, 2}, new byte[] {3, 4, 5}), 0));
        assertThat(watch.dequeuedKeyBytes()).isEqualTo(5);

        createWatchers(WatchSpec.of(KeyRange.between(new byte[] {1, 2}, null), 0));
        assertThat(watch.dequeuedKeyBytes()).isEqualTo(7);
    }

    private static final class OneWatcher implements WatchRights {
        private int watchers;

        @Override
        public long revision() {
            return 0;
        }

        @Override
        public Optional<KvError> refusal(KeyRange range) {
            return Optional.empty();
        }

        @Override
        public Place reserveSlot(KeyRange range) {
            if (watchers > 0) {
                return Place.none("one watcher");
            }
            watchers++;
            return new Place("", () -> watchers--);
        }
    }
}
