package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that idle groups quiesce (stop sending heartbeats), and resume on any activity (ADR 0012). */
class QuiescenceScenariosTest {
    private static final long PROCESS_RUN = 1000;

    /** Returns a quiesced cluster of three members, led by member 1. */
    private static ScriptedCluster quiescedCluster() {
        return runUntilQuiesced(ScriptedCluster.withLeader(3).propose(1).runUntilIdle());
    }

    private static ScriptedCluster runUntilQuiesced(ScriptedCluster cluster) {
        markAllNodesReachable(cluster);
        cluster.runFor(4 * ScriptedCluster.TIMEOUT);
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.raftServer(id).isQuiesced())
                    .as("member %d is quiesced", id)
                    .isTrue();
        }
        return cluster.clearSentMessages();
    }

    static void markAllNodesReachable(ScriptedCluster cluster) {
        for (long observer = 1; observer <= 3; observer++) {
            for (long member = 1; member <= 3; member++) {
                reportNodeStatus(cluster, observer, member, PROCESS_RUN + member);
            }
        }
    }

    /**
     * Tells {@code observer} the process run ID of the node of {@code member}; 0 means that the node is unreachable.
     */
    static void reportNodeStatus(ScriptedCluster cluster, long observer, long member, long processRun) {
        cluster.member(observer)
                .runStep(core -> core.onNodeStatusChanged(member, processRun, cluster.now(), cluster.now()));
    }

    @Test
    void idle_group_sends_nothing() {
        ScriptedCluster cluster = quiescedCluster();
        cluster.runFor(20 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.sent).isEmpty();
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(cluster.raftServer(2).leader()).isEqualTo(1);
        assertThat(cluster.raftServer(1).nextDeadlineNanos()).as("no timer").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void group_does_not_quiesce_without_node_heartbeats() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).runFor(20 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
    }

    @Test
    void proposal_unquiesces_all_members() {
        ScriptedCluster cluster = quiescedCluster().propose(1).runUntilIdle();

        assertThat(cluster.formatLog(1)).isEqualTo("1 1 1 |");
        assertThat(cluster.formatLog(3)).isEqualTo("1 1 1 |");
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
        assertThat(runUntilQuiesced(cluster).leader())
                .as("leader after quiescing again")
                .isEqualTo(1);
    }

    @Test
    void quiesced_follower_forwards_proposals_to_the_leader() {
        assertThat(quiescedCluster().propose(2).runUntilIdle().formatLog(3)).isEqualTo("1 1 1 |");
    }

    @Test
    void reads_in_a_quiesced_group_are_confirmed_by_a_quorum() {
        ScriptedCluster cluster = quiescedCluster().startRead(1, 7).startRead(3, 8);
        assertThat(cluster.member(1).reads).as("reads before confirmation").isEmpty();
        cluster.runUntilIdle();

        assertThat(cluster.member(1).reads).containsEntry(7L, 2L);
        assertThat(cluster.member(3).reads).containsEntry(8L, 2L);
    }

    @Test
    void any_local_request_unquiesces_the_member() {
        for (int id = 1; id <= 2; id++) {
            int member = id;
            assertThat(quiesceAndIsolate(member)
                            .propose(member)
                            .raftServer(member)
                            .isQuiesced())
                    .isFalse();
            assertThat(quiesceAndIsolate(member)
                            .startRead(member, 7)
                            .raftServer(member)
                            .isQuiesced())
                    .isFalse();
            assertThat(quiesceAndIsolate(member)
                            .transferLeadership(member, 3)
                            .raftServer(member)
                            .isQuiesced())
                    .isFalse();
            assertThat(quiesceAndIsolate(member)
                            .changeMembership(member, 1, ClusterDiagram.parseMembers("1 2"))
                            .raftServer(member)
                            .isQuiesced())
                    .isFalse();
        }
    }

    private static ScriptedCluster quiesceAndIsolate(long member) {
        return quiescedCluster().isolate(member);
    }

    @Test
    void forwarded_proposal_unquiesces_the_leader() {
        ScriptedCluster cluster = quiescedCluster().dropMessages(m -> m.from() == 1 && m instanceof AppendEntries);
        cluster.propose(2).runUntilIdle();
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(3);
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
    }

    @Test
    void append_response_unquiesces_the_leader() {
        ScriptedCluster cluster = quiescedCluster().deliverAppendAck(2, 1, 2);
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
    }

    @Test
    void quiesced_leader_can_transfer_leadership() {
        assertThat(quiescedCluster().transferLeadership(1, 3).runUntilIdle().leader())
                .isEqualTo(3);
    }

    @Test
    void leader_does_not_quiesce_while_a_follower_lags() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        cluster.isolate(3).propose(1).runFor(10 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        cluster.healNetwork().runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.formatLog(3)).isEqualTo("1 1 |");
        assertThat(cluster.raftServer(3).isQuiesced()).isTrue();
    }

    @Test
    void leader_does_not_quiesce_while_a_node_is_unreachable() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        reportNodeStatus(cluster, 1, 3, 0);

        assertThat(cluster.runFor(10 * ScriptedCluster.TIMEOUT).raftServer(1).isQuiesced())
                .isFalse();
    }

    @Test
    void follower_does_not_quiesce_if_its_log_end_differs_from_the_leaders_commit_index() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        cluster.clearSentMessages().deliver(new Heartbeat(1, 2, 1, 0, 0, cluster.now() + 1, PROCESS_RUN + 1));

        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
        assertThat(cluster.sentMessages(HeartbeatReply.class)).noneMatch(HeartbeatReply::quiesced);
    }

    @Test
    void follower_does_not_quiesce_with_a_pending_commit_snapshot_or_repair() {
        assertThat(tryQuiesceFollower(ScriptedCluster.withLeader(3))).isTrue();

        ScriptedCluster uncommitted = ScriptedCluster.withLeader(3).dropMessages(AppendEntriesReply.class::isInstance);
        assertThat(tryQuiesceFollower(uncommitted.propose(1).runUntilIdle())).isFalse();

        ScriptedCluster fetching = ScriptedCluster.withLeader(3);
        fetching.member(2).snapshotsPaused = true;
        fetching.deliver(new InstallSnapshot(
                1,
                2,
                1,
                new SnapshotMeta(9, new EntryId(1, 5), fetching.raftServer(1).configuration(), 1, 0, 0)));
        assertThat(tryQuiesceFollower(fetching)).isFalse();

        ScriptedCluster repairing = ScriptedCluster.of("1 term=2: 1\n2 lost term=2: 1\n3 term=2: 1");
        repairing.member(2).repairPaused = true;
        assertThat(tryQuiesceFollower(repairing.elect(1).runFor(2 * ScriptedCluster.TIMEOUT)))
                .isFalse();
        repairing.member(2).repairPaused = false;
        assertThat(tryQuiesceFollower(repairing.runFor(ScriptedCluster.HEARTBEAT)))
                .isTrue();
    }

    /** Sends member 2 a heartbeat that asks it to quiesce, and returns whether it did. */
    private static boolean tryQuiesceFollower(ScriptedCluster cluster) {
        markAllNodesReachable(cluster);
        RaftServer follower = cluster.raftServer(2);
        cluster.deliver(
                new Heartbeat(1, 2, follower.term(), follower.commitIndex(), 0, cluster.now() + 1, PROCESS_RUN + 1));
        return follower.isQuiesced();
    }

    @Test
    void follower_unquiesces_when_the_leaders_node_fails_but_not_when_another_does() {
        ScriptedCluster cluster = quiescedCluster();
        reportNodeStatus(cluster, 2, 3, 0);
        reportNodeStatus(cluster, 2, 1, PROCESS_RUN + 1);
        assertThat(cluster.raftServer(2).isQuiesced())
                .as("the leader's node is unchanged")
                .isTrue();

        reportNodeStatus(cluster, 2, 1, 0);
        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
        assertThat(cluster.raftServer(2).nextDeadlineNanos()).isLessThan(cluster.now() + 2 * ScriptedCluster.TIMEOUT);

        cluster.clearSentMessages();
        reportNodeStatus(cluster, 2, 1, PROCESS_RUN);
        assertThat(cluster.sent).as("the follower is already active").isEmpty();
    }

    @Test
    void quiesce_request_from_before_a_leader_restart_is_ignored() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        cluster.deliver(new Heartbeat(1, 2, 1, 1, 0, cluster.now() + 1, PROCESS_RUN));
        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
        cluster.deliver(new Heartbeat(1, 2, 1, 1, 0, cluster.now() + 2, PROCESS_RUN + 1));
        assertThat(cluster.raftServer(2).isQuiesced()).isTrue();
    }

    @Test
    void duplicate_leader_messages_do_not_unquiesce_a_follower() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).clearSentMessages().propose(1).runUntilIdle();
        List<RaftMessage> old = cluster.sent.stream().filter(m -> m.from() == 1).toList();
        runUntilQuiesced(cluster).runFor(10 * ScriptedCluster.TIMEOUT);
        old.forEach(cluster::deliver);
        assertThat(cluster.raftServer(2).isQuiesced()).isTrue();
        cluster.runUntilIdle().runFor(4 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(2).isQuiesced()).isTrue();
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
    }

    @Test
    void reordered_heartbeat_does_not_quiesce_a_follower() {
        ScriptedCluster cluster = quiescedCluster().propose(1).runUntilIdle();
        cluster.deliver(new Heartbeat(
                1,
                2,
                1,
                cluster.raftServer(2).commitIndex(),
                0,
                cluster.now() - ScriptedCluster.TIMEOUT,
                PROCESS_RUN + 1));
        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
    }

    @Test
    void quiesced_group_fails_over_within_the_normal_election_timeout() {
        ScriptedCluster cluster = quiescedCluster().isolate(1);
        long lastContactNanos = cluster.now();
        cluster.runFor(ScriptedCluster.TIMEOUT - ScriptedCluster.HEARTBEAT);
        for (long id = 2; id <= 3; id++) {
            cluster.member(id).runStep(core -> core.onNodeStatusChanged(1, 0, lastContactNanos, cluster.now()));
        }
        assertThat(deliverPreVoteRequest(cluster, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .as("not before an election timeout is over")
                .isEqualTo(Refusal.LEADER_ALIVE);
        cluster.runFor(ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.leader()).isIn(2L, 3L);
    }

    /** The last group heartbeat may be newer than the last node heartbeat, and the leader's lease depends on it. */
    @Test
    void unquiesced_follower_waits_a_full_timeout_from_the_last_leader_contact() {
        ScriptedCluster cluster = quiescedCluster();
        for (int draw = 0; draw < 20; draw++) {
            cluster.expireTimer(2).runUntilIdle();
            long promisedAt = cluster.now();
            assertThat(cluster.raftServer(2).isQuiesced()).isTrue();

            cluster.member(2)
                    .runStep(
                            core -> core.onNodeStatusChanged(1, 0, promisedAt - ScriptedCluster.HEARTBEAT, promisedAt));

            assertThat(cluster.raftServer(2).nextDeadlineNanos())
                    .isGreaterThanOrEqualTo(promisedAt + ScriptedCluster.TIMEOUT);
            runUntilQuiesced(cluster.runUntilIdle());
        }
    }

    @Test
    void quiesced_group_holds_an_election_after_the_leader_restarts() {
        ScriptedCluster cluster = quiescedCluster().restart(1);
        reportNodeStatus(cluster, 2, 1, PROCESS_RUN + 77);
        reportNodeStatus(cluster, 3, 1, PROCESS_RUN + 77);

        assertThat(cluster.runFor(3 * ScriptedCluster.TIMEOUT).leader()).isNotZero();
    }

    @Test
    void quiesced_leader_sends_a_heartbeat_after_a_follower_restarts() {
        ScriptedCluster cluster = quiescedCluster().restart(3);
        reportNodeStatus(cluster, 1, 3, PROCESS_RUN + 77);
        cluster.runFor(ScriptedCluster.MILLIS);

        assertThat(cluster.raftServer(3).leader()).isEqualTo(1);
    }

    @Test
    void lost_node_heartbeat_causes_no_election_in_a_quiesced_group() {
        ScriptedCluster cluster = quiescedCluster();
        reportNodeStatus(cluster, 2, 1, 0);
        reportNodeStatus(cluster, 2, 1, PROCESS_RUN + 1);
        cluster.runFor(4 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
        assertThat(cluster.raftServer(2).isQuiesced()).isTrue();
    }

    @Test
    void pre_vote_request_is_rejected_and_unquiesces_the_follower() {
        ScriptedCluster cluster = quiescedCluster();
        assertThat(deliverPreVoteRequest(cluster, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
        cluster.isolate(1).advanceClock(ScriptedCluster.TIMEOUT + 1);
        assertThat(deliverPreVoteRequest(cluster, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void follower_that_unquiesces_before_the_leader_quiesces_still_gets_heartbeats() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).propose(1).runUntilIdle();
        markAllNodesReachable(cluster);
        while (!cluster.raftServer(2).isQuiesced()) {
            cluster.runFor(ScriptedCluster.TIMEOUT / 20);
        }
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        deliverPreVoteRequest(cluster, new RequestPreVote(3, 2, 2, new EntryId(1, 2)));
        assertThat(cluster.raftServer(2).isQuiesced()).isFalse();
        cluster.runUntilIdle().runFor(10 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(2).term()).isEqualTo(1);
        assertThat(cluster.raftServer(2).isQuiesced()).isTrue();
    }

    /** The leader of a group can fail while its node keeps sending node heartbeats. */
    @Test
    void quiesced_follower_periodically_probes_its_leader() {
        ScriptedCluster cluster = quiescedCluster();
        cluster.clearSentMessages().runFor(130 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(HeartbeatReply.class, 1))
                .anyMatch(reply -> reply.quiesced() && reply.sentAtNanos() == 0);
        assertThat(cluster.raftServer(1).term())
                .as("the leader responds, so no election starts")
                .isEqualTo(1);
        assertThat(cluster.raftServer(2).isQuiesced()).isTrue();

        cluster.isolate(1).runFor(131 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isIn(2L, 3L);
    }

    @Test
    void isolated_quiesced_leader_steps_down() {
        ScriptedCluster cluster = quiescedCluster().isolate(1);
        reportNodeStatus(cluster, 1, 2, 0);
        reportNodeStatus(cluster, 1, 3, 0);

        assertThat(cluster.runFor(3 * ScriptedCluster.TIMEOUT).role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void removed_member_does_not_prevent_quiescence() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4).isolate(4);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3"))
                .runFor(10 * ScriptedCluster.TIMEOUT)
                .healNetwork();
        markAllNodesReachable(cluster);
        reportNodeStatus(cluster, 1, 4, PROCESS_RUN + 4);
        cluster.runFor(20 * ScriptedCluster.TIMEOUT).clearSentMessages().runFor(60 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.sentMessages(RequestPreVote.class))
                .as("at most one pre-vote round")
                .hasSizeLessThanOrEqualTo(3);
        assertThat(cluster.raftServer(1).isQuiesced()).isTrue();
    }

    @Test
    void member_that_is_added_again_uses_the_normal_election_timeout() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4).isolate(4);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3"))
                .runFor(10 * ScriptedCluster.TIMEOUT)
                .healNetwork()
                .runFor(10 * ScriptedCluster.TIMEOUT);
        cluster.changeMembership(1, 2, ClusterDiagram.parseMembers("1 2 3 4")).runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(1).changes).containsEntry(2L, "NONE: done");

        assertThat(cluster.raftServer(4).nextDeadlineNanos()).isLessThan(cluster.now() + 3 * ScriptedCluster.TIMEOUT);
    }

    @Test
    void quiesced_leader_confirms_its_leadership_after_a_process_pause() {
        ScriptedCluster cluster = quiescedCluster().advanceClock(10 * ScriptedCluster.TIMEOUT);
        cluster.member(1).runStep(core -> core.onProcessPause(10 * ScriptedCluster.TIMEOUT, cluster.now()));
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        assertThat(cluster.raftServer(1).nextDeadlineNanos())
                .as("a heartbeat is due immediately")
                .isEqualTo(cluster.now());
        cluster.propose(1);
        assertThat(cluster.member(1).rejectedProposals).containsValue(Refusal.NO_QUORUM);
        cluster.runFor(2 * ScriptedCluster.HEARTBEAT).propose(1).runUntilIdle();

        assertThat(cluster.formatLog(1)).isEqualTo("1 1 1 |");
    }

    @Test
    void quiesced_followers_do_not_count_as_confirmation_after_a_leader_pause() {
        ScriptedCluster cluster = quiescedCluster().advanceClock(10 * ScriptedCluster.TIMEOUT);
        cluster.raftServer(1).onProcessPause(10 * ScriptedCluster.TIMEOUT, cluster.now());
        cluster.advanceClock(ScriptedCluster.MILLIS).propose(1);
        assertThat(cluster.member(1).rejectedProposals).containsValue(Refusal.NO_QUORUM);
    }

    @Test
    void quiesced_follower_grants_pre_votes_after_a_term_change_and_lease_expiry() {
        ScriptedCluster cluster = runUntilQuiesced(ScriptedCluster.of("1 lease:\n2:\n3:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .propose(1)
                .runUntilIdle());
        cluster.isolate(1)
                .advanceClock(ScriptedCluster.TIMEOUT)
                .deliver(new HeartbeatReply(3, 2, 5, 0, 0, 0))
                .runUntilIdle();
        assertThat(cluster.raftServer(2).term()).isEqualTo(5);
        assertThat(deliverPreVoteRequest(cluster, new RequestPreVote(3, 2, 6, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void stale_quiesce_confirmation_does_not_quiesce_the_leader() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        cluster.runFor(ScriptedCluster.TIMEOUT)
                .holdMessages(m -> m instanceof HeartbeatReply reply && reply.from() == 3 && reply.quiesced());
        cluster.runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.held).isNotEmpty();
        List<? extends Object> old = List.copyOf(cluster.held);
        cluster.propose(1).runUntilIdle();
        old.forEach(reply -> cluster.deliver((HeartbeatReply) reply));
        cluster.runFor(5 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        cluster.healNetwork().runFor(ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(1).isQuiesced()).isTrue();
    }

    private static Refusal deliverPreVoteRequest(ScriptedCluster cluster, RequestPreVote request) {
        cluster.clearSentMessages().deliver(request);
        return cluster.sentMessages(RequestPreVoteReply.class).get(0).refusal();
    }

    /** Sending a heartbeat for every response would cause an endless exchange of messages. */
    @Test
    void duplicate_response_does_not_make_a_quiesced_leader_send_a_heartbeat() {
        ScriptedCluster cluster = quiescedCluster();
        cluster.deliver(new HeartbeatReply(2, 1, 1, 0, cluster.now(), 0, RepairState.INTACT.toWire(), true));
        assertThat(cluster.sent).isEmpty();
    }
}
