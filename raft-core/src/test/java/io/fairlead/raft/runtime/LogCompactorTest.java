package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fairlead.raft.Membership;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A log is compacted only as far as its effects and its configuration are durable elsewhere. */
class LogCompactorTest {
    /** The applier asks a persistent state machine for its durable index after this many entries. */
    private static final int DURABLE_CHECK = 1024;

    private final SteppedCluster cluster = SteppedCluster.startThreeMembers(
            settings -> settings.retainedEntries(0).retainedBytes(1).snapshotEveryEntries(2 * DURABLE_CHECK));
    private final SteppedNode leader = cluster.node(1);
    private final SteppedNode node = cluster.node(2);

    private Configuration setOnlyLearner(long id) {
        return cluster.awaitResult(leader.group()
                .changeMembership(
                        new Membership(cluster.initial.voters(), List.of(Member.of(id, "member-" + id))), -1));
    }

    private long takeSnapshot(SteppedNode member) {
        cluster.awaitConvergence();
        long index = cluster.awaitResult(member.group().takeSnapshot());
        cluster.runDueTasks();
        return index;
    }

    @Test
    void log_is_kept_until_the_snapshot_is_written() {
        cluster.writeValues(1, 1, 5);
        cluster.awaitConvergence();
        node.pauseWorker(SteppedNode.SNAPSHOT_WRITER);
        CompletionStage<Long> snapshot = node.group().takeSnapshot();
        cluster.runDueTasks();
        cluster.writeValues(1, 6, 8);
        cluster.awaitConvergence();
        assertThat(node.syncedLog().firstIndex()).isEqualTo(1);

        node.resumeWorker(SteppedNode.SNAPSHOT_WRITER);
        long index = cluster.awaitResult(snapshot);

        assertThat(index).isEqualTo(node.status().appliedIndex() - 3);
        assertThat(node.syncedLog().firstIndex()).isEqualTo(index + 1);
        assertThat(node.status().firstIndex()).isEqualTo(index + 1);
        node.restart();
        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 5));
    }

    @Test
    void log_is_compacted_to_the_durable_index_and_not_to_the_applied_index() {
        cluster.writeValues(1, 1, 5);
        cluster.awaitConvergence();
        node.stateMachine().makeStateDurable();
        long durable = node.status().appliedIndex();

        cluster.writeValues(1, 6, DURABLE_CHECK);
        cluster.awaitConvergence();

        assertThat(node.syncedLog().firstIndex()).isEqualTo(durable + 1);
        node.restart();
        cluster.awaitConvergence();
        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, DURABLE_CHECK));
    }

    @Test
    void log_is_kept_if_its_configuration_cannot_be_written() {
        setOnlyLearner(4);
        node.failingWrites = "write configuration"::equals;
        takeSnapshot(node);
        assertThat(node.syncedLog().firstIndex()).isEqualTo(1);

        node.failingWrites = write -> false;
        node.writes.clear();
        cluster.writeValues(1, 1, 1);
        long index = takeSnapshot(node);

        assertThat(node.writes).containsSubsequence("write configuration", "compact");
        assertThat(node.syncedLog().firstIndex()).isEqualTo(index + 1);
    }

    @Test
    void configuration_at_the_compaction_point_is_written_and_not_a_later_one() {
        Configuration first = setOnlyLearner(4);
        cluster.writeValues(1, 1, 1);
        cluster.awaitConvergence();
        node.stateMachine().makeStateDurable();
        setOnlyLearner(5);
        cluster.writeValues(1, 2, DURABLE_CHECK);
        cluster.awaitConvergence();
        assertThat(node.syncedLog().firstIndex()).isGreaterThan(1);

        assertThat(node.configurationOnDisk()).isEqualTo(first);
    }

    @Test
    void configuration_is_written_if_it_is_the_last_compacted_entry() {
        Configuration changed = setOnlyLearner(4);

        assertThat(takeSnapshot(node)).isEqualTo(node.status().configurationIndex());

        assertThat(node.configurationOnDisk()).isEqualTo(changed);
    }

    @Test
    void configuration_from_before_a_restart_is_written_by_the_next_compaction() {
        Configuration changed = setOnlyLearner(4);
        cluster.writeValues(1, 1, 1);
        node.restart();

        takeSnapshot(node);

        assertThat(node.configurationOnDisk()).isEqualTo(changed);
    }

    @Test
    void snapshot_taken_after_an_installed_snapshot_keeps_its_configuration() {
        cluster.isolate(2);
        Configuration changed = setOnlyLearner(4);
        long configurationIndex = leader.status().configurationIndex();
        cluster.writeValues(1, 1, 5);
        cluster.advanceTime(Duration.ofSeconds(2));
        cluster.awaitResult(leader.group().takeSnapshot());
        cluster.advanceTime(Duration.ofSeconds(2));
        cluster.heal();
        cluster.awaitConvergence();
        assertThat(cluster.messagesSent(InstallSnapshot.class, 1)).anyMatch(offer -> offer.to() == 2);

        cluster.writeValues(1, 6, 6);
        takeSnapshot(node);

        SnapshotMeta own = node.snapshotStore().latest().orElseThrow();
        assertThat(own.lastIncluded()).isEqualTo(leader.syncedLog().recovered().last());
        assertThat(own.configuration()).isEqualTo(changed);
        assertThat(own.configurationIndex()).isEqualTo(configurationIndex);
        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 6));
    }

    @Test
    void older_snapshot_that_is_written_late_does_not_replace_an_installed_one() {
        cluster.writeValues(1, 1, 2);
        cluster.awaitConvergence();
        node.pauseWorker(SteppedNode.SNAPSHOT_WRITER);
        CompletionStage<Long> late = node.group().takeSnapshot();
        cluster.runDueTasks();
        cluster.isolate(2);
        cluster.writeValues(1, 3, 6);
        cluster.advanceTime(Duration.ofSeconds(2));
        long installed = cluster.awaitResult(leader.group().takeSnapshot());
        cluster.advanceTime(Duration.ofSeconds(2));
        cluster.heal();
        cluster.awaitConvergence();
        SnapshotMeta newest = node.snapshotStore().latest().orElseThrow();

        node.resumeWorker(SteppedNode.SNAPSHOT_WRITER);

        assertThat(cluster.awaitResult(late)).isLessThan(installed);
        assertThat(newest.lastIncluded().index()).isEqualTo(installed);
        assertThatCode(() -> node.snapshotStore().open(newest).close())
                .as("opening the installed snapshot")
                .doesNotThrowAnyException();
    }

    @Test
    void leader_with_a_persistent_state_machine_takes_a_snapshot_when_a_follower_needs_one() {
        leader.stateMachine().savesAlways = true;
        cluster.isolate(2);
        cluster.writeValues(1, 1, DURABLE_CHECK);
        cluster.advanceTime(Duration.ofSeconds(3));
        assertThat(leader.syncedLog().firstIndex()).isGreaterThan(DURABLE_CHECK / 2);
        assertThat(leader.snapshotStore().latest()).isEmpty();

        cluster.heal();
        cluster.awaitConvergence();

        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, DURABLE_CHECK));
    }

    @Test
    void configuration_of_an_older_snapshot_does_not_replace_the_compacted_one_at_a_restart() {
        cluster.writeValues(1, 1, 1);
        takeSnapshot(node);
        Configuration changed = setOnlyLearner(4);
        cluster.writeValues(1, 2, 2);
        cluster.awaitConvergence();
        node.stateMachine().makeStateDurable();
        cluster.writeValues(1, 3, DURABLE_CHECK + 2);
        cluster.awaitConvergence();
        assertThat(node.configurationOnDisk()).isEqualTo(changed);

        node.restart();

        assertThat(node.group().configuration()).isEqualTo(changed);
    }
}
