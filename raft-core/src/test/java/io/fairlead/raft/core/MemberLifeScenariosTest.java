package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.SnapshotMeta;
import org.junit.jupiter.api.Test;

/** Tests heartbeat timing, restarts, process pauses, slow disks and slow state machines. */
class MemberLifeScenariosTest {
    @Test
    void leaderSpeaksEveryHeartbeatInterval() {
        Scene scene = Scene.led(3).forget().elapse(10 * Scene.HEARTBEAT);
        assertThat(scene.sent(Heartbeat.class, 2)).hasSize(10).allMatch(beat -> beat.from() == 1);
        assertThat(scene.sent(Heartbeat.class, 3)).hasSize(10);
        assertThat(scene.sent(AppendEntries.class)).isEmpty();
    }

    @Test
    void leaderThatLooksAtTheClockEarlySaysNothing() {
        Scene scene = Scene.led(3).pass(Scene.HEARTBEAT / 2).forget().tick(1);
        assertThat(scene.sent).isEmpty();
    }

    @Test
    void lateBeatsDoNotPushTheLaterOnesBack() {
        Scene scene = Scene.led(3);
        long first = scene.core(1).nextDeadlineNanos();
        for (int i = 1; i <= 200; i++) {
            scene.pass(scene.core(1).nextDeadlineNanos() - scene.now() + (i * 7919L) % (Scene.HEARTBEAT / 2))
                    .tick(1)
                    .settle();
        }
        assertThat(scene.core(1).nextDeadlineNanos()).isEqualTo(first + 200 * Scene.HEARTBEAT);
    }

    @Test
    void groupRecoversFromALongPauseOfItsLeader() {
        Scene scene = Scene.led(3).isolate(1).elapse(5 * Scene.E).heal().elapse(3 * Scene.E);
        assertThat(scene.leader()).isNotZero();
        long term = scene.core(scene.leader()).term();
        for (long id = 1; id <= 3; id++) {
            assertThat(scene.core(id).leader()).isEqualTo(scene.leader());
            assertThat(scene.core(id).term()).isEqualTo(term);
        }
    }

