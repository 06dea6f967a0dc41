package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.StoreHashRequest;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Members that apply the same log must agree, regardless of their batch boundaries, buffers, crashes and lag. The tests
 * replay a random log, and compare the outcome with a reference member that applied each command in its own batch.
 */
class ApplyDeterminismTest {
    private static final int SEGMENTS = 120;
    private static final int COMMANDS_PER_SEGMENT = 50;
    private static final List<Segment> LOG = new ArrayList<>();

    private final Random random = new Random(1);

    /** A part of the log, with the reference member's output for it and its state afterwards. */
    private record Segment(List<Command> commands, Output output, Map<String, Object> state) {}

    /** Everything that a member reports to callers, watchers and other listeners while it applies commands. */
    private record Output(List<String> results, List<Event> events, List<LeaseChange> leases, List<Object> hashes) {
        Output() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    @BeforeAll
    static void recordReferenceRun(@TempDir Path directory) {
        LOG.clear();
        Set<Kind> succeeded = EnumSet.noneOf(Kind.class);
        try (ObservedStore reference = new ObservedStore(directory)) {
            RandomCommands generator = new RandomCommands(Long.getLong("store.seed", 1), reference.store);
            for (int i = 0; i < SEGMENTS; i++) {
                generator.chooseNewCommandMix();
                List<Command> commands = new ArrayList<>();
                Output output = reference.recordOutputOf(() -> {
                    while (commands.size() < COMMANDS_PER_SEGMENT) {
                        Command command = generator.next();
                        commands.add(command);
                        if (!reference.applyBatch(List.of(command)).get(0).isError()) {
                            succeeded.add(KvCommand.decode(command.payload()).kind());
                        }
                    }
                });
                LOG.add(new Segment(commands, output, readCheckedState(reference.store)));
            }
        }
        assertThat(succeeded).as("command kinds that succeeded at least once").contains(Kind.values());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 15, 1_000})
    @Tag("extended")
    void batch_boundaries_do_not_affect_results_events_or_state(int maxBatchSize, @TempDir Path directory) {
        assertReplayMatchesReference(directory, maxBatchSize, command -> command);
    }

    @Test
    @Tag("extended")
    void entries_at_an_offset_in_a_larger_array_have_the_same_effect(@TempDir Path directory) {
        assertReplayMatchesReference(directory, 8, command -> {
            int offset = 1 + random.nextInt(40);
            byte[] array = new byte[offset + command.entry().encodedLength() + 9];
            random.nextBytes(array);
            command.entry().copyTo(ByteBuffer.wrap(array).position(offset));
            return new Command(Entry.decode(array, offset, array.length - offset), true);
        });
    }

    @Test
    void follower_that_builds_no_responses_reaches_the_same_state(@TempDir Path directory) {
        try (TestStore follower = new TestStore(directory)) {
            for (Segment segment : LOG) {
                follower.applyAll(segment.commands.stream()
                        .map(command -> new Command(command.entry(), false))
                        .toList());
                assertThat(readCheckedState(follower.store())).isEqualTo(segment.state);
            }
        }
    }

    @Test
    void already_applied_commands_at_the_start_of_a_batch_are_skipped(@TempDir Path directory) {
        try (TestStore member = new TestStore(directory)) {
            for (Segment segment : LOG) {
                member.applyAll(segment.commands.subList(0, 1 + random.nextInt(COMMANDS_PER_SEGMENT)));
                member.applyAll(segment.commands);
                assertThat(readCheckedState(member.store())).isEqualTo(segment.state);
            }
        }
    }

    @Test
    @Tag("extended")
    void replay_after_a_crash_reaches_the_same_state(@TempDir Path directory) {
        try (TestStore member = new TestStore(directory)) {
            for (int i = 0; i < SEGMENTS; i++) {
                Segment segment = LOG.get(i);
                if (i % 15 == 0) {
                    member.applyAll(segment.commands.subList(0, 1 + random.nextInt(COMMANDS_PER_SEGMENT)));
                    member.reopen();
                    member.applyAll(segment.commands);
                    member.crash();
                }
                member.applyAll(segment.commands);
                assertThat(readCheckedState(member.store())).isEqualTo(segment.state);
            }
        }
    }

    @Test
    @Tag("extended")
    void lagging_member_keeps_no_stale_state_after_installing_a_snapshot(@TempDir Path directory) throws IOException {
        try (TestStore leader = new TestStore(directory.resolve("leader"));
                TestStore follower = new TestStore(directory.resolve("follower"))) {
            for (int i = 0; i < SEGMENTS; i++) {
                Segment segment = LOG.get(i);
                leader.applyAll(segment.commands);
                // In each cycle the follower misses five segments, installs a snapshot, and then follows the log.
                int phase = i % 20;
                if (phase < 4) {
                    continue;
                }
                if (phase == 4) {
                    follower.restore(leader.snapshot(), leader.store().appliedIndex());
                } else {
                    follower.applyAll(segment.commands);
                }
                assertThat(readCheckedState(follower.store())).isEqualTo(segment.state);
            }
        }
    }

