package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.vote;
import static io.fairlead.raft.core.Given.voteAnswer;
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
    void followerAsksAllOthersFirstAndKeepsItsTerm() {
        Scene scene = Scene.of("""
                1: 1 1 3
                2: 1 1
                3: 1
                """);
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");

        scene.timeout(1);

        assertThat(scene.role(1)).isEqualTo("PRE_CANDIDATE");
        assertThat(scene.core(1).term()).isEqualTo(3);
        assertThat(scene.sent(RequestPreVote.class))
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
    void winsIffAMajorityAnswers(int voters, int dead, String role) {
        Scene scene = Scene.of(voters);
        for (int id = voters; id > voters - dead; id--) {
            scene.crash(id);
        }
        scene.timeout(1).settle();

        assertThat(scene.role(1)).isEqualTo(role);
        assertThat(scene.core(1).term()).isEqualTo(role.equals("LEADER") ? 1 : 0);
        assertThat(scene.actor(1).roles.contains("CANDIDATE in term 1: won the pre-vote"))
                .isEqualTo(role.equals("LEADER"));
    }

    @Test
    void theOnlyVoterStandsAtOnce() {
        Scene alone = Scene.of(1);
        alone.tick(1).settle();
        assertThat(alone.role(1)).isEqualTo("LEADER");

        Scene three = Scene.of(3);
        three.tick(1).settle();
        assertThat(three.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void candidateThatIsRefusedByAMajorityFollows() {
        Scene scene = Scene.of(3).hold(RequestVote.class::isInstance);
        scene.timeout(1).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.deliver(new RequestVoteReply(2, 1, 1, Refusal.ALREADY_VOTED, 0));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
        scene.deliver(new RequestVoteReply(3, 1, 1, Refusal.ALREADY_VOTED, 0));

        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.core(1).term()).isEqualTo(1);
        assertThat(scene.core(1).leader()).isZero();
    }

    @Test
    void onlyVoterLeadsAsSoonAsItsVoteIsDurable() {
        Scene scene = Scene.of(1);
        scene.actor(1).diskHeld = true;
        scene.timeout(1).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.actor(1).diskHeld = false;
        scene.settle();
        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.log(1)).isEqualTo("1 |");
    }

    @Test
    void candidateAsksWhenItsOwnVoteIsDurable() {
        Scene scene = Scene.of(3);
        scene.actor(1).diskHeld = true;
        scene.timeout(1).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
        assertThat(scene.sent(RequestVote.class)).isEmpty();

        // The crash loses the new term, so votes for that term must not elect this member.
        scene.restart(1).deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        scene.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void voteIsDurableBeforeItIsTold() {
        Scene scene = Scene.of(3);
        scene.actor(3).diskHeld = true;
        scene.deliver(vote(1, 3, 1, 0, 0)).settle();
        assertThat(scene.sent(RequestVoteReply.class)).isEmpty();

        scene.actor(3).diskHeld = false;
        scene.settle();
        assertThat(scene.sent(RequestVoteReply.class)).hasSize(1);
        scene.restart(3);
        assertThat(voteAnswer(scene, vote(2, 3, 1, 5, 5))).isEqualTo(Refusal.ALREADY_VOTED);
        assertThat(voteAnswer(scene, vote(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
    }

    @Test
    void ownVoteOfALostElectionDoesNotCount() {
        Scene scene = Scene.of(3);
        scene.actor(1).diskHeld = true;
        scene.timeout(1).settle();
        scene.deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        scene.deliver(new Heartbeat(3, 1, 2, 0, 0, 1));

        scene.actor(1).diskHeld = false;
        scene.settle();

        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.core(1).leader()).isEqualTo(3);
    }

    @Test
    void a_majority_of_the_others_waits_for_the_candidates_own_vote() {
        Scene scene = Scene.of(3);
        scene.actor(1).diskHeld = true;
        scene.timeout(1).settle();
        scene.deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        scene.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.actor(1).diskHeld = false;
        scene.settle();
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    @Test
    void lateAnswersOfAnEarlierRoundChangeNothing() {
        Scene scene = Scene.of(5)
                .hold(m -> m instanceof RequestPreVoteReply && m.from() > 3)
                .elect(1);
        long term = scene.core(1).term();

        scene.heal().settle();

        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.core(1).term()).isEqualTo(term);
    }

    @Test
    void grantsOfTheQuestionAreNoVotes() {
        Scene scene =
                Scene.of(5).hold(m -> m instanceof RequestVote || (m instanceof RequestPreVoteReply && m.from() > 3));
        scene.timeout(1).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.held.stream()
                .filter(RequestPreVoteReply.class::isInstance)
                .toList()
                .forEach(scene::deliver);

        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
    }

    @Test
    void onlyTheFirstAnswerOfAVoterCounts() {
        Scene scene = Scene.of(5).hold(RequestVote.class::isInstance);
        scene.timeout(1).settle();
        for (int i = 0; i < 3; i++) {
            scene.deliver(new RequestVoteReply(2, 1, 1, Refusal.NONE, 0));
        }
        scene.deliver(new RequestVoteReply(3, 1, 1, Refusal.ALREADY_VOTED, 4));
        scene.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.deliver(new RequestVoteReply(4, 1, 1, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    @Test
    void candidateWithoutAnswersAsksAgainFirst() {
        Scene scene = Scene.of(3).drop(RequestVoteReply.class::isInstance);
        scene.timeout(1).settle();
        assertThat(scene.core(1).term()).isEqualTo(1);

        scene.isolate(1).timeout(1).settle().timeout(1).settle();
        assertThat(scene.role(1)).isEqualTo("PRE_CANDIDATE");
        assertThat(scene.core(1).term()).isEqualTo(1);
    }

    @Test
    void leadersInTurn() {
        Scene scene = Scene.of(3);
        for (long id : new long[] {1, 2, 3, 1}) {
            scene.elect(id);
            for (long other = 1; other <= 3; other++) {
                assertThat(scene.core(other).leader()).isEqualTo(id);
            }
        }
    }

    @Test
    void newerUncommittedEntryOfAMinorityIsOverwritten() {
        Scene scene = Scene.of("""
                1 term=1: 1
                2 term=1: 1
                3 term=2: 2
                4 term=2 vote=3:
                5 term=2 vote=3:
                """);
        scene.timeout(1).settle(); // Member 1 learns of term 2 from the rejections.
        assertThat(scene.core(1).term()).isEqualTo(2);
        scene.elect(1).elapse(Scene.HEARTBEAT);

        for (long id = 1; id <= 5; id++) {
            assertThat(scene.log(id)).isEqualTo("1 3 |");
        }
    }

    @Test
    void cutOffMemberDisturbsNobodyWhenItIsBack() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(5 * Scene.E);
        long term = scene.core(1).term();

        scene.heal().timeout(3).elapse(2 * Scene.E);

        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.core(3).term()).isEqualTo(term);
        assertThat(scene.log(3)).isEqualTo(scene.log(1));
    }

    @Test
    void splitVoteIsResolvedByALaterRound() {
        Scene scene = Scene.of("""
                1 term=1:
                2 term=1:
                3 term=1:
                """).crash(1);
        scene.hold(RequestVote.class::isInstance);
        scene.timeout(2).timeout(3).settle();
        assertThat(scene.core(2).term()).isEqualTo(2);
        assertThat(scene.core(3).term()).isEqualTo(2);
        assertThat(scene.leader()).isZero();

        scene.heal().elapse(6 * Scene.E);
        assertThat(scene.leader()).isNotZero();
    }

    /** Tests the up-to-date check of §5.4.1. The voter's last entry has term 2 and index 2. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, LOG_BEHIND", "1, 3, LOG_BEHIND", "1, 100, LOG_BEHIND",
        "2, 1, LOG_BEHIND", "2, 2, NONE", "2, 3, NONE",
        "3, 1, NONE", "3, 2, NONE", "3, 3, NONE"
    })
    void voteNeedsALogThatIsUpToDate(long lastTerm, long lastIndex, Refusal expected) {
        Scene scene = Scene.of("""
                1 term=2:
                2 term=2: 1 2
                3 term=2: 1 2
                """);
        assertThat(voteAnswer(scene, vote(1, 2, 4, lastTerm, lastIndex))).isEqualTo(expected);
        RequestPreVote question = new RequestPreVote(1, 3, 4, new EntryId(lastTerm, lastIndex));
        assertThat(voteAnswer(scene, question)).as("pre-vote result").isEqualTo(expected);
        assertThat(scene.core(3).term())
                .as("a pre-vote does not change the term")
                .isEqualTo(2);
        assertThat(scene.core(3).votedFor()).isZero();
    }

    @Test
    void oneVoteATerm() {
        Scene scene = Scene.of(3);
        assertThat(voteAnswer(scene, vote(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, vote(2, 3, 1, 0, 0))).isEqualTo(Refusal.ALREADY_VOTED);
        assertThat(voteAnswer(scene, vote(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, vote(2, 3, 2, 0, 0))).isEqualTo(Refusal.NONE);
    }

    @Test
    void whoFollowsALeaderElectsNobodyElseInItsTerm() {
        Scene scene = Scene.of(5).hold(m -> m instanceof RequestVote && m.to() == 5);
        scene.elect(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(5).votedFor()).isZero();
        assertThat(scene.core(5).leader()).isEqualTo(1);

        scene.pass(3 * Scene.E);
        assertThat(voteAnswer(scene, vote(4, 5, 1, 1, 1))).isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(scene.core(5).votedFor()).isZero();
    }

    @Test
    void votesOfAnEarlierTermElectNobody() {
        Scene scene = Scene.of(3).isolate(1);
        scene.deliver(new TimeoutNow(2, 1, 0))
                .settle()
                .deliver(new TimeoutNow(2, 1, 1))
                .settle();
        assertThat(scene.core(1).term()).isEqualTo(2);

        scene.deliver(new RequestVoteReply(3, 1, 1, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
        scene.deliver(new RequestVoteReply(3, 1, 2, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    @Test
    void refusalOfALaterTermEndsTheCampaign() {
        Scene scene = Scene.of(5).isolate(1);
        scene.deliver(new TimeoutNow(2, 1, 0)).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.deliver(new RequestVoteReply(3, 1, 7, Refusal.STALE_TERM, 0));
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.core(1).term()).isEqualTo(7);
    }

    @Test
    void answersAboutAnotherTermDoNotCount() {
        Scene scene =
                Scene.of("1 term=3: 3\n2 term=3: 3\n3 term=3: 3").isolate(1).timeout(1);
        scene.deliver(new RequestPreVoteReply(2, 1, 3, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("PRE_CANDIDATE");

        scene.deliver(new RequestPreVoteReply(2, 1, 4, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
    }

    @Test
    void onlyWhoHasTheVoteIsPromisedItAgain() {
        Scene scene = Scene.of(3);
        assertThat(voteAnswer(scene, vote(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, new RequestPreVote(2, 3, 1, EntryId.ZERO))).isEqualTo(Refusal.STALE_TERM);
        assertThat(voteAnswer(scene, new RequestPreVote(1, 3, 1, EntryId.ZERO))).isEqualTo(Refusal.NONE);
    }

    @Test
    void a_vote_that_was_given_says_nothing_about_earlier_terms() {
        Scene scene = Scene.of(3);
        assertThat(voteAnswer(scene, vote(1, 3, 5, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, new RequestPreVote(1, 3, 4, EntryId.ZERO))).isEqualTo(Refusal.STALE_TERM);
    }

    /** Voters with a live leader reject a candidate without adopting its term. */
    @Test
    void a_majority_that_keeps_its_leader_ends_a_campaign_of_a_later_term() {
        Scene scene = Scene.of("1 term=4:\n2 term=4:\n3 term=4:").isolate(1);
        scene.deliver(new TimeoutNow(2, 1, 4)).settle();
        assertThat(scene.core(1).term()).isEqualTo(5);

        scene.deliver(new RequestVoteReply(2, 1, 4, Refusal.LEADER_ALIVE, 3));
        scene.deliver(new RequestVoteReply(3, 1, 4, Refusal.LEADER_ALIVE, 3));
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FOLLOWER", "PRE_CANDIDATE", "CANDIDATE", "LEARNER"})
    void votesInAnyRole(String role) {
        Scene scene = role.equals("LEARNER") ? Scene.of("1:\n2:\n3 learner:") : Scene.of(3);
        scene.isolate(3);
        if (role.equals("PRE_CANDIDATE")) {
            scene.timeout(3).settle();
        } else if (role.equals("CANDIDATE")) {
            scene.deliver(new TimeoutNow(1, 3, 0)).settle();
        }
        assertThat(scene.role(3)).isEqualTo(role);
        long term = scene.core(3).term();

        assertThat(voteAnswer(scene, new RequestPreVote(1, 3, term + 1, new EntryId(9, 9))))
                .isEqualTo(Refusal.NONE);
        assertThat(scene.role(3)).isEqualTo(role);
        assertThat(scene.core(3).term()).isEqualTo(term);

        assertThat(voteAnswer(scene, vote(1, 3, term + 1, 9, 9))).isEqualTo(Refusal.NONE);
        assertThat(scene.core(3).term()).isEqualTo(term + 1);
        assertThat(scene.core(3).votedFor()).isEqualTo(1);
    }

    @Test
    void lowerTermsAreToldTheTerm() {
        Scene scene = Scene.of("""
                1 term=5: 5
                2 term=3: 3
                """);
        assertThat(voteAnswer(scene, new RequestPreVote(2, 1, 4, new EntryId(3, 1))))
                .isEqualTo(Refusal.STALE_TERM);
        assertThat(scene.core(2).term())
                .as("the requester adopts the higher term")
                .isEqualTo(5);
        assertThat(voteAnswer(scene, vote(2, 1, 4, 3, 1))).isEqualTo(Refusal.STALE_TERM);
    }

    @Test
    void memberOfAnOldTermHelpsToElect() {
        Scene scene = Scene.of("""
                1 term=7: 1 5
                2 term=7: 1 5
                3 term=2: 1
                """).crash(1);

        scene.elapse(6 * Scene.E);

        assertThat(scene.leader()).isEqualTo(2);
        assertThat(scene.log(3)).isEqualTo(scene.log(2));
    }

    @Test
    void highTermWithAnOldLogDoesNotBlockThoseWithNewerLogs() {
        Scene scene = Scene.of("""
                1 term=2: 1 2 2
                2 term=2: 1 2 2
                3 term=7: 1
                """).crash(1);
        scene.elapse(10 * Scene.E);

        assertThat(scene.leader()).isEqualTo(2);
        assertThat(scene.core(2).term()).isGreaterThanOrEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"learner", "outside"})
    void whoHasNoVoteDoesNotStand(String part) {
        Scene scene = Scene.of("1:\n2:\n3 " + part + ":");
        scene.pass(10 * Scene.E).tick(3);
        scene.deliver(new TimeoutNow(1, 3, 0)).settle();

        assertThat(scene.role(3)).isIn("LEARNER", "FOLLOWER");
        assertThat(scene.sent).noneMatch(m -> m.from() == 3);
        assertThat(scene.core(3).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void leaderDoesNotStand() {
        Scene scene = Scene.led(3);
        scene.deliver(new TimeoutNow(2, 1, 1)).settle();
        assertThat(scene.core(1).term()).isEqualTo(1);
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    /** The snapshot may change the member's configuration. */
    @Test
    void nobodyStandsWhileASnapshotComesIn() {
        Scene scene = Scene.of(3).crash(3).elect(1);
        scene.actor(1).compact(1);
        scene.restart(3);
        scene.actor(3).snapshotsHeld = true;
        scene.elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.actor(3).fetching).hasSize(1);

        scene.isolate(3).timeout(3).timeout(3).settle();
        assertThat(scene.role(3)).isEqualTo("FOLLOWER");
    }

    /** The voter may not have received the configuration that adds the candidate. */
    @Test
    void a_candidate_with_a_log_need_not_be_known_to_its_voters() {
        Scene scene = Scene.of("1: 1\n2: 1\n3: 1\n4 outside: 1");
        assertThat(voteAnswer(scene, new RequestPreVote(4, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, vote(4, 2, 2, 1, 2))).isEqualTo(Refusal.NONE);
    }

    @Test
    void strangerFollowsAndVotes() {
        Scene scene = Scene.of("1:\n2:\n3 outside:");
        assertThat(voteAnswer(scene, vote(1, 3, 1, 0, 0))).isEqualTo(Refusal.NONE);
        scene.deliver(new Heartbeat(2, 3, 2, 0, 0, 1)).settle();
        assertThat(scene.core(3).leader()).isEqualTo(2);
    }
}