    @Test
    void slowDiskHoldsUpNobodyAndCatchesUp() {
        Scene scene = Scene.led(3);
        scene.actor(3).diskHeld = true;
        for (int i = 0; i < 200; i++) {
            scene.propose(1).settle();
        }
        assertThat(scene.core(1).commitIndex()).isEqualTo(201);
        scene.elapse(2_000 * Scene.MILLIS);

        scene.actor(3).diskHeld = false;
        scene.elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.core(3).commitIndex()).isEqualTo(201);
        assertThat(scene.actor(1).progressOf(3).inflights.count()).isZero();
        assertThat(scene.actor(1).progressOf(3).inflights.bytes()).isZero();
    }

    @Test
    void busyStateMachineCausesNoElection() {
        Scene scene = Scene.led(3);
        for (long id = 1; id <= 3; id++) {
            scene.actor(id).applyHeld = true;
        }
        scene.propose(1).forget().elapse(10 * Scene.E);
        assertThat(scene.sent(RequestPreVote.class)).isEmpty();
        assertThat(scene.core(1).term()).isEqualTo(1);
    }

    @Test
    void termsNearTheLargest() {
        long term = Long.MAX_VALUE - 10;
        Scene scene = Scene.of("1 term=" + term + ": " + term + "\n2 term=" + term + ": " + term);
        scene.elect(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(2).term()).isEqualTo(term + 1);
        assertThat(scene.log(2)).endsWith("|");
    }

    @Test
    void answersOfALaggingFollowerBringItAppends() {
        Scene scene = Scene.led(3)
                .drop(m -> m instanceof AppendEntries && m.to() == 2)
                .propose(1)
                .settle()
                .forget();
        scene.elapse(3 * Scene.HEARTBEAT);
        assertThat(scene.sent(AppendEntries.class, 2)).hasSizeGreaterThanOrEqualTo(2);

        scene.heal().elapse(2 * Scene.HEARTBEAT).forget().elapse(3 * Scene.HEARTBEAT);
        assertThat(scene.sent(AppendEntries.class, 2)).isEmpty();
    }

    @Test
    void writeThatCompletesAfterTheLeadershipCommitsNothing() {
        Scene scene = Scene.of(1).elect(1);
        scene.actor(1).diskHeld = true;
        scene.propose(1);
        scene.deliver(new Heartbeat(2, 1, 9, 0, 0, 1));
        scene.actor(1).diskHeld = false;
        scene.settle();
        assertThat(scene.core(1).durableIndex()).isEqualTo(2);
        assertThat(scene.core(1).commitIndex()).isEqualTo(1);
    }

    @Test
    void newLeaderFirstCommitsTheConfigurationThatItInherits() {
        Scene scene = Scene.led(3).drop(m -> m instanceof AppendEntriesReply && m.to() == 1);
        scene.change(1, 1, Figure.members("1 2")).settle();
        scene.drop(m -> m instanceof AppendEntries && m.from() == 2)
                .crash(3)
                .restart(1)
                .timeout(2)
                .settle();
        assertThat(scene.role(2)).isEqualTo("LEADER");

        scene.change(2, 2, Figure.members("1 2 3"));
        assertThat(scene.actor(2).changes.get(2L)).contains("membership change is in progress");
    }

    @Test
    void restartFromASnapshotAndItsTail() {
        Scene scene = Scene.led(3).propose(1).propose(1).propose(1).settle();
        scene.actor(2).compact(3);
        scene.restart(2);
        assertThat(scene.log(2)).startsWith("..3");
        assertThat(scene.core(2).appliedIndex()).isEqualTo(3);
        assertThat(scene.role(2)).isEqualTo("FOLLOWER");
        assertThat(scene.core(2).leader()).isZero();

        scene.elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.log(2)).isEqualTo("..3 1 |");
        assertThat(scene.core(2).appliedIndex()).isEqualTo(4);
    }

    @Test
    void leaderDiesRightAfterItsElection() {
        Scene scene = Scene.led(3).propose(1).settle().isolate(1);
        scene.elect(2);
        scene.restart(2).elapse(4 * Scene.E);
        assertThat(scene.leader()).isIn(2L, 3L);
        assertThat(scene.log(scene.leader())).startsWith("1 1 ").endsWith("|");
    }

    @Test
    void termIsOnDiskWithOrBeforeTheEntriesOfIt() {
        Scene scene = Scene.of(3).elect(1);
        scene.restart(3);
        assertThat(scene.core(3).term()).isEqualTo(1);
        assertThat(scene.log(3)).startsWith("1");
        scene.actor(3)
                .disk
                .values()
                .forEach(entry -> assertThat(entry.term())
                        .isLessThanOrEqualTo(scene.core(3).term()));
    }

    @Test
    void snapshotThatContradictsTheLogStopsTheMember() {
        Scene scene = Scene.of("1 term=2: 1 2 |\n2 term=2:");
        SnapshotMeta wrong =
                new SnapshotMeta(1, new EntryId(1, 2), scene.core(1).configuration(), 0, 0, 0);
        assertThatThrownBy(() -> scene.core(1).onMessage(new InstallSnapshot(2, 1, 2, wrong), scene.now()))
                .hasMessageContaining("contradicts the committed entry");
    }

    @Test
    void twoLeadersOfOneTermStopTheMember() {
        Scene scene = Scene.led(3);
        assertThatThrownBy(() -> scene.core(1).onMessage(new Heartbeat(2, 1, 1, 0, 0, 1), scene.now()))
                .hasMessageContaining("both lead in term 1");
    }

    @Test
    void learnersAndAddressesChangeInOneStep() {
        Scene scene = Scene.led(3)
                .newcomer(4)
                .change(1, 1, Figure.members("1 2 3 learners 4"))
                .settle()
                .propose(1)
                .settle();
        assertThat(scene.log(4)).isEqualTo(scene.log(1));
        assertThat(scene.role(4)).isEqualTo("LEARNER");

        scene.change(1, 2, Figure.members("1 2 3")).settle();
        assertThat(scene.core(1).configuration().learners()).isEmpty();
        assertThat(scene.actor(1).changes.values()).containsOnly("NONE: done");
        assertThat(scene.actor(1).configurations).noneMatch(words -> words.contains("+"));
    }
}
