package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that repair mode ends when the marker entry, which the member proposed after its restart, commits (ADR 0008).
 */
class RepairMarkerTest {
    /** Member 1 has lost entries. The test supplies the messages of the other two members. */
    private final ScriptedCluster cluster = ScriptedCluster.of("1 lost=1:1 term=2: 1\n2 term=2: 1\n3 term=2: 1")
            .dropMessages(message -> message.to() != 1);

    private void deliverAppend(long leader, long term, EntryId prev, long commit, Entry... entries) {
        cluster.deliver(new AppendEntries(leader, 1, term, prev, commit, 0, cluster.now(), List.of(entries)))
                .runUntilIdle();
    }

    private static Entry newNoOpEntry(long source, long term, long index) {
        return Entry.proposal(EntryKind.NO_OP, source, 1, ByteBuffer.allocate(0))
                .stamp(term, index);
    }

    /** Returns the repair marker that member 1 most recently forwarded to the leader. */
    private Entry lastProposedMarker() {
        List<ForwardProposals> requests = cluster.sentMessages(ForwardProposals.class);
        return requests.get(requests.size() - 1).proposals().get(0);
    }

    @Test
    void repair_ends_when_the_marker_entry_is_committed() {
        deliverAppend(2, 3, new EntryId(1, 1), 1);
        deliverAppend(2, 3, new EntryId(1, 1), 1, lastProposedMarker().stamp(3, 2));
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.RESYNCING);
        deliverAppend(2, 3, new EntryId(3, 2), 2);
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.INTACT);
    }

    @Test
    void repair_marker_is_not_proposed_again_while_it_is_in_the_log() {
        deliverAppend(2, 3, new EntryId(1, 1), 1);
        deliverAppend(2, 3, new EntryId(1, 1), 1);
        assertThat(cluster.sentMessages(ForwardProposals.class)).hasSize(1);

        deliverAppend(2, 3, new EntryId(1, 1), 1, lastProposedMarker().stamp(3, 2));
        cluster.clearSentMessages().advanceClock(2 * ScriptedCluster.TIMEOUT);
        deliverAppend(2, 3, new EntryId(3, 2), 1);
        assertThat(cluster.sentMessages(ForwardProposals.class)).isEmpty();
    }

    /**
     * Another member's entry may be older than the lost entries, so its commit does not prove that they are restored.
     */
    @Test
    void no_op_from_another_member_does_not_end_repair() {
        deliverAppend(2, 3, new EntryId(1, 1), 2, newNoOpEntry(0, 3, 2));
        deliverAppend(2, 3, new EntryId(3, 2), 3, newNoOpEntry(77, 3, 3));
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(3);
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.RESYNCING);
    }

    @Test
    void truncated_repair_marker_is_proposed_again() {
        deliverAppend(2, 3, new EntryId(1, 1), 1);
        deliverAppend(2, 3, new EntryId(1, 1), 1, lastProposedMarker().stamp(3, 2));
        deliverAppend(3, 4, new EntryId(1, 1), 2, newNoOpEntry(0, 4, 2));
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(2);
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.RESYNCING);

        cluster.clearSentMessages()
                .advanceClock(ScriptedCluster.TIMEOUT)
                .tick(1)
                .runUntilIdle();
        deliverAppend(3, 4, new EntryId(4, 2), 2);
        deliverAppend(3, 4, new EntryId(4, 2), 3, lastProposedMarker().stamp(4, 3));
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.INTACT);
    }

    @Test
    void snapshot_that_replaces_the_marker_does_not_end_repair() {
        deliverAppend(2, 3, new EntryId(1, 1), 1);
        deliverAppend(2, 3, new EntryId(1, 1), 1, lastProposedMarker().stamp(3, 2));
        SnapshotMeta snapshot =
                new SnapshotMeta(9, new EntryId(4, 2), cluster.raftServer(1).configuration(), 0, 0, 0);
        cluster.deliver(new InstallSnapshot(3, 1, 4, snapshot)).runUntilIdle();
        assertThat(cluster.formatLog(1)).isEqualTo("..2");
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.RESYNCING);
    }

    /** The member may have lost a vote of this term, so it must not vote for any other candidate. */
    @Test
    void repaired_member_records_a_vote_for_the_current_leader() {
        ScriptedCluster repairing = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        repairing.elect(1).runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(repairing.raftServer(2).repairState()).isEqualTo(RepairState.INTACT);
        assertThat(repairing.raftServer(2).votedFor()).isEqualTo(1);
    }

    @Test
    void repair_marker_survives_truncation_of_later_entries() {
        deliverAppend(2, 3, new EntryId(1, 1), 1);
        deliverAppend(2, 3, new EntryId(1, 1), 1, lastProposedMarker().stamp(3, 2), newNoOpEntry(2, 3, 3));

        deliverAppend(3, 4, new EntryId(3, 2), 3, newNoOpEntry(3, 4, 3));

        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.INTACT);
    }
}
