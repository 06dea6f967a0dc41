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
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.Standing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that idle groups quiesce (stop sending heartbeats), and resume on any activity (ADR 0012). */
class QuietScenariosTest {
    private static final long LIFE = 1000;

    /** Returns a quiesced cluster of three members, led by member 1. */
    private static Scene quiet() {
        return quietAfter(Scene.led(3).propose(1).settle());
    }

    private static Scene quietAfter(Scene scene) {
        nodesKnowEachOther(scene);
        scene.elapse(4 * Scene.E);
        for (long id = 1; id <= 3; id++) {
            assertThat(scene.core(id).isQuiet()).as("member %d is quiesced", id).isTrue();
        }
        return scene.forget();
    }

    static void nodesKnowEachOther(Scene scene) {
        for (long at = 1; at <= 3; at++) {
            for (long of = 1; of <= 3; of++) {
                node(scene, at, of, LIFE + of);
            }
        }
    }

    /**
     * Tells {@code observer} the process run ID of the node of {@code member}; 0 means that the node is unreachable.
     */
    static void node(Scene scene, long at, long of, long life) {
        scene.actor(at).input(core -> core.onNode(of, life, scene.now(), scene.now()));
    }

    @Test
    void anIdleGroupSendsNothing() {
        Scene scene = quiet();
        scene.elapse(20 * Scene.E);

        assertThat(scene.sent).isEmpty();
        assertThat(scene.leader()).isEqualTo(1);
        assertThat(scene.core(2).leader()).isEqualTo(1);
        assertThat(scene.core(1).nextDeadlineNanos()).as("no timer").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aGroupStaysAwakeUnlessItIsToldOfNodes() {
        Scene scene = Scene.led(3).elapse(20 * Scene.E);
        assertThat(scene.core(1).isQuiet()).isFalse();
    }

    @Test
    void aProposalWakesAll() {
        Scene scene = quiet().propose(1).settle();

        assertThat(scene.log(1)).isEqualTo("1 1 1 |");
        assertThat(scene.log(3)).isEqualTo("1 1 1 |");
        assertThat(scene.core(1).isQuiet()).isFalse();
        assertThat(scene.core(2).isQuiet()).isFalse();
        assertThat(quietAfter(scene).leader())
                .as("leader after quiescing again")
                .isEqualTo(1);
    }

    @Test
    void aProposalAtAFollowerIsBroughtToTheLeader() {
        assertThat(quiet().propose(2).settle().log(3)).isEqualTo("1 1 1 |");
    }

    @Test
    void readsAreConfirmedByARound() {
        Scene scene = quiet().read(1, 7).read(3, 8);
        assertThat(scene.actor(1).reads).as("reads before confirmation").isEmpty();
        scene.settle();

        assertThat(scene.actor(1).reads).containsEntry(7L, 2L);
        assertThat(scene.actor(3).reads).containsEntry(8L, 2L);
    }

    @Test
    void whatIsAskedOfAMemberWakesIt() {
        for (int id = 1; id <= 2; id++) {
            int member = id;
            assertThat(alone(member).propose(member).core(member).isQuiet()).isFalse();
            assertThat(alone(member).read(member, 7).core(member).isQuiet()).isFalse();
            assertThat(alone(member).transfer(member, 3).core(member).isQuiet()).isFalse();
            assertThat(alone(member)
                            .change(member, 1, Figure.members("1 2"))
                            .core(member)
                            .isQuiet())
                    .isFalse();
        }
    }

    private static Scene alone(long member) {
        return quiet().isolate(member);
    }

    @Test
    void aLeaderThatHasSomethingToReplicateSpeaks() {
        Scene scene = quiet().drop(m -> m.from() == 1 && m instanceof AppendEntries);
        scene.propose(2).settle();
        assertThat(scene.core(1).lastIndex()).isEqualTo(3);
        assertThat(scene.core(1).isQuiet()).isFalse();
    }

    @Test
    void anAnswerToAnAppendWakesTheLeader() {
        Scene scene = quiet().acknowledge(2, 1, 2);
        assertThat(scene.core(1).isQuiet()).isFalse();
    }

    @Test
    void leadershipIsHandedOver() {
        assertThat(quiet().transfer(1, 3).settle().leader()).isEqualTo(3);
    }

    @Test
    void aLeaderDoesNotGoQuietWhileAFollowerIsBehind() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        scene.isolate(3).propose(1).elapse(10 * Scene.E);

        assertThat(scene.core(1).isQuiet()).isFalse();
        scene.heal().elapse(4 * Scene.E);
        assertThat(scene.log(3)).isEqualTo("1 1 |");
        assertThat(scene.core(3).isQuiet()).isTrue();
    }

