package io.fairlead.raft.core;

import static io.fairlead.raft.core.Figure.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.message.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests membership changes (§6, dissertation §4). */
class MembershipScenariosTest {
    private static final long CHANGE = 1;

    private static String end(Scene scene, long leader) {
        return scene.actor(leader).changes.getOrDefault(CHANGE, "in progress");
    }

    @Test
    void newVoterComesInAsLearnerAndIsPromotedWhenItHasCaughtUp() {
        Scene scene = Scene.led(3).propose(1).settle().newcomer(4);
        scene.hold(m -> m instanceof AppendEntriesReply && m.from() == 4);

        scene.change(1, CHANGE, members("1 2 3 4")).settle();

        assertThat(scene.core(1).configuration().voters()).containsExactly(1L, 2L, 3L);
        assertThat(scene.core(1).configuration().learners()).containsExactly(4L);
        assertThat(end(scene, 1)).isEqualTo("in progress");

        scene.heal().settle();
        assertThat(scene.core(1).configuration().voters()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(scene.core(4).configuration()).isEqualTo(scene.core(1).configuration());
        assertThat(end(scene, 1)).isEqualTo("NONE: done");
    }

    @Test
    void nobodyIsPromotedForWhatWasOnlySentToIt() {
        Scene scene = Scene.of("""
                1:
                2:
                3:
                4 term=1 outside:
                """).elect(1);
        scene.actor(4).diskHeld = true;

        scene.change(1, CHANGE, members("1 2 3 4")).elapse(3 * Scene.E);

        assertThat(scene.core(4).lastIndex()).isEqualTo(scene.core(1).lastIndex());
        assertThat(scene.core(1).configuration().isVoter(4)).isFalse();
    }

    /** Returns a cluster whose new member has all entries, but is still in repair mode and cannot vote. */
    private static Scene withNewcomerInDoubt() {
        Scene scene = Scene.led(3).change(1, CHANGE, members("1 2 3 4")).settle();
        return scene.deliver(new AppendEntriesReply(
                        4,
                        1,
                        scene.core(1).term(),
                        true,
                        scene.core(1).lastIndex(),
                        EntryId.ZERO,
                        0,
                        scene.now(),
                        0,
                        Standing.UNPROVEN))
                .settle();
    }

    @Test
    void newcomerThatDiesWhenItHasCaughtUpIsGivenUpAndAnotherChangeTaken() {
        Scene scene = withNewcomerInDoubt().elapse(12 * Scene.E);
        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("member 4", "is not responding", "is unchanged");

        scene.newcomer(5).change(1, 2, members("1 2 3 5")).elapse(5 * Scene.E);
        assertThat(scene.actor(1).changes).containsEntry(2L, "NONE: done");
    }

    @Test
    void newcomerThatAnswersAndNeverGetsToVoteIsGivenUp() {
        Scene scene = withNewcomerInDoubt();
        for (int beat = 0; beat < 36; beat++) {
            scene.elapse(Scene.E / 3)
                    .deliver(new HeartbeatReply(
                            4, 1, scene.core(1).term(), 0, scene.now(), 0, Standing.UNPROVEN, false));
        }
        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("is still unable to vote");
    }

    @Test
    void newcomerThatDoesNotAnswerIsGivenUpAndTheMembershipIsAsItWas() {
        Scene scene = Scene.led(3);
        Configuration before = scene.core(1).configuration();

        scene.change(1, CHANGE, members("1 2 3 4")).elapse(12 * Scene.E);

        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("member 4", "is not responding", "is unchanged");
        assertThat(scene.core(1).configuration()).isEqualTo(before);
        assertThat(scene.core(2).configuration()).isEqualTo(before);
        assertThat(scene.leader()).isEqualTo(1);
    }

    @Test
    void newcomerThatIsAlwaysAnElectionTimeoutBehindIsGivenUp() {
        Scene scene = Scene.led(1).newcomer(2);
        scene.hold(m -> m instanceof AppendEntriesReply && m.from() == 2);
        scene.change(1, CHANGE, members("1 2")).settle();

        for (int round = 0; round < CatchUp.MAX_ROUNDS + 3; round++) {
            scene.elapse(2 * Scene.E).propose(1);
            scene.held.forEach(scene::deliver);
            scene.held.clear();
        }
        scene.elapse(Scene.HEARTBEAT);

        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("cannot keep up");
        assertThat(scene.core(1).configuration().contains(2)).isFalse();
    }

    @Test
    void oneVoterMoreNeedsNoJointConfiguration() {
        Scene scene = Scene.led(1).newcomer(2);
        scene.change(1, CHANGE, members("1 2")).settle();

        assertThat(scene.core(2).configuration().voters()).containsExactly(1L, 2L);
        assertThat(scene.actor(1).configurations).noneMatch(words -> words.contains("+"));
        assertThat(scene.log(2)).isEqualTo(scene.log(1)).endsWith("|");
    }

    @Test
    void twoForTwoGoThroughOneJointConfigurationThatIsLeftByItself() {
        Scene scene = Scene.led(3).newcomer(4).newcomer(5);

        scene.change(1, CHANGE, members("1 4 5")).settle();

        assertThat(scene.core(1).configuration()).isEqualTo(members("1 4 5"));
        assertThat(scene.core(4).configuration()).isEqualTo(members("1 4 5"));
        assertThat(scene.actor(1).configurations)
                .containsOnlyOnce("[1, 4, 5]+[1, 2, 3]")
                .containsOnlyOnce("[1, 4, 5] committed");
        assertThat(end(scene, 1)).isEqualTo("NONE: done");
    }

    @Test
    void whileJointBothHalvesMustAgree() {
        Scene scene = Scene.led(3).newcomer(4).newcomer(5);
        scene.change(1, CHANGE, members("1 4 5"));
        scene.hold(m -> m instanceof AppendEntriesReply
                && (m.from() == 4 || m.from() == 5)
                && scene.core(1).configuration().isJoint());
        scene.settle();
        assertThat(scene.core(1).configuration().isJoint()).isTrue();
        long committed = scene.core(1).commitIndex();

        scene.propose(1).settle();
        assertThat(scene.core(1).commitIndex())
                .as("the old majority alone cannot commit")
                .isEqualTo(committed);

        scene.heal().settle();
        assertThat(scene.core(1).configuration()).isEqualTo(members("1 4 5"));
        assertThat(scene.core(1).commitIndex()).isEqualTo(scene.core(1).lastIndex());
    }

    @Test
    void newLeaderLeavesAJointConfigurationThatItInherits() {
        Scene scene = Scene.led(3).newcomer(4).newcomer(5);
        scene.change(1, CHANGE, members("2 4 5"));
        scene.drop(m ->
                m instanceof AppendEntriesReply && scene.core(1).configuration().isJoint());
        scene.settle();
        assertThat(scene.core(2).configuration().isJoint()).isTrue();

        scene.heal().crash(1).elect(2);

        assertThat(scene.core(2).configuration()).isEqualTo(members("2 4 5"));
        assertThat(scene.core(4).configuration()).isEqualTo(members("2 4 5"));
        assertThat(scene.actor(2).configurations).containsOnlyOnce("[2, 4, 5] committed");
    }

    @Test
    void proposalsWhileJointLeaveItOnce() {
        Scene scene = Scene.led(3);
        scene.change(1, CHANGE, members("1"));
        for (int i = 0; i < 20; i++) {
            scene.propose(1);
        }
        scene.settle();

        assertThat(scene.core(1).configuration()).isEqualTo(members("1"));
        assertThat(scene.actor(1).configurations).containsOnlyOnce("[1]");
    }

    @Test
    void voterBecomesLearnerWhenTheJointConfigurationIsLeft() {
        Scene scene = Scene.led(4);
        scene.change(1, CHANGE, members("1 2 learners 3 4"));
        scene.drop(m -> m instanceof AppendEntries && m.to() != 2);
        Configuration joint = scene.core(1).configuration();

        assertThat(joint.isVoter(3)).isTrue();
        assertThat(joint.learners()).isEmpty();
        assertThat(joint.learnersNext()).containsExactly(3L, 4L);

        scene.heal().elapse(Scene.HEARTBEAT);
        assertThat(scene.core(3).configuration()).isEqualTo(members("1 2 learners 3 4"));
        assertThat(scene.role(3)).isEqualTo("LEARNER");
    }

    @Test
    void anotherVersionThanTheCallerSawIsRefused() {
        Scene scene = Scene.led(3);
        long version = scene.core(1).configurationId().index();
        scene.change(1, CHANGE, members("1 2")).settle();

        long now = scene.core(1).configurationId().index();
        scene.actor(1).input(core -> core.changeMembership(3, members("1 2"), 0, scene.now()));
        assertThat(scene.actor(1).changes.get(3L)).startsWith("SUPERSEDED");
        scene.actor(1).input(core -> core.changeMembership(4, members("1 2 learners 3"), now, scene.now()));
        assertThat(scene.settle().actor(1).changes).containsEntry(4L, "NONE: done");
        scene.change(1, 5, members("1 2")).settle();

        scene.actor(1).input(core -> core.changeMembership(2, members("1 2 3"), version, scene.now()));

        assertThat(scene.actor(1).changes.get(2L))
                .startsWith("SUPERSEDED")
                .contains("read the current configuration" + " and retry");
        assertThat(scene.core(1).configuration()).isEqualTo(members("1 2"));
    }

    @Test
    void changeThatWouldLoseTheQuorumNowIsRefusedAndSaysWhoIsMissing() {
        Scene scene = Scene.led(5).isolate(4).isolate(5).elapse(2 * Scene.E);

        scene.change(1, CHANGE, members("1 4 5"));

        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("[1, 4, 5]", "[4, 5]");
        assertThat(scene.core(1).configuration()).isEqualTo(members("1 2 3 4 5"));
    }

    @Test
    void groupKeepsAtLeastOneVoterWhoMayLead() {
        Scene scene = Scene.led(1);
        scene.change(1, CHANGE, members("learners 1"));
        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("at least one voter");
    }

    @Test
    void someVoterMustBeWantedAsLeader() {
        Scene scene = Scene.led(3);
        scene.change(1, CHANGE, withPriorities("1 2 learners 3", 0, 0, 5));
        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("no member could become the leader");

        scene.change(1, 2, withPriorities("1 2 learners 3", 1, 0, 0)).settle();
        assertThat(scene.actor(1).changes).containsEntry(2L, "NONE: done");
    }

    private static Configuration withPriorities(String words, int... priorities) {
        Configuration plain = members(words);
        List<Member> members = new ArrayList<>();
        for (Member member : plain.members()) {
            members.add(new Member(member.id(), member.address(), member.incarnation(), priorities[members.size()]));
        }
        return new Configuration(
                members, plain.voters(), plain.outgoingVoters(), plain.learners(), plain.learnersNext(), false, false);
    }

    @Test
    void onlyTheLeaderChangesTheMembership() {
        Scene scene = Scene.led(3).change(2, CHANGE, members("1 2"));
        assertThat(end(scene, 2)).startsWith("NOT_LEADER").contains("is not the leader");
    }

    @Test
    void quorumOfThoseWhoVoteNowIsNeededToo() {
        Scene scene = Scene.led(5).isolate(3).isolate(4).isolate(5).elapse(Scene.E + Scene.HEARTBEAT);
        scene.change(1, CHANGE, members("1 2"));
        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("[3, 4, 5]");
    }

    @Test
    void whoIsUnderRepairMakesNoQuorum() {
        Scene scene = Scene.of("1: 1\n2: 1\n3 doubt: 1")
                .drop(ForwardProposals.class::isInstance)
                .elect(1)
                .elapse(Scene.E);
        scene.change(1, CHANGE, members("1 3"));
        assertThat(end(scene, 1)).startsWith("NO_QUORUM").contains("[3]", "in repair mode");
    }

    @Test
    void nobodyIsPromotedBeforeTheStepBeforeIsCommitted() {
        Scene scene = Scene.led(3).newcomer(4);
        scene.hold(m -> m instanceof AppendEntriesReply && m.from() < 4);
        scene.change(1, CHANGE, members("1 2 3 4")).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(4).lastIndex()).isEqualTo(scene.core(1).lastIndex());
        assertThat(scene.core(1).configuration().isVoter(4)).isFalse();

        scene.heal().elapse(2 * Scene.E);
        assertThat(end(scene, 1)).isEqualTo("NONE: done");
    }

