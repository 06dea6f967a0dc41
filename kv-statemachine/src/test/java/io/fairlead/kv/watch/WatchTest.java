package io.fairlead.kv.watch;

import static io.fairlead.kv.watch.WatchedStore.put;
import static io.fairlead.kv.watch.WatchedStore.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.RequestOp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the basic behavior of watchers, one rule per test. */
class WatchTest {
    private static final long PROGRESS_NANOS = WatchedStore.PROGRESS_INTERVAL.toNanos();
    private static final int BATCHING_THRESHOLD = WatchLimits.DEFAULT.batchingThreshold();

    @TempDir
    Path directory;

    private final SeededWorkers workers = new SeededWorkers(1);
    private final RecordingWatchListener watch = new RecordingWatchListener();
    private WatchedStore store;
    private WatchStream stream;

    @BeforeEach
    void open() {
        store = new WatchedStore(directory.resolve("kv"), workers, WatchLimits.DEFAULT);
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

    private static KeyRange singleKeyRange(String key) {
        return KeyRange.of(key.getBytes(StandardCharsets.US_ASCII));
    }

    private static KeyRange prefixRange(String prefix) {
        return KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void watcher_receives_only_new_events_for_its_key() {
        store.put("a", "1");
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        assertThat(drainMessages()).containsExactly("created 0 at 2");

        store.put("a", "2");
        store.put("b", "3");
        assertThat(drainMessages()).containsExactly("0: 3+a=2 at 3");
        store.delete("a");

        assertThat(drainMessages()).containsExactly("0: 5-a at 5");
    }

    @Test
    void many_watchers_receive_the_first_event_immediately_and_later_events_in_batches() {
        createManyWatchers("a");

        store.put("a", "1");
        assertThat(drainMessages()).hasSize(BATCHING_THRESHOLD).contains("0: 2+a=1 at 2");
        store.put("a", "2");
        assertThat(drainMessages()).isEmpty();
        store.put("a", "3");
        workers.advanceTime(WatchLoop.BATCHING_INTERVAL_NANOS);
        assertThat(drainMessages()).hasSize(BATCHING_THRESHOLD).contains("0: 3+a=2 4+a=3 at 4");

        workers.advanceTime(WatchLoop.BATCHING_INTERVAL_NANOS);
        store.put("a", "4");
        assertThat(drainMessages()).hasSize(BATCHING_THRESHOLD).contains("0: 5+a=4 at 5");
    }

    @Test
    void events_for_many_watchers_are_not_delayed_until_the_member_is_busy() {
        for (int i = 0; i < 100; i++) {
            stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        }
        assertThat(drainMessages()).hasSize(100);

        for (int sent = 0; sent < BATCHING_THRESHOLD; sent += 100) {
            store.put("a", "1");
            assertThat(drainMessages()).hasSize(100);
        }
        store.put("a", "2");
        assertThat(drainMessages()).isEmpty();
        workers.advanceTime(WatchLoop.BATCHING_INTERVAL_NANOS);
        assertThat(drainMessages()).hasSize(100);
    }

    @Test
    void batched_delivery_does_not_delay_watchers_of_other_keys() {
        createManyWatchers("a");
        RecordingWatchListener unbatched = new RecordingWatchListener();
        store.openWatchStream(unbatched).create(WatchSpec.of(singleKeyRange("lock"), 0));
        store.put("a", "1");
        workers.runUntilIdle();

        store.put("lock", "free");
        workers.runUntilIdle();

        assertThat(unbatched.drainMessages()).endsWith("0: 3+lock=free at 3");
    }

    @Test
    void progress_notification_follows_pending_batched_events() {
        createManyWatchers("a");
        store.put("a", "1");
        assertThat(drainMessages()).hasSize(BATCHING_THRESHOLD);
        store.put("a", "2");

        stream.requestProgress();

        assertThat(drainMessages()).hasSize(BATCHING_THRESHOLD + 1).endsWith("progress -1 at 3");
    }

    private void createManyWatchers(String key) {
        for (int i = 0; i < BATCHING_THRESHOLD; i++) {
            stream.create(WatchSpec.of(singleKeyRange(key), 0));
        }
        assertThat(drainMessages()).hasSize(BATCHING_THRESHOLD);
    }

    @Test
    void watcher_from_a_past_revision_receives_history_and_then_new_events() {
        store.put("a", "1");
        store.put("b", "2");
        store.put("a", "3");
        stream.create(WatchSpec.of(singleKeyRange("a"), 2));
        assertThat(drainMessages()).containsExactly("created 0 at 4", "0: 2+a=1 4+a=3 at 4");

        store.put("a", "4");

        assertThat(drainMessages()).containsExactly("0: 5+a=4 at 5");
    }

    @Test
    void watcher_from_a_future_revision_receives_no_earlier_events() {
        stream.create(WatchSpec.of(singleKeyRange("a"), 4));
        workers.runUntilIdle();
        store.put("a", "1");
        store.put("a", "2");
        assertThat(drainMessages()).containsExactly("created 0 at 1");

        store.put("a", "3");

        assertThat(drainMessages()).containsExactly("0: 4+a=3 at 4");
    }

    @Test
    void events_of_one_transaction_arrive_in_order_in_one_message() {
        stream.create(WatchSpec.of(prefixRange("k"), 0));
        workers.runUntilIdle();
        store.applyTxn(put(putRequest("k2", "1")), put(putRequest("k1", "2")));
        store.deleteRange("k", "l");

        assertThat(drainMessages()).containsExactly("created 0 at 1", "0: 2+k2=1 2+k1=2 3-k1 3-k2 at 3");
    }

    @Test
    void previous_values_are_included_in_live_and_historical_events() {
        store.put("a", "1");
        store.put("a", "2");
        stream.create(new WatchSpec(singleKeyRange("a"), 2, true, true, true, 0, false));
        assertThat(drainMessages()).containsExactly("created 0 at 3", "0: 2+a=1 3+a=2(1) at 3");

        store.delete("a");
        store.compact(4); // The event must include the previous value despite this compaction.

        assertThat(drainMessages()).containsExactly("0: 4-a(2) at 4");
    }

    @Test
    void filters_leave_out_puts_or_deletions() {
        stream.create(new WatchSpec(singleKeyRange("a"), 0, false, false, true, 0, false));
        stream.create(new WatchSpec(singleKeyRange("a"), 0, false, true, false, 0, false));
        workers.runUntilIdle();
        store.put("a", "1");
        store.delete("a");

        assertThat(drainMessages()).containsExactly("created 0 at 1", "created 1 at 1", "1: 2+a=1 at 2", "0: 3-a at 3");
    }

    @Test
    void watcher_of_a_compacted_revision_is_created_and_then_cancelled() {
        store.put("a", "1");
        store.put("a", "2");
        store.compact(3);
        stream.create(WatchSpec.of(singleKeyRange("a"), 2));
        stream.create(WatchSpec.of(singleKeyRange("a"), 3));

        assertThat(drainMessages())
                .containsExactly("created 0 at 3", "compacted 0 at 3", "created 1 at 3", "1: 3+a=2 at 3");
    }

    @Test
    void assigned_watch_ids_are_unique_and_duplicate_ids_are_rejected() {
        stream.create(1, WatchSpec.of(singleKeyRange("a"), 0));
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        stream.create(1, WatchSpec.of(singleKeyRange("a"), 0));
        stream.cancel(2);
        stream.cancel(2);
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));

        assertThat(drainMessages())
                .containsExactly(
                        "created 1 at 1",
                        "created 0 at 1",
                        "created 2 at 1",
                        "refused DUPLICATE_ID at 1",
                        "cancelled 2 at 1",
                        "created 3 at 1");
    }