    @Test
    void oversized_batch_delivers_each_result_and_event_once(@TempDir Path directory) {
        List<Command> commands = new ArrayList<>();
        for (int index = 1; index <= 20; index++) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(bytes("key" + index))
                    .setValue(bytes("v".repeat(1 << 20)))
                    .build();
            commands.add(new Command(index, 1, KvCommand.encode(Kind.PUT, Origin.NONE, put), true));
        }
        List<Long> revisions = LongStream.rangeClosed(2, 21).boxed().toList();
        try (ObservedStore member = new ObservedStore(directory)) {
            Output output = member.recordOutputOf(() -> assertThat(member.applyBatch(commands))
                    .extracting(KvResult::revision)
                    .isEqualTo(revisions));
            assertThat(output.events)
                    .extracting(event -> event.getKv().getModRevision())
                    .isEqualTo(revisions);
        }
    }

    private void assertReplayMatchesReference(Path directory, int maxBatchSize, UnaryOperator<Command> transform) {
        try (ObservedStore member = new ObservedStore(directory)) {
            for (Segment segment : LOG) {
                List<Command> commands =
                        segment.commands.stream().map(transform).toList();
                Output output = member.recordOutputOf(() -> {
                    int from = 0;
                    while (from < commands.size()) {
                        int to = Math.min(commands.size(), from + 1 + random.nextInt(maxBatchSize));
                        member.applyBatch(commands.subList(from, to));
                        from = to;
                    }
                });
                assertThat(output.results).containsExactlyElementsOf(segment.output.results);
                assertThat(output.events).containsExactlyElementsOf(segment.output.events);
                assertThat(output.leases).containsExactlyElementsOf(segment.output.leases);
                assertThat(output.hashes).containsExactlyElementsOf(segment.output.hashes);
                assertThat(readCheckedState(member.store)).isEqualTo(segment.state);
            }
        }
    }

    /** Returns the state that clients can observe, after checking that indexes and counts agree with the keys. */
    private static Map<String, Object> readCheckedState(KvStore store) {
        List<KeyValue> keys = new ArrayList<>();
        store.scan(KeyRange.all(), 0, keys::add);
        List<Lease> leases = new ArrayList<>();
        store.leases(Long.MIN_VALUE, leases::add);
        assertThat(store.keyCount()).isEqualTo(keys.size());
        assertThat(store.limits().usage(DefaultLimit.CLUSTER).keys()).isEqualTo(leases.size());
        for (long id : RandomCommands.LEASES) {
            List<ByteString> attached = new ArrayList<>();
            store.leaseKeys(id, key -> attached.add(ByteString.copyFrom(key)));
            assertThat(attached)
                    .isEqualTo(keys.stream()
                            .filter(key -> key.getLease() == id)
                            .map(KeyValue::getKey)
                            .toList());
            if (store.lease(id).isEmpty()) {
                assertThat(attached).as("keys of the ended lease %d", id).isEmpty();
            }
        }
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("applied index", store.appliedIndex());
        state.put("revision", store.currentRevision());
        state.put("revision time", store.timeOf(store.currentRevision()));
        state.put("hash", store.hash());
        state.put("feature level", store.featureLevel());
        state.put("differing members", store.differingMembers());
        state.put("auth", List.of(store.accounts().state(), store.accounts().totals()));
        state.put(
                "usage",
                Arrays.stream(DefaultLimit.values()).map(store.limits()::usage).toList());
        state.put("leases", leases);
        state.put("keys", keys);
        return state;
    }

    /** A state machine whose results and notifications are recorded. Its watchers run in virtual time. */
    private static final class ObservedStore implements WatchListener, ComparisonListener, AutoCloseable {
        private final VirtualTime time = new VirtualTime();
        private final KvStateMachine machine;
        private final KvStore store;
        private Output output = new Output();

        ObservedStore(Path directory) {
            machine = KvStateMachine.open(directory, KvOptions.defaults());
            store = machine.store();
            machine.watches().start(time.new Machine());
            store.onLeaseChanges(changes -> output.leases.addAll(changes));
            store.onComparison(this);
        }

        Output recordOutputOf(Runnable action) {
            output = new Output();
            long restoredRevision = store.restoredRevision();
            try (WatchStream stream = machine.watches().open(this)) {
                stream.create(new WatchSpec(KeyRange.all(), 0, true, true, true, 0, false));
                time.advance(Duration.ZERO);
                action.run();
            }
            if (store.restoredRevision() != restoredRevision) {
                // A revision skip cancels the watcher, at a point that depends on the batch boundaries.
                output.events.clear();
            }
            return output;
        }

        List<KvResult> applyBatch(List<Command> batch) {
            List<KvResult> results = new ArrayList<>();
            machine.applyAll(batch, (position, result) -> {
                long index = batch.get(position).index();
                assertThat(position).isEqualTo(results.size());
                assertThat(store.appliedIndex())
                        .as("index visible to reads when a command completes")
                        .isGreaterThanOrEqualTo(index);
                results.add(result);
                output.results.add("index " + index + ": " + result + ", body hash " + Arrays.hashCode(result.body()));
            });
            time.advance(Duration.ZERO);
            return results;
        }

        @Override
        public void onHashRequested(FrozenStore frozen) {
            try (frozen) {
                output.hashes.add(frozen.hash(() -> false));
            }
        }

        @Override
        public void onMismatch(StoreHashRequest mismatch) {
            output.hashes.add(mismatch);
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            output.events.addAll(events.events());
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void created(long watchId, long revision) {}

        @Override
        public void refused(Refusal refusal, long revision) {}

        @Override
        public void compacted(long watchId, long compactedRevision) {}

        @Override
        public void cancelled(long watchId, long revision) {}

        @Override
        public void progress(long watchId, long revision) {}

        @Override
        public void close() {
            machine.closeWithoutFlush();
        }
    }
}