    @Test
    void changeWaitsWhileNewcomersCatchUp() {
        Scene scene = Scene.led(3);
        scene.change(1, CHANGE, members("1 2 3 4")).settle().change(1, 2, members("1 2"));
        assertThat(scene.actor(1).changes.get(2L)).contains("membership change is in progress");
    }

    @Test
    void jointConfigurationIsNotLeftBeforeItIsCommitted() {
        Scene scene = Scene.led(4).drop(AppendEntriesReply.class::isInstance);
        scene.propose(1).change(1, CHANGE, members("1 2")).settle();
        scene.acknowledge(2, 1, 2).acknowledge(3, 1, 2);
        assertThat(scene.core(1).commitIndex()).isEqualTo(2);
        assertThat(scene.core(1).configuration().isJoint()).isTrue();
        assertThat(scene.core(1).lastIndex()).isEqualTo(3);
    }

    @Test
    void commitmentOfAConfigurationIsToldOnce() {
        Scene scene = Scene.led(3).drop(m -> m instanceof AppendEntriesReply);
        scene.propose(1).change(1, CHANGE, members("1 2")).settle();
        scene.deliver(new Heartbeat(1, 2, 1, 2, 0, scene.now()));
        assertThat(scene.core(2).commitIndex()).isEqualTo(2);
        assertThat(scene.actor(2).configurations).doesNotContain("[1, 2] committed");

        scene.heal().elapse(Scene.HEARTBEAT).propose(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.actor(2).configurations).containsOnlyOnce("[1, 2] committed");
    }

