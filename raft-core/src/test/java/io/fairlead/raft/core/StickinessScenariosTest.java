package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.deliverVoteRequest;
import static io.fairlead.raft.core.Fixtures.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests leader stickiness, check-quorum, term changes and election timeouts (dissertation §4.2.3, §6.2). */
class StickinessScenariosTest {
    @Test
    void candidates_are_rejected_while_the_leader_is_alive() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).propose(1).runUntilIdle();
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(deliverVoteRequest(cluster, voteRequest(3, 2, 9, 1, 2))).isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(deliverVoteRequest(cluster, voteRequest(3, 1, 9, 1, 2)))
                .as("the leader itself")
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(cluster.raftServer(2).term()).as("the term is unchanged").isEqualTo(1);

        cluster.advanceClock(ScriptedCluster.TIMEOUT);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void restarted_leader_may_be_elected_again() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).restart(1);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 2, 2, new EntryId(1, 1))))
                .isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 2, 1, 1))).isEqualTo(Refusal.NONE);
    }

    @Test
    void majority_replaces_a_leader_that_reaches_only_one_follower() {
        ScriptedCluster cluster = ScriptedCluster.of(5).elect(1).runFor(ScriptedCluster.HEARTBEAT);
        cluster.cutLink(1, 3).cutLink(1, 4).cutLink(1, 5).runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isIn(3L, 4L, 5L);
    }

    @Test
    void pre_candidate_forgets_its_leader_and_grants_pre_votes() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(1);
        cluster.expireTimer(3);
        assertThat(cluster.raftServer(3).leader()).isZero();
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(2, 3, 2, new EntryId(1, 1))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void pre_votes_rejected_votes_and_proposals_do_not_reset_the_election_timer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(1);
        long deadline = cluster.raftServer(2).nextDeadlineNanos();
        cluster.advanceClock(ScriptedCluster.TIMEOUT);

        cluster.deliver(new RequestPreVote(3, 2, 2, new EntryId(1, 1)));
        cluster.deliver(new RequestPreVote(3, 2, 2, new EntryId(0, 0)));
        cluster.deliver(voteRequest(3, 2, 2, 0, 0));
        cluster.propose(2);

        assertThat(cluster.raftServer(2).nextDeadlineNanos()).isEqualTo(deadline);
    }

    /** A candidate with a stale log must not delay the members that could win. */
    @Test
    void rejected_vote_request_does_not_reset_the_election_timer() {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1 1\n2: 1 1\n3: 1");
        long deadline = cluster.raftServer(2).nextDeadlineNanos();
        assertThat(deliverVoteRequest(cluster, voteRequest(3, 2, 5, 1, 1))).isEqualTo(Refusal.LOG_BEHIND);
        assertThat(cluster.raftServer(2).term()).isEqualTo(5);
        assertThat(cluster.raftServer(2).nextDeadlineNanos()).isEqualTo(deadline);

        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 6, 1, 2))).isEqualTo(Refusal.NONE);
        assertThat(cluster.raftServer(2).nextDeadlineNanos())
                .as("a granted vote resets the timer")
                .isNotEqualTo(deadline);
    }

    @Test
    void leader_steps_down_only_when_it_loses_its_quorum() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3).runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");

        cluster.isolate(2).runFor(2 * ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.role(1)).isNotEqualTo("LEADER");
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
        assertThat(cluster.member(1).roles).anyMatch(role -> role.contains("no response from a quorum"));
    }

    @Test
    void sole_voter_never_steps_down() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2 learner:").elect(1).isolate(2).runFor(20 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    @Test
    void leader_that_reaches_only_learners_steps_down() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3:\n4 learner:\n5 learner:\n6 learner:")
                .elect(1);
        cluster.isolate(2).isolate(3).runFor(3 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void leader_without_a_quorum_rejects_proposals() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(1)
                .runFor(ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        cluster.propose(1);
        assertThat(cluster.member(1).rejectedProposals).containsValue(Refusal.NO_QUORUM);

        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT).propose(1).runUntilIdle();
        assertThat(cluster.member(1).rejectedProposals).hasSize(1);
    }

    @Test
    void member_with_a_higher_term_rejoins_the_group() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        cluster.deliver(new TimeoutNow(1, 3, 1)).runUntilIdle();
        assertThat(cluster.raftServer(3).term()).isEqualTo(2);

        cluster.healNetwork().runFor(6 * ScriptedCluster.TIMEOUT);

        long term = cluster.raftServer(3).term();
        assertThat(cluster.raftServer(1).term()).isEqualTo(term).isGreaterThanOrEqualTo(2);
        assertThat(cluster.raftServer(2).term()).isEqualTo(term);
        assertThat(cluster.leader()).isNotZero();
    }

    @Test
    void higher_term_makes_the_leader_a_follower() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.deliver(new HeartbeatReply(2, 1, 3, 0, 0, 0));
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(1).leader()).isZero();

        cluster.deliver(new Heartbeat(3, 1, 4, 0, 0, 1));
        assertThat(cluster.raftServer(1).leader()).isEqualTo(3);
        assertThat(cluster.raftServer(1).term()).isEqualTo(4);
    }

    @Test
    void candidate_follows_a_leader_of_the_same_term() {
        ScriptedCluster cluster = ScriptedCluster.of(3).isolate(1);
        cluster.deliver(new TimeoutNow(2, 1, 0)).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.deliver(new Heartbeat(2, 1, 1, 0, 0, 1));

        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(1).leader()).isEqualTo(2);
    }

    @Test
    void messages_from_a_leader_with_a_stale_term_are_rejected() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 1 2\n2 term=3: 1 2");
        cluster.deliver(new AppendEntries(2, 1, 2, new EntryId(1, 1), 2, 0, 1, List.of()))
                .runUntilIdle();
        cluster.deliver(new Heartbeat(2, 1, 2, 2, 0, 1)).runUntilIdle();
        SnapshotMeta snapshot =
                new SnapshotMeta(1, new EntryId(2, 9), cluster.raftServer(1).configuration(), 0, 0, 0);
        cluster.deliver(new InstallSnapshot(2, 1, 2, snapshot));
        assertThat(cluster.member(1).fetching).isEmpty();
        assertThat(cluster.raftServer(1).commitIndex()).isZero();
        assertThat(cluster.raftServer(1).leader()).isZero();
    }

    @Test
    void random_election_timeouts_cover_their_range_and_rarely_collide() {
        int equal = 0;
        TreeSet<Long> tenths = new TreeSet<>();
        for (int round = 0; round < 1000; round++) {
            List<Long> waits = new ArrayList<>();
            for (long id = 1; id <= 5; id++) {
                SplitMix random = new SplitMix(round * 1000L + id);
                long wait = ScriptedCluster.TIMEOUT + random.nextBelow(ScriptedCluster.TIMEOUT);
                waits.add(wait / ScriptedCluster.MILLIS);
                tenths.add(wait / (ScriptedCluster.TIMEOUT / 10));
            }
            long first = waits.stream().sorted().findFirst().orElseThrow();
            equal += waits.stream().filter(wait -> wait == first).count() > 1 ? 1 : 0;
        }
        assertThat(equal).isLessThan(300);
        assertThat(tenths).containsExactly(10L, 11L, 12L, 13L, 14L, 15L, 16L, 17L, 18L, 19L);
    }

    @Test
    void follower_waits_between_one_and_two_election_timeouts() {
        for (int i = 0; i < 100; i++) {
            ScriptedCluster cluster = ScriptedCluster.withLeader(3);
            for (int j = 0; j < i; j++) {
                cluster.nextSeed();
            }
            cluster.restart(2);
            assertThat(cluster.raftServer(2).nextDeadlineNanos() - cluster.now())
                    .isBetween(ScriptedCluster.TIMEOUT, 2 * ScriptedCluster.TIMEOUT - 1);
        }
    }

    @Test
    void paused_follower_waits_another_timeout_before_campaigning() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .advanceClock(20 * ScriptedCluster.TIMEOUT)
                .tick(2);
        assertThat(cluster.role(2)).isEqualTo("FOLLOWER");
        cluster.isolate(1).expireTimer(2);
        assertThat(cluster.role(2)).isEqualTo("PRE_CANDIDATE");
    }

    @Test
    void election_timer_that_fires_very_late_postpones_the_election_once() {
        ScriptedCluster punctual = ScriptedCluster.withLeader(3).isolate(2);
        punctual.advanceClock(punctual.raftServer(2).nextDeadlineNanos() - punctual.now() + ScriptedCluster.TIMEOUT / 2)
                .tick(2);
        assertThat(punctual.role(2)).isEqualTo("PRE_CANDIDATE");

        ScriptedCluster late = ScriptedCluster.withLeader(3).isolate(2);
        for (String role : List.of("FOLLOWER", "PRE_CANDIDATE")) {
            late.advanceClock(late.raftServer(2).nextDeadlineNanos() - late.now() + ScriptedCluster.TIMEOUT / 2 + 1)
                    .tick(2);
            assertThat(late.role(2)).isEqualTo(role);
        }
    }

    @Test
    void campaigning_ends_leader_stickiness() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease:\n2:\n3:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .isolate(1);
        assertThat(cluster.raftServer(2).timer.isWithinStickyPeriod(cluster.now()))
                .isTrue();
        cluster.deliver(new TimeoutNow(1, 2, 1));
        assertThat(cluster.role(2)).isEqualTo("CANDIDATE");
        assertThat(cluster.member(2).roles).last().asString().endsWith("leadership transfer");
        assertThat(cluster.raftServer(2).timer.isWithinStickyPeriod(cluster.now()))
                .isFalse();
    }

    @Test
    void election_timer_restarts_on_each_campaign_and_on_step_down() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3).expireTimer(3);
        assertThat(cluster.raftServer(3).nextDeadlineNanos())
                .isBetween(cluster.now() + ScriptedCluster.TIMEOUT, cluster.now() + 2 * ScriptedCluster.TIMEOUT);

        cluster.advanceClock(ScriptedCluster.TIMEOUT - 1).deliver(new TimeoutNow(1, 3, 1));
        assertThat(cluster.role(3)).isEqualTo("CANDIDATE");
        assertThat(cluster.raftServer(3).nextDeadlineNanos())
                .isBetween(cluster.now() + ScriptedCluster.TIMEOUT, cluster.now() + 2 * ScriptedCluster.TIMEOUT);

        cluster.advanceClock(9 * ScriptedCluster.TIMEOUT).deliver(new HeartbeatReply(2, 1, 7, 0, 0, 0));
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(1).nextDeadlineNanos())
                .isBetween(cluster.now() + ScriptedCluster.TIMEOUT, cluster.now() + 2 * ScriptedCluster.TIMEOUT);
    }

    @Test
    void follower_that_receives_no_entries_does_not_block_commits() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).dropMessages(m -> m.to() == 3 && m instanceof AppendEntries);
        cluster.propose(1).runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.formatLog(2)).isEqualTo("1 1 |");
    }

    @Test
    void duplicate_messages_from_a_dead_leader_do_not_prevent_failover() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .clearSentMessages()
                .propose(1)
                .runUntilIdle()
                .runFor(3 * ScriptedCluster.HEARTBEAT);
        List<RaftMessage> old = cluster.sent.stream().filter(m -> m.from() == 1).toList();
        assertThat(old).hasAtLeastOneElementOfType(AppendEntries.class).hasAtLeastOneElementOfType(Heartbeat.class);
        cluster.crash(1);
        for (long waited = 0;
                waited < 4 * ScriptedCluster.TIMEOUT && cluster.leader() == 0;
                waited += ScriptedCluster.HEARTBEAT) {
            old.forEach(cluster::deliver);
            cluster.runFor(ScriptedCluster.HEARTBEAT);
        }
        assertThat(cluster.leader()).isIn(2L, 3L);
    }

    @Test
    void delayed_heartbeats_do_not_end_a_campaign() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(1)
                .isolate(3)
                .expireTimer(3)
                .clearSentMessages();
        cluster.deliver(new Heartbeat(1, 3, 1, 1, 0, 1));
        cluster.deliver(new Heartbeat(1, 3, 1, 1, 0, 0));
        assertThat(cluster.sent).as("stale heartbeats get no response").isEmpty();
        assertThat(cluster.role(3)).isEqualTo("PRE_CANDIDATE");
        assertThat(cluster.raftServer(3).leader()).isZero();

        cluster.deliver(new Heartbeat(1, 3, 1, 1, 0, cluster.now()));
        assertThat(cluster.role(3)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(3).leader()).isEqualTo(1);
    }

    /** Send times from different leaders cannot be compared, because each leader uses its own clock. */
    @Test
    void timestamp_from_a_former_leader_does_not_make_new_heartbeats_look_stale() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).elect(2).runFor(ScriptedCluster.HEARTBEAT);
        cluster.deliver(new Heartbeat(1, 3, 1, 1, 0, cluster.now() + 1_000 * ScriptedCluster.TIMEOUT));
        long deadline = cluster.raftServer(3).nextDeadlineNanos();
        cluster.runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(3).nextDeadlineNanos()).isGreaterThan(deadline);
        assertThat(cluster.raftServer(3).term()).isEqualTo(2);
    }

    @Test
    void heartbeat_without_a_send_time_does_not_reset_the_election_timer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(1);
        cluster.deliver(new Heartbeat(1, 3, 2, 1, 0, -5 * ScriptedCluster.TIMEOUT));
        long deadline = cluster.raftServer(3).nextDeadlineNanos();
        cluster.advanceClock(ScriptedCluster.HEARTBEAT).deliver(new Heartbeat(1, 3, 2, 1, 0, 0));
        assertThat(cluster.raftServer(3).nextDeadlineNanos()).isEqualTo(deadline);
    }

    @Test
    void reordered_append_is_processed_without_resetting_the_election_timer() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).holdMessages(m -> m.to() == 3 && m instanceof AppendEntries);
        cluster.propose(1).runUntilIdle().runFor(3 * ScriptedCluster.HEARTBEAT);
        long deadline = cluster.raftServer(3).nextDeadlineNanos();
        cluster.advanceClock(ScriptedCluster.HEARTBEAT);
        cluster.held.forEach(cluster::deliver);

        assertThat(cluster.raftServer(3).lastIndex()).isEqualTo(2);
        assertThat(cluster.raftServer(3).nextDeadlineNanos()).isEqualTo(deadline);
    }

    /** A follower may lack the entry that added the candidate, so it cannot know that the candidate is not a member. */
    @Test
    void only_the_leader_rejects_a_candidate_as_removed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        assertThat(Fixtures.deliverVoteRequest(cluster, new RequestPreVote(9, 2, 2, new EntryId(1, 5))))
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(Fixtures.deliverVoteRequest(cluster, new RequestPreVote(9, 1, 2, new EntryId(1, 5))))
                .isEqualTo(Refusal.REMOVED);
    }

    /** One of the outgoing voters may still be the leader and hold a lease. */
    @Test
    void sole_incoming_voter_of_a_joint_configuration_honors_leases_after_a_restart() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease: 1\n2: 1\n3: 1");
        Configuration all = cluster.raftServer(1).configuration();
        Configuration joint = new Configuration(
                all.members(), new TreeSet<>(List.of(1L)), all.voters(), new TreeSet<>(), new TreeSet<>(), true, true);
        cluster.member(1).base = new RestoredState.ConfigurationAt(EntryId.ZERO, joint);

        cluster.restart(1);

        assertThat(Fixtures.deliverVoteRequest(cluster, Fixtures.voteRequest(2, 1, 2, 1, 1)))
                .isEqualTo(Refusal.RECENTLY_RESTARTED);
    }

    @Test
    void heartbeat_from_a_former_leader_with_a_clock_ahead_causes_no_election() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=4: 1\n2 term=4: 1\n3 term=4: 1")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);

        cluster.deliver(new Heartbeat(3, 2, 4, 0, 0, cluster.now() + 1000 * ScriptedCluster.TIMEOUT))
                .clearSentMessages()
                .runFor(5 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.sentMessages(RequestPreVote.class)).isEmpty();
    }
}
