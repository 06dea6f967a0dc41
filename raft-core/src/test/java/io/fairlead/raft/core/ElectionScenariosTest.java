package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.deliverVoteRequest;
import static io.fairlead.raft.core.Fixtures.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests campaigning, voting and pre-vote (§5.2, §5.4.1, dissertation §9.6). */
class ElectionScenariosTest {
    @Test
    void election_timeout_starts_a_pre_vote_without_changing_the_term() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1: 1 1 3
                2: 1 1
                3: 1
                """);
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");

        cluster.expireTimer(1);

        assertThat(cluster.role(1)).isEqualTo("PRE_CANDIDATE");
        assertThat(cluster.raftServer(1).term()).isEqualTo(3);
        assertThat(cluster.sentMessages(RequestPreVote.class))
                .containsExactly(
                        new RequestPreVote(1, 2, 4, new EntryId(3, 3)), new RequestPreVote(1, 3, 4, new EntryId(3, 3)));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, LEADER",
        "3, 0, LEADER",
        "3, 1, LEADER",
        "3, 2, PRE_CANDIDATE",
        "5, 2, LEADER",
        "5, 3, PRE_CANDIDATE"
    })
    void candidate_wins_exactly_when_a_majority_responds(int voters, int dead, String role) {
        ScriptedCluster cluster = ScriptedCluster.of(voters);
        for (int id = voters; id > voters - dead; id--) {
            cluster.crash(id);
        }
        cluster.expireTimer(1).runUntilIdle();

        assertThat(cluster.role(1)).isEqualTo(role);
        assertThat(cluster.raftServer(1).term()).isEqualTo(role.equals("LEADER") ? 1 : 0);
        assertThat(cluster.member(1).roles.contains("CANDIDATE in term 1: won the pre-vote"))
                .isEqualTo(role.equals("LEADER"));
    }

    @Test
    void sole_voter_campaigns_immediately() {
        ScriptedCluster alone = ScriptedCluster.of(1);
        alone.tick(1).runUntilIdle();
        assertThat(alone.role(1)).isEqualTo("LEADER");

        ScriptedCluster three = ScriptedCluster.of(3);
        three.tick(1).runUntilIdle();
        assertThat(three.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void candidate_rejected_by_a_majority_becomes_a_follower() {
        ScriptedCluster cluster = ScriptedCluster.of(3).holdMessages(RequestVote.class::isInstance);
        cluster.expireTimer(1).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.deliver(new RequestVoteReply(2, 1, 1, Refusal.ALREADY_VOTED, 0));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
        cluster.deliver(new RequestVoteReply(3, 1, 1, Refusal.ALREADY_VOTED, 0));

        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
        assertThat(cluster.raftServer(1).leader()).isZero();
    }

    @Test
    void sole_voter_becomes_leader_once_its_vote_is_durable() {
        ScriptedCluster cluster = ScriptedCluster.of(1);
        cluster.member(1).diskPaused = true;
        cluster.expireTimer(1).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.formatLog(1)).isEqualTo("1 |");
    }

    @Test
    void candidate_requests_votes_only_after_its_own_vote_is_durable() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        cluster.member(1).diskPaused = true;
        cluster.expireTimer(1).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
        assertThat(cluster.sentMessages(RequestVote.class)).isEmpty();

        // The crash loses the new term, so votes for that term must not elect this member.
        cluster.restart(1).deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        cluster.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void vote_is_durable_before_the_response_is_sent() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        cluster.member(3).diskPaused = true;
        cluster.deliver(voteRequest(1, 3, 1, 0, 0)).runUntilIdle();
        assertThat(cluster.sentMessages(RequestVoteReply.class)).isEmpty();

        cluster.member(3).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.sentMessages(RequestVoteReply.class)).hasSize(1);
        cluster.restart(3);
        assertThat(deliverVoteRequest(cluster, voteRequest(2, 3, 1, 5, 5))).isEqualTo(Refusal.ALREADY_VOTED);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
    }

    @Test
    void own_vote_that_is_synced_after_a_lost_election_is_ignored() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        cluster.member(1).diskPaused = true;
        cluster.expireTimer(1).runUntilIdle();
        cluster.deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        cluster.deliver(new Heartbeat(3, 1, 2, 0, 0, 1));

        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();

        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(1).leader()).isEqualTo(3);
    }

    @Test
    void candidate_with_a_majority_waits_until_its_own_vote_is_durable() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        cluster.member(1).diskPaused = true;
        cluster.expireTimer(1).runUntilIdle();
        cluster.deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        cluster.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    @Test
    void late_pre_vote_responses_do_not_affect_the_leader() {
        ScriptedCluster cluster = ScriptedCluster.of(5)
                .holdMessages(m -> m instanceof RequestPreVoteReply && m.from() > 3)
                .elect(1);
        long term = cluster.raftServer(1).term();

        cluster.healNetwork().runUntilIdle();

        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.raftServer(1).term()).isEqualTo(term);
    }

    @Test
    void granted_pre_votes_do_not_count_as_votes() {
        ScriptedCluster cluster = ScriptedCluster.of(5)
                .holdMessages(m -> m instanceof RequestVote || (m instanceof RequestPreVoteReply && m.from() > 3));
        cluster.expireTimer(1).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.held.stream()
                .filter(RequestPreVoteReply.class::isInstance)
                .toList()
                .forEach(cluster::deliver);

        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
    }

    @Test
    void only_the_first_response_of_each_voter_counts() {
        ScriptedCluster cluster = ScriptedCluster.of(5).holdMessages(RequestVote.class::isInstance);
        cluster.expireTimer(1).runUntilIdle();
        for (int i = 0; i < 3; i++) {
            cluster.deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        }
        cluster.deliver(new RequestVoteReply(3, 1, 1, Refusal.ALREADY_VOTED, 4));
        cluster.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.deliver(new RequestVoteReply(4, 1, 1, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    @Test
    void timed_out_candidate_returns_to_pre_vote_without_raising_its_term() {
        ScriptedCluster cluster = ScriptedCluster.of(3).dropMessages(RequestVoteReply.class::isInstance);
        cluster.expireTimer(1).runUntilIdle();
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);

        cluster.isolate(1).expireTimer(1).runUntilIdle().expireTimer(1).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("PRE_CANDIDATE");
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
    }

    @Test
    void each_member_can_be_elected_in_turn() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        for (long id : new long[] {1, 2, 3, 1}) {
            cluster.elect(id);
            for (long other = 1; other <= 3; other++) {
                assertThat(cluster.raftServer(other).leader()).isEqualTo(id);
            }
        }
    }

    @Test
    void newer_uncommitted_entry_of_a_minority_is_overwritten() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=1: 1
                2 term=1: 1
                3 term=2: 2
                4 term=2 vote=3:
                5 term=2 vote=3:
                """);
        cluster.expireTimer(1).runUntilIdle(); // Member 1 learns of term 2 from the rejections.
        assertThat(cluster.raftServer(1).term()).isEqualTo(2);
        cluster.elect(1).runFor(ScriptedCluster.HEARTBEAT);

        for (long id = 1; id <= 5; id++) {
            assertThat(cluster.formatLog(id)).isEqualTo("1 3 |");
        }
    }

    @Test
    void reconnected_member_does_not_disrupt_the_leader() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).runFor(5 * ScriptedCluster.TIMEOUT);
        long term = cluster.raftServer(1).term();

        cluster.healNetwork().expireTimer(3).runFor(2 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.raftServer(3).term()).isEqualTo(term);
        assertThat(cluster.formatLog(3)).isEqualTo(cluster.formatLog(1));
    }

    @Test
    void split_vote_is_resolved_by_a_later_round() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=1:
                2 term=1:
                3 term=1:
                """).crash(1);
        cluster.holdMessages(RequestVote.class::isInstance);
        cluster.expireTimer(2).expireTimer(3).runUntilIdle();
        assertThat(cluster.raftServer(2).term()).isEqualTo(2);
        assertThat(cluster.raftServer(3).term()).isEqualTo(2);
        assertThat(cluster.leader()).isZero();

        cluster.healNetwork().runFor(6 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isNotZero();
    }

    /** Tests the up-to-date check of §5.4.1. The voter's last entry has term 2 and index 2. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, LOG_BEHIND", "1, 3, LOG_BEHIND", "1, 100, LOG_BEHIND",
        "2, 1, LOG_BEHIND", "2, 2, NONE", "2, 3, NONE",
        "3, 1, NONE", "3, 2, NONE", "3, 3, NONE"
    })
    void vote_needs_a_log_that_is_up_to_date(long lastTerm, long lastIndex, Refusal expected) {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=2:
                2 term=2: 1 2
                3 term=2: 1 2
                """);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 4, lastTerm, lastIndex)))
                .isEqualTo(expected);
        RequestPreVote preVote = new RequestPreVote(1, 3, 4, new EntryId(lastTerm, lastIndex));
        assertThat(deliverVoteRequest(cluster, preVote)).as("pre-vote result").isEqualTo(expected);
        assertThat(cluster.raftServer(3).term())
                .as("a pre-vote does not change the term")
                .isEqualTo(2);
        assertThat(cluster.raftServer(3).votedFor()).isZero();
    }

    @Test
    void member_votes_for_only_one_candidate_per_term() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, voteRequest(2, 3, 1, 0, 0))).isEqualTo(Refusal.ALREADY_VOTED);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, voteRequest(2, 3, 2, 0, 0))).isEqualTo(Refusal.NONE);
    }

    @Test
    void follower_rejects_vote_requests_for_the_term_of_its_leader() {
        ScriptedCluster cluster = ScriptedCluster.of(5).holdMessages(m -> m instanceof RequestVote && m.to() == 5);
        cluster.elect(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(5).votedFor()).isZero();
        assertThat(cluster.raftServer(5).leader()).isEqualTo(1);

        cluster.advanceClock(3 * ScriptedCluster.TIMEOUT);
        assertThat(deliverVoteRequest(cluster, voteRequest(4, 5, 1, 1, 1))).isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(cluster.raftServer(5).votedFor()).isZero();
    }

    @Test
    void votes_from_an_earlier_term_are_ignored() {
        ScriptedCluster cluster = ScriptedCluster.of(3).isolate(1);
        cluster.deliver(new TimeoutNow(2, 1, 0))
                .runUntilIdle()
                .deliver(new TimeoutNow(2, 1, 1))
                .runUntilIdle();
        assertThat(cluster.raftServer(1).term()).isEqualTo(2);

        cluster.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
        cluster.deliver(new RequestVoteReply(3, 1, 2, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    @Test
    void rejection_with_a_higher_term_ends_the_campaign() {
        ScriptedCluster cluster = ScriptedCluster.of(5).isolate(1);
        cluster.deliver(new TimeoutNow(2, 1, 0)).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.deliver(new RequestVoteReply(3, 1, 7, Refusal.STALE_TERM, 0));
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(1).term()).isEqualTo(7);
    }

    @Test
    void pre_votes_granted_for_another_term_are_ignored() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 3\n2 term=3: 3\n3 term=3: 3")
                .isolate(1)
                .expireTimer(1);
        cluster.deliver(new RequestPreVoteReply(2, 1, 3, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("PRE_CANDIDATE");

        cluster.deliver(new RequestPreVoteReply(2, 1, 4, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
    }

    @Test
    void pre_vote_for_the_current_term_is_granted_only_to_the_candidate_voted_for() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(2, 3, 1, EntryId.ZERO)))
                .isEqualTo(Refusal.STALE_TERM);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 3, 1, EntryId.ZERO)))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void pre_vote_for_an_earlier_term_is_rejected_even_for_the_candidate_voted_for() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 5, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 3, 4, EntryId.ZERO)))
                .isEqualTo(Refusal.STALE_TERM);
    }

    /** Voters with a live leader reject a candidate without adopting its term. */
    @Test
    void rejections_with_a_lower_term_from_a_majority_end_the_campaign() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1 term=4:\n2 term=4:\n3 term=4:").isolate(1);
        cluster.deliver(new TimeoutNow(2, 1, 4)).runUntilIdle();
        assertThat(cluster.raftServer(1).term()).isEqualTo(5);

        cluster.deliver(new RequestVoteReply(2, 1, 4, Refusal.LEADER_ALIVE, 3));
        cluster.deliver(new RequestVoteReply(3, 1, 4, Refusal.LEADER_ALIVE, 3));
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FOLLOWER", "PRE_CANDIDATE", "CANDIDATE", "LEARNER"})
    void member_grants_votes_in_every_non_leader_role(String role) {
        ScriptedCluster cluster =
                role.equals("LEARNER") ? ScriptedCluster.of("1:\n2:\n3 learner:") : ScriptedCluster.of(3);
        cluster.isolate(3);
        if (role.equals("PRE_CANDIDATE")) {
            cluster.expireTimer(3).runUntilIdle();
        } else if (role.equals("CANDIDATE")) {
            cluster.deliver(new TimeoutNow(1, 3, 0)).runUntilIdle();
        }
        assertThat(cluster.role(3)).isEqualTo(role);
        long term = cluster.raftServer(3).term();

        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 3, term + 1, new EntryId(9, 9))))
                .isEqualTo(Refusal.NONE);
        assertThat(cluster.role(3)).isEqualTo(role);
        assertThat(cluster.raftServer(3).term()).isEqualTo(term);

        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, term + 1, 9, 9)))
                .isEqualTo(Refusal.NONE);
        assertThat(cluster.raftServer(3).term()).isEqualTo(term + 1);
        assertThat(cluster.raftServer(3).votedFor()).isEqualTo(1);
    }

    @Test
    void stale_vote_request_is_rejected_with_the_current_term() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=5: 5
                2 term=3: 3
                """);
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(2, 1, 4, new EntryId(3, 1))))
                .isEqualTo(Refusal.STALE_TERM);
        assertThat(cluster.raftServer(2).term())
                .as("the requester adopts the higher term")
                .isEqualTo(5);
        assertThat(deliverVoteRequest(cluster, voteRequest(2, 1, 4, 3, 1))).isEqualTo(Refusal.STALE_TERM);
    }

    @Test
    void member_with_a_stale_term_helps_to_elect_a_new_leader() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=7: 1 5
                2 term=7: 1 5
                3 term=2: 1
                """).crash(1);

        cluster.runFor(6 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(cluster.formatLog(3)).isEqualTo(cluster.formatLog(2));
    }

    @Test
    void member_with_a_high_term_and_a_stale_log_does_not_block_elections() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=2: 1 2 2
                2 term=2: 1 2 2
                3 term=7: 1
                """).crash(1);
        cluster.runFor(10 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(cluster.raftServer(2).term()).isGreaterThanOrEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"learner", "outside"})
    void non_voter_never_campaigns(String part) {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3 " + part + ":");
        cluster.advanceClock(10 * ScriptedCluster.TIMEOUT).tick(3);
        cluster.deliver(new TimeoutNow(1, 3, 0)).runUntilIdle();

        assertThat(cluster.role(3)).isIn("LEARNER", "FOLLOWER");
        assertThat(cluster.sent).noneMatch(m -> m.from() == 3);
        assertThat(cluster.raftServer(3).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void leader_ignores_a_timeout_now_message() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.deliver(new TimeoutNow(2, 1, 1)).runUntilIdle();
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    /** A member must not campaign while it receives a snapshot, because the snapshot may change its configuration. */
    @Test
    void member_does_not_campaign_while_receiving_a_snapshot() {
        ScriptedCluster cluster = ScriptedCluster.of(3).crash(3).elect(1);
        cluster.member(1).snapshotAndCompactLog(1);
        cluster.restart(3);
        cluster.member(3).snapshotsPaused = true;
        cluster.runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(3).fetching).hasSize(1);

        cluster.isolate(3).expireTimer(3).expireTimer(3).runUntilIdle();
        assertThat(cluster.role(3)).isEqualTo("FOLLOWER");
    }

    /** The voter may not have received the configuration that adds the candidate. */
    @Test
    void unknown_candidate_with_log_entries_can_get_votes() {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1\n2: 1\n3: 1\n4 outside: 1");
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(4, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster, voteRequest(4, 2, 2, 1, 2))).isEqualTo(Refusal.NONE);
    }

    @Test
    void member_without_a_configuration_votes_and_follows_a_leader() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3 outside:");
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        cluster.deliver(new Heartbeat(2, 3, 2, 0, 0, 1)).runUntilIdle();
        assertThat(cluster.raftServer(3).leader()).isEqualTo(2);
    }
}
