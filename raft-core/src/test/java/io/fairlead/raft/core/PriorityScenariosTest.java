package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.deliverVoteRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests election priorities. */
class PriorityScenariosTest {
    private static ScriptedCluster clusterPreferringMember3() {
        return ScriptedCluster.of("1 priority=1:\n2 priority=1:\n3 priority=5:");
    }

    @Test
    void lower_priority_member_has_a_longer_first_election_timeout() {
        ScriptedCluster cluster = clusterPreferringMember3().isolate(1).isolate(3);
        for (int draw = 0; draw < 50; draw++) {
            cluster.restart(1).restart(3);
            assertThat(nanosUntilTimeout(cluster, 1))
                    .isBetween(3 * ScriptedCluster.TIMEOUT / 2, 5 * ScriptedCluster.TIMEOUT / 2 - 1);
            assertThat(nanosUntilTimeout(cluster, 3))
                    .isBetween(ScriptedCluster.TIMEOUT, 2 * ScriptedCluster.TIMEOUT - 1);
        }
        for (int draw = 0; draw < 50; draw++) {
            cluster.expireTimer(1);
            assertThat(nanosUntilTimeout(cluster, 1))
                    .isBetween(ScriptedCluster.TIMEOUT, 2 * ScriptedCluster.TIMEOUT - 1);
        }
    }

    private static long nanosUntilTimeout(ScriptedCluster cluster, long id) {
        return cluster.raftServer(id).nextDeadlineNanos() - cluster.now();
    }

    @Test
    void member_with_priority_zero_leaves_the_first_elections_to_the_others() {
        ScriptedCluster cluster = ScriptedCluster.of("1 priority=0:\n2:\n3:")
                .advanceClock(4 * ScriptedCluster.TIMEOUT)
                .tick(1);
        cluster.deliver(new TimeoutNow(2, 1, 0)).runUntilIdle();
        assertThat(cluster.sent).isEmpty();
        assertThat(nanosUntilTimeout(cluster, 1)).isBetween(ScriptedCluster.TIMEOUT, 2 * ScriptedCluster.TIMEOUT);
    }

    @Test
    void higher_priority_voter_rejects_pre_votes_until_its_own_timeout() {
        ScriptedCluster cluster = clusterPreferringMember3();
        RequestPreVote preVote = new RequestPreVote(1, 3, 1, EntryId.ZERO);
        assertThat(deliverVoteRequest(cluster, preVote)).isEqualTo(Refusal.LOWER_PRIORITY);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 3, 1, new EntryId(1, 1))))
                .as("a longer log")
                .isEqualTo(Refusal.NONE);

        cluster.isolate(3).expireTimer(3).runUntilIdle();
        assertThat(deliverVoteRequest(cluster, preVote))
                .as("after the voter's own timeout")
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void leadership_moves_to_the_member_with_a_higher_priority() {
        ScriptedCluster cluster = clusterPreferringMember3().isolate(3).elect(1);
        cluster.healNetwork().runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(3);
    }

    /** A new leader delays the transfer because the member with the higher priority may still be starting. */
    @Test
    void new_leader_waits_two_election_timeouts_before_a_priority_transfer() {
        ScriptedCluster cluster = clusterPreferringMember3().isolate(3).elect(1);
        cluster.healNetwork().runFor(2 * ScriptedCluster.TIMEOUT - 2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.leader()).isEqualTo(1);
        cluster.runFor(3 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.leader()).isEqualTo(3);
    }

    @Test
    void leadership_moves_directly_to_the_member_with_the_highest_priority() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2 priority=2:\n3 priority=3:\n4:\n5:")
                .isolate(2)
                .isolate(3)
                .elect(1);
        cluster.healNetwork().runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(3);
        assertThat(cluster.raftServer(3).term())
                .as("one election, one transfer")
                .isEqualTo(2);
    }

    @Test
    void member_with_priority_zero_does_not_lead_if_another_can() {
        for (long dead = 2; dead <= 3; dead++) {
            ScriptedCluster cluster =
                    ScriptedCluster.of("1 priority=0:\n2:\n3:").crash(dead);
            cluster.runFor(10 * ScriptedCluster.TIMEOUT);
            assertThat(cluster.leader()).isEqualTo(5 - dead);
            cluster.transferLeadership(5 - dead, 1).runFor(2 * ScriptedCluster.TIMEOUT);
            assertThat(cluster.leader()).isEqualTo(5 - dead);
            assertThat(cluster.member(5 - dead).changes.get(101L)).startsWith("LOWER_PRIORITY");
        }
    }

    @Test
    void priority_is_ignored_if_the_candidate_is_unknown_or_the_voter_cannot_campaign() {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1\n2 priority=5: 1\n3 learner priority=5: 1");
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(9, 2, 2, new EntryId(1, 1))))
                .as("a candidate of another configuration")
                .isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 3, 2, new EntryId(1, 1))))
                .as("the receiver cannot campaign")
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void priority_transfer_waits_until_the_leader_commits_in_its_term() {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1 |\n2: 1 |\n3 priority=5: 1 |")
                .dropMessages(m -> m instanceof RequestPreVote && m.to() == 3);
        cluster.dropMessages(
                m -> m instanceof AppendEntries append && !append.entries().isEmpty() && append.term() == 2);
        cluster.elect(1).deliverAppendAck(3, 1, 1).runFor(5 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(1).isLeaderReady()).isFalse();
        assertThat(cluster.member(1).changes).as("no transfer was tried").isEmpty();
    }

    @Test
    void priority_zero_takes_effect_before_it_is_committed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).dropMessages(AppendEntriesReply.class::isInstance);
        Configuration withPriorityZero =
                ClusterDiagram.parse("1:\n2 priority=0:\n3:").get(0).configuration();
        cluster.changeMembership(1, 7, withPriorityZero).runUntilIdle();

        assertThat(cluster.raftServer(2).configuration()).isEqualTo(withPriorityZero);
        assertThat(nanosUntilTimeout(cluster, 2)).isGreaterThanOrEqualTo(5 * ScriptedCluster.TIMEOUT);
    }

    /** Each transfer attempt blocks proposals for up to an election timeout. */
    @Test
    void failed_priority_transfer_is_retried_after_twenty_election_timeouts() {
        ScriptedCluster cluster =
                clusterPreferringMember3().isolate(3).elect(1).healNetwork().dropMessages(TimeoutNow.class::isInstance);

        assertThat(cluster.runFor(20 * ScriptedCluster.TIMEOUT).sentMessages(TimeoutNow.class))
                .hasSize(1);
        assertThat(cluster.runFor(5 * ScriptedCluster.TIMEOUT).sentMessages(TimeoutNow.class))
                .hasSize(2);
    }

    @Test
    void priority_transfer_does_not_replace_a_requested_transfer() {
        ScriptedCluster cluster =
                clusterPreferringMember3().isolate(3).elect(1).healNetwork().dropMessages(TimeoutNow.class::isInstance);

        cluster.runFor(3 * ScriptedCluster.TIMEOUT / 2)
                .transferLeadership(1, 2)
                .runFor(ScriptedCluster.TIMEOUT + ScriptedCluster.MILLIS);

        assertThat(cluster.member(1).changes.get(102L)).contains("member 2 did not become the leader");
    }
}
