package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.ReadIndexRequest;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests linearizable reads with ReadIndex and with leader leases (dissertation §6.4). */
class ReadScenariosTest {
    private static final String LEASES = "1 lease:\n2:\n3:";

    private static ScriptedCluster clusterWithLeases() {
        return ScriptedCluster.of(LEASES).elect(1).runFor(ScriptedCluster.HEARTBEAT);
    }

    /** Starts a read on the leader, and returns whether it completed without any message being delivered. */
    private static boolean tryLeaseRead(ScriptedCluster cluster, long leader) {
        long id = 1000 + cluster.sent.size() + cluster.now();
        cluster.startRead(leader, id);
        return cluster.member(leader).reads.containsKey(id);
    }

    // Reads that use ReadIndex.

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void read_completes_only_after_a_quorum_confirms_the_leader(int voters) {
        ScriptedCluster cluster = ScriptedCluster.of(voters).elect(1).propose(1).runUntilIdle();
        cluster.holdMessages(HeartbeatReply.class::isInstance).startRead(1, 7).runUntilIdle();
        int needed = voters / 2; // The number of followers that form a majority with the leader.

        for (int i = 0; i < needed; i++) {
            assertThat(cluster.member(1).reads).as("after %s responses", i).isEmpty();
            cluster.deliver(cluster.held.get(i));
        }
        assertThat(cluster.member(1).reads)
                .containsEntry(7L, cluster.raftServer(1).commitIndex());
    }

