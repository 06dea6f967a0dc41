package io.fairlead.kv.watch;

import static io.fairlead.kv.watch.WatchedStore.deleteRequest;
import static io.fairlead.kv.watch.WatchedStore.put;
import static io.fairlead.kv.watch.WatchedStore.putRequest;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Tests that each watcher receives its events exactly once and in order, under random operations on the store and the
 * watchers.
 */
class WatchPropertyTest {
    private static final int STREAMS = 3;
    private static final int STEPS = 600;
    private static final String KEYS = "abcdef";

    /** The kinds of random operation. */
    enum Kind {
        PUT,
        DELETE,
        TXN,
        COMPACT,
        COMMIT,
        CREATE,
        CANCEL,
        SLOW,
        RESUME,
        PROGRESS,
        RUN,
        TIME,
        CLOSE,
        SNAPSHOT,
        RESTART
    }

    /** A random operation, with two random numbers from which its arguments are derived. */
    record Step(Kind kind, int a, int b) {}

    private static List<Kind> weightedStepKinds() {
        Map<Kind, Integer> weights = new EnumMap<>(Kind.class);
        weights.putAll(Map.of(Kind.PUT, 100, Kind.DELETE, 20, Kind.TXN, 20, Kind.COMPACT, 8, Kind.COMMIT, 60));
        weights.putAll(Map.of(Kind.CREATE, 40, Kind.CANCEL, 10, Kind.SLOW, 20, Kind.RESUME, 20, Kind.PROGRESS, 15));
        weights.putAll(Map.of(Kind.RUN, 80, Kind.TIME, 3, Kind.CLOSE, 3, Kind.SNAPSHOT, 1, Kind.RESTART, 1));
        List<Kind> kinds = new ArrayList<>();
        weights.forEach((kind, weight) -> kinds.addAll(Collections.nCopies(weight, kind)));
        return kinds;
    }

