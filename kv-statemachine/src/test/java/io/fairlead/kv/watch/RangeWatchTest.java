package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.local.Backend;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.local.RangeWatch;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an application's watch neither misses nor repeats a change, with seeded scheduling. */
class RangeWatchTest {
    private static final KeyRange RANGE = KeyRange.ofPrefix(new byte[] {'k'});
    private static final String CALLBACKS = "callbacks";

    /** Splits a revision with a few changes into several messages. */
    private static final WatchLimits TINY = new WatchLimits(4, 256);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag("extended")
    void every_change_arrives_once_across_repairs_compactions_and_installs(long seed) throws IOException {
        Random random = new Random(seed);
        try (Member member = new Member(seed)) {
            Recorder recorder = member.watchAfter(1);
            List<Change> history = new ArrayList<>();
            Map<String, Long> model = new TreeMap<>();
            for (int step = 0; step < 150; step++) {
                String key = "k" + random.nextInt(8);
                long next = member.revision() + 1;
                int choice = random.nextInt(30);
                if (choice == 0) {
                    member.repair(random.nextBoolean());
                } else if (choice < 4) {
                    member.compact();
                } else if (choice < 10) {
                    member.put("other", "");
                } else if (choice < 18) {
                    member.apply(KvCommand.Kind.DELETE_RANGE, WatchedStore.deleteRequest(key, ""));
                    if (model.remove(key) != null) {
                        history.add(new Change(key, next));
                    }
                } else {
                    int count = 1 + random.nextInt(8);
                    member.putMany(count);
                    for (int i = 0; i < count; i++) {
                        model.put("k" + i, next);
                        history.add(new Change("k" + i, next));
                    }
                }
                for (int tasks = random.nextInt(6); tasks > 0; tasks--) {
                    member.workers.runOneTask();
                }
            }
            member.workers.runUntilIdle();

            for (Change received : recorder.received) {
                if (received.isSnapshot()) {
                    assertThat(history.removeIf(change -> change.revision() <= received.revision()))
                            .as("the snapshot was needed")
                            .isTrue();
                } else {
                    assertThat(received).isEqualTo(history.remove(0));
                }
            }
            assertThat(history).isEmpty();
            assertThat(recorder.copy).isEqualTo(model);
        }
    }

