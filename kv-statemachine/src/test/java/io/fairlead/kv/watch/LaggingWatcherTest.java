package io.fairlead.kv.watch;

import static io.fairlead.kv.watch.WatchedStore.put;
import static io.fairlead.kv.watch.WatchedStore.putRequest;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.RequestOp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a watcher that catches up from disk receives every event once and in order, or is cancelled as compacted.
 */
class LaggingWatcherTest {
    private static final String DISK = "kv-watch-disk";

    /**
     * Limits so small that no recent events stay in memory, each disk read returns one revision, and three events fill
     * the queue.
     */
    private static final WatchLimits TINY = new WatchLimits(3, 100);

    @TempDir
    Path directory;

    private final SeededWorkers workers = new SeededWorkers(1);
    private final RecordingWatchListener watch = new RecordingWatchListener();
    private WatchedStore store;
    private WatchStream stream;

    /** The expected events for the key "a", as recorded by {@link #putWatchedKey}. */
    private final List<String> written = new ArrayList<>();

    private long revision = 1;

    @BeforeEach
    void open() {
        store = new WatchedStore(directory.resolve("kv"), workers, TINY);
        stream = store.openWatchStream(watch);
    }

    /** Reopening the store detects leaked read views, because they keep the database open and locked. */
    @AfterEach
    void closeAndCheckThatAllViewsWereReleased() {
        store.close();
        new WatchedStore(directory.resolve("kv"), workers, TINY).close();
    }

    private static KeyRange singleKeyRange(String key) {
        return KeyRange.of(key.getBytes(US_ASCII));
    }

    private static WatchSpec specWithPreviousValues(KeyRange range, long from) {
        return new WatchSpec(range, from, true, true, true, 0, false);
    }

    private List<String> drainMessages() {
        workers.runUntilIdle();
        return watch.drainMessages();
    }

    /** Returns the received messages, with each batch of events split into single events. */
    private List<String> drainEvents(RecordingWatchListener listener) {
        workers.runUntilIdle();
        return listener.drainMessages().stream()
                .flatMap(line -> line.matches("\\d+: .*")
                        ? Stream.of(line.split(" ")).filter(word -> word.matches("\\d+[+-].*"))
                        : Stream.of(line))
                .toList();
    }

    private void createWatcher(WatchSpec spec) {
        stream.create(spec);
        assertThat(drainMessages()).singleElement().asString().startsWith("created");
    }

    private void putWatchedKey() {
        store.put("a", "v");
        written.add(++revision + "+a=v");
    }

    private void putUnwatchedKey() {
        store.put("other", "v");
        revision++;
    }

    /** Writes faster than the worker delivers, so that the last {@code count} events must be read from disk. */
    private void overflowEventQueue(int count) {
        for (int i = 0; i < 3 + count; i++) {
            putWatchedKey();
        }
    }

    private void putKeysInOneTxn(String value, String... keys) {
        store.applyTxn(Stream.of(keys).map(key -> put(putRequest(key, value))).toArray(RequestOp[]::new));
        revision++;
    }

