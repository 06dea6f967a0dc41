package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests stalled disks and process pauses. */
class StalledMemberScenariosTest {
    private static void reportDiskDelay(ScriptedCluster cluster, long member, long nanos) {
        cluster.member(member).runStep(core -> core.onDiskDelay(nanos, cluster.now()));
    }

    @Test
    void leader_with_a_stalled_disk_transfers_leadership() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).runFor(ScriptedCluster.HEARTBEAT);
        reportDiskDelay(cluster, 1, ScriptedCluster.TIMEOUT);
        cluster.runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(1);

        reportDiskDelay(cluster, 1, 2 * ScriptedCluster.TIMEOUT);
        cluster.runUntilIdle();
        assertThat(cluster.leader()).isNotEqualTo(1);
    }

    @Test
    void leader_with_a_stalled_disk_steps_down_if_the_transfer_fails() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .runFor(ScriptedCluster.HEARTBEAT)
                .dropMessages(TimeoutNow.class::isInstance);
        reportDiskDelay(cluster, 1, 2 * ScriptedCluster.TIMEOUT);
        reportDiskDelay(cluster, 1, 5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).as("the transfer is tried first").isEqualTo("LEADER");
        reportDiskDelay(cluster, 1, 2 * ScriptedCluster.TIMEOUT);
        cluster.runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");

        reportDiskDelay(cluster, 1, 5 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void leader_keeps_leadership_if_all_disks_are_stalled() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        reportDiskDelay(cluster, 2, 3 * ScriptedCluster.TIMEOUT);
        reportDiskDelay(cluster, 3, 3 * ScriptedCluster.TIMEOUT);
        cluster.runFor(ScriptedCluster.HEARTBEAT);
        reportDiskDelay(cluster, 1, 9 * ScriptedCluster.TIMEOUT);
        cluster.runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(1);
    }

    @Test
    void leader_with_a_stalled_disk_stays_if_there_is_no_healthy_successor() {
        ScriptedCluster alone =
                ScriptedCluster.withLeader(3).isolate(1).runFor(ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT);
        reportDiskDelay(alone, 1, 9 * ScriptedCluster.TIMEOUT);
        assertThat(alone.role(1)).isEqualTo("LEADER");

        ScriptedCluster repairing = ScriptedCluster.of("1 term=2: 1\n2 lost term=2: 1\n3 term=2: 1");
        repairing.member(2).repairPaused = true;
        repairing.elect(1).isolate(3).runFor(ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT);
        reportDiskDelay(repairing, 1, 9 * ScriptedCluster.TIMEOUT);
        assertThat(repairing.role(1)).isEqualTo("LEADER");
    }

    @Test
    void voter_with_a_stalled_disk_neither_campaigns_nor_grants_pre_votes() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        reportDiskDelay(cluster, 2, 2 * ScriptedCluster.TIMEOUT);
        cluster.clearSentMessages().expireTimer(2);
        assertThat(cluster.sentMessages(RequestPreVote.class)).isEmpty();

        cluster.expireTimer(1);
        cluster.runUntilIdle();
        assertThat(cluster.sentMessages(RequestPreVoteReply.class))
                .anyMatch(reply -> reply.from() == 2 && reply.refusal() == Refusal.DISK_STALLED);

        reportDiskDelay(cluster, 2, 0);
        cluster.clearSentMessages().expireTimer(2);
        assertThat(cluster.raftServer(2).describeDiagnostics(cluster.now())).isNotEmpty();
    }

    @Test
    void member_that_cannot_campaign_reports_the_loss_of_its_leader_once() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        reportDiskDelay(cluster, 3, 9 * ScriptedCluster.TIMEOUT);
        int before = cluster.member(3).roles.size();
        cluster.runFor(20 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(3).roles).hasSize(before + 1);
        assertThat(cluster.raftServer(3).leader()).isZero();
        assertThat(cluster.member(3).removedBy).isEmpty();
    }

    @Test
    void process_pause_shorter_than_an_election_timeout_does_not_block_proposals() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long before = cluster.raftServer(1).lastIndex();
        cluster.member(1).runStep(core -> core.onProcessPause(ScriptedCluster.TIMEOUT - 1, cluster.now() + 1));
        cluster.propose(1);
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before + 1);

        cluster.member(1).runStep(core -> core.onProcessPause(ScriptedCluster.TIMEOUT, cluster.now() + 1));
        cluster.propose(1);
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void paused_leader_sends_heartbeats_immediately_and_resumes_after_the_responses() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long before = cluster.raftServer(1).lastIndex();
        cluster.member(1).runStep(core -> core.onProcessPause(3 * ScriptedCluster.TIMEOUT, cluster.now()));
        assertThat(cluster.raftServer(1).nextDeadlineNanos()).isEqualTo(cluster.now());
        cluster.tick(1).runUntilIdle().propose(1);
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before + 1);
    }

    /** Responses from the followers may have been queued during the pause. */
    @Test
    void paused_leader_waits_one_more_heartbeat_before_stepping_down() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(1).runFor(3 * ScriptedCluster.TIMEOUT / 2);
        cluster.advanceClock(ScriptedCluster.TIMEOUT).tick(1);
        assertThat(cluster.role(1)).isEqualTo("LEADER");

        cluster.runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void paused_leader_rejects_proposals_until_a_quorum_responds() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).runFor(ScriptedCluster.HEARTBEAT).runUntilIdle();
        long before = cluster.raftServer(1).lastIndex();
        cluster.isolate(1);
        cluster.member(1).runStep(core -> core.onProcessPause(3 * ScriptedCluster.TIMEOUT, cluster.now() + 1));
        cluster.propose(1);
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before);

        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT).propose(1);
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before + 1);
    }
}