    @Test
    void repair_in_the_middle_of_a_revision_repeats_nothing() throws IOException {
        try (Member member = new Member(1)) {
            member.putMany(200);
            Recorder recorder = member.watchAfter(1);
            while (recorder.received.isEmpty()) {
                assertThat(member.workers.runOneTask()).isTrue();
            }
            assertThat(member.store.watchCounts().events()).isLessThan(200);

            member.repair(false);
            member.workers.runUntilIdle();

            assertThat(recorder.received)
                    .isEqualTo(IntStream.range(0, 200)
                            .mapToObj(i -> new Change("k" + i, 2))
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag("extended")
    void snapshot_in_pages_is_complete_despite_writes_repairs_and_compactions(long seed) throws IOException {
        Random random = new Random(seed);
        try (Member member = new Member(seed)) {
            member.listingLimit = 300;
            Recorder recorder = member.watchAfter(1);
            Map<String, Long> model = new TreeMap<>();
            for (int step = 0; step < 60; step++) {
                int count = 1 + random.nextInt(12);
                member.putMany(count);
                IntStream.range(0, count).forEach(i -> model.put("k" + i, member.revision()));
                if (random.nextInt(30) == 0) {
                    member.repair(false);
                } else if (random.nextBoolean()) {
                    member.compact();
                }
                for (int tasks = random.nextInt(4); tasks > 0; tasks--) {
                    member.workers.runOneTask();
                }
            }
            member.workers.runUntilIdle();

            assertThat(recorder.received).anyMatch(Change::isSnapshot);
            assertThat(recorder.copy).isEqualTo(model);
        }
    }

    @Test
    void compacted_history_without_a_watched_change_is_skipped() {
        try (Member member = new Member(1)) {
            member.put("k", "");
            member.put("other", "");
            member.put("other", "");
            member.compact();
            Recorder recorder = member.watchAfter(2);
            member.put("k", "");
            member.workers.runUntilIdle();

            assertThat(recorder.received).containsExactly(new Change("k", 5));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void compacted_removal_leads_to_a_snapshot(int laterWrites) {
        try (Member member = new Member(1)) {
            member.put("k", "");
            member.put("other", "");
            member.apply(KvCommand.Kind.DELETE_RANGE, WatchedStore.deleteRequest("k", ""));
            IntStream.range(0, laterWrites).forEach(i -> member.put("other", ""));
            member.compact();
            member.store.store().compacted(member.revision()).join();
            Recorder recorder = member.watchAfter(2);
            member.workers.runUntilIdle();

            assertThat(recorder.received).containsExactly(new Change("", member.revision()));
        }
    }

    @Test
    void slow_listener_queues_a_bounded_amount_and_catches_up() {
        try (Member member = new Member(1)) {
            Recorder recorder = member.watchAfter(1);
            member.workers.runUntilIdle();
            member.workers.pause(CALLBACKS);
            for (int i = 0; i < 50; i++) {
                member.put("k", "v".repeat(128 << 10));
                member.workers.runUntilIdle();
            }
            assertThat(member.store.watchCounts().events()).isEqualTo(8);

            member.workers.resume();
            member.workers.runUntilIdle();
            assertThat(recorder.received).hasSize(50).doesNotHaveDuplicates();
        }
    }

    @Test
    void watch_that_was_ahead_on_a_diverged_store_starts_over() throws IOException {
        try (Member member = new Member(1)) {
            member.put("k1", "");
            Recorder recorder = member.watchAfter(10);

            member.listeners.forEach(Backend.Listener::onRestartedAfterDivergence);
            member.workers.runUntilIdle();
            member.put("k2", "");
            member.workers.runUntilIdle();

            assertThat(recorder.received).containsExactly(new Change("", 2), new Change("k2", 3));
        }
    }

    private record Change(String key, long revision) {
        boolean isSnapshot() {
            return key.isEmpty();
        }
    }

    private static final class Recorder implements RangeWatch.SnapshotReceiver {
        final List<Change> received = new ArrayList<>();
        final Map<String, Long> copy = new TreeMap<>();

        @Override
        public void onSnapshot(KeyMap.Scan snapshot) {
            received.add(new Change("", snapshot.revision()));
            copy.clear();
            onSnapshotPage(snapshot);
        }

        @Override
        public void onSnapshotPage(KeyMap.Scan snapshot) {
            snapshot.entries().forEach(entry -> copy.put(entry.getKey().toStringUtf8(), entry.getModRevision()));
        }

        @Override
        public void onEvent(Event event) {
            Change change = new Change(
                    event.getKv().getKey().toStringUtf8(), event.getKv().getModRevision());
            received.add(change);
            if (event.getType() == Event.EventType.PUT) {
                copy.put(change.key(), change.revision());
            } else {
                copy.remove(change.key());
            }
        }

        @Override
        public void onEnd(Throwable cause) {
            received.add(new Change(cause.toString(), 0));
        }
    }

    /** A member without Raft, whose tasks the test runs. */
    private final class Member implements LocalMember, AutoCloseable {
        final SeededWorkers workers;
        private final Worker worker;
        private final Worker callbacks;
        private final List<Listener> listeners = new ArrayList<>();
        private final List<Consumer<WatchedStore>> log = new ArrayList<>();
        WatchedStore store;
        private int repairs;
        long listingLimit = Long.MAX_VALUE;

        Member(long seed) {
            workers = new SeededWorkers(seed);
            worker = workers.start("member");
            callbacks = workers.start(CALLBACKS);
            store = new WatchedStore(directory.resolve("first"), workers, TINY);
        }

        Recorder watchAfter(long revision) {
            Recorder recorder = new Recorder();
            var unused = RangeWatch.after(this, RANGE, revision, recorder);
            return recorder;
        }

        void apply(KvCommand.Kind kind, MessageLite request) {
            Consumer<WatchedStore> entry = target -> target.apply(List.of(target.nextCommand(kind, request)));
            log.add(entry);
            entry.accept(store);
        }

        void put(String key, String value) {
            apply(KvCommand.Kind.PUT, WatchedStore.putRequest(key, value));
        }

        void putMany(int count) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < count; i++) {
                txn.addSuccess(WatchedStore.put(WatchedStore.putRequest("k" + i, "v".repeat(300))));
            }
            apply(KvCommand.Kind.TXN, txn.build());
        }

        void compact() {
            apply(
                    KvCommand.Kind.COMPACTION,
                    CompactionRequest.newBuilder().setRevision(revision()).build());
        }

        /** Restarts with an empty store, which then catches up from a snapshot or from the log. */
        void repair(boolean installsSnapshot) throws IOException {
            byte[] snapshot = store.snapshot();
            store.close();
            store = new WatchedStore(directory.resolve("repair" + repairs++), workers, TINY);
            listeners.forEach(Listener::onRestarted);
            workers.runUntilIdle();
            if (installsSnapshot) {
                store.restore(snapshot, log.size());
            } else {
                log.forEach(entry -> entry.accept(store));
            }
        }

        @Override
        public <T> CompletionStage<T> read(boolean linearizable, boolean scans, Function<KvStore, T> reader) {
            return CompletableFuture.supplyAsync(() -> reader.apply(store.store()), worker::execute);
        }

        @Override
        public long revision() {
            return store.store().currentRevision();
        }

        @Override
        public WatchStream watch(WatchListener listener) {
            return store.openWatchStream(listener);
        }

        @Override
        public RuntimeException unavailable(String message) {
            return new IllegalStateException(message);
        }

        @Override
        public RuntimeException toException(KvResult error) {
            return new IllegalStateException(error.errorMessage());
        }

        @Override
        public Worker worker() {
            return worker;
        }

        @Override
        public Executor callbacks() {
            return callbacks::execute;
        }

        @Override
        public void addListener(Listener listener) {
            listeners.add(listener);
        }

        @Override
        public void removeListener(Listener listener) {
            listeners.remove(listener);
        }

        @Override
        public CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request) {
            throw new AssertionError("a watch does not write");
        }

        @Override
        public CompletionStage<Long> renew(long lease) {
            throw new AssertionError("a watch has no lease");
        }

        @Override
        public Executor urgentCallbacks() {
            throw new AssertionError("a watch has no deadline");
        }

        @Override
        public long maxListingBytes() {
            return listingLimit;
        }

        @Override
        public Clock clock() {
            throw new AssertionError("a watch does not read the time");
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
