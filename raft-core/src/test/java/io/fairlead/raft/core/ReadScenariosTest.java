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

    private static Scene leased() {
        return Scene.of(LEASES).elect(1).elapse(Scene.HEARTBEAT);
    }

    /** Starts a read on the leader, and returns whether it completed without any message being delivered. */
    private static boolean readsAlone(Scene scene, long leader) {
        long id = 1000 + scene.sent.size() + scene.now();
        scene.read(leader, id);
        return scene.actor(leader).reads.containsKey(id);
    }

    // Reads that use ReadIndex.

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void readNeedsAQuorumThatWasAskedAfterIt(int voters) {
        Scene scene = Scene.of(voters).elect(1).propose(1).settle();
        scene.hold(HeartbeatReply.class::isInstance).read(1, 7).settle();
        int needed = voters / 2; // The number of followers that form a majority with the leader.

        for (int i = 0; i < needed; i++) {
            assertThat(scene.actor(1).reads).as("after %s responses", i).isEmpty();
            scene.deliver(scene.held.get(i));
        }
        assertThat(scene.actor(1).reads).containsEntry(7L, scene.core(1).commitIndex());
    }

    @Test
    void answersToWhatWasSentBeforeTheReadConfirmNothing() {
        Scene scene = Scene.led(3).hold(HeartbeatReply.class::isInstance).elapse(Scene.HEARTBEAT);
        assertThat(scene.held).isNotEmpty();
        scene.isolate(2).isolate(3).read(1, 7);

        scene.held.forEach(scene::deliver);

        assertThat(scene.actor(1).reads).isEmpty();
    }

    @Test
    void learnersConfirmNoRead() {
        Scene scene = Scene.of("1:\n2:\n3:\n4 learner:\n5 learner:").elect(1);
        scene.isolate(2).isolate(3).read(1, 7).settle();
        assertThat(scene.actor(1).reads).isEmpty();

        scene.heal().elapse(Scene.HEARTBEAT);
        assertThat(scene.actor(1).reads).containsKey(7L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void newLeaderReadsWhenItsTermHasCommitted(int voters) {
        Scene scene = Scene.of(voters == 1 ? "1 term=1: 1 1 1" : "1 term=1: 1 1 1\n2 term=1: 1 1\n3 term=1: 1 1");
        scene.drop(AppendEntries.class::isInstance).timeout(1).settle();
        if (voters == 1) {
            scene = Scene.of("1 term=1: 1 1 1");
            scene.timeout(1);
            while (!scene.role(1).equals("LEADER")) {
                scene.actor(1).sync();
            }
        }
        scene.read(1, 7);
        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(scene.core(1).commitIndex()).isLessThan(4);
        assertThat(scene.actor(1).reads).isEmpty();

        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.actor(1).reads).containsEntry(7L, 4L);
    }

    @Test
    void answersToAppendsConfirmTheRound() {
        Scene scene =
                Scene.led(3).drop(HeartbeatReply.class::isInstance).read(1, 7).settle();
        assertThat(scene.actor(1).reads).isEmpty();
        scene.propose(1).settle();
        assertThat(scene.actor(1).reads).containsEntry(7L, 1L);
    }

    @Test
    void readsShareRounds() {
        Scene scene =
                Scene.led(3).hold(HeartbeatReply.class::isInstance).forget().read(1, 1);
        for (long id = 2; id <= 50; id++) {
            scene.read(1, id);
        }
        scene.settle();
        assertThat(scene.sent(Heartbeat.class, 2)).hasSize(1);

        scene.heal().settle();
        assertThat(scene.actor(1).reads).hasSize(50);
        assertThat(scene.sent(Heartbeat.class, 2)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void roundsThatFollowCloselyAskOnlyAQuorum(int voters) {
        Scene scene = Scene.led(voters).read(1, 1).settle().forget();

        scene.read(1, 2).settle().read(1, 3).settle();

        assertThat(scene.actor(1).reads).containsOnlyKeys(1L, 2L, 3L);
        assertThat(scene.sent).filteredOn(Heartbeat.class::isInstance).hasSize(2 * (voters / 2));
    }

    @Test
    void aRoundBehindAPauseAsksAll() {
        Scene scene =
                Scene.led(3).read(1, 1).settle().pass(Scene.HEARTBEAT / 10).isolate(2);

        scene.read(1, 2).settle();

        assertThat(scene.actor(1).reads).containsKey(2L);
    }

    @Test
    void whoWasSparedIsSoonAskedForOneWhoIsSilentAndFirstFromThenOn() {
        Scene scene = Scene.led(3).read(1, 1).settle().isolate(2).read(1, 2).settle();
        assertThat(scene.actor(1).reads).containsOnlyKeys(1L);

        scene.elapse(Scene.HEARTBEAT / 10);
        assertThat(scene.actor(1).reads).containsOnlyKeys(1L, 2L);

        scene.read(1, 3).settle();
        assertThat(scene.actor(1).reads).containsOnlyKeys(1L, 2L, 3L);
    }

    @Test
    void readsOfAFormerLeaderAreRefused() {
        Scene scene = Scene.led(3)
                .hold(HeartbeatReply.class::isInstance)
                .read(1, 7)
                .read(2, 8)
                .settle();
        scene.deliver(new HeartbeatReply(3, 1, 9, 0, 0, 0)).settle();

        assertThat(scene.actor(1).refusedReads).containsEntry(7L, Refusal.NOT_LEADER);
        assertThat(scene.actor(2).refusedReads).containsEntry(8L, Refusal.NOT_LEADER);
        scene.heal().settle();
        assertThat(scene.actor(1).reads).isEmpty();
        assertThat(scene.actor(2).reads).isEmpty();
    }

    @Test
    void lateAnswersConfirmNoLaterReadOfADeposedLeader() {
        Scene scene = Scene.led(3).hold(m -> m instanceof HeartbeatReply && m.to() == 1);
        scene.read(1, 7).settle();
        scene.isolate(1).elect(2).propose(2).settle();

        scene.read(1, 8);
        scene.held.forEach(scene::deliver);
        scene.settle();

        assertThat(scene.actor(1).reads)
                .as("only read 7 began before the leader change")
                .containsOnlyKeys(7L);
    }

    @Test
    void followersAndLearnersAskTheLeader() {
        Scene scene = Scene.of("1:\n2 learner:").elect(1).propose(1).settle();
        scene.elapse(Scene.HEARTBEAT).read(2, 7).settle();
        assertThat(scene.actor(2).reads).containsEntry(7L, 2L);
        assertThat(scene.sent(ReadIndexRequest.class)).hasSize(1);
        assertThat(scene.sent(ReadIndexReply.class)).hasSize(1);
    }

    @Test
    void withoutALeaderAReadFailsAtOnce() {
        Scene scene = Scene.of(3).read(2, 7);
        assertThat(scene.actor(2).refusedReads).containsEntry(7L, Refusal.NOT_LEADER);
    }

    @Test
    void questionsToAFormerLeaderAreRefusedAtOnce() {
        Scene scene = Scene.led(3).drop(ReadIndexRequest.class::isInstance).read(2, 7);
        assertThat(scene.actor(2).refusedReads).isEmpty();
        scene.deliver(new Heartbeat(3, 2, 2, 1, 0, 1));
        assertThat(scene.actor(2).refusedReads).containsEntry(7L, Refusal.NOT_LEADER);

        scene.actor(2).refusedReads.clear();
        scene.elapse(2 * Scene.E);
        assertThat(scene.actor(2).refusedReads)
                .as("the read is rejected only once")
                .isEmpty();
    }

    @Test
    void lostQuestionIsGivenUp() {
        Scene scene =
                Scene.led(3).drop(ReadIndexRequest.class::isInstance).read(2, 7).elapse(Scene.E - Scene.MILLIS);
        assertThat(scene.core(2).nextDeadlineNanos()).isEqualTo(scene.now() + Scene.MILLIS);
        assertThat(scene.tick(2).actor(2).refusedReads).isEmpty();
        scene.elapse(Scene.MILLIS);
        assertThat(scene.actor(2).refusedReads).containsEntry(7L, Refusal.NO_QUORUM);
    }

    @Test
    void answerToAQuestionThatWasGivenUpIsIgnored() {
        Scene scene = Scene.led(3).hold(ReadIndexReply.class::isInstance).read(2, 7);
        scene.elapse(2 * Scene.E).heal().settle();
        assertThat(scene.actor(2).refusedReads).containsOnlyKeys(7L);
        assertThat(scene.actor(2).reads).isEmpty();
    }

    @Test
    void whoDoesNotLeadConfirmsNoRead() {
        Scene scene = Scene.led(3).forget().deliver(new ReadIndexRequest(3, 2, 7));
        assertThat(scene.sent).containsExactly(new ReadIndexReply(2, 3, 7, Refusal.NOT_LEADER, 0));
    }

    // Reads that use the leader lease.

    @Test
    void leaderWithALeaseReadsAlone() {
        Scene scene = leased().isolate(1);
        assertThat(readsAlone(scene, 1)).isTrue();
    }

    /**
     * Check-quorum assumes that the followers were reachable during quiescence, but they have not renewed the lease.
     */
    @Test
    void leader_that_leaves_quiescence_has_no_lease_until_a_quorum_responds() {
        Scene scene = leased();
        QuietScenariosTest.nodesKnowEachOther(scene);
        scene.elapse(10 * Scene.E);
        assertThat(scene.core(1).isQuiet()).isTrue();

        scene.hold(message -> message.to() == 1).propose(1).settle();

        assertThat(scene.core(1).isQuiet()).isFalse();
        assertThat(readsAlone(scene, 1)).isFalse();
        assertThat(readsAlone(scene.heal().settle(), 1)).isTrue();
    }

    @Test
    void withoutLeasesTheLeaderAsks() {
        assertThat(readsAlone(Scene.led(3).isolate(1), 1)).isFalse();
    }

    @Test
    void leaseEndsBeforeTheVotersPromises() {
        Scene scene = leased().isolate(1);
        long left = scene.core(1).leaseRemainingNanos(scene.now());
        assertThat(left).isBetween(1L, Scene.E * 85 / 100);

        scene.pass(left - 1);
        assertThat(readsAlone(scene, 1)).isTrue();
        scene.pass(2);
        assertThat(readsAlone(scene, 1)).isFalse();
        RequestVote request = new RequestVote(3, 2, 5, new EntryId(1, 1), false);
        scene.forget().deliver(request).settle();
        assertThat(scene.sent(RequestVoteReply.class).get(0).granted())
                .as("the voter still rejects candidates")
                .isFalse();
    }

    /** The lease counts from when the request was sent, not from when the response arrived. */
    @Test
    void slowAnswersMakeNoLease() {
        Scene scene = leased().hold(m -> m instanceof HeartbeatReply || m instanceof AppendEntriesReply);
        scene.elapse(Scene.HEARTBEAT);
        scene.pass(Scene.E);
        scene.held.forEach(scene::deliver);
        assertThat(readsAlone(scene, 1)).isFalse();
    }

    @Test
    void learnersMakeNoLease() {
        Scene scene =
                Scene.of("1 lease:\n2:\n3:\n4 learner:\n5 learner:").elect(1).elapse(Scene.HEARTBEAT);
        scene.isolate(2).isolate(3).elapse(Scene.E);
        assertThat(scene.role(1)).isEqualTo("LEADER");
        assertThat(readsAlone(scene, 1)).isFalse();
    }

    @Test
    void electionAloneMakesNoLease() {
        Scene scene =
                Scene.of(LEASES).drop(AppendEntries.class::isInstance).elect(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(1).isReady()).isFalse();
        assertThat(readsAlone(scene, 1)).isFalse();
    }

    @Test
    void transferEndsTheLeaseForTheTerm() {
        Scene scene = leased().drop(TimeoutNow.class::isInstance).transfer(1, 2).settle();
        assertThat(readsAlone(scene, 1)).isFalse();
        assertThat(scene.core(1).explain(scene.now()))
                .anyMatch(line -> line.startsWith("the leader lease is" + " disabled"));

        scene.elapse(2 * Scene.E);
        assertThat(scene.actor(1).changes.get(102L)).startsWith("NO_QUORUM");
        assertThat(scene.role(1)).isEqualTo("LEADER");
        scene.isolate(1);
        assertThat(readsAlone(scene, 1)).isFalse();
    }

    @Test
    void lateTimeoutNowElectsAnotherAndTheOldLeaderDoesNotReadAlone() {
        Scene scene = leased().hold(TimeoutNow.class::isInstance).transfer(1, 2).elapse(2 * Scene.E);
        TimeoutNow late = (TimeoutNow) scene.held.get(0);
        scene.heal().isolate(1).deliver(late).settle();
        assertThat(scene.role(2)).isEqualTo("LEADER");
        scene.propose(2).settle();

        assertThat(readsAlone(scene, 1)).isFalse();
    }

    @Test
    void restartedVoterKeepsItsPromise() {
        Scene scene = leased().isolate(1).restart(2);
        RequestVote request = new RequestVote(3, 2, 5, new EntryId(1, 1), false);
        scene.forget().deliver(request).settle();
        assertThat(scene.sent(RequestVoteReply.class).get(0).refusal()).isEqualTo(Refusal.RESTART_SILENCE);
        assertThat(scene.core(2).term()).isEqualTo(1);

        scene.pass(Scene.E).forget().deliver(request).settle();
        assertThat(scene.sent(RequestVoteReply.class).get(0).granted()).isTrue();
    }

    @Test
    void withoutLeasesAndInAFreshGroupNobodyIsSilent() {
        Scene scene = Scene.of(LEASES);
        scene.deliver(new RequestPreVote(1, 2, 1, EntryId.ZERO));
        assertThat(scene.sent.toString()).contains("NONE");

        Scene without = Scene.led(3).isolate(1).restart(2).forget();
        without.deliver(new RequestVote(3, 2, 5, new EntryId(1, 1), false)).settle();
        assertThat(without.sent(RequestVoteReply.class).get(0).granted()).isTrue();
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
    void whoMayHavePromisedKeepsSilent(String figure, boolean silent) {
        Scene scene = Scene.of(figure.replace("; ", "\n"));
        assertThat(scene.core(1).timer.hasPromised(scene.now())).isEqualTo(silent);
        assertThat(scene.core(1).timer.hasPromised(scene.now() + Scene.E)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1:, NONE", "1 lease:, RESTART_SILENCE"})
    void promiseToALeaderThatIsGoneBindsWithLeasesOnly(String first, Refusal expected) {
        Scene scene =
                Scene.of(first + "\n2:\n3:").elect(1).elapse(Scene.HEARTBEAT).isolate(1);
        scene.deliver(new HeartbeatReply(3, 2, 5, 0, 0, 0));
        assertThat(scene.core(2).leader()).isZero();
        assertThat(Given.voteAnswer(scene, Given.vote(3, 2, 6, 1, 1))).isEqualTo(expected);
    }

    @Test
    void leaderCountsItselfForItsLease() {
        Scene scene = leased().isolate(3).elapse(2 * Scene.E).isolate(2);
        assertThat(readsAlone(scene, 1)).isTrue();
        assertThat(readsAlone(scene, 1)).as("twice at the same moment").isTrue();
        assertThat(scene.core(1).explain(scene.now())).noneMatch(line -> line.contains("is disabled"));
    }

    @Test
    void clockThatGoesBackEndsTheLease() {
        Scene scene = leased().isolate(1);
        assertThat(readsAlone(scene, 1)).isTrue();
        scene.pass(-Scene.MILLIS);
        assertThat(readsAlone(scene, 1)).isFalse();
    }

    @Test
    void leasesAreSwitchedOnAndOffByConfiguration() {
        Scene scene = Scene.led(3);
        scene.drop(m -> m instanceof AppendEntriesReply)
                .change(1, 1, leases(true))
                .elapse(Scene.HEARTBEAT);
        assertThat(readsAlone(scene, 1))
                .as("no follower has granted a lease yet")
                .isFalse();

        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(readsAlone(scene, 1)).isTrue();

        scene.isolate(1).change(1, 2, leases(false));
        assertThat(readsAlone(scene, 1)).isFalse();
    }

    private static Configuration leases(boolean on) {
        Configuration plain = Figure.members("1 2 3");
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
    void withoutALeaseAReadIsAskedFor() {
        Scene scene = leased().pass(Scene.E).read(1, 7);
        assertThat(scene.actor(1).reads).isEmpty();
        scene.settle();
        assertThat(scene.actor(1).reads).containsKey(7L);
    }

    @Test
    void whileJointBothHalvesMustHavePromised() {
        Scene scene = leased().newcomer(4).newcomer(5);
        Configuration target = Figure.members("1 4 5");
        Configuration withLeases = new Configuration(
                target.members(),
                target.voters(),
                target.outgoingVoters(),
                target.learners(),
                target.learnersNext(),
                false,
                true);
        scene.hold(m -> m.from() > 3 && scene.core(1).configuration().isJoint());
        scene.change(1, 1, withLeases).settle();
        assertThat(scene.core(1).configuration().isJoint()).isTrue();

        assertThat(scene.pass(Scene.E / 2).elapse(Scene.E / 2 + Scene.HEARTBEAT).role(1))
                .isEqualTo("LEADER");
        assertThat(readsAlone(scene, 1)).as("members 4 and 5 are unresponsive").isFalse();
    }
}
