package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RepairState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how a peer's responses update its replication progress on the leader. */
class ProgressTest {
    private final Progress progress = new Progress(2, 10, 100, 16, 1 << 20);

    @ParameterizedTest
    @EnumSource(RepairState.class)
    void peer_that_may_have_lost_a_vote_does_not_count_for_leases_reads_or_commits(RepairState repairState) {
        long acked = progress.ackedSendNanos;
        long round = progress.ackedRound;
        progress.recordResponse(500, 7, 3, repairState, 550);
        progress.updateMatchIndex(4, 600);
        assertThat(progress.contactNanos).isEqualTo(500);
        assertThat(progress.unsyncedNanos).isEqualTo(3);
        assertThat(progress.matchIndex()).isEqualTo(4);
        assertThat(progress.quorumContactNanos).isEqualTo(repairState.countsTowardQuorum() ? 500 : 100);
        assertThat(progress.quorumArrivalNanos).isEqualTo(repairState.countsTowardQuorum() ? 550 : 100);
        assertThat(progress.ackedSendNanos).isEqualTo(repairState.countsTowardQuorum() ? 500 : acked);
        assertThat(progress.ackedRound).isEqualTo(repairState.countsTowardQuorum() ? 7 : round);
        assertThat(progress.acknowledgedIndex()).isEqualTo(repairState.countsTowardQuorum() ? 4 : 0);
        assertThat(progress.hasIntactData()).isEqualTo(repairState == RepairState.INTACT);
        assertThat(progress.isDataUnverified()).isEqualTo(repairState == RepairState.UNVERIFIED);
    }

    /** A monotonic clock can be negative, so the placeholder 0 could be mistaken for a time in the future. */
    @Test
    void response_without_a_send_time_does_not_update_contact_times() {
        Progress early = new Progress(2, 10, -900, 16, 1 << 20);
        long acked = early.ackedSendNanos;
        early.recordResponse(0, 0, 0, RepairState.INTACT, 550);
        assertThat(early.contactNanos).isEqualTo(-900);
        assertThat(early.quorumContactNanos).isEqualTo(-900);
        assertThat(early.ackedSendNanos).isEqualTo(acked);
    }

    @Test
    void repeated_acknowledgment_is_progress_only_after_the_peer_leaves_repair() {
        progress.recordResponse(500, 0, 0, RepairState.IN_DOUBT, 550);
        assertThat(progress.updateMatchIndex(4, 600)).isTrue();
        progress.recordResponse(501, 0, 0, RepairState.INTACT, 550);
        assertThat(progress.updateMatchIndex(4, 600)).isTrue();
        assertThat(progress.updateMatchIndex(4, 600)).isFalse();
        assertThat(progress.updateMatchIndex(3, 600)).isFalse();
        assertThat(progress.updateMatchIndex(5, 600)).isTrue();
    }

    @Test
    void no_append_is_sent_to_a_peer_during_its_disk_read() {
        assertThat(progress.canSendAppend()).isTrue();
        progress.diskReadPending = true;
        assertThat(progress.canSendAppend()).isFalse();
        progress.becomeReplicate();
        assertThat(progress.canSendAppend()).isFalse();
        progress.diskReadPending = false;
        assertThat(progress.canSendAppend()).isTrue();
    }

    @Test
    void peer_that_lost_entries_is_probed_again_from_the_rejected_index() {
        progress.recordResponse(500, 0, 0, RepairState.INTACT, 550);
        progress.updateMatchIndex(20, 600);
        progress.becomeReplicate();
        progress.onEntriesSent(30, 100, 700);
        progress.onEntriesLost(12);
        assertThat(progress.state()).isEqualTo(Progress.State.PROBE);
        assertThat(progress.matchIndex()).isZero();
        assertThat(progress.nextIndex()).isEqualTo(13);
        assertThat(progress.inflights.count()).isZero();
        assertThat(progress.updateMatchIndex(15, 800))
                .as("the peer has recovered the entries")
                .isTrue();
    }

    @Test
    void rejected_append_moves_next_index_to_the_conflict_hint() {
        assertThat(progress.onAppendRejected(9, 6)).isTrue();
        assertThat(progress.nextIndex()).isEqualTo(7);
        assertThat(progress.onAppendRejected(9, 3)).as("a stale rejection").isFalse();
        assertThat(progress.nextIndex()).isEqualTo(7);
    }

    @Test
    void rejection_of_an_already_acknowledged_index_is_ignored() {
        progress.recordResponse(500, 0, 0, RepairState.INTACT, 550);
        progress.updateMatchIndex(20, 600);
        progress.becomeReplicate();
        assertThat(progress.onAppendRejected(20, 5)).isFalse();
        assertThat(progress.state()).isEqualTo(Progress.State.REPLICATE);
        assertThat(progress.onAppendRejected(21, 5)).isTrue();
        assertThat(progress.state()).isEqualTo(Progress.State.PROBE);
    }

    @Test
    void probing_resumes_after_the_snapshot_index_unless_the_snapshot_failed() {
        progress.recordResponse(500, 0, 0, RepairState.INTACT, 550);
        progress.updateMatchIndex(4, 600);
        progress.becomeSnapshot(50, 700);
        progress.becomeProbe();
        assertThat(progress.nextIndex()).isEqualTo(51);

        progress.becomeSnapshot(60, 700);
        progress.updateMatchIndex(80, 800);
        progress.becomeProbe();
        assertThat(progress.nextIndex()).as("the peer is ahead of the snapshot").isEqualTo(81);

        progress.becomeSnapshot(90, 900);
        progress.onSnapshotFailed();
        assertThat(progress.nextIndex()).isEqualTo(81);
    }

    @Test
    void acknowledged_entries_are_not_resent() {
        progress.updateMatchIndex(20, 600);
        assertThat(progress.nextIndex()).isEqualTo(21);

        progress.onAppendRejected(20, 3);
        assertThat(progress.nextIndex()).isEqualTo(21);
    }
}