    @Test
    void entriesThatAreCutOffWithoutAConfigurationChangeNoMembership() {
        Scene scene = Scene.of("1 term=2: 1 2\n2: 1 1 1\n3 term=2: 1").elect(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.log(2)).isEqualTo("1 2 3 |");
        assertThat(scene.actor(2).configurations).isEmpty();
    }

    @Test
    void newcomerThatTakesItsTimeIsWaitedFor() {
        Scene scene = Scene.led(3).newcomer(4).hold(m -> m instanceof AppendEntriesReply && m.from() == 4);
        scene.change(1, CHANGE, members("1 2 3 4")).elapse(8 * Scene.E);
        assertThat(end(scene, 1)).isEqualTo("in progress");
        scene.heal().elapse(2 * Scene.E);
        assertThat(end(scene, 1)).isEqualTo("NONE: done");
    }

    @Test
    void oneChangeAtATime() {
        Scene scene = Scene.led(3);
        scene.drop(AppendEntries.class::isInstance);
        scene.change(1, CHANGE, members("1 2"));
        long last = scene.core(1).lastIndex();

        scene.change(1, 2, members("1 3"));

        assertThat(scene.actor(1).changes.get(2L)).contains("membership change is in progress");
        assertThat(scene.core(1).lastIndex()).isEqualTo(last);
    }

