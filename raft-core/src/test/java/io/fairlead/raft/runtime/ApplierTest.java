package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks that reach the applier together take effect in their order, and each entry takes effect once. */
class ApplierTest {
    private static final Configuration SINGLE_VOTER = Configuration.ofVoters(List.of(Member.of(1, "one")));

    private final MemoryStores stores = new MemoryStores();
    private final LogStore log = stores.openLog(new MemoryDisk(), "log", new Stores.LogSettings(0, 0, 0, 0, 0, 0));
    private final SnapshotStore snapshots = stores.openSnapshots(new MemoryDisk(), "snapshot");
    private final VirtualWorker worker = new VirtualWorker();
    private final List<String> reports = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private ValueList machine = new ValueList(ValueList.SavedState.NOTHING);
    private Applier<Long> applier = newApplier();

    /** Creates an applier that replays the log from its start, even if the state machine has applied some entries. */
    private Applier<Long> newApplier() {
        long applied = machine.durableIndex();
        return new Applier<>(
                1,
                1,
                machine,
                log,
                new StateSnapshots(machine, snapshots, new MemoryDisk(), "raft"),
                new PendingProposals<>(16, 1 << 20),
                new PublishedState(SINGLE_VOTER, applied, RepairState.INTACT, new CallbackFailures(1)),
                new EntryId(0, applied),
                EntryId.ZERO,
                new ConfigurationAt(EntryId.ZERO, SINGLE_VOTER),
                worker,
                new Recorder(),
                (description, cause) -> failures.add(cause),
                worker,
                event -> {});
    }

    private void givenStateMachineAppliedUpTo(long index) {
        machine = new ValueList(new ValueList.SavedState(index, ValueList.rangeClosed(1, index)));
        applier = newApplier();
    }

    /** Returns command entries whose values equal their indexes. */
    private static List<Entry> commandEntries(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> Entry.proposal(EntryKind.COMMAND, 0, 0, TestCluster.incrementCommand(index))
                        .stamp(1, index))
                .toList();
    }

    private static ApplierTask newApplyTask(long from, long to) {
        return new ApplierTask.Apply(from, to, commandEntries(from, to), 0);
    }

    private static ApplierTask newApplyFromLogTask(long from, long to) {
        return new ApplierTask.Apply(from, to, List.of(), 0);
    }

    private ApplierTask newRestoreTask(long index) throws IOException {
        try (SnapshotStore.Draft draft =
                snapshots.create(new SnapshotMeta(index, new EntryId(1, index), SINGLE_VOTER, 0, 0, 0))) {
            new ValueList(new ValueList.SavedState(index, ValueList.rangeClosed(1, index)))
                    .snapshot()
                    .writeTo(draft.stream());
            return new ApplierTask.Restore(draft.publish());
        }
    }

    private void runApplierTasks(ApplierTask... tasks) {
        List.of(tasks).forEach(applier::queueTask);
        worker.advanceTime(0);
    }

    @Test
    void entries_before_a_snapshot_are_not_applied_after_it() throws IOException {
        runApplierTasks(newApplyTask(1, 2), newRestoreTask(4), newApplyTask(3, 6));

        assertThat(machine.values).isEqualTo(ValueList.rangeClosed(1, 6));
        assertThat(reports).containsExactly("applied 2", "restored 4", "applied 6");
    }

    @ParameterizedTest(name = "snapshot at index {0}")
    @ValueSource(longs = {2, 3})
    void snapshot_that_is_not_ahead_of_the_applied_entries_stops_the_group(long index) throws IOException {
        runApplierTasks(newApplyTask(1, 3), newRestoreTask(index));

        assertThat(failures).hasSize(1);
        assertThat(machine.values).isEqualTo(ValueList.rangeClosed(1, 3));
    }

    @Test
    void snapshot_does_not_replace_a_state_machine_that_is_ahead_of_it() throws IOException {
        givenStateMachineAppliedUpTo(5);

        runApplierTasks(newRestoreTask(3));
        assertThat(machine.values).isEqualTo(ValueList.rangeClosed(1, 5));

        runApplierTasks(newApplyTask(4, 6));
        assertThat(machine.values).isEqualTo(ValueList.rangeClosed(1, 6));
    }

    @Test
    void snapshot_after_a_replay_has_the_term_of_its_last_entry() {
        givenStateMachineAppliedUpTo(3);

        runApplierTasks(newApplyTask(1, 3), new ApplierTask.TakeSnapshot(7, List.of()));

        assertThat(reports).containsExactly("frozen " + new EntryId(1, 3));
    }

    @Test
    void snapshot_contains_the_entries_before_its_request_and_none_after_it() {
        runApplierTasks(newApplyTask(1, 2), new ApplierTask.TakeSnapshot(7, List.of()), newApplyTask(3, 3));

        assertThat(reports).containsExactly("applied 2", "frozen " + new EntryId(1, 2), "applied 3");
    }

    @Test
    void entries_that_are_not_in_memory_are_read_from_the_log() throws IOException {
        log.append(new LogStore.Write(null, 0, commandEntries(1, 5), null));

        runApplierTasks(newApplyFromLogTask(1, 3), newApplyFromLogTask(4, 4));

        assertThat(machine.values).isEqualTo(ValueList.rangeClosed(1, 4));
        assertThat(failures).isEmpty();
    }

    @Test
    void committed_entry_that_is_missing_from_the_log_stops_the_group() {
        runApplierTasks(newApplyFromLogTask(1, 1));

        assertThat(failures).singleElement().isInstanceOf(IOException.class);
    }

    @Test
    void gap_between_entries_stops_the_group_and_nothing_is_applied_or_read_afterwards() {
        runApplierTasks(newApplyTask(1, 1));
        List<Boolean> readsFailed = new ArrayList<>();

        runApplierTasks(
                newApplyTask(3, 3),
                newApplyTask(2, 2),
                new ApplierTask.Read(failure -> readsFailed.add(failure != null)));
        applier.runOrQueueRead(failure -> readsFailed.add(failure != null));

        assertThat(failures).hasSize(1);
        assertThat(machine.values).containsExactly(1L);
        assertThat(readsFailed).containsExactly(true, true);
    }

    @Test
    void state_machine_read_runs_once_after_the_apply_batch() {
        List<Integer> sizes = new ArrayList<>();

        runApplierTasks(
                newApplyTask(1, 2),
                new ApplierTask.Read(failure -> sizes.add(failure == null ? machine.values.size() : -1)));
        runApplierTasks(newApplyTask(3, 3));

        assertThat(sizes).containsExactly(2);
    }

    @Test
    void close_applies_the_entries_before_it_and_none_after_it() {
        runApplierTasks(newApplyTask(1, 2), new ApplierTask.Close(error -> reports.add("closed")), newApplyTask(3, 3));

        assertThat(reports).containsExactly("applied 2", "closed");
        assertThat(machine.isClosed).isTrue();
    }

    private final class Recorder implements Applier.Listener {
        @Override
        public void onApplied(EntryId index, long durableIndex, List<ConfigurationAt> configurations) {
            reports.add("applied " + index.index());
        }

        @Override
        public void onSnapshotRestored(SnapshotMeta snapshot) {
            reports.add("restored " + snapshot.lastIncluded().index());
        }

        @Override
        public void onSnapshotCaptured(SnapshotMeta draft, StateMachine.Snapshot state) {
            reports.add("frozen " + draft.lastIncluded());
        }

        @Override
        public void onSnapshotWriteFailed(IOException cause) {
            reports.add("not written");
        }
    }
}
