package io.fairlead.raft.core;

import static io.fairlead.raft.core.ClusterDiagram.parseMembers;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests leadership transfer (dissertation §3.10). */
class TransferScenariosTest {
    private static String transferResult(ScriptedCluster cluster, long target) {
        return cluster.member(1).changes.getOrDefault(100 + target, "in progress");
    }

    @Test
    void leadership_is_transferred_and_returned_without_pre_vote() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .clearSentMessages()
                .transferLeadership(1, 2)
                .runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(transferResult(cluster, 2)).startsWith("NONE");
        assertThat(cluster.sentMessages(RequestPreVote.class)).isEmpty();
        assertThat(cluster.sentMessages(RequestVote.class)).allMatch(RequestVote::transfer);

        cluster.transferLeadership(2, 1).runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(1);
    }

    @Test
    void leases_do_not_block_a_leadership_transfer() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease:\n2:\n3:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3)
                .runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(3);
    }

    @Test
    void transfer_target_catches_up_before_it_campaigns() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runFor(ScriptedCluster.HEARTBEAT);
        cluster.transferLeadership(1, 3);
        assertThat(cluster.sentMessages(TimeoutNow.class)).isEmpty();

        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.leader()).isEqualTo(3);
        assertThat(cluster.formatLog(3)).startsWith("1 1 1 2");
    }

    @Test
    void transfer_succeeds_to_a_target_that_needed_a_snapshot() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT);
        cluster.transferLeadership(1, 3).runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.leader()).isEqualTo(3);
    }

    @Test
    void transfer_waits_until_the_target_has_synced_all_entries() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(2).diskPaused = true;
        cluster.propose(1).runUntilIdle().transferLeadership(1, 2).runUntilIdle();
        assertThat(cluster.sentMessages(TimeoutNow.class)).isEmpty();

        cluster.member(2).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(2);
    }

    @Test
    void transfer_without_a_target_chooses_the_most_complete_log() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).dropMessages(m -> m.to() == 2 && m instanceof AppendEntries);
        cluster.propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 0)
                .runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(3);
    }

    @Test
    void member_with_a_stalled_disk_is_not_chosen_as_successor() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(2).runStep(core -> core.onDiskDelay(2 * ScriptedCluster.TIMEOUT, cluster.now()));
        cluster.runFor(2 * ScriptedCluster.HEARTBEAT).transferLeadership(1, 0).runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(3);
    }

    @Test
    void learners_and_priority_zero_members_are_not_chosen_as_successor() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2 learner:\n3 priority=0:\n4:").elect(1).runFor(ScriptedCluster.HEARTBEAT);
        cluster.dropMessages(m -> m.to() == 4 && m instanceof AppendEntries)
                .propose(1)
                .runUntilIdle();
        cluster.transferLeadership(1, 0).healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.leader()).isEqualTo(4);
    }

    @Test
    void ties_between_successors_are_broken_by_last_response_and_priority() {
        ScriptedCluster cluster = ScriptedCluster.of("1 priority=5:\n2 priority=1:\n3 priority=3:")
                .elect(1);
        cluster.runFor(ScriptedCluster.HEARTBEAT).transferLeadership(1, 0).runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(3);

        ScriptedCluster silent = ScriptedCluster.withLeader(3).cutLink(1, 2).runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(silent.transferLeadership(1, 0).runUntilIdle().leader()).isEqualTo(3);
    }

    @Test
    void newly_elected_leader_transfers_leadership_once_a_follower_responds() {
        ScriptedCluster cluster = ScriptedCluster.of(3)
                .holdMessages(AppendEntries.class::isInstance)
                .elect(1);
        cluster.transferLeadership(1, 0).runUntilIdle();
        assertThat(transferResult(cluster, 0)).isEqualTo("in progress");

        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.leader()).isNotEqualTo(1);
    }

    @Test
    void transfer_fails_if_no_other_voter_is_reachable() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(1)
                .runFor(2 * ScriptedCluster.TIMEOUT)
                .transferLeadership(1, 0);
        assertThat(transferResult(cluster, 0)).startsWith("NO_QUORUM");
    }

    @Test
    void transfer_to_the_current_leader_cancels_a_pending_transfer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).transferLeadership(1, 1);
        assertThat(transferResult(cluster, 1)).startsWith("NONE");

        cluster.isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3)
                .transferLeadership(1, 1);
        assertThat(transferResult(cluster, 3)).startsWith("SUPERSEDED");
        cluster.propose(1).runUntilIdle();
        assertThat(cluster.member(1).rejectedProposals).isEmpty();
    }

    @Test
    void transfer_to_a_non_voter_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3 learner:")
                .elect(1)
                .transferLeadership(1, 9)
                .transferLeadership(1, 3)
                .runUntilIdle();
        assertThat(transferResult(cluster, 9)).startsWith("REMOVED");
        assertThat(transferResult(cluster, 3)).startsWith("REMOVED");
        assertThat(cluster.sentMessages(TimeoutNow.class)).isEmpty();
    }

    @Test
    void transfer_is_aborted_after_one_election_timeout() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3);
        cluster.runFor(ScriptedCluster.TIMEOUT - ScriptedCluster.MILLIS);
        assertThat(transferResult(cluster, 3)).isEqualTo("in progress");
        cluster.runFor(2 * ScriptedCluster.MILLIS);
        assertThat(transferResult(cluster, 3)).startsWith("NO_QUORUM");
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    /** The core rejects these proposals, and the runtime retries them after the transfer. */
    @Test
    void proposals_are_rejected_during_a_leadership_transfer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3);
        long last = cluster.raftServer(1).lastIndex();
        cluster.propose(1).propose(2).runUntilIdle();
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(last);
        assertThat(cluster.member(1).rejectedProposals).containsValue(Refusal.TRANSFER_IN_PROGRESS);
        assertThat(cluster.member(2).rejectedProposals).containsValue(Refusal.TRANSFER_IN_PROGRESS);

        cluster.runFor(ScriptedCluster.TIMEOUT).propose(1).runUntilIdle();
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void higher_term_completes_a_pending_transfer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3);
        cluster.deliver(new Heartbeat(2, 1, 5, 0, 0, 1));
        assertThat(transferResult(cluster, 3)).startsWith("NONE");
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void transfer_to_another_target_replaces_the_pending_transfer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3)
                .transferLeadership(1, 2)
                .runUntilIdle();
        assertThat(transferResult(cluster, 3)).startsWith("SUPERSEDED");
        assertThat(cluster.leader()).isEqualTo(2);
    }

    @Test
    void repeated_transfer_request_does_not_extend_the_deadline() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3);
        cluster.runFor(ScriptedCluster.TIMEOUT / 2).transferLeadership(1, 3);
        assertThat(transferResult(cluster, 3)).startsWith("TRANSFER_IN_PROGRESS");
        cluster.runFor(ScriptedCluster.TIMEOUT / 2 + ScriptedCluster.MILLIS);
        assertThat(transferResult(cluster, 3)).startsWith("NO_QUORUM");
    }

    @Test
    void membership_change_is_rejected_during_a_leadership_transfer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .propose(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .transferLeadership(1, 3);
        cluster.changeMembership(1, 1, parseMembers("1 2"));
        assertThat(cluster.member(1).changes.get(1L)).startsWith("TRANSFER_IN_PROGRESS");
    }

    @Test
    void transfer_is_aborted_if_the_target_is_removed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .startNewMember(4)
                .holdMessages(m -> m instanceof AppendEntriesReply && m.from() == 4);
        cluster.changeMembership(1, 1, parseMembers("1 2 4")).runUntilIdle();
        cluster.dropMessages(m -> m instanceof TimeoutNow).transferLeadership(1, 3);
        assertThat(transferResult(cluster, 3)).isEqualTo("in progress");

        for (int i = 0; i < 5; i++) {
            cluster.held.forEach(cluster::deliver);
            cluster.held.clear();
            cluster.runUntilIdle();
        }

        assertThat(cluster.raftServer(1).configuration().voters()).doesNotContain(3L);
        assertThat(transferResult(cluster, 3)).startsWith("REMOVED");
    }

    @Test
    void timeout_now_is_ignored_if_it_is_stale_or_the_member_was_removed() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).transferLeadership(1, 2).runUntilIdle();
        long term = cluster.raftServer(3).term();
        cluster.deliver(new TimeoutNow(1, 3, term - 1)).runUntilIdle();
        assertThat(cluster.raftServer(3).term()).isEqualTo(term);

        cluster.changeMembership(2, 1, parseMembers("1 2"))
                .runUntilIdle()
                .deliver(new TimeoutNow(2, 3, term))
                .runUntilIdle();
        assertThat(cluster.role(3)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(3).term()).isEqualTo(term);
    }

    @Test
    void heartbeat_from_the_old_leader_does_not_end_the_transfer_election() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .holdMessages(RequestVote.class::isInstance)
                .transferLeadership(1, 2)
                .runUntilIdle();
        assertThat(cluster.role(2)).isEqualTo("CANDIDATE");
        cluster.deliver(new Heartbeat(1, 2, 1, 1, 0, 1));
        cluster.deliver(new AppendEntries(1, 2, 1, new EntryId(1, 1), 1, 0, 1, java.util.List.of()));
        assertThat(cluster.role(2)).isEqualTo("CANDIDATE");
        cluster.healNetwork().runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(2);
    }
}