    /** Covers the bug in single-server membership changes that Ongaro reported in 2015. */
    @Test
    void leaderChangesNothingBeforeItsTermHasCommitted() {
        Scene scene = Scene.of(4);
        scene.drop(AppendEntries.class::isInstance).elect(1);

        scene.change(1, CHANGE, members("1 2 3"));

        assertThat(end(scene, 1)).contains("has not committed an entry of its term");
        assertThat(scene.core(1).configuration()).isEqualTo(members("1 2 3 4"));
    }

    @Test
    void sameMembershipTwiceAndThenAnother() {
        Scene scene = Scene.led(3);
        scene.change(1, 1, members("1 2 3")).settle();
        scene.change(1, 2, members("1 2 3")).settle();
        scene.change(1, 3, members("1 2")).settle();

        assertThat(scene.actor(1).changes.values()).containsOnly("NONE: done");
        assertThat(scene.core(2).configuration()).isEqualTo(members("1 2"));
    }

    @Test
    void removalOfASilentVoterCommitsWhatWaitedForIt() {
        Scene scene = Scene.led(2).isolate(2).elapse(Scene.E / 2).propose(1).settle();
        assertThat(scene.log(1)).isEqualTo("1 | 1");

        scene.change(1, CHANGE, members("1")).settle();

        assertThat(scene.log(1)).isEqualTo("1 1 1 |");
        assertThat(end(scene, 1)).isEqualTo("NONE: done");
    }

    @Test
    void removalOfASilentVoterCompletesTheReadThatWaitedForIt() {
        Scene scene = Scene.led(2).isolate(2).elapse(Scene.E / 2).read(1, 7).settle();
        assertThat(scene.actor(1).reads).isEmpty();

        scene.change(1, CHANGE, members("1")).settle();

        assertThat(scene.actor(1).reads).containsKey(7L);
    }

    @Test
    void leaderOfTwoRemovesItself() {
        Scene scene = Scene.led(2);

        scene.change(1, CHANGE, members("2")).settle().elapse(3 * Scene.E);

        assertThat(end(scene, 1)).isEqualTo("NONE: done");
        assertThat(scene.leader()).isEqualTo(2);
        assertThat(scene.core(2).configuration()).isEqualTo(members("2"));
    }

