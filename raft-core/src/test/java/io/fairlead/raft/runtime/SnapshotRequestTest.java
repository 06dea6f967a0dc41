package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests when snapshots are taken, and which entries they include. */
class SnapshotRequestTest {
    private static final int SNAPSHOT_INTERVAL = 20;

    private final SteppedCluster cluster =
            SteppedCluster.startThreeMembers(settings -> settings.snapshotEveryEntries(SNAPSHOT_INTERVAL));
    private final SteppedNode node = cluster.node(2);

    private long writeValuesAndAwaitApplied(long from, long to) {
        cluster.writeValues(1, from, to);
        cluster.awaitConvergence();
        return node.status().appliedIndex();
    }

    private CompletionStage<Long> requestSnapshot() {
        CompletionStage<Long> snapshot = node.group().takeSnapshot();
        cluster.runDueTasks();
        return snapshot;
    }

    private SnapshotMeta latestSnapshot() {
        return node.snapshotStore().latest().orElseThrow();
    }

    @Test
    void request_during_an_older_snapshot_waits_for_one_that_contains_the_applied_state() {
        long first = writeValuesAndAwaitApplied(1, 2);
        node.pauseWorker(SteppedNode.SNAPSHOT_WRITER);
        CompletionStage<Long> older = requestSnapshot();
        CompletionStage<Long> same = requestSnapshot();
        long second = writeValuesAndAwaitApplied(3, 4);
        CompletionStage<Long> newer = requestSnapshot();

        node.resumeWorker(SteppedNode.SNAPSHOT_WRITER);

        assertThat(cluster.awaitResult(older)).isEqualTo(first);
        assertThat(cluster.awaitResult(same)).isEqualTo(first);
        assertThat(cluster.awaitResult(newer)).isEqualTo(second);
        assertThat(latestSnapshot().lastIncluded().index()).isEqualTo(second);
    }

    @Test
    void request_without_new_entries_returns_the_previous_snapshot() {
        long index = writeValuesAndAwaitApplied(1, 2);
        cluster.awaitResult(requestSnapshot());
        SnapshotMeta previous = latestSnapshot();

        assertThat(cluster.awaitResult(requestSnapshot())).isEqualTo(index);

        assertThat(latestSnapshot()).isEqualTo(previous);
    }

    @Test
    void snapshot_is_taken_at_the_configured_interval() {
        long applied = writeValuesAndAwaitApplied(1, 1);
        writeValuesAndAwaitApplied(2, SNAPSHOT_INTERVAL - applied);
        assertThat(node.snapshotStore().latest()).isEmpty();

        writeValuesAndAwaitApplied(100, 100);

        assertThat(latestSnapshot().lastIncluded().index()).isEqualTo(SNAPSHOT_INTERVAL);
    }

    @Test
    void snapshot_that_becomes_due_during_another_is_taken_after_it() {
        writeValuesAndAwaitApplied(1, 1);
        node.pauseWorker(SteppedNode.SNAPSHOT_WRITER);
        CompletionStage<Long> first = requestSnapshot();
        writeValuesAndAwaitApplied(2, 2 * SNAPSHOT_INTERVAL);
        long applied = writeValuesAndAwaitApplied(100, 101);

        node.resumeWorker(SteppedNode.SNAPSHOT_WRITER);
        cluster.awaitResult(first);
        cluster.awaitConvergence();

        assertThat(latestSnapshot().lastIncluded().index()).isEqualTo(applied);
    }

    @Test
    void snapshot_for_a_peer_is_taken_once_when_the_needed_index_is_applied() {
        List<ApplierTask> tasks = new ArrayList<>();
        Snapshotter snapshots = new Snapshotter(
                1,
                new CallbackFailures(1),
                node.snapshotStore(),
                new RecoveredSnapshot(null, false),
                new SnapshotSchedule(RaftConfig.builder().build(), false, () -> 0, 0),
                new SnapshotTransfers(),
                () -> tasks.add(new ApplierTask.TakeSnapshot(1, List.of())),
                cluster.time,
                cluster.time,
                cluster.time,
                new ObsoleteSnapshotsTest.NoOpListener());

        snapshots.requestSnapshotForFollower(10, 8);
        snapshots.onApplied(9, 0);
        assertThat(tasks).isEmpty();

        snapshots.onApplied(10, 0);
        assertThat(tasks).hasSize(1);

        snapshots.requestSnapshotForFollower(10, 11);
        assertThat(tasks).hasSize(1);
    }

    @Test
    void persistent_state_machine_gets_no_periodic_snapshots() {
        node.persistent = true;
        node.restart();
        writeValuesAndAwaitApplied(1, 1);
        node.restart();

        writeValuesAndAwaitApplied(2, 2 * SNAPSHOT_INTERVAL);

        assertThat(node.snapshotStore().latest()).isEmpty();
    }
}