    @Test
    void watch_with_a_negative_revision_or_an_empty_range_is_rejected() {
        stream.create(WatchSpec.of(singleKeyRange("a"), -1));
        stream.create(WatchSpec.of(KeyRange.of(new byte[] {2}, new byte[] {1}), 0));

        assertThat(drainMessages()).containsExactly("refused NEGATIVE_REVISION at 1", "refused EMPTY_RANGE at 1");
    }

    @Test
    void cancelled_watcher_receives_no_events() {
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        stream.cancel(0);
        workers.runUntilIdle();
        store.put("a", "1");

        assertThat(drainMessages()).containsExactly("created 0 at 1", "cancelled 0 at 1");
    }

    @Test
    void slow_listener_receives_pending_events_when_it_resumes() {
        watch.setCapacity(2);
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        workers.runUntilIdle();
        for (int i = 2; i < 5; i++) {
            store.put("a", "" + i);
            workers.runUntilIdle();
        }
        assertThat(drainMessages()).containsExactly("created 0 at 1", "0: 2+a=2 at 2");

        watch.setCapacity(10);
        stream.resume();

        assertThat(drainMessages()).containsExactly("0: 3+a=3 4+a=4 at 4");
    }

    @Test
    void watcher_misses_no_events_across_a_snapshot_restore() throws IOException {
        store.put("a", "1");
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        workers.runUntilIdle();
        try (WatchedStore other = new WatchedStore(directory.resolve("other"), workers, WatchLimits.DEFAULT)) {
            for (int i = 1; i < 6; i++) {
                other.put("a", "" + i);
            }
            store.restore(other.snapshot(), other.lastLogIndex());
        }
        store.put("a", "6");

        assertThat(drainMessages()).containsExactly("created 0 at 2", "0: 3+a=2 4+a=3 5+a=4 6+a=5 7+a=6 at 7");
    }