    @Test
    void leaderThatIsBeingRemovedDoesNotCountItself() {
        Scene scene = Scene.led(3);
        scene.drop(m -> m instanceof AppendEntriesReply && m.from() == 3);

        scene.change(1, CHANGE, members("2 3")).settle();
        assertThat(scene.core(1).commitIndex())
                .as("the new voters 2 and 3 must both acknowledge")
                .isEqualTo(1);
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    @Test
    void removedLeaderHandsOverAndKeepsSilent() {
        Scene scene = Scene.led(3);
        scene.change(1, CHANGE, members("2 3")).settle();

        assertThat(scene.sent(TimeoutNow.class)).hasSize(1);
        assertThat(scene.leader()).isIn(2L, 3L);
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        scene.forget().elapse(10 * Scene.E);
        assertThat(scene.sent).noneMatch(m -> m.from() == 1 && m instanceof Heartbeat);
        assertThat(scene.sent(RequestPreVote.class)).noneMatch(m -> m.from() == 1);
        scene.propose(1);
        assertThat(scene.core(2).commitIndex()).isEqualTo(scene.core(3).commitIndex());
    }

    @Test
    void removedMemberHearsOfItOnce() {
        Scene scene = Scene.led(3);
        scene.change(1, CHANGE, members("1 2")).settle();

        assertThat(scene.core(3).configuration()).isEqualTo(members("1 2"));
        assertThat(scene.actor(3).configurations).contains("[1, 2] committed");
        scene.elapse(Scene.HEARTBEAT).forget().elapse(10 * Scene.E);
        assertThat(scene.sent).noneMatch(m -> m.to() == 3 || m.from() == 3);
    }

    @Test
    void removedMemberThatDidNotHearOfItDisturbsNobody() {
        Scene scene = Scene.led(3)
                .isolate(3)
                .change(1, CHANGE, members("1 2"))
                .settle()
                .elapse(5 * Scene.E);
        scene.heal();
        long term = scene.core(1).term();

        for (int i = 0; i < 20; i++) {
            scene.elapse(Scene.HEARTBEAT).timeout(3).settle();
        }

        assertThat(scene.core(1).term()).isEqualTo(term);
        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.core(3).explain(scene.now()))
                .contains("member 1 rejected the vote request: this member is not in the group, or was removed"
                        + " from it");
    }

    @Test
    void learnerThatDoesNotKnowOfItsPromotionVotes() {
        Scene scene = Scene.led(2).newcomer(3);
        scene.drop(m -> m.to() == 3
                && m instanceof AppendEntries append
                && append.entries().stream().anyMatch(entry -> entry.index() > 2));
        scene.change(1, CHANGE, members("1 2 3")).settle();
        assertThat(scene.core(2).configuration().voters()).containsExactly(1L, 2L, 3L);
        assertThat(scene.core(3).configuration().isVoter(3)).isFalse();

        scene.heal().crash(1).elect(2);

        assertThat(scene.core(3).configuration().isVoter(3)).isTrue();
    }

    @Test
    void configurationIsInForceBeforeItIsCommittedOrApplied() {
        Scene scene = Scene.led(3);
        scene.actor(2).applyHeld = true;
        scene.change(1, CHANGE, members("1 2")).settle().crash(3).crash(1);

        scene.timeout(2).settle();
        assertThat(scene.role(2)).as("member 2 also needs the vote of member 1").isEqualTo("PRE_CANDIDATE");
        assertThat(scene.core(2).configuration()).isEqualTo(members("1 2"));
    }

    @Test
    void configurationThatIsCutOffIsNoLongerInForce() {
        Scene scene = Scene.led(3).isolate(1);
        scene.change(1, CHANGE, members("1 2"));
        assertThat(scene.core(1).configuration()).isEqualTo(members("1 2"));

        scene.elect(2).heal().elapse(2 * Scene.HEARTBEAT);

        assertThat(scene.core(1).configuration()).isEqualTo(members("1 2 3"));
        assertThat(end(scene, 1)).startsWith("NOT_LEADER");
    }

    @Test
    void memberWhoseRemovalIsCutOffStandsAgain() {
        Scene scene = Scene.led(5);
        scene.drop(m -> m instanceof AppendEntries && m.to() != 5)
                .change(1, CHANGE, members("1 2 3 4"))
                .settle()
                .crash(1);
        assertThat(scene.core(5).configuration()).isEqualTo(members("1 2 3 4"));

        scene.heal().elect(2).elapse(Scene.HEARTBEAT);
        assertThat(scene.actor(5).configurations).last().isEqualTo("[1, 2, 3, 4, 5] committed");
        assertThat(scene.isolate(5).elapse(3 * Scene.E).role(5)).isEqualTo("PRE_CANDIDATE");
    }

    /** The promotion is the last message that the learner receives, so it must start the election timer. */
    @Test
    void learnerThatGetsItsVoteStandsWhenItsLeaderIsGone() {
        Scene scene = Scene.of("1:\n2:\n3 learner:").elect(1).elapse(Scene.HEARTBEAT);
        scene.change(1, CHANGE, members("1 2 3"))
                .drop(m -> m.to() == 3 && !(m instanceof AppendEntries append && hasEntries(append)))
                .settle()
                .crash(1)
                .crash(2);
        assertThat(scene.core(3).configuration()).isEqualTo(members("1 2 3"));

        assertThat(scene.elapse(3 * Scene.E).role(3)).isEqualTo("PRE_CANDIDATE");
    }

    private static boolean hasEntries(AppendEntries append) {
        return !append.entries().isEmpty();
    }