    @Test
    void compaction_does_not_cancel_a_watcher_because_the_worker_was_slow() {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));

        overflowEventQueue(30);
        store.compact(revision);

        assertThat(drainEvents(watch)).isEqualTo(written);
    }

    @Test
    void compaction_in_the_same_batch_as_the_events_does_not_cancel_the_watcher() {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        overflowEventQueue(0);

        store.apply(List.of(
                store.nextCommand(KvCommand.Kind.PUT, putRequest("a", "x")),
                store.nextCommand(KvCommand.Kind.PUT, putRequest("a", "y")),
                store.nextCommand(
                        KvCommand.Kind.COMPACTION,
                        CompactionRequest.newBuilder().setRevision(6).build())));

        assertThat(drainEvents(watch)).containsExactly("2+a=v", "3+a=v", "4+a=v", "5+a=x", "6+a=y");
    }

    @ParameterizedTest(name = "{0} writes of other keys in between")
    @ValueSource(ints = {0, 1, 3})
    void watcher_on_a_slow_disk_receives_later_events_despite_compactions(int otherWrites) {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        workers.pause(DISK);
        overflowEventQueue(2);

        for (int round = 0; round < 4; round++) {
            workers.runUntilIdle();
            for (int i = 0; i < otherWrites; i++) {
                putUnwatchedKey();
            }
            store.compact(revision);
            putWatchedKey();
            putWatchedKey();
        }
        store.compact(revision);
        workers.runUntilIdle();
        workers.resume();

        assertThat(drainEvents(watch)).isEqualTo(written);
        putWatchedKey();
        assertThat(drainEvents(watch)).containsExactly(revision + "+a=v");
    }

    /** The member retains only a limited number of pre-compaction read views for lagging watchers. */
    @Test
    void watcher_is_cancelled_without_a_gap_if_the_disk_is_slower_than_many_compactions() {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        workers.pause(DISK);
        overflowEventQueue(1);
        for (int round = 0; round < 20; round++) {
            workers.runUntilIdle();
            putUnwatchedKey();
            store.compact(revision);
            putWatchedKey();
        }
        workers.runUntilIdle();
        workers.resume();
        workers.runOneTask();
        workers.runOneTask(); // The first read view is now released, so a view can be retained for a later event.
        workers.pause(DISK);
        putUnwatchedKey();
        store.compact(revision);
        putWatchedKey();
        workers.runUntilIdle();
        workers.resume();

        List<String> events = drainEvents(watch);

        int count = events.size() - 1;
        assertThat(events.subList(0, count)).hasSizeGreaterThanOrEqualTo(4).isEqualTo(written.subList(0, count));
        assertThat(events.get(count)).isEqualTo("compacted 0 at " + (revision - 1));
    }

    /** The read view that is retained for the first watcher lacks the older events that the second watcher needs. */
    @ParameterizedTest(name = "both watch the same key: {0}")
    @ValueSource(booleans = {false, true})
    void compacted_watcher_is_cancelled_even_if_a_view_is_retained_for_another_watcher(boolean sameKey) {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        putWatchedKey();
        putWatchedKey();
        putWatchedKey();
        store.compact(1);
        workers.runUntilIdle();
        workers.pause(DISK);
        RecordingWatchListener late = new RecordingWatchListener();
        store.openWatchStream(late).create(WatchSpec.of(sameKey ? singleKeyRange("a") : KeyRange.all(), 2));
        workers.runUntilIdle();
        store.compact(4);
        overflowEventQueue(2);
        workers.runUntilIdle();
        workers.resume();

        assertThat(drainEvents(late)).containsExactly("created 0 at 4", "compacted 0 at 4");
        assertThat(drainEvents(watch)).isEqualTo(written);
    }

    @Test
    void watcher_is_cancelled_if_a_snapshot_lacks_its_next_events() throws IOException {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        stream.create(WatchSpec.of(singleKeyRange("a"), 4));
        try (WatchedStore leader = new WatchedStore(directory.resolve("leader"), new SeededWorkers(0), TINY)) {
            IntStream.rangeClosed(2, 5).forEach(i -> leader.put("a", "v"));
            leader.compact(4);
            assertThat(drainMessages()).containsExactly("created 1 at 1");

            store.restore(leader.snapshot(), leader.lastLogIndex());
        }

        assertThat(drainMessages()).containsExactly("compacted 0 at 4", "1: 4+a=v at 4", "1: 5+a=v at 5");
    }

    @Test
    void compaction_is_reported_with_the_newest_compacted_revision_once_the_listener_is_ready() {
        putWatchedKey();
        putWatchedKey();
        putWatchedKey();
        store.compact(3);
        watch.setCapacity(1);
        createWatcher(WatchSpec.of(singleKeyRange("a"), 2));
        store.compact(4);

        watch.setCapacity(10);
        stream.resume();

        assertThat(drainMessages()).containsExactly("compacted 0 at 4");
        assertThat(store.watchCounts().watchers()).isZero();
    }

    @Test
    void watcher_of_skipped_revisions_is_cancelled_although_the_listener_was_not_ready() {
        putWatchedKey();
        long valid = store.skipRevisions();
        watch.setCapacity(1);
        createWatcher(WatchSpec.of(singleKeyRange("a"), 50));

        watch.setCapacity(10);
        stream.resume();

        assertThat(drainMessages()).containsExactly("compacted 0 at " + (valid + 1));
    }

    @Test
    void skipping_revisions_keeps_watchers_that_start_after_them() {
        long valid = 1_800_000_000_000_000L;
        createWatcher(WatchSpec.of(singleKeyRange("a"), valid));
        createWatcher(WatchSpec.of(singleKeyRange("a"), valid + 1));

        assertThat(store.skipRevisions()).isEqualTo(valid);
        assertThat(drainMessages()).containsExactly("compacted 0 at " + (valid + 1));

        store.put("a", "v");
        assertThat(drainEvents(watch)).containsExactly((valid + 1) + "+a=v");
    }

    @Test
    void cancelled_watcher_receives_neither_events_nor_a_compaction_from_a_read_in_progress() {
        overflowEventQueue(0);
        workers.pause(DISK);
        createWatcher(WatchSpec.of(singleKeyRange("a"), 2));
        createWatcher(WatchSpec.of(singleKeyRange("a"), 4));
        store.compact(3);

        stream.cancel(0);
        stream.cancel(1);
        assertThat(drainMessages()).containsExactly("cancelled 0 at 4", "cancelled 1 at 4");
        workers.resume();

        assertThat(drainMessages()).isEmpty();
        assertThat(store.watchCounts()).isEqualTo(new WatchCounts(1, 0, 0, 0));
    }

    /** The read in progress looks only for the keys of the first watcher. */
    @Test
    void watcher_that_is_created_during_a_read_of_other_keys_receives_its_events() {
        putUnwatchedKey();
        putWatchedKey();
        putUnwatchedKey();
        workers.pause(DISK);
        createWatcher(WatchSpec.of(singleKeyRange("unused"), 2));
        createWatcher(WatchSpec.of(singleKeyRange("a"), 2));

        workers.resume();

        assertThat(drainEvents(watch)).isEqualTo(written);
    }

    /**
     * With more than 8 ranges or more than 100 watchers, a disk read matches changes to watchers through the range
     * index.
     */
    @ParameterizedTest(name = "{0} watchers")
    @ValueSource(ints = {3, 110})
    void watchers_that_share_a_read_receive_only_their_own_events(int count) {
        putUnwatchedKey();
        putKeysInOneTxn("v", "k0", "k2");
        workers.pause(DISK);
        for (int i = 0; i < count; i++) {
            createWatcher(WatchSpec.of(singleKeyRange("k" + i), 2));
        }
        createWatcher(new WatchSpec(singleKeyRange("k2"), 2, false, false, true, 0, false));

        workers.resume();

        assertThat(drainMessages()).containsExactlyInAnyOrder("0: 3+k0=v at 3", "2: 3+k2=v at 3");
    }

    @Test
    void watchers_at_different_revisions_each_receive_their_events_once() {
        overflowEventQueue(3);
        workers.pause(DISK);
        List<RecordingWatchListener> listeners = new ArrayList<>();
        for (int from = 2; from <= revision; from++) {
            listeners.add(new RecordingWatchListener());
            store.openWatchStream(listeners.get(from - 2)).create(WatchSpec.of(singleKeyRange("a"), from));
        }
        workers.runUntilIdle();
        listeners.forEach(RecordingWatchListener::drainMessages);

        overflowEventQueue(2);
        workers.runUntilIdle();
        workers.resume();

        for (int i = 0; i < listeners.size(); i++) {
            assertThat(drainEvents(listeners.get(i))).isEqualTo(written.subList(i, written.size()));
        }
    }

    @Test
    void previous_values_arrive_in_order_if_there_are_too_many_to_read_at_once() {
        putKeysInOneTxn("1", "a", "b", "c", "d");
        createWatcher(specWithPreviousValues(KeyRange.all(), 0));

        store.put("a", "2");
        putKeysInOneTxn("3", "a", "b", "c", "d");
        store.compact(4);

        assertThat(drainEvents(watch)).containsExactly("3+a=2(1)", "4+a=3(2)", "4+b=3(1)", "4+c=3(1)", "4+d=3(1)");
    }

    @Test
    void previous_value_is_omitted_only_at_the_compacted_revision() {
        IntStream.rangeClosed(2, 4).forEach(i -> store.put("a", "v" + i));
        store.compact(3);

        stream.create(specWithPreviousValues(singleKeyRange("a"), 3));

        assertThat(drainEvents(watch)).containsExactly("created 0 at 4", "3+a=v3", "4+a=v4(v3)");
    }

    @Test
    void fragments_of_a_revision_are_neither_repeated_nor_lost_if_the_listener_pauses_after_each() {
        createWatcher(new WatchSpec(KeyRange.between(new byte[] {'b'}, null), 0, false, true, true, 1, false));
        watch.setCapacity(1);
        putKeysInOneTxn("v", "a", "b", "c", "d", "e", "f");
        putKeysInOneTxn("v", "b");

        List<String> messages = new ArrayList<>(drainMessages());
        for (int i = 0; i < 6; i++) {
            watch.setCapacity(1);
            stream.resume();
            messages.addAll(drainMessages());
        }

        assertThat(messages)
                .containsExactly(
                        "0: 2+b=v ... at 2",
                        "0: 2+c=v ... at 2",
                        "0: 2+d=v ... at 2",
                        "0: 2+e=v ... at 2",
                        "0: 2+f=v at 2",
                        "0: 3+b=v at 3");
    }

    @Test
    void watcher_that_resumes_within_a_revision_receives_all_of_the_next_one() {
        store.close();
        // One read covers both revisions.
        store = new WatchedStore(directory.resolve("kv"), workers, WatchLimits.DEFAULT);
        stream = store.openWatchStream(watch);
        createWatcher(new WatchSpec(KeyRange.between(new byte[] {'a'}, null), 0, false, true, true, 1, false));
        watch.setCapacity(2);
        putKeysInOneTxn("v", "a", "b", "c");
        assertThat(drainEvents(watch)).containsExactly("2+a=v", "2+b=v");
        putKeysInOneTxn("v", "a", "b", "c");
        workers.runUntilIdle();

        watch.setCapacity(100);
        stream.resume();

        assertThat(drainEvents(watch)).containsExactly("2+c=v", "3+a=v", "3+b=v", "3+c=v");
    }

    @Test
    void progress_is_not_reported_for_a_watcher_that_is_reading_from_disk() {
        overflowEventQueue(0);
        workers.pause(DISK);
        createWatcher(new WatchSpec(singleKeyRange("a"), 2, false, true, true, 0, true));

        stream.requestProgress();
        stream.requestProgress(revision);
        workers.advanceTime(2 * WatchedStore.PROGRESS_INTERVAL.toNanos());
        assertThat(drainMessages()).isEmpty();

        workers.resume();
        assertThat(drainEvents(watch)).containsExactly("2+a=v", "3+a=v", "4+a=v", "progress -1 at 4");
    }

    @Test
    void pending_progress_is_reported_when_the_only_lagging_watcher_is_compacted() {
        overflowEventQueue(0);
        workers.pause(DISK);
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        createWatcher(WatchSpec.of(singleKeyRange("a"), 2));
        stream.requestProgress(revision);
        store.compact(revision);
        assertThat(drainMessages()).isEmpty();

        workers.resume();

        assertThat(drainMessages()).containsExactly("compacted 1 at 4", "progress -1 at 4");
    }

    @Test
    void closing_the_store_releases_the_views_of_undelivered_events() {
        createWatcher(WatchSpec.of(singleKeyRange("a"), 0));
        workers.pause(DISK);
        overflowEventQueue(2);
        assertThat(drainEvents(watch)).isEqualTo(written.subList(0, 3));
        overflowEventQueue(2);

        store.close();

        workers.resume();
        assertThat(drainMessages()).isEmpty();
    }
}