    @Property(seed = "1", tries = 20, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void every_watcher_receives_its_events_once_and_in_order(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        WatchLimits small = new WatchLimits(1 + random.nextInt(4), 100 + random.nextInt(900));
        Path directory = Files.createTempDirectory("watches");
        try (Simulation simulation =
                new Simulation(directory, seed, random.nextInt(4) == 0 ? WatchLimits.DEFAULT : small)) {
            List<Kind> kinds = weightedStepKinds();
            for (int i = 0; i < STEPS; i++) {
                simulation.executeStep(
                        new Step(kinds.get(random.nextInt(kinds.size())), random.nextInt(1000), random.nextInt(1000)));
            }
            simulation.drainAndAssertAllEventsReceived();
        } finally {
            Directories.delete(directory);
        }
    }

    /** With this seed, a compaction runs while watchers that were never slow are reading from disk. */
    @Example
    void compaction_during_a_disk_read_does_not_cancel_fast_watchers() throws IOException {
        every_watcher_receives_its_events_once_and_in_order(1687);
    }

    private static final class Simulation implements AutoCloseable {
        private final Path directory;
        private final SeededWorkers workers;
        private final WatchLimits limits;
        private final History history = new History();
        private final List<Command> log = new ArrayList<>();
        private final List<CheckingWatchListener> watches = new ArrayList<>();
        private final List<WatchStream> streams = new ArrayList<>();
        private WatchedStore store;
        private int appliedEntries;
        private int stores;

        Simulation(Path directory, long seed, WatchLimits limits) {
            this.directory = directory;
            this.limits = limits;
            workers = new SeededWorkers(seed);
            store = new WatchedStore(directory.resolve("kv"), workers, limits);
            openStreams();
        }

        private void openStreams() {
            watches.clear();
            streams.clear();
            for (int i = 0; i < STREAMS; i++) {
                watches.add(new CheckingWatchListener(history));
                streams.add(store.openWatchStream(watches.get(i)));
            }
        }

        void executeStep(Step step) throws IOException {
            int number = step.a % STREAMS;
            WatchStream stream = streams.get(number);
            CheckingWatchListener watch = watches.get(number);
            switch (step.kind) {
                case PUT -> appendPut(key(step.a), "v" + step.b);
                case DELETE ->
                    appendDelete(key(step.a), key(Math.max(step.a % KEYS.length(), step.b % KEYS.length())) + "\0");
                case TXN -> appendRandomTxn(step);
                case COMPACT -> appendCompaction(Math.max(1, history.revision() - step.a % 10));
                case COMMIT -> applyPendingEntries();
                case CREATE -> createRandomWatcher(stream, watch, step);
                case CANCEL -> stream.cancel(step.b % 8);
                case SLOW -> watch.setCapacity(step.b % 4);
                case RESUME -> resumeStream(number);
                case PROGRESS -> stream.requestProgress();
                case RUN -> runWorkerTasks(step.a % 10);
                case TIME -> workers.advanceTime(WatchedStore.PROGRESS_INTERVAL.toNanos());
                case CLOSE -> replaceStream(number);
                case SNAPSHOT -> installSnapshot();
                case RESTART -> crashAndRestartStore();
            }
        }

        private static String key(int number) {
            return KEYS.substring(number % KEYS.length(), number % KEYS.length() + 1);
        }

        private void appendToLog(KvCommand.Kind kind, MessageLite request) {
            log.add(store.nextCommand(kind, request));
        }

        private void appendPut(String key, String value) {
            history.recordRevision(() -> history.put(key, value));
            appendToLog(KvCommand.Kind.PUT, putRequest(key, value));
        }

        private void appendDelete(String from, String to) {
            history.recordRevision(() -> history.delete(from, to));
            appendToLog(KvCommand.Kind.DELETE_RANGE, deleteRequest(from, to));
        }

        /** Appends a transaction that deletes up to two of the lowest keys and puts some of the remaining keys. */
        private void appendRandomTxn(Step step) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            history.recordRevision(() -> {
                int deleted = step.a % 3;
                if (deleted > 0) {
                    history.delete("a", key(deleted));
                    txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deleteRequest("a", key(deleted))));
                }
                for (int i = KEYS.length() - 1; i >= deleted; i -= 1 + step.b % 3) {
                    history.put(key(i), "t" + step.b);
                    txn.addSuccess(put(putRequest(key(i), "t" + step.b)));
                }
            });
            appendToLog(KvCommand.Kind.TXN, txn.build());
        }

        private void appendCompaction(long revision) {
            history.compact(revision);
            appendToLog(
                    KvCommand.Kind.COMPACTION,
                    CompactionRequest.newBuilder().setRevision(revision).build());
        }

        private void applyPendingEntries() {
            if (appliedEntries < log.size()) {
                store.apply(List.copyOf(log.subList(appliedEntries, log.size())));
                appliedEntries = log.size();
            }
        }

        private void createRandomWatcher(WatchStream stream, CheckingWatchListener watch, Step step) {
            byte[] from = key(step.a / 3).getBytes(StandardCharsets.US_ASCII);
            KeyRange range = step.b % 2 == 0 ? KeyRange.of(from) : KeyRange.between(from, null);
            long begin = step.b % 3 == 0 ? 0 : Math.max(1, history.revision() + 3 - step.a % 20);
            WatchSpec spec = new WatchSpec(
                    range,
                    begin,
                    step.a % 4 == 0,
                    step.a % 7 != 0,
                    step.a % 11 != 0,
                    step.b % 5 == 0 ? 200 : 0,
                    step.b % 7 == 0);
            watch.expectCreation(spec);
            stream.create(spec);
        }

        private void resumeStream(int number) {
            watches.get(number).setCapacity(Integer.MAX_VALUE);
            streams.get(number).resume();
        }

        private void runWorkerTasks(int steps) {
            for (int i = 0; i < steps; i++) {
                workers.runOneTask();
            }
        }

        private void replaceStream(int number) {
            streams.get(number).close();
            watches.get(number).close();
            watches.set(number, new CheckingWatchListener(history));
            streams.set(number, store.openWatchStream(watches.get(number)));
        }

        /** Installs a snapshot from another store that has applied the whole log. */
        private void installSnapshot() throws IOException {
            try (WatchedStore other =
                    new WatchedStore(directory.resolve("other" + stores++), new SeededWorkers(0), limits)) {
                other.apply(log);
                store.restore(other.snapshot(), log.size());
            }
            appliedEntries = log.size();
            watches.forEach(CheckingWatchListener::allowCancellationByCompaction);
        }

        private void crashAndRestartStore() {
            watches.forEach(CheckingWatchListener::close);
            store.close();
            store = new WatchedStore(directory.resolve("kv"), workers, limits);
            appliedEntries = (int) store.lastLogIndex();
            store.setLastLogIndex(log.size());
            openStreams();
        }

        void drainAndAssertAllEventsReceived() {
            applyPendingEntries();
            for (int i = 0; i < STREAMS; i++) {
                resumeStream(i);
            }
            workers.advanceTime(WatchLoop.BATCHING_INTERVAL_NANOS);
            watches.forEach(watch -> watch.assertAllEventsReceived(history.revision()));
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