    @Test
    void learnerAndVoterInTurns() {
        Scene scene = Scene.led(3);
        for (int i = 0; i < 5; i++) {
            scene.change(1, CHANGE, members("1 2 learners 3")).settle();
            assertThat(scene.role(3)).isEqualTo("LEARNER");
            scene.change(1, CHANGE, members("1 2 3")).settle().propose(1).elapse(Scene.HEARTBEAT);
            assertThat(scene.log(3)).isEqualTo(scene.log(1));
        }
        assertThat(scene.core(3).configuration()).isEqualTo(members("1 2 3"));
    }

    @Test
    void freshVoterCountsAsHeard() {
        Scene scene = Scene.led(1).newcomer(2);
        scene.change(1, CHANGE, members("1 2")).settle();
        scene.isolate(2).elapse(Scene.E - Scene.HEARTBEAT);
        assertThat(scene.role(1)).isEqualTo("LEADER");

        scene.elapse(3 * Scene.E);
        assertThat(scene.role(1)).isNotEqualTo("LEADER");
    }

    /** A member that is added again may have a new disk. */
    @Test
    void who_is_added_again_is_asked_anew_what_it_has() {
        Scene scene = Scene.led(4).propose(1).settle().isolate(4);
        scene.change(1, 1, members("1 2 3")).settle();
        Progress gone = scene.actor(1).progressOf(4);
        Progress stays = scene.actor(1).progressOf(2);
        long removedAt = gone.leavesAt;
        assertThat(removedAt).isEqualTo(3);

        scene.change(1, 2, members("1 2 3 learners 5")).settle();
        assertThat(scene.actor(1).progressOf(4).leavesAt).isEqualTo(removedAt);

        scene.change(1, 3, members("1 2 3 4 learners 5"));
        assertThat(scene.actor(1).progressOf(4).isLeaving()).isFalse();
        assertThat(scene.actor(1).progressOf(4).matchIndex()).isZero();
        assertThat(scene.actor(1).progressOf(2)).isSameAs(stays);
    }

    @Test
    void a_removed_member_that_is_silent_is_spoken_to_for_a_while() {
        Scene scene = Scene.led(4).isolate(4).hold(AppendEntriesReply.class::isInstance);
        scene.change(1, 1, members("1 2 3")).elapse(6 * Scene.E).forget().elapse(Scene.E);
        assertThat(scene.sent(Heartbeat.class, 4)).as("not committed").isNotEmpty();

        scene.heal().isolate(4).elapse(3 * Scene.E).forget().elapse(Scene.E / 2);
        assertThat(scene.sent(Heartbeat.class, 4)).isNotEmpty();
        scene.elapse(Scene.E).forget().elapse(2 * Scene.E);
        assertThat(scene.sent(Heartbeat.class, 4)).isEmpty();
    }

    @Test
    void nobody_is_removed_by_what_is_not_committed() {
        Scene scene = Scene.led(3).drop(AppendEntriesReply.class::isInstance);
        scene.change(1, CHANGE, members("1 2")).settle();
        assertThat(scene.core(3).configuration()).isEqualTo(members("1 2"));
        assertThat(scene.core(3).isRemoved()).isFalse();

        scene.heal().elapse(Scene.HEARTBEAT);
        assertThat(scene.core(3).isRemoved()).isTrue();
        scene.actor(3).compact(scene.core(3).lastIndex());
        assertThat(scene.core(3).isRemoved())
                .as("still removed after compaction")
                .isTrue();
    }

    /** The member waits five election timeouts, in case a leader adds it again. */
    @Test
    void who_is_removed_is_told_when_nobody_has_spoken_to_it_for_a_while() {
        Scene scene = Scene.led(4).change(1, 1, members("1 2 3")).settle();
        scene.elapse(5 * Scene.E - Scene.HEARTBEAT);
        assertThat(scene.actor(4).removedBy).isEmpty();
        scene.elapse(5 * Scene.E);
        assertThat(scene.actor(4).removedBy).containsExactly(0L);
    }

    @Test
    void who_is_removed_is_told() {
        Scene scene = Scene.led(4);
        scene.change(1, 1, Figure.members("1 2 3")).elapse(10 * Scene.E);

        assertThat(scene.actor(4).removedBy).hasSize(1);
        assertThat(scene.core(4).explain(scene.now())).first().asString().contains("was removed from the group");
    }

    @Test
    void a_leader_that_removes_itself_is_told() {
        Scene scene = Scene.led(4);
        scene.change(1, 1, Figure.members("2 3 4")).elapse(10 * Scene.E);

        assertThat(scene.actor(1).removedBy).hasSize(1);
    }