    @Test
    void aLeaderDoesNotGoQuietWhileANodeIsMissing() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        node(scene, 1, 3, 0);

        assertThat(scene.elapse(10 * Scene.E).core(1).isQuiet()).isFalse();
    }

    @Test
    void aFollowerThatLacksAnEntryDoesNotGoQuiet() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        scene.forget().deliver(new Heartbeat(1, 2, 1, 0, 0, scene.now() + 1, LIFE + 1));

        assertThat(scene.core(2).isQuiet()).isFalse();
        assertThat(scene.sent(HeartbeatReply.class)).noneMatch(HeartbeatReply::quiet);
    }

    @Test
    void aFollowerThatWaitsForSomethingDoesNotGoQuiet() {
        assertThat(goesQuiet(Scene.led(3))).isTrue();

        Scene uncommitted = Scene.led(3).drop(AppendEntriesReply.class::isInstance);
        assertThat(goesQuiet(uncommitted.propose(1).settle())).isFalse();

        Scene fetching = Scene.led(3);
        fetching.actor(2).snapshotsHeld = true;
        fetching.deliver(new InstallSnapshot(
                1, 2, 1, new SnapshotMeta(9, new EntryId(1, 5), fetching.core(1).configuration(), 1, 0, 0)));
        assertThat(goesQuiet(fetching)).isFalse();

        Scene repairing = Scene.of("1 term=2: 1\n2 lost term=2: 1\n3 term=2: 1");
        repairing.actor(2).repairHeld = true;
        assertThat(goesQuiet(repairing.elect(1).elapse(2 * Scene.E))).isFalse();
        repairing.actor(2).repairHeld = false;
        assertThat(goesQuiet(repairing.elapse(Scene.HEARTBEAT))).isTrue();
    }

    /** Sends member 2 a heartbeat that asks it to quiesce, and returns whether it did. */
    private static boolean goesQuiet(Scene scene) {
        nodesKnowEachOther(scene);
        RaftServer follower = scene.core(2);
        scene.deliver(new Heartbeat(1, 2, follower.term(), follower.commitIndex(), 0, scene.now() + 1, LIFE + 1));
        return follower.isQuiet();
    }

    @Test
    void aFollowerListensWhenItsLeadersNodeIsGoneAndForNoOtherOne() {
        Scene scene = quiet();
        node(scene, 2, 3, 0);
        node(scene, 2, 1, LIFE + 1);
        assertThat(scene.core(2).isQuiet()).as("the leader's node is unchanged").isTrue();

        node(scene, 2, 1, 0);
        assertThat(scene.core(2).isQuiet()).isFalse();
        assertThat(scene.core(2).nextDeadlineNanos()).isLessThan(scene.now() + 2 * Scene.E);

        scene.forget();
        node(scene, 2, 1, LIFE);
        assertThat(scene.sent).as("the follower is already active").isEmpty();
    }

    @Test
    void wordOfAFormerLifeCountsForNothing() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        scene.deliver(new Heartbeat(1, 2, 1, 1, 0, scene.now() + 1, LIFE));
        assertThat(scene.core(2).isQuiet()).isFalse();
        scene.deliver(new Heartbeat(1, 2, 1, 1, 0, scene.now() + 2, LIFE + 1));
        assertThat(scene.core(2).isQuiet()).isTrue();
    }

    @Test
    void oldWordsOfTheLeaderWakeNoFollower() {
        Scene scene = Scene.led(3).forget().propose(1).settle();
        List<RaftMessage> old = scene.sent.stream().filter(m -> m.from() == 1).toList();
        quietAfter(scene).elapse(10 * Scene.E);
        old.forEach(scene::deliver);
        assertThat(scene.core(2).isQuiet()).isTrue();
        scene.settle().elapse(4 * Scene.E);

        assertThat(scene.core(2).isQuiet()).isTrue();
        assertThat(scene.core(1).term()).isEqualTo(1);
    }

    @Test
    void aHeartbeatThatWasOvertakenQuietsNobody() {
        Scene scene = quiet().propose(1).settle();
        scene.deliver(new Heartbeat(1, 2, 1, scene.core(2).commitIndex(), 0, scene.now() - Scene.E, LIFE + 1));
        assertThat(scene.core(2).isQuiet()).isFalse();
    }

    @Test
    void whenTheLeadersNodeIsSilentItsFollowersElectWithinTheUsualBound() {
        Scene scene = quiet().isolate(1);
        long heardAt = scene.now();
        scene.elapse(Scene.E - Scene.HEARTBEAT);
        for (long id = 2; id <= 3; id++) {
            scene.actor(id).input(core -> core.onNode(1, 0, heardAt, scene.now()));
        }
        assertThat(voteAnswer(scene, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .as("not before an election timeout is over")
                .isEqualTo(Refusal.LEADER_ALIVE);
        scene.elapse(Scene.E + 2 * Scene.HEARTBEAT);

        assertThat(scene.leader()).isIn(2L, 3L);
    }

    /** The last group heartbeat may be newer than the last node heartbeat, and the leader's lease depends on it. */
    @Test
    void aFollowerKeepsWhatItPromisedWhenItAskedWhetherItIsStillLed() {
        Scene scene = quiet();
        for (int draw = 0; draw < 20; draw++) {
            scene.timeout(2).settle();
            long promisedAt = scene.now();
            assertThat(scene.core(2).isQuiet()).isTrue();

            scene.actor(2).input(core -> core.onNode(1, 0, promisedAt - Scene.HEARTBEAT, promisedAt));

            assertThat(scene.core(2).nextDeadlineNanos()).isGreaterThanOrEqualTo(promisedAt + Scene.E);
            quietAfter(scene.settle());
        }
    }

    @Test
    void whenTheLeadersNodeHasRestartedItsFollowersElect() {
        Scene scene = quiet().restart(1);
        node(scene, 2, 1, LIFE + 77);
        node(scene, 3, 1, LIFE + 77);

        assertThat(scene.elapse(3 * Scene.E).leader()).isNotZero();
    }

    @Test
    void whenAFollowersNodeHasRestartedItsLeaderSpeaks() {
        Scene scene = quiet().restart(3);
        node(scene, 1, 3, LIFE + 77);
        scene.elapse(Scene.MILLIS);

        assertThat(scene.core(3).leader()).isEqualTo(1);
    }

    @Test
    void aSignOfLifeThatWasLostCostsOneQuestion() {
        Scene scene = quiet();
        node(scene, 2, 1, 0);
        node(scene, 2, 1, LIFE + 1);
        scene.elapse(4 * Scene.E);

        assertThat(scene.leader()).isEqualTo(1);
        assertThat(scene.core(1).term()).isEqualTo(1);
        assertThat(scene.core(2).isQuiet()).isTrue();
    }

    @Test
    void aVoteThatIsAskedForWakesAll() {
        Scene scene = quiet();
        assertThat(voteAnswer(scene, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.LEADER_ALIVE);
        assertThat(scene.core(2).isQuiet()).isFalse();
        scene.isolate(1).pass(Scene.E + 1);
        assertThat(voteAnswer(scene, new RequestPreVote(3, 2, 2, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void whoIsWokenBeforeTheLeaderFallsSilentIsHeard() {
        Scene scene = Scene.led(3).propose(1).settle();
        nodesKnowEachOther(scene);
        while (!scene.core(2).isQuiet()) {
            scene.elapse(Scene.E / 20);
        }
        assertThat(scene.core(1).isQuiet()).isFalse();
        voteAnswer(scene, new RequestPreVote(3, 2, 2, new EntryId(1, 2)));
        assertThat(scene.core(2).isQuiet()).isFalse();
        scene.settle().elapse(10 * Scene.E);

        assertThat(scene.core(2).term()).isEqualTo(1);
        assertThat(scene.core(2).isQuiet()).isTrue();
    }

    /** The leader of a group can fail while its node keeps sending node heartbeats. */
    @Test
    void aFollowerAsksNowAndThenWhetherItIsStillLed() {
        Scene scene = quiet();
        scene.forget().elapse(130 * Scene.E);
        assertThat(scene.sent(HeartbeatReply.class, 1)).anyMatch(reply -> reply.quiet() && reply.sentAtNanos() == 0);
        assertThat(scene.core(1).term())
                .as("the leader responds, so no election starts")
                .isEqualTo(1);
        assertThat(scene.core(2).isQuiet()).isTrue();

        scene.isolate(1).elapse(131 * Scene.E);
        assertThat(scene.leader()).isIn(2L, 3L);
    }

    @Test
    void aLeaderThatIsCutOffStepsDown() {
        Scene scene = quiet().isolate(1);
        node(scene, 1, 2, 0);
        node(scene, 1, 3, 0);

        assertThat(scene.elapse(3 * Scene.E).role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void aRemovedMemberDoesNotKeepTheGroupAwake() {
        Scene scene = Scene.led(4).isolate(4);
        scene.change(1, 1, Figure.members("1 2 3")).elapse(10 * Scene.E).heal();
        nodesKnowEachOther(scene);
        node(scene, 1, 4, LIFE + 4);
        scene.elapse(20 * Scene.E).forget().elapse(60 * Scene.E);

        assertThat(scene.sent(RequestPreVote.class))
                .as("at most one pre-vote round")
                .hasSizeLessThanOrEqualTo(3);
        assertThat(scene.core(1).isQuiet()).isTrue();
    }

    @Test
    void whoIsAddedAgainStandsForElectionAsBefore() {
        Scene scene = Scene.led(4).isolate(4);
        scene.change(1, 1, Figure.members("1 2 3")).elapse(10 * Scene.E).heal().elapse(10 * Scene.E);
        scene.change(1, 2, Figure.members("1 2 3 4")).elapse(5 * Scene.E);
        assertThat(scene.actor(1).changes).containsEntry(2L, "NONE: done");

        assertThat(scene.core(4).nextDeadlineNanos()).isLessThan(scene.now() + 3 * Scene.E);
    }

    @Test
    void aLeaderThatStoodStillConfirmsItselfFirst() {
        Scene scene = quiet().pass(10 * Scene.E);
        scene.actor(1).input(core -> core.onPause(10 * Scene.E, scene.now()));
        assertThat(scene.core(1).isQuiet()).isFalse();
        assertThat(scene.core(1).nextDeadlineNanos())
                .as("a heartbeat is due immediately")
                .isEqualTo(scene.now());
        scene.propose(1);
        assertThat(scene.actor(1).refusedProposals).containsValue(Refusal.NO_QUORUM);
        scene.elapse(2 * Scene.HEARTBEAT).propose(1).settle();

        assertThat(scene.log(1)).isEqualTo("1 1 1 |");
    }

    @Test
    void quietFollowersDoNotConfirmALeaderThatStoodStill() {
        Scene scene = quiet().pass(10 * Scene.E);
        scene.core(1).onPause(10 * Scene.E, scene.now());
        scene.pass(Scene.MILLIS).propose(1);
        assertThat(scene.actor(1).refusedProposals).containsValue(Refusal.NO_QUORUM);
    }

    @Test
    void aQuietFollowersPromiseEndsWithItsLeader() {
        Scene scene = quietAfter(Scene.of("1 lease:\n2:\n3:")
                .elect(1)
                .elapse(Scene.HEARTBEAT)
                .propose(1)
                .settle());
        scene.isolate(1)
                .pass(Scene.E)
                .deliver(new HeartbeatReply(3, 2, 5, 0, 0, 0))
                .settle();
        assertThat(scene.core(2).term()).isEqualTo(5);
        assertThat(voteAnswer(scene, new RequestPreVote(3, 2, 6, new EntryId(1, 2))))
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void anOldAnswerQuietsNobody() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        scene.elapse(Scene.E).hold(m -> m instanceof HeartbeatReply reply && reply.from() == 3 && reply.quiet());
        scene.elapse(2 * Scene.E);
        assertThat(scene.held).isNotEmpty();
        List<? extends Object> old = List.copyOf(scene.held);
        scene.propose(1).settle();
        old.forEach(reply -> scene.deliver((HeartbeatReply) reply));
        scene.elapse(5 * Scene.E);

        assertThat(scene.core(1).isQuiet()).isFalse();
        scene.heal().elapse(Scene.E);
        assertThat(scene.core(1).isQuiet()).isTrue();
    }

    private static Refusal voteAnswer(Scene scene, RequestPreVote request) {
        scene.forget().deliver(request);
        return scene.sent(RequestPreVoteReply.class).get(0).refusal();
    }

    /** Sending a heartbeat for every response would cause an endless exchange of messages. */
    @Test
    void an_answer_that_comes_twice_does_not_make_a_quiet_leader_speak() {
        Scene scene = quiet();
        scene.deliver(new HeartbeatReply(2, 1, 1, 0, scene.now(), 0, Standing.WHOLE, true));
        assertThat(scene.sent).isEmpty();
    }
}
