package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.vote;
import static io.fairlead.raft.core.Given.voteAnswer;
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
    void liveLeaderIsNotReplaced() {
        Scene scene = Scene.led(3).propose(1).settle();
        assertThat(voteAnswer(scene, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(voteAnswer(scene, vote(3, 2, 9, 1, 2))).isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(voteAnswer(scene, vote(3, 1, 9, 1, 2)))
                .as("the leader itself")
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(scene.core(2).term()).as("the term is unchanged").isEqualTo(1);

        scene.pass(Scene.E);
        assertThat(voteAnswer(scene, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void restartedLeaderMayBeElectedAgain() {
        Scene scene = Scene.led(3).restart(1);
        assertThat(voteAnswer(scene, new RequestPreVote(1, 2, 2, new EntryId(1, 1))))
                .isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, vote(1, 2, 2, 1, 1))).isEqualTo(Refusal.NONE);
    }

    @Test
    void quorumMayReplaceALeaderThatOneFollowerHears() {
        Scene scene = Scene.of(5).elect(1).elapse(Scene.HEARTBEAT);
        scene.cut(1, 3).cut(1, 4).cut(1, 5).elapse(4 * Scene.E);
        assertThat(scene.leader()).isIn(3L, 4L, 5L);
    }

    @Test
    void whoeverStandsKnowsNoLeader() {
        Scene scene = Scene.led(3).isolate(1);
        scene.timeout(3);
        assertThat(scene.core(3).leader()).isZero();
        assertThat(voteAnswer(scene, new RequestPreVote(2, 3, 2, new EntryId(1, 1))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void onlyTheLeaderAndRealVotesMakeAFollowerWait() {
        Scene scene = Scene.led(3).isolate(1);
        long deadline = scene.core(2).nextDeadlineNanos();
        scene.pass(Scene.E);

        scene.deliver(new RequestPreVote(3, 2, 2, new EntryId(1, 1)));
        scene.deliver(new RequestPreVote(3, 2, 2, new EntryId(0, 0)));
        scene.deliver(vote(3, 2, 2, 0, 0));
        scene.propose(2);

        assertThat(scene.core(2).nextDeadlineNanos()).isEqualTo(deadline);
    }

    /** A candidate with a stale log must not delay the members that could win. */
    @Test
    void refusedVoteDoesNotResetTheElectionTimer() {
        Scene scene = Scene.of("1: 1 1\n2: 1 1\n3: 1");
        long deadline = scene.core(2).nextDeadlineNanos();
        assertThat(voteAnswer(scene, vote(3, 2, 5, 1, 1))).isEqualTo(Refusal.LOG_BEHIND);
        assertThat(scene.core(2).term()).isEqualTo(5);
        assertThat(scene.core(2).nextDeadlineNanos()).isEqualTo(deadline);

        assertThat(voteAnswer(scene, vote(1, 2, 6, 1, 2))).isEqualTo(Refusal.NONE);
        assertThat(scene.core(2).nextDeadlineNanos())
                .as("a granted vote resets the timer")
                .isNotEqualTo(deadline);
    }

    @Test
    void leaderStaysWhileAQuorumAnswersAndGoesWhenNoneDoes() {
        Scene scene = Scene.led(3).isolate(3).elapse(5 * Scene.E);
        assertThat(scene.role(1)).isEqualTo("LEADER");

        scene.isolate(2).elapse(2 * Scene.E + 2 * Scene.HEARTBEAT);
        assertThat(scene.role(1)).isNotEqualTo("LEADER");
        assertThat(scene.core(1).term()).isEqualTo(1);
        assertThat(scene.actor(1).roles).anyMatch(role -> role.contains("no response from a quorum"));
    }

    @Test
    void onlyVoterNeverResigns() {
        Scene scene = Scene.of("1:\n2 learner:").elect(1).isolate(2).elapse(20 * Scene.E);
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    @Test
    void learnersAreNoQuorum() {
        Scene scene = Scene.of("1:\n2:\n3:\n4 learner:\n5 learner:\n6 learner:").elect(1);
        scene.isolate(2).isolate(3).elapse(3 * Scene.E);
        assertThat(scene.role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void leaderWithoutAQuorumRefusesProposals() {
        Scene scene = Scene.led(3).isolate(1).elapse(Scene.E + 2 * Scene.HEARTBEAT);
        assertThat(scene.role(1)).isEqualTo("LEADER");
        scene.propose(1);
        assertThat(scene.actor(1).refusedProposals).containsValue(Refusal.NO_QUORUM);

        scene.heal().elapse(2 * Scene.HEARTBEAT).propose(1).settle();
        assertThat(scene.actor(1).refusedProposals).hasSize(1);
    }

    @Test
    void memberInAHigherTermIsFreed() {
        Scene scene = Scene.led(3).isolate(3);
        scene.deliver(new TimeoutNow(1, 3, 1)).settle();
        assertThat(scene.core(3).term()).isEqualTo(2);

        scene.heal().elapse(6 * Scene.E);

        long term = scene.core(3).term();
        assertThat(scene.core(1).term()).isEqualTo(term).isGreaterThanOrEqualTo(2);
        assertThat(scene.core(2).term()).isEqualTo(term);
        assertThat(scene.leader()).isNotZero();
    }

    @Test
    void higherTermMakesAFollower() {
        Scene scene = Scene.led(3);
        scene.deliver(new HeartbeatReply(2, 1, 3, 0, 0, 0));
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.core(1).leader()).isZero();

        scene.deliver(new Heartbeat(3, 1, 4, 0, 0, 1));
        assertThat(scene.core(1).leader()).isEqualTo(3);
        assertThat(scene.core(1).term()).isEqualTo(4);
    }

    @Test
    void candidateConcedes() {
        Scene scene = Scene.of(3).isolate(1);
        scene.deliver(new TimeoutNow(2, 1, 0)).settle();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.deliver(new Heartbeat(2, 1, 1, 0, 0, 1));

        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.core(1).leader()).isEqualTo(2);
    }

    @Test
    void oldLeaderIsNotObeyed() {
        Scene scene = Scene.of("1 term=3: 1 2\n2 term=3: 1 2");
        scene.deliver(new AppendEntries(2, 1, 2, new EntryId(1, 1), 2, 0, 1, List.of()))
                .settle();
        scene.deliver(new Heartbeat(2, 1, 2, 2, 0, 1)).settle();
        SnapshotMeta snapshot =
                new SnapshotMeta(1, new EntryId(2, 9), scene.core(1).configuration(), 0, 0, 0);
        scene.deliver(new InstallSnapshot(2, 1, 2, snapshot));
        assertThat(scene.actor(1).fetching).isEmpty();
        assertThat(scene.core(1).commitIndex()).isZero();
        assertThat(scene.core(1).leader()).isZero();
    }

    @Test
    void waitsAreSpreadAndSeldomEqual() {
        int equal = 0;
        TreeSet<Long> tenths = new TreeSet<>();
        for (int round = 0; round < 1000; round++) {
            List<Long> waits = new ArrayList<>();
            for (long id = 1; id <= 5; id++) {
                SplitMix random = new SplitMix(round * 1000L + id);
                long wait = Scene.E + random.below(Scene.E);
                waits.add(wait / Scene.MILLIS);
                tenths.add(wait / (Scene.E / 10));
            }
            long first = waits.stream().sorted().findFirst().orElseThrow();
            equal += waits.stream().filter(wait -> wait == first).count() > 1 ? 1 : 0;
        }
        assertThat(equal).isLessThan(300);
        assertThat(tenths).containsExactly(10L, 11L, 12L, 13L, 14L, 15L, 16L, 17L, 18L, 19L);
    }

    @Test
    void followerWaitsBetweenOneAndTwoElectionTimeouts() {
        for (int i = 0; i < 100; i++) {
            Scene scene = Scene.led(3);
            for (int j = 0; j < i; j++) {
                scene.nextSeed();
            }
            scene.restart(2);
            assertThat(scene.core(2).nextDeadlineNanos() - scene.now()).isBetween(Scene.E, 2 * Scene.E - 1);
        }
    }

    @Test
    void pausedFollowerListensBeforeItStands() {
        Scene scene = Scene.led(3).pass(20 * Scene.E).tick(2);
        assertThat(scene.role(2)).isEqualTo("FOLLOWER");
        scene.isolate(1).timeout(2);
        assertThat(scene.role(2)).isEqualTo("PRE_CANDIDATE");
    }

    @Test
    void onlyALatePartOfATimeoutIsAPause() {
        Scene punctual = Scene.led(3).isolate(2);
        punctual.pass(punctual.core(2).nextDeadlineNanos() - punctual.now() + Scene.E / 2)
                .tick(2);
        assertThat(punctual.role(2)).isEqualTo("PRE_CANDIDATE");

        Scene late = Scene.led(3).isolate(2);
        for (String role : List.of("FOLLOWER", "PRE_CANDIDATE")) {
            late.pass(late.core(2).nextDeadlineNanos() - late.now() + Scene.E / 2 + 1)
                    .tick(2);
            assertThat(late.role(2)).isEqualTo(role);
        }
    }

    @Test
    void whoStandsIsBoundByNoPromise() {
        Scene scene =
                Scene.of("1 lease:\n2:\n3:").elect(1).elapse(Scene.HEARTBEAT).isolate(1);
        assertThat(scene.core(2).timer.hasPromised(scene.now())).isTrue();
        scene.deliver(new TimeoutNow(1, 2, 1));
        assertThat(scene.role(2)).isEqualTo("CANDIDATE");
        assertThat(scene.actor(2).roles).last().asString().endsWith("leadership transfer");
        assertThat(scene.core(2).timer.hasPromised(scene.now())).isFalse();
    }

    @Test
    void everyCampaignHasATimeoutOfItsOwn() {
        Scene scene = Scene.led(3).isolate(3).timeout(3);
        assertThat(scene.core(3).nextDeadlineNanos()).isBetween(scene.now() + Scene.E, scene.now() + 2 * Scene.E);

        scene.pass(Scene.E - 1).deliver(new TimeoutNow(1, 3, 1));
        assertThat(scene.role(3)).isEqualTo("CANDIDATE");
        assertThat(scene.core(3).nextDeadlineNanos()).isBetween(scene.now() + Scene.E, scene.now() + 2 * Scene.E);

        scene.pass(9 * Scene.E).deliver(new HeartbeatReply(2, 1, 7, 0, 0, 0));
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
        assertThat(scene.core(1).nextDeadlineNanos()).isBetween(scene.now() + Scene.E, scene.now() + 2 * Scene.E);
    }

    @Test
    void memberThatOnlyVotesHoldsNobodyUp() {
        Scene scene = Scene.led(3).drop(m -> m.to() == 3 && m instanceof AppendEntries);
        scene.propose(1).elapse(5 * Scene.E);
        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.log(2)).isEqualTo("1 1 |");
    }

    @Test
    void oldWordsOfADeadLeaderKeepNobodyFromElecting() {
        Scene scene = Scene.led(3).forget().propose(1).settle().elapse(3 * Scene.HEARTBEAT);
        List<RaftMessage> old = scene.sent.stream().filter(m -> m.from() == 1).toList();
        assertThat(old).hasAtLeastOneElementOfType(AppendEntries.class).hasAtLeastOneElementOfType(Heartbeat.class);
        scene.crash(1);
        for (long waited = 0; waited < 4 * Scene.E && scene.leader() == 0; waited += Scene.HEARTBEAT) {
            old.forEach(scene::deliver);
            scene.elapse(Scene.HEARTBEAT);
        }
        assertThat(scene.leader()).isIn(2L, 3L);
    }

    @Test
    void oldWordsDoNotEndACampaign() {
        Scene scene = Scene.led(3).isolate(1).isolate(3).timeout(3).forget();
        scene.deliver(new Heartbeat(1, 3, 1, 1, 0, 1));
        scene.deliver(new Heartbeat(1, 3, 1, 1, 0, 0));
        assertThat(scene.sent).as("stale heartbeats get no response").isEmpty();
        assertThat(scene.role(3)).isEqualTo("PRE_CANDIDATE");
        assertThat(scene.core(3).leader()).isZero();

        scene.deliver(new Heartbeat(1, 3, 1, 1, 0, scene.now()));
        assertThat(scene.role(3)).isEqualTo("FOLLOWER");
        assertThat(scene.core(3).leader()).isEqualTo(1);
    }

    /** Send times from different leaders cannot be compared, because each leader uses its own clock. */
    @Test
    void lateWordsOfAFormerLeaderDoNotMakeTheNextOneLookOld() {
        Scene scene = Scene.led(3).elect(2).elapse(Scene.HEARTBEAT);
        scene.deliver(new Heartbeat(1, 3, 1, 1, 0, scene.now() + 1_000 * Scene.E));
        long deadline = scene.core(3).nextDeadlineNanos();
        scene.elapse(4 * Scene.E);
        assertThat(scene.core(3).nextDeadlineNanos()).isGreaterThan(deadline);
        assertThat(scene.core(3).term()).isEqualTo(2);
    }

    @Test
    void clocksMayBeginBelowZero() {
        Scene scene = Scene.led(3).isolate(1);
        scene.deliver(new Heartbeat(1, 3, 2, 1, 0, -5 * Scene.E));
        long deadline = scene.core(3).nextDeadlineNanos();
        scene.pass(Scene.HEARTBEAT).deliver(new Heartbeat(1, 3, 2, 1, 0, 0));
        assertThat(scene.core(3).nextDeadlineNanos()).isEqualTo(deadline);
    }

    @Test
    void whatWasOvertakenIsHeededButIsNoSignOfLife() {
        Scene scene = Scene.led(3).hold(m -> m.to() == 3 && m instanceof AppendEntries);
        scene.propose(1).settle().elapse(3 * Scene.HEARTBEAT);
        long deadline = scene.core(3).nextDeadlineNanos();
        scene.pass(Scene.HEARTBEAT);
        scene.held.forEach(scene::deliver);

        assertThat(scene.core(3).lastIndex()).isEqualTo(2);
        assertThat(scene.core(3).nextDeadlineNanos()).isEqualTo(deadline);
    }

    /** A follower may lack the entry that added the candidate, so it cannot know that the candidate is not a member. */
    @Test
    void only_the_leader_tells_a_candidate_that_it_has_no_part_in_the_group() {
        Scene scene = Scene.led(3);
        assertThat(Given.voteAnswer(scene, new RequestPreVote(9, 2, 2, new EntryId(1, 5))))
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(Given.voteAnswer(scene, new RequestPreVote(9, 1, 2, new EntryId(1, 5))))
                .isEqualTo(Refusal.REMOVED);
    }

    /** One of the outgoing voters may still be the leader and hold a lease. */
    @Test
    void the_only_voter_of_the_new_half_keeps_its_promise_across_a_restart() {
        Scene scene = Scene.of("1 lease: 1\n2: 1\n3: 1");
        Configuration all = scene.core(1).configuration();
        Configuration joint = new Configuration(
                all.members(), new TreeSet<>(List.of(1L)), all.voters(), new TreeSet<>(), new TreeSet<>(), true, true);
        scene.actor(1).base = new Restored.ConfigurationAt(EntryId.ZERO, joint);

        scene.restart(1);

        assertThat(Given.voteAnswer(scene, Given.vote(2, 1, 2, 1, 1))).isEqualTo(Refusal.RESTART_SILENCE);
    }

    @Test
    void a_former_leader_whose_clock_is_ahead_does_not_make_the_present_one_seem_silent() {
        Scene scene = Scene.of("1 term=4: 1\n2 term=4: 1\n3 term=4: 1").elect(1).elapse(Scene.HEARTBEAT);

        scene.deliver(new Heartbeat(3, 2, 4, 0, 0, scene.now() + 1000 * Scene.E))
                .forget()
                .elapse(5 * Scene.E);

        assertThat(scene.sent(RequestPreVote.class)).isEmpty();
    }
}