    @Test
    void who_is_added_again_soon_is_not_told_that_it_was_removed() {
        Scene scene = Scene.led(4);
        scene.change(1, 1, members("1 2 3")).settle().elapse(4 * Scene.E);
        assertThat(scene.core(4).configuration()).isEqualTo(members("1 2 3"));
        scene.change(1, 2, members("1 2 3 4")).elapse(4 * Scene.E);

        assertThat(scene.actor(4).removedBy).isEmpty();
        assertThat(scene.core(4).isRemoved()).isFalse();
    }

    @Test
    void who_was_away_when_it_was_removed_is_told_when_it_comes_back() {
        Scene scene = Scene.led(4).isolate(4);
        scene.change(1, 1, Figure.members("1 2 3")).elapse(10 * Scene.E);
        assertThat(scene.actor(4).removedBy).isEmpty();

        scene.heal().elapse(5 * Scene.E);
        assertThat(scene.actor(4).removedBy).containsExactly(1L);
    }

    @Test
    void only_the_leader_of_its_term_tells_a_member_that_it_was_removed() {
        Scene scene = Scene.led(4).isolate(4).timeout(4);
        scene.deliver(new RequestPreVoteReply(1, 4, 1, Refusal.LEADER_ALIVE, 1));
        scene.deliver(new RequestPreVoteReply(2, 4, 1, Refusal.REMOVED, 1));
        scene.deliver(new RequestPreVoteReply(1, 4, 0, Refusal.REMOVED, 1));
        assertThat(scene.core(4).isRemoved()).isFalse();
        assertThat(scene.actor(4).removedBy).isEmpty();

        scene.deliver(new RequestPreVoteReply(1, 4, 1, Refusal.REMOVED, 1));
        scene.deliver(new RequestPreVoteReply(1, 4, 1, Refusal.REMOVED, 1));
        assertThat(scene.core(4).isRemoved()).isTrue();
        assertThat(scene.actor(4).removedBy).containsExactly(1L);
        assertThat(scene.core(4).nextDeadlineNanos())
                .as("a removed member rarely campaigns")
                .isGreaterThanOrEqualTo(scene.now() + 64 * Scene.E);
    }

    @Test
    void who_never_had_a_vote_is_not_told_that_it_was_removed() {
        Scene scene = Scene.led(3).newcomer(4);
        scene.deliver(new RequestPreVoteReply(1, 4, 0, Refusal.REMOVED, 1));
        assertThat(scene.actor(4).removedBy).isEmpty();
    }

    /** The entry that adds the member is lost in a leader change. The next leader may still add it. */
    @Test
    void a_newcomer_that_never_was_a_member_is_not_taken_for_a_removed_one() {
        Scene scene = Scene.led(3).newcomer(4);
        scene.cut(1, 2).cut(1, 3).change(1, 1, Figure.members("1 2 3 4")).elapse(5 * Scene.E);
        scene.heal().elapse(10 * Scene.E);

        assertThat(scene.core(2).configuration().contains(4)).isFalse();
        assertThat(scene.actor(4).removedBy).isEmpty();
    }

    @Test
    void nothing_is_taken_from_a_member_that_has_no_part_in_the_group() {
        Scene scene = Scene.led(4);
        scene.change(1, 1, Figure.members("1 2 3")).propose(4).settle();

        assertThat(scene.actor(4).refusedProposals.values()).containsExactly(Refusal.REMOVED);
    }

    /** Only the removed member has the newest configuration entry (dissertation §4.2.2, figure 4.6). */
    @Test
    void memberRemovedByWhatIsNotCommittedStandsAndWins() {
        Scene scene = Scene.led(2).isolate(2);
        scene.change(1, CHANGE, members("2")).settle().restart(1);
        assertThat(scene.core(1).configuration()).isEqualTo(members("2"));

        scene.heal().timeout(1).settle().elapse(3 * Scene.E);

        assertThat(scene.core(2).configuration()).isEqualTo(members("2"));
        assertThat(scene.leader()).isEqualTo(2);
        assertThat(scene.log(2)).endsWith("|");
    }

    @Test
    void a_joint_configuration_that_is_not_to_be_left_by_itself_stays_and_admits_no_other_change() {
        Scene scene = Scene.of(3);
        Configuration all = Figure.members("1 2 3");
        Configuration joint = new Configuration(
                all.members(),
                new TreeSet<>(List.of(1L, 2L)),
                all.voters(),
                new TreeSet<>(),
                new TreeSet<>(),
                false,
                false);
        for (long id = 1; id <= 3; id++) {
            scene.actor(id).base = new ConfigurationAt(EntryId.ZERO, joint);
            scene.restart(id);
        }
        QuietScenariosTest.nodesKnowEachOther(scene);
        assertThat(scene.elect(1).elapse(10 * Scene.E).core(1).isQuiet()).isFalse();

        scene.change(1, 7, all);

        assertThat(scene.core(1).configuration()).isEqualTo(joint);
        assertThat(scene.actor(1).changes.get(7L)).contains("another membership change is in progress");
    }

