package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.appendRequest;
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
    void follower_that_needs_compacted_entries_gets_a_snapshot() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(cluster.formatLog(3)).isEqualTo("..3");
        assertThat(cluster.member(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);

        cluster.propose(1).runUntilIdle();
        assertThat(cluster.formatLog(3)).isEqualTo("..3 1 |");
    }

    @Test
    void peer_that_is_fetching_a_snapshot_gets_heartbeats_but_no_entries() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT).clearSentMessages();
        cluster.propose(1).propose(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(AppendEntries.class, 3)).isEmpty();
        assertThat(cluster.sentMessages(Heartbeat.class, 3)).isNotEmpty();
    }

    @Test
    void unresponsive_peer_is_not_offered_a_snapshot() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).runFor(2 * ScriptedCluster.TIMEOUT);
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.clearSentMessages().member(1).runStep(core -> core.onUnreachable(3, cluster.now()));
        cluster.runFor(ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(InstallSnapshot.class)).isEmpty();
    }

    @Test
    void snapshot_that_matches_the_log_only_advances_the_commit_index() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).propose(1).runUntilIdle();
        ScriptedCluster other = ScriptedCluster.of("1 term=1: 1 1 1\n2 term=1: 1 1 1 1 1");
        cluster.member(1).snapshotAndCompactLog(2);
        InstallSnapshot offer =
                new InstallSnapshot(1, 2, 1, java.util.Objects.requireNonNull(cluster.member(1).snapshot));
        other.member(2).snapshotsPaused = true;
        other.deliver(offer).runUntilIdle();
        assertThat(other.sentMessages(AppendEntriesReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.index()).isEqualTo(3));
        assertThat(other.formatLog(2)).isEqualTo("1 1 1 | 1 1");
        assertThat(other.raftServer(2).leader()).isEqualTo(1);
        assertThat(other.member(2).fetching).isEmpty();
    }

    @Test
    void failed_snapshot_is_offered_again() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        long id = cluster.member(3).fetching.get(0).id();
        cluster.member(3).runStep(core -> core.onSnapshotFailed(id, cluster.now()));
        cluster.member(3).snapshotsPaused = false;
        cluster.member(3).fetching.clear();
        cluster.runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(InstallSnapshot.class)).hasSize(2);
        assertThat(cluster.raftServer(3).commitIndex()).isEqualTo(2);
    }

    @Test
    void snapshot_transfer_times_out_only_without_progress() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        long id = cluster.member(3).fetching.get(0).id();
        for (int i = 0; i < 10; i++) {
            cluster.runFor(5 * ScriptedCluster.TIMEOUT);
            cluster.deliver(new InstallSnapshotReply(3, 1, 1, id, InstallSnapshotReply.Status.FETCHING, i));
        }
        assertThat(cluster.sentMessages(InstallSnapshot.class)).hasSize(1);

        cluster.runFor(12 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(InstallSnapshot.class))
                .as("offered again after a stall")
                .hasSizeGreaterThan(1);
    }

    /** Without the later entries, the follower would need another snapshot as soon as it has installed this one. */
    @Test
    void entries_after_an_in_flight_snapshot_are_not_compacted() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        cluster.propose(1).propose(1).runUntilIdle();
        assertThat(cluster.raftServer(1).compactableUpTo(5, cluster.now())).isEqualTo(3);
    }

    @Test
    void snapshot_transfer_ends_when_the_follower_can_continue_from_the_leaders_log() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);

        cluster.deliverAppendAck(3, 1, 1);
        assertThat(cluster.member(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);
        assertThat(cluster.sentMessages(InstallSnapshot.class)).hasSize(1);
        cluster.deliverAppendAck(3, 1, 2);
        assertThat(cluster.member(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);
    }

    /** An offer to an unreachable follower would have to time out first, which would delay its recovery. */
    @Test
    void unreachable_follower_is_offered_a_snapshot_when_it_returns() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(InstallSnapshot.class)).hasSize(1);

        cluster.crash(3).clearSentMessages().runFor(12 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(InstallSnapshot.class)).isEmpty();

        cluster.member(3).snapshotsPaused = false;
        cluster.restart(3).runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(3).commitIndex()).isEqualTo(2);
    }

    @Test
    void stale_snapshot_failure_response_is_ignored() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        for (long from : new long[] {3, 9}) {
            cluster.deliver(new InstallSnapshotReply(from, 1, 1, 77, InstallSnapshotReply.Status.FAILED, 0));
        }
        assertThat(cluster.member(1).progressOf(3).state()).isEqualTo(Progress.State.REPLICATE);
    }

    /** Snapshots are fetched over separate connections. */
    @Test
    void broken_connection_does_not_abort_a_snapshot_transfer() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        cluster.member(1).runStep(core -> core.onUnreachable(3, cluster.now()));
        assertThat(cluster.member(1).progressOf(3).state()).isEqualTo(Progress.State.SNAPSHOT);
    }

    @Test
    void installed_snapshot_replaces_the_configuration() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 learners 3"))
                .runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(2);
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.role(3)).isEqualTo("LEARNER");
        assertThat(cluster.raftServer(3).configuration())
                .isEqualTo(cluster.raftServer(1).configuration());
        assertThat(cluster.raftServer(3).configurationEntryId())
                .isEqualTo(cluster.raftServer(1).configurationEntryId());
        assertThat(cluster.member(3).configurations).last().isEqualTo("[1, 2] learners [3] committed");

        cluster.isolate(3).clearSentMessages().runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(RequestPreVote.class))
                .as("a learner does not campaign")
                .isEmpty();
    }

    /** The fetch from the crashed leader must not block a later election that only member 3 can win. */
    @Test
    void snapshot_fetch_is_canceled_when_the_follower_catches_up_from_the_log() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(3).fetching).hasSize(1);

        cluster.crash(1)
                .runFor(5 * ScriptedCluster.TIMEOUT)
                .propose(2)
                .runUntilIdle()
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(3).fetching).isEmpty();

        cluster.crash(2);
        cluster.member(1).start();
        assertThat(cluster.runFor(10 * ScriptedCluster.TIMEOUT).leader()).isEqualTo(3);
    }

    @Test
    void snapshot_is_fetched_from_the_leader_that_offered_it_last() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        SnapshotMeta same = Objects.requireNonNull(cluster.member(1).snapshot);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        cluster.member(3).fetching.clear(); // Drop the fetch from member 1, which is about to crash.

        cluster.crash(1);
        cluster.deliver(new InstallSnapshot(2, 3, 2, same));
        assertThat(cluster.member(3).fetching).containsExactly(same);

        cluster.member(3).fetching.clear();
        cluster.clearSentMessages().deliver(new InstallSnapshot(2, 3, 2, same));
        assertThat(cluster.member(3).fetching).as("offered twice").isEmpty();
        assertThat(cluster.runUntilIdle().sentMessages(InstallSnapshotReply.class, 2))
                .singleElement()
                .satisfies(reply -> assertThat(reply.status()).isEqualTo(InstallSnapshotReply.Status.FETCHING));

        SnapshotMeta newer = snapshotAt(cluster, 9);
        cluster.deliver(new InstallSnapshot(2, 3, 2, newer));
        assertThat(cluster.member(3).fetching)
                .as("a newer snapshot replaces the fetch")
                .containsExactly(newer);
    }

    /** Before the log is reset on disk, a lost snapshot would go undetected, because the old log looks intact. */
    @Test
    void snapshot_is_acknowledged_only_after_the_log_reset_is_durable() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).diskPaused = true;
        cluster.healNetwork().clearSentMessages().runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(3).commitIndex()).isEqualTo(3);
        assertThat(cluster.member(1).progressOf(3).matchIndex()).isLessThan(3);

        cluster.deliver(new InstallSnapshot(1, 3, 1, snapshotAt(cluster, 3))).runUntilIdle();
        assertThat(cluster.member(1).progressOf(3).matchIndex())
                .as("a repeated offer is not acknowledged early")
                .isLessThan(3);

        cluster.member(3).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.member(1).progressOf(3).matchIndex()).isEqualTo(3);
    }

    @Test
    void follower_that_loses_an_unacknowledged_snapshot_gets_another() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).diskPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT).crash(3);

        cluster.member(3).diskPaused = false;
        cluster.restart(3);
        assertThat(cluster.formatLog(3)).isEqualTo("1");
        cluster.runFor(12 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.formatLog(3)).isEqualTo("..3");
    }

    @Test
    void requested_snapshot_is_offered_as_soon_as_it_is_taken() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(1).snapshot = null; // Simulates an unusable snapshot, so that a new one must be taken.
        cluster.restart(1).healNetwork().elect(1);

        assertThat(cluster.sentMessages(InstallSnapshot.class, 3)).hasSize(1);
        assertThat(cluster.raftServer(3).commitIndex())
                .isEqualTo(cluster.raftServer(1).lastIndex());
    }

    private static SnapshotMeta snapshotAt(ScriptedCluster cluster, long index) {
        return new SnapshotMeta(
                100 + index, new EntryId(1, index), cluster.raftServer(1).configuration(), 0, 0, 0);
    }

    @Test
    void result_of_a_superseded_snapshot_fetch_is_ignored() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        SnapshotMeta older = snapshotAt(cluster, 5);
        SnapshotMeta newer = snapshotAt(cluster, 9);
        cluster.member(3).snapshotsPaused = true;
        cluster.deliver(new InstallSnapshot(1, 3, 1, older)).deliver(new InstallSnapshot(1, 3, 1, newer));
        cluster.clearSentMessages().member(3).runStep(core -> core.onSnapshotReceived(older, cluster.now()));
        cluster.member(3).runStep(core -> core.onSnapshotFailed(older.id(), cluster.now()));
        assertThat(cluster.member(3).installs).isEmpty();
        assertThat(cluster.sent).isEmpty();

        cluster.member(3).runStep(core -> core.onSnapshotReceived(newer, cluster.now()));
        cluster.member(3).runStep(core -> core.onSnapshotReceived(newer, cluster.now()));
        cluster.member(3).runStep(core -> core.onSnapshotFailed(newer.id(), cluster.now()));
        assertThat(cluster.member(3).installs).containsExactly(newer);
        assertThat(cluster.raftServer(3).snapshotHandler.isInProgress()).isTrue();
        assertThat(cluster.sent).isEmpty();
    }

    @Test
    void failed_snapshot_fetch_sends_no_response_without_a_leader() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        SnapshotMeta snapshot = snapshotAt(cluster, 5);
        cluster.member(3).snapshotsPaused = true;
        cluster.deliver(new InstallSnapshot(1, 3, 1, snapshot));
        cluster.expireTimer(3);
        assertThat(cluster.raftServer(3).leader()).isZero();
        cluster.clearSentMessages().member(3).runStep(core -> core.onSnapshotFailed(snapshot.id(), cluster.now()));
        assertThat(cluster.sent).isEmpty();
        assertThat(cluster.raftServer(3).snapshotHandler.isInProgress()).isFalse();
    }

    @Test
    void outdated_snapshot_offer_is_acknowledged_with_the_commit_index() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).propose(1).runUntilIdle();
        cluster.member(2).snapshotAndCompactLog(3);
        cluster.clearSentMessages().deliver(new InstallSnapshot(1, 2, 1, snapshotAt(cluster, 1)));
        assertThat(cluster.sentMessages(AppendEntriesReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.index()).isEqualTo(3));
    }

    @Test
    void entries_committed_during_snapshot_installation_are_not_applied_to_the_old_state() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).snapshotsPaused = true;
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        SnapshotMeta meta = cluster.member(3).fetching.remove(0);
        int before = cluster.member(3).applied.size();
        cluster.member(3).runStep(core -> core.onSnapshotReceived(meta, cluster.now()));

        cluster.deliver(new AppendEntries(
                        1,
                        3,
                        1,
                        new EntryId(1, 1),
                        3,
                        0,
                        cluster.now(),
                        appendRequest(1, new EntryId(1, 1), 3, 1, 1).entries()))
                .runUntilIdle();
        assertThat(cluster.raftServer(3).commitIndex()).isEqualTo(3);
        assertThat(cluster.member(3).applied).hasSize(before);
        assertThat(cluster.raftServer(3).snapshotHandler.isInProgress())
                .as("the installation is still in progress")
                .isTrue();
        cluster.deliver(new InstallSnapshot(1, 3, 1, snapshotAt(cluster, 9)));
        assertThat(cluster.member(3).fetching)
                .as("no fetch starts during an installation")
                .isEmpty();

        cluster.member(3).runStep(core -> core.onSnapshotInstalled(meta, cluster.now()));
        assertThat(cluster.member(3).applied)
                .as("the snapshot includes these entries")
                .hasSize(before);
        assertThat(cluster.raftServer(3).appliedIndex()).isEqualTo(3);
    }

    @Test
    void entries_included_in_an_installed_snapshot_are_not_applied() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT).propose(1).runUntilIdle();
        assertThat(cluster.member(3).applied.stream().map(Entry::index)).containsExactly(1L, 4L);
    }

    @Test
    void compaction_waits_for_a_follower_unless_it_lags_by_over_a_million_entries() {
        long first = 2 * RaftServer.MAX_RETAINED_FOR_PEER;
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2 term=1:\n3 term=1:");
        for (long id = 1; id <= 3; id++) {
            cluster.member(id).beforeFirst = new EntryId(1, first);
            cluster.restart(id);
        }
        cluster.dropMessages(m -> m instanceof AppendEntries && m.to() == 3)
                .elect(1)
                .propose(1)
                .runUntilIdle();
        assertThat(cluster.raftServer(1).compactableUpTo(first + 2, cluster.now()))
                .as("3 has acknowledged nothing")
                .isEqualTo(first + 2);

        cluster.deliverAppendAck(3, 1, first + 1);
        assertThat(cluster.raftServer(1).compactableUpTo(first + 2, cluster.now()))
                .isEqualTo(first + 1);
    }

    /** The earlier snapshot may have been replaced because it was corrupt. */
    @Test
    void newer_of_two_snapshots_with_the_same_index_is_offered() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).crash(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(1).snapshotAndCompactLog(3);

        cluster.restart(3).runFor(ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(3).installs)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("terms")
                .containsExactly(cluster.member(1).snapshot);
    }

    /** Returns a cluster in which member 1 has one entry, and is installing a snapshot from member 2. */
    private static ScriptedCluster clusterInstallingSnapshot(SnapshotMeta snapshot) {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1 |\n2: 1 |\n3: 1 |").isolate(1);
        cluster.member(1).snapshotsPaused = true;
        cluster.deliver(new InstallSnapshot(2, 1, 1, snapshot));
        cluster.member(1).runStep(core -> core.onSnapshotReceived(snapshot, cluster.now()));
        return cluster.clearSentMessages();
    }

    private static SnapshotMeta snapshotAtIndexThree() {
        return new SnapshotMeta(9, new EntryId(1, 3), ClusterDiagram.parseMembers("1 2 3"), 0, 0, 0);
    }

    private static void finishInstallation(ScriptedCluster cluster) {
        cluster.member(1).runStep(core -> core.onSnapshotInstalled(snapshotAtIndexThree(), cluster.now()));
    }

    @Test
    void new_leader_is_notified_that_its_offered_snapshot_is_already_being_installed() {
        ScriptedCluster cluster = clusterInstallingSnapshot(snapshotAtIndexThree())
                .deliver(new InstallSnapshot(3, 1, 2, snapshotAtIndexThree()))
                .runUntilIdle();

        assertThat(cluster.sentMessages(InstallSnapshotReply.class, 3))
                .extracting(InstallSnapshotReply::status)
                .containsExactly(InstallSnapshotReply.Status.FETCHING);
    }

    @Test
    void entries_received_during_snapshot_installation_are_committed_when_it_finishes() {
        ScriptedCluster cluster = clusterInstallingSnapshot(snapshotAtIndexThree());
        Entry change = Entry.proposal(
                EntryKind.CONFIGURATION,
                0,
                0,
                ByteBuffer.wrap(ClusterDiagram.parseMembers("1 2").encode()));
        cluster.deliver(Fixtures.appendRequest(1, new EntryId(1, 1), 1, 1));
        cluster.deliver(new AppendEntries(2, 1, 1, new EntryId(1, 2), 1, 0, 2, List.of(change.stamp(1, 3))));
        cluster.deliver(new TimeoutNow(2, 1, 1)).runUntilIdle();
        assertThat(cluster.role(1)).as("no campaign during an installation").isEqualTo("FOLLOWER");

        finishInstallation(cluster);

        assertThat(cluster.member(1).configurations).endsWith("[1, 2] committed");
    }

    @Test
    void log_reset_after_a_snapshot_is_synced_even_without_a_leader() {
        ScriptedCluster cluster =
                clusterInstallingSnapshot(snapshotAtIndexThree()).deliver(Fixtures.voteRequest(3, 1, 2, 0, 0));
        cluster.advanceClock(2 * ScriptedCluster.TIMEOUT)
                .deliver(Fixtures.voteRequest(3, 1, 2, 0, 0))
                .runUntilIdle()
                .clearSentMessages();
        assertThat(cluster.raftServer(1).leader()).isZero();

        finishInstallation(cluster);

        assertThat(cluster.member(1).pendingWrites)
                .singleElement()
                .matches(batch -> batch.reset() != null && batch.mustSync());
        assertThat(cluster.runUntilIdle().sent).isEmpty();
        assertThat(cluster.raftServer(1).configurationEntryId())
                .as("the initial configuration has no entry")
                .isEqualTo(EntryId.ZERO);
    }

    /** The disk read could have been started when this member was the leader of an earlier term. */
    @Test
    void stale_disk_read_result_does_not_pause_replication() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(1).runStep(core -> core.onEntriesRead(2, 1, List.of(), cluster.now()));

        assertThat(cluster.propose(1).runUntilIdle().formatLog(2)).isEqualTo("1 1 |");
    }

    @Test
    void snapshot_fetch_continues_if_appended_entries_end_before_the_snapshot() {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1 |\n2: 1 |\n3: 1 |")
                .isolate(1)
                .deliver(new InstallSnapshot(2, 1, 1, snapshotAtIndexThree()));

        cluster.deliver(Fixtures.appendRequest(1, new EntryId(1, 1), 1, 1));

        assertThat(cluster.member(1).fetching).containsExactly(snapshotAtIndexThree());
    }

    @Test
    void delayed_response_from_an_unreachable_follower_triggers_no_snapshot() {
        ScriptedCluster cluster = ScriptedCluster.of(
                        "1:\n2:\n3:", Fixtures.withFlowControlLimits(4096, 1, 1 << 20, 1 << 20))
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        long sent = cluster.now();
        cluster.isolate(3).propose(1).runUntilIdle().propose(1).propose(1).runFor(2 * ScriptedCluster.TIMEOUT);
        cluster.member(1).snapshotAndCompactLog(4);

        cluster.deliver(new AppendEntriesReply(3, 1, 1, true, 2, EntryId.ZERO, 0, sent, 0));

        assertThat(cluster.sentMessages(InstallSnapshot.class)).isEmpty();
        assertThat(cluster.propose(1).runUntilIdle().formatLog(1)).isEqualTo("..4 1 |");
    }
}
