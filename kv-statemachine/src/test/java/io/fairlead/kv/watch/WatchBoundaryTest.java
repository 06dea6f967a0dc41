package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts watchers at every revision around the ends of the event cache, the history, and a lagging store. */
class WatchBoundaryTest {
    private static final long LATEST = 16;

    /** Limits each message to one revision, and the cache of recent changes to about five. */
    private static final WatchLimits SMALL = new WatchLimits(1, 900);

    private final SeededWorkers workers = new SeededWorkers(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void watcher_receives_each_event_once_from_either_side_of_the_cache_boundary(
            int batchSize, @TempDir Path directory) {
        try (WatchedStore store = new WatchedStore(directory, workers, SMALL)) {
            // Changes are cached only while their range is watched.
            watchFrom(store, 0);
            for (long latest = 1L + batchSize; latest <= LATEST; latest += batchSize) {
                writeUpToRevision(store, latest);
                for (long from = 2; from <= latest + 1; from++) {
                    assertThat(takeMessages(watchFrom(store, from))).isEqualTo(expectedEvents(from, latest));
                }
            }
        }
    }

    @Test
    void watcher_can_start_at_the_compacted_revision_but_not_before_it(@TempDir Path directory) {
        try (WatchedStore store = new WatchedStore(directory, workers, SMALL)) {
            writeUpToRevision(store, LATEST);
            for (long compacted = 2; compacted <= LATEST; compacted++) {
                store.compact(compacted);
                assertThat(takeMessages(watchFrom(store, compacted))).isEqualTo(expectedEvents(compacted, LATEST));
                assertThat(takeMessages(watchFrom(store, compacted - 1))).containsExactly("compacted 0");
            }
        }
    }

    @Test
    void watcher_ahead_of_a_lagging_store_receives_no_event_before_its_start_revision(@TempDir Path directory) {
        try (WatchedStore store = new WatchedStore(directory, workers, SMALL)) {
            Map<Long, RecordingWatchListener> watchers = watchFromEveryRevision(store);
            writeUpToRevision(store, 5);
            writeUpToRevision(store, LATEST);
            watchers.forEach(
                    (from, watcher) -> assertThat(takeMessages(watcher)).isEqualTo(expectedEvents(from, LATEST)));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 9, LATEST})
    void snapshot_cancels_exactly_the_watchers_that_need_compacted_events(long compacted, @TempDir Path directory)
            throws IOException {
        try (WatchedStore leader = new WatchedStore(directory.resolve("leader"), workers, SMALL);
                WatchedStore follower = new WatchedStore(directory.resolve("follower"), workers, SMALL)) {
            Map<Long, RecordingWatchListener> watchers = watchFromEveryRevision(follower);
            writeUpToRevision(leader, LATEST);
            leader.compact(compacted);

            follower.restore(leader.snapshot(), leader.lastLogIndex());
            workers.runUntilIdle();

            watchers.forEach((from, watcher) -> assertThat(takeMessages(watcher))
                    .as("watcher from revision %d", from)
                    .isEqualTo(from < compacted ? List.of("compacted 0") : expectedEvents(from, LATEST)));
        }
    }

    private void writeUpToRevision(WatchedStore store, long revision) {
        List<Command> batch = new ArrayList<>();
        while (store.lastLogIndex() + 1 < revision) {
            batch.add(store.nextCommand(Kind.PUT, WatchedStore.putRequest("k", "v")));
        }
        store.apply(batch);
        workers.runUntilIdle();
    }

    private RecordingWatchListener watchFrom(WatchedStore store, long revision) {
        RecordingWatchListener watcher = new RecordingWatchListener();
        store.openWatchStream(watcher).create(WatchSpec.of(KeyRange.all(), revision));
        workers.runUntilIdle();
        return watcher;
    }

    private Map<Long, RecordingWatchListener> watchFromEveryRevision(WatchedStore store) {
        Map<Long, RecordingWatchListener> watchers = new LinkedHashMap<>();
        for (long from = 2; from <= LATEST + 1; from++) {
            watchers.put(from, watchFrom(store, from));
        }
        return watchers;
    }

    /** Returns the messages after the watcher's creation, without their header revisions. */
    private List<String> takeMessages(RecordingWatchListener watcher) {
        workers.advanceTime(WatchLoop.BATCHING_INTERVAL_NANOS);
        return watcher.drainMessages().stream()
                .skip(1)
                .map(message -> message.replaceFirst(" at \\d+$", ""))
                .toList();
    }

    private static List<String> expectedEvents(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(revision -> "0: " + revision + "+k=v")
                .toList();
    }
}