    @Test
    void requested_progress_is_sent_only_when_all_watchers_are_synced() {
        stream.requestProgress();
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        stream.requestProgress();
        store.put("b", "1");
        workers.runUntilIdle();
        stream.requestProgress();
        workers.runUntilIdle();
        stream.create(WatchSpec.of(singleKeyRange("a"), 4));
        stream.requestProgress();

        assertThat(drainMessages())
                .containsExactly("created 0 at 2", "progress -1 at 2", "progress -1 at 2", "created 1 at 2");
    }

    @Test
    void periodic_progress_is_skipped_for_an_interval_with_events() {
        stream.create(new WatchSpec(singleKeyRange("a"), 0, false, true, true, 0, true));
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        store.put("b", "1");
        workers.advanceTime(PROGRESS_NANOS);
        store.put("a", "1");
        workers.advanceTime(PROGRESS_NANOS);
        workers.advanceTime(PROGRESS_NANOS);

        assertThat(drainMessages())
                .containsExactly(
                        "created 0 at 2",
                        "created 1 at 2",
                        "progress 0 at 2",
                        "1: 3+a=1 at 3",
                        "0: 3+a=1 at 3",
                        "progress 0 at 3");
    }

    @Test
    void slow_listener_does_not_block_other_streams() {
        RecordingWatchListener slow = new RecordingWatchListener();
        slow.setCapacity(1);
        store.openWatchStream(slow).create(WatchSpec.of(singleKeyRange("a"), 0));
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        workers.runUntilIdle();
        store.put("a", "1");
        store.put("a", "2");

        assertThat(drainMessages()).containsExactly("created 0 at 1", "0: 2+a=1 3+a=2 at 3");
        assertThat(slow.drainMessages()).containsExactly("created 0 at 1");
        assertThat(store.watchCounts()).isEqualTo(new WatchCounts(2, 2, 1, 2));
    }

    @Test
    void lagging_watcher_does_not_starve_other_watchers() {
        for (int i = 0; i < 300; i++) {
            store.put("a", "" + i);
        }
        store.close();
        store = new WatchedStore(directory.resolve("kv"), workers, new WatchLimits(10, 4000));
        store.compact(1);
        for (int i = (int) store.lastLogIndex(); i < 301; i++) {
            store.put("a", "" + i);
        }
        stream = store.openWatchStream(watch);
        stream.create(WatchSpec.of(singleKeyRange("a"), 2));
        stream.create(WatchSpec.of(singleKeyRange("a"), 300));

        List<String> messages = drainMessages();

        String first = messages.stream()
                .filter(line -> line.startsWith("1:"))
                .findFirst()
                .orElseThrow();
        assertThat(messages.indexOf(first) - messages.indexOf("created 1 at 301"))
                .isLessThan(10);
        assertThat(messages).hasSizeGreaterThan(30);
    }

