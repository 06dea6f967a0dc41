package io.fairlead.raft.core;

import static io.fairlead.raft.core.Figure.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests leadership transfer (dissertation §3.10). */
class TransferScenariosTest {
    private static String end(Scene scene, long target) {
        return scene.actor(1).changes.getOrDefault(100 + target, "in progress");
    }

    @Test
    void transferThereAndBack() {
        Scene scene = Scene.led(3).forget().transfer(1, 2).settle();
        assertThat(scene.leader()).isEqualTo(2);
        assertThat(end(scene, 2)).startsWith("NONE");
        assertThat(scene.sent(RequestPreVote.class)).isEmpty();
        assertThat(scene.sent(RequestVote.class)).allMatch(RequestVote::transfer);

        scene.transfer(2, 1).settle();
        assertThat(scene.leader()).isEqualTo(1);
    }

    @Test
    void transferWithLeases() {
        Scene scene = Scene.of("1 lease:\n2:\n3:")
                .elect(1)
                .elapse(Scene.HEARTBEAT)
                .transfer(1, 3)
                .settle();
        assertThat(scene.leader()).isEqualTo(3);
    }

    @Test
    void targetIsCaughtUpFirst() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).elapse(Scene.HEARTBEAT);
        scene.transfer(1, 3);
        assertThat(scene.sent(TimeoutNow.class)).isEmpty();

        scene.heal().elapse(2 * Scene.HEARTBEAT);

        assertThat(scene.leader()).isEqualTo(3);
        assertThat(scene.log(3)).startsWith("1 1 1 2");
    }

    @Test
    void targetThatNeedsASnapshotGetsItFirst() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.heal().elapse(Scene.HEARTBEAT);
        scene.transfer(1, 3).elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.leader()).isEqualTo(3);
    }

    @Test
    void targetMustHaveEverythingOnDisk() {
        Scene scene = Scene.led(3);
        scene.actor(2).diskHeld = true;
        scene.propose(1).settle().transfer(1, 2).settle();
        assertThat(scene.sent(TimeoutNow.class)).isEmpty();

        scene.actor(2).diskHeld = false;
        scene.settle();
        assertThat(scene.leader()).isEqualTo(2);
    }

    @Test
    void bestIsWhoHasMost() {
        Scene scene = Scene.led(3).drop(m -> m.to() == 2 && m instanceof AppendEntries);
        scene.propose(1).elapse(Scene.HEARTBEAT).transfer(1, 0).settle();
        assertThat(scene.leader()).isEqualTo(3);
    }

    @Test
    void sickDiskIsNotChosen() {
        Scene scene = Scene.led(3);
        scene.actor(2).input(core -> core.onDiskDelay(2 * Scene.E, scene.now()));
        scene.elapse(2 * Scene.HEARTBEAT).transfer(1, 0).settle();
        assertThat(scene.leader()).isEqualTo(3);
    }

    @Test
    void neitherLearnersNorThoseOfPriorityZeroAreChosen() {
        Scene scene = Scene.of("1:\n2 learner:\n3 priority=0:\n4:").elect(1).elapse(Scene.HEARTBEAT);
        scene.drop(m -> m.to() == 4 && m instanceof AppendEntries).propose(1).settle();
        scene.transfer(1, 0).heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.leader()).isEqualTo(4);
    }

    @Test
    void equalsAreChosenByPriorityAndByTheirLastAnswer() {
        Scene scene = Scene.of("1 priority=5:\n2 priority=1:\n3 priority=3:").elect(1);
        scene.elapse(Scene.HEARTBEAT).transfer(1, 0).settle();
        assertThat(scene.leader()).isEqualTo(3);

        Scene silent = Scene.led(3).cut(1, 2).elapse(2 * Scene.HEARTBEAT);
        assertThat(silent.transfer(1, 0).settle().leader()).isEqualTo(3);
    }

    @Test
    void leaderOfAMomentAgoHandsOver() {
        Scene scene = Scene.of(3).hold(AppendEntries.class::isInstance).elect(1);
        scene.transfer(1, 0).settle();
        assertThat(end(scene, 0)).isEqualTo("in progress");

        scene.heal().elapse(Scene.HEARTBEAT);
        assertThat(scene.leader()).isNotEqualTo(1);
    }

    @Test
    void nobodyToHandOverTo() {
        Scene scene = Scene.led(3).isolate(1).elapse(2 * Scene.E).transfer(1, 0);
        assertThat(end(scene, 0)).startsWith("NO_QUORUM");
    }

    @Test
    void transferToItselfEndsAPendingOne() {
        Scene scene = Scene.led(3).transfer(1, 1);
        assertThat(end(scene, 1)).startsWith("NONE");

        scene.isolate(3).propose(1).elapse(Scene.HEARTBEAT).transfer(1, 3).transfer(1, 1);
        assertThat(end(scene, 3)).startsWith("SUPERSEDED");
        scene.propose(1).settle();
        assertThat(scene.actor(1).refusedProposals).isEmpty();
    }

    @Test
    void onlyVotersTakeOver() {
        Scene scene = Scene.of("1:\n2:\n3 learner:")
                .elect(1)
                .transfer(1, 9)
                .transfer(1, 3)
                .settle();
        assertThat(end(scene, 9)).startsWith("REMOVED");
        assertThat(end(scene, 3)).startsWith("REMOVED");
        assertThat(scene.sent(TimeoutNow.class)).isEmpty();
    }

    @Test
    void transferThatGetsNowhereIsGivenUp() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(Scene.HEARTBEAT).transfer(1, 3);
        scene.elapse(Scene.E - Scene.MILLIS);
        assertThat(end(scene, 3)).isEqualTo("in progress");
        scene.elapse(2 * Scene.MILLIS);
        assertThat(end(scene, 3)).startsWith("NO_QUORUM");
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    /** The core rejects these proposals, and the runtime retries them after the transfer. */
    @Test
    void proposalsWait() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(Scene.HEARTBEAT).transfer(1, 3);
        long last = scene.core(1).lastIndex();
        scene.propose(1).propose(2).settle();
        assertThat(scene.core(1).lastIndex()).isEqualTo(last);
        assertThat(scene.actor(1).refusedProposals).containsValue(Refusal.TRANSFER_IN_PROGRESS);
        assertThat(scene.actor(2).refusedProposals).containsValue(Refusal.TRANSFER_IN_PROGRESS);

        scene.elapse(Scene.E).propose(1).settle();
        assertThat(scene.core(1).lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void higherTermEndsIt() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(Scene.HEARTBEAT).transfer(1, 3);
        scene.deliver(new Heartbeat(2, 1, 5, 0, 0, 1));
        assertThat(end(scene, 3)).startsWith("NONE");
        assertThat(scene.role(1)).isEqualTo("FOLLOWER");
    }

    @Test
    void anotherTargetReplacesTheFirst() {
        Scene scene = Scene.led(3)
                .isolate(3)
                .propose(1)
                .elapse(Scene.HEARTBEAT)
                .transfer(1, 3)
                .transfer(1, 2)
                .settle();
        assertThat(end(scene, 3)).startsWith("SUPERSEDED");
        assertThat(scene.leader()).isEqualTo(2);
    }

    @Test
    void sameTargetAgainDoesNotExtendTheTime() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(Scene.HEARTBEAT).transfer(1, 3);
        scene.elapse(Scene.E / 2).transfer(1, 3);
        assertThat(end(scene, 3)).startsWith("TRANSFER_IN_PROGRESS");
        scene.elapse(Scene.E / 2 + Scene.MILLIS);
        assertThat(end(scene, 3)).startsWith("NO_QUORUM");
    }

    @Test
    void membershipDoesNotChangeMeanwhile() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(Scene.HEARTBEAT).transfer(1, 3);
        scene.change(1, 1, members("1 2"));
        assertThat(scene.actor(1).changes.get(1L)).startsWith("TRANSFER_IN_PROGRESS");
    }

    @Test
    void targetThatLosesItsVoteMeanwhileAborts() {
        Scene scene = Scene.led(3).newcomer(4).hold(m -> m instanceof AppendEntriesReply && m.from() == 4);
        scene.change(1, 1, members("1 2 4")).settle();
        scene.drop(m -> m instanceof TimeoutNow).transfer(1, 3);
        assertThat(end(scene, 3)).isEqualTo("in progress");

        for (int i = 0; i < 5; i++) {
            scene.held.forEach(scene::deliver);
            scene.held.clear();
            scene.settle();
        }

        assertThat(scene.core(1).configuration().voters()).doesNotContain(3L);
        assertThat(end(scene, 3)).startsWith("REMOVED");
    }

    @Test
    void oldTimeoutNowIsNotObeyed() {
        Scene scene = Scene.led(3).transfer(1, 2).settle();
        long term = scene.core(3).term();
        scene.deliver(new TimeoutNow(1, 3, term - 1)).settle();
        assertThat(scene.core(3).term()).isEqualTo(term);

        scene.change(2, 1, members("1 2"))
                .settle()
                .deliver(new TimeoutNow(2, 3, term))
                .settle();
        assertThat(scene.role(3)).isEqualTo("FOLLOWER");
        assertThat(scene.core(3).term()).isEqualTo(term);
    }

    @Test
    void heartbeatOfTheOldLeaderDoesNotStopTheTarget() {
        Scene scene =
                Scene.led(3).hold(RequestVote.class::isInstance).transfer(1, 2).settle();
        assertThat(scene.role(2)).isEqualTo("CANDIDATE");
        scene.deliver(new Heartbeat(1, 2, 1, 1, 0, 1));
        scene.deliver(new AppendEntries(1, 2, 1, new EntryId(1, 1), 1, 0, 1, java.util.List.of()));
        assertThat(scene.role(2)).isEqualTo("CANDIDATE");
        scene.heal().settle();
        assertThat(scene.leader()).isEqualTo(2);
    }
}
