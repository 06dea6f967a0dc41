package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TimeoutNow;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Followers that need what the log no longer has (§7). */
class SnapshotScenariosTest {
    /** A follower behind the log's start gets a snapshot. */
    @Test
    void followerBehindTheLogsStartGetsASnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.sent(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(scene.log(3)).isEqualTo("..3");
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);

        scene.propose(1).settle();
        assertThat(scene.log(3)).isEqualTo("..3 1 |");
    }

    /** Meanwhile nothing else is sent to it, and heartbeats are. */
    @Test
    void nothingIsSentToAPeerThatTakesInASnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).settle();
        scene.actor(1).compact(2);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT).forget();
        scene.propose(1).propose(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.sent(AppendEntries.class, 3)).isEmpty();
        assertThat(scene.sent(Heartbeat.class, 3)).isNotEmpty();
    }

    /** Nobody makes a snapshot for a peer that does not answer. */
    @Test
    void silentPeerGetsNoSnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(2 * Scene.E);
        scene.actor(1).compact(2);
        scene.forget().actor(1).input(core -> core.onUnreachable(3, scene.now()));
        scene.elapse(Scene.E);
        assertThat(scene.sent(InstallSnapshot.class)).isEmpty();
    }

    /** A snapshot that tells nothing new only moves the commit index. */
    @Test
    void snapshotOfWhatIsThereCutsNothingOff() {
        Scene scene = Scene.led(3).propose(1).propose(1).settle();
        Scene other = Scene.of("1 term=1: 1 1 1\n2 term=1: 1 1 1 1 1");
        scene.actor(1).compact(2);
        InstallSnapshot offer = new InstallSnapshot(1, 2, 1, java.util.Objects.requireNonNull(scene.actor(1).snapshot));
        other.actor(2).snapshotsHeld = true;
        other.deliver(offer).settle();
        assertThat(other.sent(AppendEntriesReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.index()).isEqualTo(3));
        assertThat(other.log(2)).isEqualTo("1 1 1 | 1 1");
        assertThat(other.core(2).leader()).isEqualTo(1);
        assertThat(other.actor(2).fetching).isEmpty();
    }

    /** A snapshot that fails is offered again. */
    @Test
    void failedSnapshotIsOfferedAgain() {
        Scene scene = Scene.led(3).isolate(3).propose(1).settle();
        scene.actor(1).compact(2);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        long id = scene.actor(3).fetching.get(0).id();
        scene.actor(3).input(core -> core.onSnapshotFailed(id, scene.now()));
        scene.actor(3).snapshotsHeld = false;
        scene.actor(3).fetching.clear();
        scene.elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.sent(InstallSnapshot.class)).hasSize(2);
        assertThat(scene.core(3).commitIndex()).isEqualTo(2);
    }

    /** A snapshot is given up when nothing moves, and not because it takes long. */
    @Test
    void snapshotThatMovesIsNotGivenUpHoweverLongItTakes() {
        Scene scene = Scene.led(3).isolate(3).propose(1).settle();
        scene.actor(1).compact(2);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        long id = scene.actor(3).fetching.get(0).id();
        for (int i = 0; i < 10; i++) {
            scene.elapse(5 * Scene.E);
            scene.deliver(new InstallSnapshotReply(3, 1, 1, id, InstallSnapshotReply.Status.FETCHING, i));
        }
        assertThat(scene.sent(InstallSnapshot.class)).hasSize(1);

        scene.elapse(12 * Scene.E);
        assertThat(scene.sent(InstallSnapshot.class))
                .as("nothing has moved for long")
                .hasSizeGreaterThan(1);
    }

    /** Else a follower that has taken in the snapshot would need the next one, and so on. */
    @Test
    void logBehindASnapshotUnderWayIsKept() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        scene.propose(1).propose(1).settle();
        assertThat(scene.core(1).compactableUpTo(5, scene.now())).isEqualTo(3);
    }

    /** Whatever reconnects the peer will do, not only the snapshot that was offered. */
    @Test
    void anyAnswerThatReconnectsEndsTheSnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(2);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);

        scene.acknowledge(3, 1, 1);
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);
        assertThat(scene.sent(InstallSnapshot.class)).hasSize(1);
        scene.acknowledge(3, 1, 2);
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);
    }

    /** An offer to nobody would have to be given up first when the follower is there again. */
    @Test
    void whoWasAwayIsOfferedASnapshotWhenItIsBack() {
        Scene scene = Scene.led(3).isolate(3).propose(1).settle();
        scene.actor(1).compact(2);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.sent(InstallSnapshot.class)).hasSize(1);

        scene.crash(3).forget().elapse(12 * Scene.E);
        assertThat(scene.sent(InstallSnapshot.class)).isEmpty();

        scene.actor(3).snapshotsHeld = false;
        scene.restart(3).elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.core(3).commitIndex()).isEqualTo(2);
    }

    /** What becomes of a snapshot says nothing about a peer that follows by now, or about a stranger. */
    @Test
    void lateWordOfASnapshotChangesNothing() {
        Scene scene = Scene.led(3);
        for (long from : new long[] {3, 9}) {
            scene.deliver(new InstallSnapshotReply(from, 1, 1, 77, InstallSnapshotReply.Status.FAILED, 0));
        }
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);
    }

    /** It is fetched over connections of its own, which come and go. */
    @Test
    void brokenConnectionDoesNotEndASnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        scene.actor(1).input(core -> core.onUnreachable(3, scene.now()));
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);
    }

    /** The configuration comes with the snapshot, whatever was in the log. */
    @Test
    void snapshotBringsItsConfiguration() {
        Scene scene = Scene.led(3).isolate(3);
        scene.change(1, 1, Figure.members("1 2 learners 3")).settle();
        scene.actor(1).compact(2);
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.role(3)).isEqualTo("LEARNER");
        assertThat(scene.core(3).configuration()).isEqualTo(scene.core(1).configuration());
        assertThat(scene.core(3).configurationId()).isEqualTo(scene.core(1).configurationId());
        assertThat(scene.actor(3).configurations).last().isEqualTo("[1, 2] learners [3] committed");

        scene.isolate(3).forget().elapse(5 * Scene.E);
        assertThat(scene.sent(RequestPreVote.class))
                .as("nor does it stand for election any more")
                .isEmpty();
    }

    /** The leader that offered the snapshot dies, the next one has the entries, and then only this member can lead. */
    @Test
    void whoHasCaughtUpByEntriesWaitsForNoSnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.actor(3).fetching).hasSize(1);

        scene.crash(1).elapse(5 * Scene.E).propose(2).settle().elapse(Scene.HEARTBEAT);
        assertThat(scene.actor(3).fetching).isEmpty();

        scene.crash(2);
        scene.actor(1).start();
        assertThat(scene.elapse(10 * Scene.E).leader()).isEqualTo(3);
    }

    @Test
    void aSnapshotIsFetchedFromWhoOffersItNow() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        SnapshotMeta same = Objects.requireNonNull(scene.actor(1).snapshot);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        scene.actor(3).fetching.clear(); // From member 1, which dies.

        scene.crash(1);
        scene.deliver(new InstallSnapshot(2, 3, 2, same));
        assertThat(scene.actor(3).fetching).containsExactly(same);

        scene.actor(3).fetching.clear();
        scene.forget().deliver(new InstallSnapshot(2, 3, 2, same));
        assertThat(scene.actor(3).fetching).as("offered twice").isEmpty();
        assertThat(scene.settle().sent(InstallSnapshotReply.class, 2))
                .singleElement()
                .satisfies(reply -> assertThat(reply.status()).isEqualTo(InstallSnapshotReply.Status.FETCHING));

        SnapshotMeta newer = snapshotAt(scene, 9);
        scene.deliver(new InstallSnapshot(2, 3, 2, newer));
        assertThat(scene.actor(3).fetching).as("a newer one").containsExactly(newer);
    }

    /** Until then the old log is all that a disk shows that loses the snapshot, and it looks whole. */
    @Test
    void aSnapshotIsAcknowledgedWhenTheLogOnDiskBeginsBehindIt() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).diskHeld = true;
        scene.heal().forget().elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.core(3).commitIndex()).isEqualTo(3);
        assertThat(scene.actor(1).progressOf(3).matchIndex()).isLessThan(3);

        scene.deliver(new InstallSnapshot(1, 3, 1, snapshotAt(scene, 3))).settle();
        assertThat(scene.actor(1).progressOf(3).matchIndex())
                .as("nor if it is offered once more")
                .isLessThan(3);

        scene.actor(3).diskHeld = false;
        scene.settle();
        assertThat(scene.actor(1).progressOf(3).matchIndex()).isEqualTo(3);
    }

    /** It died before its log began behind the snapshot, and then the snapshot was lost: nobody relied on it. */
    @Test
    void whoLosesASnapshotThatItNeverAcknowledgedIsGivenAnother() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).diskHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT).crash(3);

        scene.actor(3).diskHeld = false;
        scene.restart(3);
        assertThat(scene.log(3)).isEqualTo("1");
        scene.elapse(12 * Scene.E);
        assertThat(scene.log(3)).isEqualTo("..3");
    }

    /** Whoever waits for a snapshot that is not there yet gets it as soon as it is. */
    @Test
    void snapshotThatWasAskedForIsOfferedAtOnce() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(1).snapshot = null; // Of another format, say: it has to be taken anew.
        scene.restart(1).heal().elect(1);

        assertThat(scene.sent(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(scene.core(3).commitIndex()).isEqualTo(scene.core(1).lastIndex());
    }

    private static SnapshotMeta snapshotAt(Scene scene, long index) {
        return new SnapshotMeta(
                100 + index, new EntryId(1, index), scene.core(1).configuration(), 0, 0, 0);
    }

    /** What becomes of a snapshot that nobody waits for any more changes nothing. */
    @Test
    void endOfAnOlderFetchSaysNothingAboutTheNewest() {
        Scene scene = Scene.led(3).isolate(3);
        SnapshotMeta older = snapshotAt(scene, 5);
        SnapshotMeta newer = snapshotAt(scene, 9);
        scene.actor(3).snapshotsHeld = true;
        scene.deliver(new InstallSnapshot(1, 3, 1, older)).deliver(new InstallSnapshot(1, 3, 1, newer));
        scene.forget().actor(3).input(core -> core.onSnapshotReceived(older, scene.now()));
        scene.actor(3).input(core -> core.onSnapshotFailed(older.id(), scene.now()));
        assertThat(scene.actor(3).installs).isEmpty();
        assertThat(scene.sent).isEmpty();

        scene.actor(3).input(core -> core.onSnapshotReceived(newer, scene.now()));
        scene.actor(3).input(core -> core.onSnapshotReceived(newer, scene.now()));
        scene.actor(3).input(core -> core.onSnapshotFailed(newer.id(), scene.now()));
        assertThat(scene.actor(3).installs).containsExactly(newer);
        assertThat(scene.core(3).incoming.isUnderWay()).isTrue();
        assertThat(scene.sent).isEmpty();
    }

    @Test
    void aFailureWithoutALeaderIsToldToNobody() {
        Scene scene = Scene.led(3).isolate(3);
        SnapshotMeta snapshot = snapshotAt(scene, 5);
        scene.actor(3).snapshotsHeld = true;
        scene.deliver(new InstallSnapshot(1, 3, 1, snapshot));
        scene.timeout(3);
        assertThat(scene.core(3).leader()).isZero();
        scene.forget().actor(3).input(core -> core.onSnapshotFailed(snapshot.id(), scene.now()));
        assertThat(scene.sent).isEmpty();
        assertThat(scene.core(3).incoming.isUnderWay()).isFalse();
    }

    /** Whoever has more already says so, even if it does not know the snapshot's last entry any more. */
    @Test
    void snapshotBehindTheLogsStartIsAnswered() {
        Scene scene = Scene.led(3).propose(1).propose(1).settle();
        scene.actor(2).compact(3);
        scene.forget().deliver(new InstallSnapshot(1, 2, 1, snapshotAt(scene, 1)));
        assertThat(scene.sent(AppendEntriesReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.index()).isEqualTo(3));
    }

    /** Nor is it handed what a leader commits while the snapshot is being taken over. */
    @Test
    void whatIsCommittedMeanwhileWaitsForTheNewState() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        SnapshotMeta meta = scene.actor(3).fetching.remove(0);
        int before = scene.actor(3).applied.size();
        scene.actor(3).input(core -> core.onSnapshotReceived(meta, scene.now()));

        scene.deliver(new AppendEntries(
                        1,
                        3,
                        1,
                        new EntryId(1, 1),
                        3,
                        0,
                        scene.now(),
                        append(1, new EntryId(1, 1), 3, 1, 1).entries()))
                .settle();
        assertThat(scene.core(3).commitIndex()).isEqualTo(3);
        assertThat(scene.actor(3).applied).hasSize(before);
        assertThat(scene.core(3).incoming.isUnderWay())
                .as("nor does it stand for election")
                .isTrue();
        scene.deliver(new InstallSnapshot(1, 3, 1, snapshotAt(scene, 9)));
        assertThat(scene.actor(3).fetching).as("one after the other").isEmpty();

        scene.actor(3).input(core -> core.onSnapshotInstalled(meta, scene.now()));
        assertThat(scene.actor(3).applied).as("the new state has them").hasSize(before);
        assertThat(scene.core(3).appliedIndex()).isEqualTo(3);
    }

    /** While the state machine is replaced nothing is handed to it. */
    @Test
    void nothingIsAppliedWhileAStateIsReplaced() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.heal().elapse(2 * Scene.HEARTBEAT).propose(1).settle();
        assertThat(scene.actor(3).applied.stream().map(Entry::index)).containsExactly(1L, 4L);
    }

    @Test
    void compaction_waits_for_a_follower_that_is_near_and_not_for_one_that_is_a_million_behind() {
        long first = 2 * RaftServer.MAX_RETAINED_FOR_PEER;
        Scene scene = Scene.of("1 term=1:\n2 term=1:\n3 term=1:");
        for (long id = 1; id <= 3; id++) {
            scene.actor(id).beforeFirst = new EntryId(1, first);
            scene.restart(id);
        }
        scene.drop(m -> m instanceof AppendEntries && m.to() == 3)
                .elect(1)
                .propose(1)
                .settle();
        assertThat(scene.core(1).compactableUpTo(first + 2, scene.now()))
                .as("3 has acknowledged nothing")
                .isEqualTo(first + 2);

        scene.acknowledge(3, 1, first + 1);
        assertThat(scene.core(1).compactableUpTo(first + 2, scene.now())).isEqualTo(first + 1);
    }

    /** The first may have been damaged. */
    @Test
    void of_two_snapshots_of_the_same_state_the_later_one_is_offered() {
        Scene scene = Scene.led(3).crash(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(1).compact(3);

        scene.restart(3).elapse(Scene.E);

        assertThat(scene.actor(3).installs).containsExactly(scene.actor(1).snapshot);
    }

    /** Member 1, which has one entry, while it replaces its state by a snapshot up to entry 3 that member 2 has offered. */
    private static Scene installing(SnapshotMeta snapshot) {
        Scene scene = Scene.of("1: 1 |\n2: 1 |\n3: 1 |").isolate(1);
        scene.actor(1).snapshotsHeld = true;
        scene.deliver(new InstallSnapshot(2, 1, 1, snapshot));
        scene.actor(1).input(core -> core.onSnapshotReceived(snapshot, scene.now()));
        return scene.forget();
    }

    private static SnapshotMeta upToThree() {
        return new SnapshotMeta(9, new EntryId(1, 3), Figure.members("1 2 3"), 0, 0, 0);
    }

    private static void installed(Scene scene) {
        scene.actor(1).input(core -> core.onSnapshotInstalled(upToThree(), scene.now()));
    }

    @Test
    void the_next_leader_hears_that_the_snapshot_which_it_offers_is_being_installed() {
        Scene scene = installing(upToThree())
                .deliver(new InstallSnapshot(3, 1, 2, upToThree()))
                .settle();

        assertThat(scene.sent(InstallSnapshotReply.class, 3))
                .extracting(InstallSnapshotReply::status)
                .containsExactly(InstallSnapshotReply.Status.FETCHING);
    }

    @Test
    void entries_that_come_meanwhile_do_not_end_an_installation_and_are_committed_by_it() {
        Scene scene = installing(upToThree());
        Entry change = Entry.proposal(
                EntryKind.CONFIGURATION,
                0,
                0,
                ByteBuffer.wrap(Figure.members("1 2").encode()));
        scene.deliver(Given.append(1, new EntryId(1, 1), 1, 1));
        scene.deliver(new AppendEntries(2, 1, 1, new EntryId(1, 2), 1, 0, 2, List.of(change.stamp(1, 3))));
        scene.deliver(new TimeoutNow(2, 1, 1)).settle();
        assertThat(scene.role(1)).as("its state is half replaced").isEqualTo("FOLLOWER");

        installed(scene);

        assertThat(scene.actor(1).configurations).endsWith("[1, 2] committed");
    }

    @Test
    void a_log_that_begins_anew_is_synced_though_there_is_no_leader_to_tell() {
        Scene scene = installing(upToThree()).deliver(Given.vote(3, 1, 2, 0, 0));
        scene.pass(2 * Scene.E).deliver(Given.vote(3, 1, 2, 0, 0)).settle().forget();
        assertThat(scene.core(1).leader()).isZero();

        installed(scene);

        assertThat(scene.actor(1).writing).singleElement().matches(batch -> batch.reset() != null && batch.mustSync());
        assertThat(scene.settle().sent).isEmpty();
        assertThat(scene.core(1).configurationId())
                .as("no entry has brought it")
                .isEqualTo(EntryId.ZERO);
    }

    /** One that a former leadership has asked for. */
    @Test
    void a_reading_that_nobody_waits_for_does_not_hold_up_a_follower() {
        Scene scene = Scene.led(3);
        scene.actor(1).input(core -> core.onEntriesRead(2, 1, List.of(), scene.now()));

        assertThat(scene.propose(1).settle().log(2)).isEqualTo("1 1 |");
    }

    @Test
    void entries_that_do_not_reach_a_snapshot_do_not_end_its_fetching() {
        Scene scene = Scene.of("1: 1 |\n2: 1 |\n3: 1 |").isolate(1).deliver(new InstallSnapshot(2, 1, 1, upToThree()));

        scene.deliver(Given.append(1, new EntryId(1, 1), 1, 1));

        assertThat(scene.actor(1).fetching).containsExactly(upToThree());
    }

    @Test
    void a_late_answer_of_a_silent_follower_gets_it_no_snapshot_and_the_leader_goes_on() {
        Scene scene = Scene.of("1:\n2:\n3:", Given.limits(4096, 1, 1 << 20, 1 << 20))
                .elect(1)
                .elapse(Scene.HEARTBEAT);
        long sent = scene.now();
        scene.isolate(3).propose(1).settle().propose(1).propose(1).elapse(2 * Scene.E);
        scene.actor(1).compact(4);

        scene.deliver(new AppendEntriesReply(3, 1, 1, true, 2, EntryId.ZERO, 0, sent, 0));

        assertThat(scene.sent(InstallSnapshot.class)).isEmpty();
        assertThat(scene.propose(1).settle().log(1)).isEqualTo("..4 1 |");
    }
}
