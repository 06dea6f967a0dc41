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

/** Tests sending snapshots to followers that need compacted entries (§7). */
class SnapshotScenariosTest {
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

    @Test
    void silentPeerGetsNoSnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).elapse(2 * Scene.E);
        scene.actor(1).compact(2);
        scene.forget().actor(1).input(core -> core.onUnreachable(3, scene.now()));
        scene.elapse(Scene.E);
        assertThat(scene.sent(InstallSnapshot.class)).isEmpty();
    }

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
                .as("offered again after a stall")
                .hasSizeGreaterThan(1);
    }

    /** Without the later entries, the follower would need another snapshot as soon as it has installed this one. */
    @Test
    void logBehindASnapshotUnderWayIsKept() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        scene.propose(1).propose(1).settle();
        assertThat(scene.core(1).compactableUpTo(5, scene.now())).isEqualTo(3);
    }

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

    /** An offer to an unreachable follower would have to time out first, which would delay its recovery. */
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

    @Test
    void lateWordOfASnapshotChangesNothing() {
        Scene scene = Scene.led(3);
        for (long from : new long[] {3, 9}) {
            scene.deliver(new InstallSnapshotReply(from, 1, 1, 77, InstallSnapshotReply.Status.FAILED, 0));
        }
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);
    }

    /** Snapshots are fetched over separate connections. */
    @Test
    void brokenConnectionDoesNotEndASnapshot() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).snapshotsHeld = true;
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        scene.actor(1).input(core -> core.onUnreachable(3, scene.now()));
        assertThat(scene.actor(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);
    }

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
                .as("a learner does not campaign")
                .isEmpty();
    }

    /** The fetch from the crashed leader must not block a later election that only member 3 can win. */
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
        scene.actor(3).fetching.clear(); // Drop the fetch from member 1, which is about to crash.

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
        assertThat(scene.actor(3).fetching)
                .as("a newer snapshot replaces the fetch")
                .containsExactly(newer);
    }

    /** Before the log is reset on disk, a lost snapshot would go undetected, because the old log looks intact. */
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
                .as("a repeated offer is not acknowledged early")
                .isLessThan(3);

        scene.actor(3).diskHeld = false;
        scene.settle();
        assertThat(scene.actor(1).progressOf(3).matchIndex()).isEqualTo(3);
    }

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

    @Test
    void snapshotThatWasAskedForIsOfferedAtOnce() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(1).snapshot = null; // Simulates an unusable snapshot, so that a new one must be taken.
        scene.restart(1).heal().elect(1);

        assertThat(scene.sent(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(scene.core(3).commitIndex()).isEqualTo(scene.core(1).lastIndex());
    }

    private static SnapshotMeta snapshotAt(Scene scene, long index) {
        return new SnapshotMeta(
                100 + index, new EntryId(1, index), scene.core(1).configuration(), 0, 0, 0);
    }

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

    @Test
    void snapshotBehindTheLogsStartIsAnswered() {
        Scene scene = Scene.led(3).propose(1).propose(1).settle();
        scene.actor(2).compact(3);
        scene.forget().deliver(new InstallSnapshot(1, 2, 1, snapshotAt(scene, 1)));
        assertThat(scene.sent(AppendEntriesReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.index()).isEqualTo(3));
    }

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
                .as("the installation is still in progress")
                .isTrue();
        scene.deliver(new InstallSnapshot(1, 3, 1, snapshotAt(scene, 9)));
        assertThat(scene.actor(3).fetching)
                .as("no fetch starts during an installation")
                .isEmpty();

        scene.actor(3).input(core -> core.onSnapshotInstalled(meta, scene.now()));
        assertThat(scene.actor(3).applied)
                .as("the snapshot includes these entries")
                .hasSize(before);
        assertThat(scene.core(3).appliedIndex()).isEqualTo(3);
    }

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

    /** The earlier snapshot may have been replaced because it was corrupt. */
    @Test
    void of_two_snapshots_of_the_same_state_the_later_one_is_offered() {
        Scene scene = Scene.led(3).crash(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(1).compact(3);

        scene.restart(3).elapse(Scene.E);

        assertThat(scene.actor(3).installs).containsExactly(scene.actor(1).snapshot);
    }

    /** Returns a cluster in which member 1 has one entry, and is installing a snapshot from member 2. */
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
        assertThat(scene.role(1)).as("no campaign during an installation").isEqualTo("FOLLOWER");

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
                .as("the initial configuration has no entry")
                .isEqualTo(EntryId.ZERO);
    }

    /** The disk read could have been started when this member was the leader of an earlier term. */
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