    @Test
    @Tag("extended")
    void oversized_revision_is_delivered_in_fragments() {
        int megabyte = 1 << 20;
        stream.create(WatchSpec.of(prefixRange("k"), 0));
        stream.create(new WatchSpec(prefixRange("k"), 0, false, true, true, 2 * megabyte + 1000, false));
        workers.runUntilIdle();
        RequestOp[] puts = new RequestOp[18];
        for (int i = 0; i < puts.length; i++) {
            puts[i] = put(putRequest("k" + i, "x".repeat(megabyte)));
        }
        store.applyTxn(puts);
        store.compact(2); // A compaction must not cancel watchers whose listener keeps up.

        List<String> messages =
                drainMessages().stream().map(line -> line.replaceAll("=x+", "")).toList();

        assertThat(messages).hasSize(2 + 2 + 9);
        assertThat(messages)
                .filteredOn(line -> line.startsWith("0:"))
                .satisfiesExactly(
                        part -> assertThat(part).startsWith("0: 2+k0 2+k1 ").endsWith(" ... at 2"),
                        part -> assertThat(part).endsWith(" 2+k17 at 2"));
        assertThat(messages).filteredOn(line -> line.startsWith("1:")).first().isEqualTo("1: 2+k0 2+k1 ... at 2");
        assertThat(messages).filteredOn(line -> line.startsWith("1:")).last().isEqualTo("1: 2+k16 2+k17 at 2");
    }

    @Test
    void closing_a_stream_removes_all_its_watchers() {
        for (int i = 0; i < 2500; i++) {
            stream.create(WatchSpec.of(singleKeyRange("k" + i), i % 2));
        }
        workers.runUntilIdle();
        assertThat(store.watchCounts()).isEqualTo(new WatchCounts(1, 2500, 0, 0));

        stream.close();
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        workers.runUntilIdle();
        watch.setCapacity(0);
        store.put("k1", "1");

        assertThat(workers.runOneTask()).as("the write wakes a worker").isFalse();
        assertThat(store.watchCounts()).isEqualTo(new WatchCounts(0, 0, 0, 0));
    }

    @Test
    void writes_to_unwatched_keys_do_not_wake_a_worker() {
        stream.create(WatchSpec.of(singleKeyRange("b"), 0));
        stream.create(WatchSpec.of(KeyRange.between(new byte[] {'c'}, new byte[] {'d'}), 0));
        workers.runUntilIdle();

        store.put("a", "1");
        store.put("b2", "1");
        store.put("d", "1");

        assertThat(workers.runOneTask()).isFalse();
    }

    @Test
    void listener_failure_closes_only_its_own_stream() {
        RecordingWatchListener other = new RecordingWatchListener();
        store.openWatchStream(other).create(WatchSpec.of(singleKeyRange("a"), 0));
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        workers.runUntilIdle();
        watch.failOnNextMessage();
        store.put("a", "1");

        assertThat(drainMessages()).containsExactly("created 0 at 1", "abandoned");
        assertThat(other.drainMessages()).containsExactly("created 0 at 1", "0: 2+a=1 at 2");
    }

    @Test
    void stream_with_too_many_pending_requests_is_aborted() {
        watch.setCapacity(0);
        for (int i = 0; i < 10_001; i++) {
            stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        }

        assertThat(drainMessages()).containsExactly("abandoned");
        assertThat(store.watchCounts()).isEqualTo(new WatchCounts(0, 0, 0, 0));
    }

    @Test
    void slow_listener_catches_up_from_disk_after_events_are_evicted_from_memory() {
        store.close();
        store = new WatchedStore(directory.resolve("kv"), workers, new WatchLimits(3, 500));
        stream = store.openWatchStream(watch);
        watch.setCapacity(1);
        stream.create(WatchSpec.of(singleKeyRange("a"), 0));
        for (int i = 1; i <= 7; i++) {
            workers.runUntilIdle();
            store.put("a", "" + i);
        }
        workers.runUntilIdle();
        watch.setCapacity(10);
        stream.resume();

        String received = String.join(" ", drainMessages()).replaceAll("( at \\d+)? 0:", "");
        assertThat(received).isEqualTo("created 0 2+a=1 3+a=2 4+a=3 5+a=4 6+a=5 7+a=6 8+a=7 at 8");
    }
}
