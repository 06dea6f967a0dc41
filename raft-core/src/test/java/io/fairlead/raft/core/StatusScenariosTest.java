package io.fairlead.raft.core;

import static io.fairlead.raft.core.ClusterDiagram.parseMembers;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the status that a member reports, and its handling of inputs that do not apply to its role. */
class StatusScenariosTest {
    @Test
    void message_addressed_to_another_member_or_sent_by_the_receiver_is_dropped() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(2).runStep(core -> core.onMessage(new Heartbeat(1, 3, 9, 0, 0, 1), cluster.now()));
        cluster.member(2).runStep(core -> core.onMessage(new Heartbeat(2, 2, 9, 0, 0, 1), cluster.now()));
        assertThat(cluster.raftServer(2).term()).isEqualTo(1);
        assertThat(cluster.raftServer(2).leader()).isEqualTo(1);
    }

    @Test
    void follower_ignores_leader_only_inputs() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).clearSentMessages();
        cluster.member(2).runStep(core -> core.onEntriesRead(3, 1, List.of(), cluster.now()));
        cluster.member(2).runStep(core -> core.onUnreachable(3, cluster.now()));
        cluster.member(2).runStep(core -> core.onProcessPause(9 * ScriptedCluster.TIMEOUT, cluster.now()));
        cluster.member(1).runStep(core -> core.onUnreachable(77, cluster.now()));
        assertThat(cluster.sent).isEmpty();
        assertThat(cluster.raftServer(2).leader()).isEqualTo(1);
    }

    @Test
    void members_report_their_roles_correctly() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2:\n3 learner:").elect(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.role(2)).isEqualTo("FOLLOWER");
        assertThat(cluster.role(3)).isEqualTo("LEARNER");
        assertThat(cluster.raftServer(1).isLeader()).isTrue();
        assertThat(cluster.raftServer(2).isLeader()).isFalse();
    }

    @Test
    void leader_reports_the_status_of_its_followers() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long lastContactNanos = cluster.member(1).progressOf(3).contactNanos;
        cluster.isolate(3).advanceClock(5 * ScriptedCluster.MILLIS).propose(1).runUntilIdle();
        assertThat(cluster.raftServer(1).followerStatuses(cluster.now()))
                .containsExactly(
                        new FollowerStatus(2, 2, 0, true),
                        new FollowerStatus(3, 1, cluster.now() - lastContactNanos, true));
        assertThat(cluster.raftServer(2).followerStatuses(cluster.now())).isEmpty();

        cluster.changeMembership(1, 1, parseMembers("1 2")).runUntilIdle();
        assertThat(cluster.raftServer(1).followerStatuses(cluster.now()))
                .as("the removed member is not listed")
                .extracting(FollowerStatus::member)
                .containsExactly(2L);
    }

    /** On a leader, the last contact is that with a quorum. On a follower, it is that with the leader. */
    @Test
    void last_contact_time_stops_advancing_when_the_leader_is_isolated() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long lastContactNanos = cluster.raftServer(1).lastLeaderContactNanos();
        assertThat(lastContactNanos).isBetween(cluster.now() - ScriptedCluster.HEARTBEAT, cluster.now());

        cluster.isolate(1).runFor(ScriptedCluster.TIMEOUT / 2);
        assertThat(cluster.raftServer(1).lastLeaderContactNanos()).isEqualTo(lastContactNanos);
        assertThat(cluster.raftServer(2).lastLeaderContactNanos())
                .isBetween(lastContactNanos, cluster.now() - ScriptedCluster.TIMEOUT / 2);
    }

    @Test
    void follower_reports_entry_terms_and_no_lease() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1 lease: 1 2\n2: 1 2\n3: 1 2").elect(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(2).termAt(2)).isEqualTo(2);
        assertThat(cluster.raftServer(2).termAt(3)).isEqualTo(3);
        assertThat(cluster.raftServer(2).termAt(4)).isEqualTo(-1);
        assertThat(cluster.raftServer(1).leaseRemainingNanos(cluster.now())).isPositive();
        assertThat(cluster.raftServer(2).leaseRemainingNanos(cluster.now())).isZero();
    }

    @Test
    void leader_compacts_only_entries_that_all_responsive_followers_have() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        for (int i = 0; i < 5; i++) {
            cluster.propose(1).runUntilIdle();
        }
        assertThat(cluster.raftServer(1).compactableUpTo(99, cluster.now())).isEqualTo(1);
        assertThat(cluster.raftServer(2).compactableUpTo(99, cluster.now())).isEqualTo(6);
        assertThat(cluster.raftServer(2).compactableUpTo(4, cluster.now())).isEqualTo(4);

        cluster.runFor(ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(1).compactableUpTo(99, cluster.now())).isEqualTo(6);
        assertThat(cluster.raftServer(1).compactableUpTo(4, cluster.now())).isEqualTo(4);
    }

    @Test
    void member_waits_for_its_disk_sync_only_if_the_sync_can_advance_the_commit() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        assertThat(cluster.raftServer(2).isWaitingForSync()).isFalse();
        assertThat(cluster.raftServer(2).isWaitingForApply()).isFalse();
        assertThat(cluster.raftServer(1).isWaitingForSync()).isFalse();
        assertThat(cluster.raftServer(1).isWaitingForApply()).isFalse();

        cluster.member(1).diskPaused = true;
        cluster.dropMessages(m -> m instanceof AppendEntriesReply && m.from() == 3)
                .propose(1);
        assertThat(cluster.raftServer(1).isWaitingForSync())
                .as("no follower has the entry yet")
                .isFalse();
        cluster.runUntilIdle();
        assertThat(cluster.raftServer(1).isWaitingForSync())
                .as("member 2 has the entry")
                .isTrue();
    }

    @Test
    void older_snapshot_does_not_take_the_place_of_a_newer_one() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(1);
        SnapshotMeta first = cluster.raftServer(1).newestSnapshot();
        cluster.propose(1).runUntilIdle().member(1).snapshotAndCompactLog(2);
        SnapshotMeta newest = cluster.raftServer(1).newestSnapshot();
        assertThat(newest).isNotNull().isNotSameAs(first);
        cluster.member(1)
                .runStep(core -> core.onSnapshotAvailable(
                        new SnapshotMeta(5, new EntryId(1, 1), core.configuration(), 1, 0, 0), cluster.now()));
        assertThat(cluster.raftServer(1).newestSnapshot()).isNotNull().isSameAs(newest);
    }

    @Test
    void leader_reports_no_contact_and_no_intact_data_for_an_unknown_peer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        Leadership leadership = Objects.requireNonNull(cluster.raftServer(1).leadership());
        assertThat(leadership.hasRecentContact(2, cluster.now())).isTrue();
        assertThat(leadership.hasRecentContact(9, cluster.now())).isFalse();
        assertThat(leadership.peerHasIntactData(9)).isFalse();
        assertThat(Leadership.nonZeroTimestamp(0))
                .as("0 means that no response is wanted")
                .isNotZero();
    }

    @Test
    void unsent_forwarded_proposals_are_rejected_as_retryable() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).clearSentMessages().propose(2);
        ForwardProposals unsent = cluster.sentMessages(ForwardProposals.class).get(0);
        cluster.member(2).runStep(core -> core.onForwardedProposalsNotSent(unsent));
        assertThat(cluster.member(2).rejectedProposals)
                .containsEntry(cluster.lastProposalSequence(), Refusal.NOT_LEADER);
    }

    @Test
    void members_in_the_same_state_have_the_same_digest() {
        ScriptedCluster one = ScriptedCluster.withLeader(3);
        ScriptedCluster other = ScriptedCluster.withLeader(3);
        assertThat(one.raftServer(2).stateDigest())
                .isEqualTo(other.raftServer(2).stateDigest());
        other.propose(1).runUntilIdle();
        assertThat(one.raftServer(2).stateDigest())
                .isNotEqualTo(other.raftServer(2).stateDigest());
    }

    @Test
    void removed_member_rejects_proposals_locally() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4)
                .changeMembership(1, 1, parseMembers("1 2 3"))
                .runUntilIdle()
                .isolate(4);
        assertThat(cluster.raftServer(4).isRemoved()).isTrue();
        assertThat(cluster.raftServer(3).isRemoved()).isFalse();
        cluster.propose(4);
        assertThat(cluster.member(4).rejectedProposals).containsValue(Refusal.REMOVED);
    }
}