    @Test
    void responses_to_earlier_heartbeats_do_not_confirm_a_read() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .holdMessages(HeartbeatReply.class::isInstance)
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.held).isNotEmpty();
        cluster.isolate(2).isolate(3).startRead(1, 7);

        cluster.held.forEach(cluster::deliver);

        assertThat(cluster.member(1).reads).isEmpty();
    }

    @Test
    void learners_do_not_count_toward_a_read_quorum() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2:\n3:\n4 learner:\n5 learner:").elect(1);
        cluster.isolate(2).isolate(3).startRead(1, 7).runUntilIdle();
        assertThat(cluster.member(1).reads).isEmpty();

        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(1).reads).containsKey(7L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void new_leader_serves_reads_only_after_committing_in_its_term(int voters) {
        ScriptedCluster cluster =
                ScriptedCluster.of(voters == 1 ? "1 term=1: 1 1 1" : "1 term=1: 1 1 1\n2 term=1: 1 1\n3 term=1: 1 1");
        cluster.dropMessages(AppendEntries.class::isInstance).expireTimer(1).runUntilIdle();
        if (voters == 1) {
            cluster = ScriptedCluster.of("1 term=1: 1 1 1");
            cluster.expireTimer(1);
            while (!cluster.role(1).equals("LEADER")) {
                cluster.member(1).completeNextDiskWrite();
            }
        }
        cluster.startRead(1, 7);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.raftServer(1).commitIndex()).isLessThan(4);
        assertThat(cluster.member(1).reads).isEmpty();

        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(1).reads).containsEntry(7L, 4L);
    }

    @Test
    void append_responses_also_confirm_reads() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(HeartbeatReply.class::isInstance)
                .startRead(1, 7)
                .runUntilIdle();
        assertThat(cluster.member(1).reads).isEmpty();
        cluster.propose(1).runUntilIdle();
        assertThat(cluster.member(1).reads).containsEntry(7L, 1L);
    }

    @Test
    void concurrent_reads_share_one_heartbeat_round() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .holdMessages(HeartbeatReply.class::isInstance)
                .clearSentMessages()
                .startRead(1, 1);
        for (long id = 2; id <= 50; id++) {
            cluster.startRead(1, id);
        }
        cluster.runUntilIdle();
        assertThat(cluster.sentMessages(Heartbeat.class, 2)).hasSize(1);

        cluster.healNetwork().runUntilIdle();
        assertThat(cluster.member(1).reads).hasSize(50);
        assertThat(cluster.sentMessages(Heartbeat.class, 2)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void back_to_back_read_rounds_contact_only_a_quorum(int voters) {
        ScriptedCluster cluster = ScriptedCluster.withLeader(voters)
                .startRead(1, 1)
                .runUntilIdle()
                .clearSentMessages();

        cluster.startRead(1, 2).runUntilIdle().startRead(1, 3).runUntilIdle();

        assertThat(cluster.member(1).reads).containsOnlyKeys(1L, 2L, 3L);
        assertThat(cluster.sent).filteredOn(Heartbeat.class::isInstance).hasSize(2 * (voters / 2));
    }

    @Test
    void round_that_a_quorum_confirms_in_time_sends_nothing_to_the_others_later() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .runFor(ScriptedCluster.HEARTBEAT)
                .startRead(1, 1)
                .runUntilIdle()
                .clearSentMessages();

        cluster.startRead(1, 2).runUntilIdle().runFor(ScriptedCluster.HEARTBEAT / 5);

        assertThat(cluster.member(1).reads).containsKey(2L);
        assertThat(cluster.sent).filteredOn(Heartbeat.class::isInstance).hasSize(1);
    }

    @Test
    void read_round_after_an_idle_period_contacts_all_followers() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .startRead(1, 1)
                .runUntilIdle()
                .advanceClock(ScriptedCluster.HEARTBEAT / 10)
                .isolate(2);

        cluster.startRead(1, 2).runUntilIdle();

        assertThat(cluster.member(1).reads).containsKey(2L);
    }

    @Test
    void read_rounds_switch_to_another_follower_if_one_is_unresponsive() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .startRead(1, 1)
                .runUntilIdle()
                .isolate(2)
                .startRead(1, 2)
                .runUntilIdle();
        assertThat(cluster.member(1).reads).containsOnlyKeys(1L);

        cluster.runFor(ScriptedCluster.HEARTBEAT / 10);
        assertThat(cluster.member(1).reads).containsOnlyKeys(1L, 2L);

        cluster.startRead(1, 3).runUntilIdle();
        assertThat(cluster.member(1).reads).containsOnlyKeys(1L, 2L, 3L);
    }

    @Test
    void pending_reads_are_rejected_when_the_leader_steps_down() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .holdMessages(HeartbeatReply.class::isInstance)
                .startRead(1, 7)
                .startRead(2, 8)
                .runUntilIdle();
        cluster.deliver(new HeartbeatReply(3, 1, 9, 0, 0, 0)).runUntilIdle();

        assertThat(cluster.member(1).rejectedReads).containsEntry(7L, Refusal.NOT_LEADER);
        assertThat(cluster.member(2).rejectedReads).containsEntry(8L, Refusal.NOT_LEADER);
        cluster.healNetwork().runUntilIdle();
        assertThat(cluster.member(1).reads).isEmpty();
        assertThat(cluster.member(2).reads).isEmpty();
    }

    @Test
    void delayed_responses_do_not_confirm_a_newer_read_on_a_deposed_leader() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).holdMessages(m -> m instanceof HeartbeatReply && m.to() == 1);
        cluster.startRead(1, 7).runUntilIdle();
        cluster.isolate(1).elect(2).propose(2).runUntilIdle();

        cluster.startRead(1, 8);
        cluster.held.forEach(cluster::deliver);
        cluster.runUntilIdle();

        assertThat(cluster.member(1).reads)
                .as("only read 7 began before the leader change")
                .containsOnlyKeys(7L);
    }

    @Test
    void learner_requests_the_read_index_from_the_leader() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2 learner:").elect(1).propose(1).runUntilIdle();
        cluster.runFor(ScriptedCluster.HEARTBEAT).startRead(2, 7).runUntilIdle();
        assertThat(cluster.member(2).reads).containsEntry(7L, 2L);
        assertThat(cluster.sentMessages(ReadIndexRequest.class)).hasSize(1);
        assertThat(cluster.sentMessages(ReadIndexReply.class)).hasSize(1);
    }

    @Test
    void without_a_leader_a_read_fails_at_once() {
        ScriptedCluster cluster = ScriptedCluster.of(3).startRead(2, 7);
        assertThat(cluster.member(2).rejectedReads).containsEntry(7L, Refusal.NOT_LEADER);
    }

    @Test
    void pending_read_index_request_fails_when_the_leader_changes() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(ReadIndexRequest.class::isInstance)
                .startRead(2, 7);
        assertThat(cluster.member(2).rejectedReads).isEmpty();
        cluster.deliver(new Heartbeat(3, 2, 2, 1, 0, 1));
        assertThat(cluster.member(2).rejectedReads).containsEntry(7L, Refusal.NOT_LEADER);

        cluster.member(2).rejectedReads.clear();
        cluster.runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(2).rejectedReads)
                .as("the read is rejected only once")
                .isEmpty();
    }

    @Test
    void lost_read_index_request_times_out() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(ReadIndexRequest.class::isInstance)
                .startRead(2, 7)
                .runFor(ScriptedCluster.TIMEOUT - ScriptedCluster.MILLIS);
        assertThat(cluster.raftServer(2).nextDeadlineNanos()).isEqualTo(cluster.now() + ScriptedCluster.MILLIS);
        assertThat(cluster.tick(2).member(2).rejectedReads).isEmpty();
        cluster.runFor(ScriptedCluster.MILLIS);
        assertThat(cluster.member(2).rejectedReads).containsEntry(7L, Refusal.NO_QUORUM);
    }

    @Test
    void response_to_a_timed_out_read_index_request_is_ignored() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .holdMessages(ReadIndexReply.class::isInstance)
                .startRead(2, 7);
        cluster.runFor(2 * ScriptedCluster.TIMEOUT).healNetwork().runUntilIdle();
        assertThat(cluster.member(2).rejectedReads).containsOnlyKeys(7L);
        assertThat(cluster.member(2).reads).isEmpty();
    }

    @Test
    void follower_rejects_read_index_requests() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).clearSentMessages().deliver(new ReadIndexRequest(3, 2, 7));
        assertThat(cluster.sent).containsExactly(new ReadIndexReply(2, 3, 7, Refusal.NOT_LEADER, 0));
    }

    // Reads that use the leader lease.

    @Test
    void leader_with_a_lease_reads_without_contacting_followers() {
        ScriptedCluster cluster = clusterWithLeases().isolate(1);
        assertThat(tryLeaseRead(cluster, 1)).isTrue();
    }

    /**
     * Check-quorum assumes that the followers were reachable during quiescence, but they have not renewed the lease.
     */
    @Test
    void leader_that_leaves_quiescence_has_no_lease_until_a_quorum_responds() {
        ScriptedCluster cluster = clusterWithLeases();
        QuiescenceScenariosTest.markAllNodesReachable(cluster);
        cluster.runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(1).isQuiesced()).isTrue();

        cluster.holdMessages(message -> message.to() == 1).propose(1).runUntilIdle();

        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
        assertThat(tryLeaseRead(cluster.healNetwork().runUntilIdle(), 1)).isTrue();
    }

    @Test
    void read_needs_a_quorum_if_leases_are_disabled() {
        assertThat(tryLeaseRead(ScriptedCluster.withLeader(3).isolate(1), 1)).isFalse();
    }

    @Test
    void lease_expires_before_followers_can_vote_for_another_candidate() {
        ScriptedCluster cluster = clusterWithLeases().isolate(1);
        long left = cluster.raftServer(1).leaseRemainingNanos(cluster.now());
        assertThat(left).isBetween(1L, ScriptedCluster.TIMEOUT * 85 / 100);

        cluster.advanceClock(left - 1);
        assertThat(tryLeaseRead(cluster, 1)).isTrue();
        cluster.advanceClock(2);
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
        RequestVote request = new RequestVote(3, 2, 5, new EntryId(1, 1), false);
        cluster.clearSentMessages().deliver(request).runUntilIdle();
        assertThat(cluster.sentMessages(RequestVoteReply.class).get(0).granted())
                .as("the voter still rejects candidates")
                .isFalse();
    }

    /** The lease counts from when the request was sent, not from when the response arrived. */
    @Test
    void delayed_responses_do_not_renew_the_lease() {
        ScriptedCluster cluster =
                clusterWithLeases().holdMessages(m -> m instanceof HeartbeatReply || m instanceof AppendEntriesReply);
        cluster.runFor(ScriptedCluster.HEARTBEAT);
        cluster.advanceClock(ScriptedCluster.TIMEOUT);
        cluster.held.forEach(cluster::deliver);
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void learner_responses_do_not_renew_the_lease() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease:\n2:\n3:\n4 learner:\n5 learner:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.isolate(2).isolate(3).runFor(ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void new_leader_has_no_lease_before_committing_in_its_term() {
        ScriptedCluster cluster = ScriptedCluster.of(LEASES)
                .dropMessages(AppendEntries.class::isInstance)
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(1).isLeaderReady()).isFalse();
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void leadership_transfer_disables_the_lease_for_the_rest_of_the_term() {
        ScriptedCluster cluster = clusterWithLeases()
                .dropMessages(TimeoutNow.class::isInstance)
                .transferLeadership(1, 2)
                .runUntilIdle();
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
        assertThat(cluster.raftServer(1).describeDiagnostics(cluster.now()))
                .anyMatch(line -> line.startsWith("the leader lease is" + " disabled"));

        cluster.runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(1).changes.get(102L)).startsWith("NO_QUORUM");
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        cluster.isolate(1);
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void leader_deposed_by_a_delayed_transfer_serves_no_lease_reads() {
        ScriptedCluster cluster = clusterWithLeases()
                .holdMessages(TimeoutNow.class::isInstance)
                .transferLeadership(1, 2)
                .runFor(2 * ScriptedCluster.TIMEOUT);
        TimeoutNow late = (TimeoutNow) cluster.held.get(0);
        cluster.healNetwork().isolate(1).deliver(late).runUntilIdle();
        assertThat(cluster.role(2)).isEqualTo("LEADER");
        cluster.propose(2).runUntilIdle();

        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void restarted_voter_rejects_candidates_until_any_lease_has_expired() {
        ScriptedCluster cluster = clusterWithLeases().isolate(1).restart(2);
        RequestVote request = new RequestVote(3, 2, 5, new EntryId(1, 1), false);
        cluster.clearSentMessages().deliver(request).runUntilIdle();
        assertThat(cluster.sentMessages(RequestVoteReply.class).get(0).refusal())
                .isEqualTo(Refusal.RECENTLY_RESTARTED);
        assertThat(cluster.raftServer(2).term()).isEqualTo(1);

        cluster.advanceClock(ScriptedCluster.TIMEOUT)
                .clearSentMessages()
                .deliver(request)
                .runUntilIdle();
        assertThat(cluster.sentMessages(RequestVoteReply.class).get(0).granted())
                .isTrue();
    }

    @Test
    void voter_grants_votes_right_after_startup_if_it_is_new_or_leases_are_disabled() {
        ScriptedCluster cluster = ScriptedCluster.of(LEASES);
        cluster.deliver(new RequestPreVote(1, 2, 1, EntryId.ZERO));
        assertThat(cluster.sent.toString()).contains("NONE");

        ScriptedCluster without =
                ScriptedCluster.withLeader(3).isolate(1).restart(2).clearSentMessages();
        without.deliver(new RequestVote(3, 2, 5, new EntryId(1, 1), false)).runUntilIdle();
        assertThat(without.sentMessages(RequestVoteReply.class).get(0).granted())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "1 lease: 1; 2: 1; 3: 1, true",
        "1 lease: 1; 2: 1, true",
        "1 lease:; 2: 1, false",
        "1: 1; 2: 1, false",
        "1 lease: 1, false",
        "1 lease: 1; 2 learner: 1, false",
        "1 learner lease: 1; 2: 1, true"
    })
    void restarted_member_delays_voting_only_if_it_may_have_granted_a_lease(String diagram, boolean delaysVoting) {
        ScriptedCluster cluster = ScriptedCluster.of(diagram.replace("; ", "\n"));
        assertThat(cluster.raftServer(1).timer.isWithinStickyPeriod(cluster.now()))
                .isEqualTo(delaysVoting);
        assertThat(cluster.raftServer(1).timer.isWithinStickyPeriod(cluster.now() + ScriptedCluster.TIMEOUT))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1:, NONE", "1 lease:, RESTART_SILENCE"})
    void leader_stickiness_survives_a_term_change_only_with_leases(String first, Refusal expected) {
        ScriptedCluster cluster = ScriptedCluster.of(first + "\n2:\n3:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .isolate(1);
        cluster.deliver(new HeartbeatReply(3, 2, 5, 0, 0, 0));
        assertThat(cluster.raftServer(2).leader()).isZero();
        assertThat(Fixtures.deliverVoteRequest(cluster, Fixtures.voteRequest(3, 2, 6, 1, 1)))
                .isEqualTo(expected);
    }

    @Test
    void leader_counts_toward_the_quorum_for_its_lease() {
        ScriptedCluster cluster = clusterWithLeases()
                .isolate(3)
                .runFor(2 * ScriptedCluster.TIMEOUT)
                .isolate(2);
        assertThat(tryLeaseRead(cluster, 1)).isTrue();
        assertThat(tryLeaseRead(cluster, 1)).as("twice at the same moment").isTrue();
        assertThat(cluster.raftServer(1).describeDiagnostics(cluster.now()))
                .noneMatch(line -> line.contains("is disabled"));
    }

    @Test
    void clock_that_goes_back_ends_the_lease() {
        ScriptedCluster cluster = clusterWithLeases().isolate(1);
        assertThat(tryLeaseRead(cluster, 1)).isTrue();
        cluster.advanceClock(-ScriptedCluster.MILLIS);
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void configuration_change_enables_and_disables_leases() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.dropMessages(m -> m instanceof AppendEntriesReply)
                .changeMembership(1, 1, configurationWithLeases(true))
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(tryLeaseRead(cluster, 1))
                .as("no follower has granted a lease yet")
                .isFalse();

        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(tryLeaseRead(cluster, 1)).isTrue();

        cluster.isolate(1).changeMembership(1, 2, configurationWithLeases(false));
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    private static Configuration configurationWithLeases(boolean on) {
        Configuration plain = ClusterDiagram.parseMembers("1 2 3");
        return new Configuration(
                plain.members(),
                plain.voters(),
                plain.outgoingVoters(),
                plain.learners(),
                plain.learnersNext(),
                false,
                on);
    }

    @Test
    void read_falls_back_to_a_quorum_after_the_lease_expires() {
        ScriptedCluster cluster =
                clusterWithLeases().advanceClock(ScriptedCluster.TIMEOUT).startRead(1, 7);
        assertThat(cluster.member(1).reads).isEmpty();
        cluster.runUntilIdle();
        assertThat(cluster.member(1).reads).containsKey(7L);
    }

    @Test
    void leader_that_leaves_a_sole_voter_behind_serves_no_lease_reads() {
        ScriptedCluster cluster = clusterWithLeases();
        Configuration sole = ClusterDiagram.parseMembers("2");
        Configuration target = new Configuration(
                sole.members(),
                sole.voters(),
                sole.outgoingVoters(),
                sole.learners(),
                sole.learnersNext(),
                false,
                true);
        cluster.dropMessages(
                m -> m.to() == 1 && !cluster.raftServer(1).configuration().isVoter(1));
        cluster.changeMembership(1, 1, target).runUntilIdle();

        cluster.isolate(1).restart(2).runFor(ScriptedCluster.HEARTBEAT);

        assertThat(cluster.role(2)).isEqualTo("LEADER");
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(tryLeaseRead(cluster, 1)).isFalse();
    }

    @Test
    void lease_in_joint_consensus_needs_both_majorities() {
        ScriptedCluster cluster = clusterWithLeases().startNewMember(4).startNewMember(5);
        Configuration target = ClusterDiagram.parseMembers("1 4 5");
        Configuration withLeases = new Configuration(
                target.members(),
                target.voters(),
                target.outgoingVoters(),
                target.learners(),
                target.learnersNext(),
                false,
                true);
        cluster.holdMessages(
                m -> m.from() > 3 && cluster.raftServer(1).configuration().isJoint());
        cluster.changeMembership(1, 1, withLeases).runUntilIdle();
        assertThat(cluster.raftServer(1).configuration().isJoint()).isTrue();

        assertThat(cluster.advanceClock(ScriptedCluster.TIMEOUT / 2)
                        .runFor(ScriptedCluster.TIMEOUT / 2 + ScriptedCluster.HEARTBEAT)
                        .role(1))
                .isEqualTo("LEADER");
        assertThat(tryLeaseRead(cluster, 1))
                .as("members 4 and 5 are unresponsive")
                .isFalse();
    }
}