    @Test
    void a_newcomer_that_is_ready_waits_for_a_slower_one_as_long_as_that_answers() {
        Scene scene = Scene.led(3).newcomer(4).newcomer(5).drop(m -> m instanceof AppendEntries && m.to() == 5);
        scene.change(1, 7, Figure.members("1 2 3 4 5")).elapse(20 * Scene.E);
        assertThat(scene.actor(1).changes).isEmpty();

        scene.heal().elapse(Scene.E);

        assertThat(scene.actor(1).changes.get(7L)).isEqualTo("NONE: done");
    }

    @Test
    void a_promotion_that_is_given_up_leaves_nothing_in_the_log() {
        Scene scene = Scene.of("1:\n2:\n3:\n4 learner:").elect(1).elapse(Scene.HEARTBEAT);
        scene.crash(4).propose(1).settle();

        scene.change(1, 7, Figure.members("1 2 3 4")).elapse(12 * Scene.E);

        assertThat(scene.actor(1).changes.get(7L)).contains("is not responding");
        assertThat(scene.log(1)).isEqualTo("1 1 |");
    }

    @Test
    void a_change_goes_on_at_once_when_the_leaders_own_disk_was_the_last_to_have_its_first_step() {
        Scene scene = Scene.led(1).newcomer(2);
        scene.actor(1).diskHeld = true;
        scene.change(1, 7, Figure.members("1 2")).settle();

        scene.actor(1).diskHeld = false;
        scene.settle();

        assertThat(scene.actor(1).changes.get(7L)).isEqualTo("NONE: done");
    }

    @Test
    void configurations_are_forgotten_with_the_entries_that_brought_them() {
        Scene scene = Scene.led(3)
                .change(1, 7, Figure.members("1 2"))
                .settle()
                .propose(1)
                .settle();

        scene.actor(1).compact(3);

        assertThat(scene.core(1).configurationAt(1).configuration()).isEqualTo(Figure.members("1 2"));
    }

    @Test
    void who_knows_that_its_removal_is_committed_listens_for_a_while_and_then_wants_no_more_ticks() {
        Scene scene = Scene.led(3)
                .change(1, 7, Figure.members("1 2"))
                .settle()
                .isolate(3)
                .forget();
        assertThat(scene.core(3).isRemoved()).isTrue();
        assertThat(scene.elapse(10 * Scene.E).actor(3).removedBy).hasSize(1);

        assertThat(scene.sent).noneMatch(message -> message.from() == 3);
        assertThat(scene.core(3).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void who_restarts_behind_its_removal_does_not_stand_and_waits_some_timeouts_for_a_leader() {
        Scene scene = Scene.led(3).change(1, 7, Figure.members("1 2")).settle().isolate(3);
        scene.actor(3).hardState = new HardState(1, 1, 2);

        scene.restart(3).forget();

        assertThat(scene.core(3).nextDeadlineNanos()).isEqualTo(scene.now() + 5 * Scene.E);
        assertThat(scene.timeout(3).sent).isEmpty();
    }

    @Test
    void a_leader_that_has_removed_itself_says_that_this_is_committed_before_it_goes() {
        Scene scene = Scene.led(3).drop(TimeoutNow.class::isInstance);

        scene.change(1, 7, Figure.members("2 3")).settle();

        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.log(2)).isEqualTo("1 1 |");
    }

    @Test
    void a_leader_that_has_removed_itself_goes_though_nobody_is_fit_to_take_over() {
        Scene scene = Scene.led(2).isolate(2).change(1, 7, Figure.members("2")).settle();

        scene.deliver(new AppendEntriesReply(2, 1, 1, true, 2, EntryId.ZERO, 0, scene.now(), 0, Standing.REFILLING));

        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.sent(TimeoutNow.class)).isEmpty();
    }

    @Test
    void a_learner_does_not_stand_while_a_change_is_open() {
        Scene scene = Scene.of("1:\n2:\n3:\n4 learner:").elect(1).elapse(Scene.HEARTBEAT);

        scene.drop(AppendEntriesReply.class::isInstance)
                .change(1, 7, Figure.members("1 2 learners 4"))
                .settle();

        assertThat(scene.log(4)).isEqualTo("1 | 1");
        assertThat(scene.core(4).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }
}
