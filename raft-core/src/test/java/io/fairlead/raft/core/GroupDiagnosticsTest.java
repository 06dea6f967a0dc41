package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the diagnostics that explain why a group has no leader or is slow. */
class GroupDiagnosticsTest {
    private static List<String> diagnosticsOf(ScriptedCluster cluster, long id) {
        return cluster.raftServer(id).describeDiagnostics(cluster.now());
    }

    @Test
    void healthy_members_report_only_their_role() {
        ScriptedCluster cluster = ScriptedCluster.of(3).elect(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(diagnosticsOf(cluster, 1)).containsExactly("this member is the leader in term 1");
        assertThat(diagnosticsOf(cluster, 2))
                .singleElement()
                .asString()
                .startsWith("this member follows member 1 in term 1;" + " last contact:");
    }

    @Test
    void diagnostics_list_rejected_votes() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1 term=2: 1\n2 term=2: 1 2\n3 term=2: 1").crash(3);
        cluster.expireTimer(1).runUntilIdle();
        assertThat(diagnosticsOf(cluster, 1))
                .anyMatch(line -> line.startsWith("no leader is known in term 2; last contact with a leader: never"))
                .contains("member 2 rejected the vote request: its log is more up to date")
                .contains("members [3] are not responding; members [1] would vote for this member");
    }

    @Test
    void diagnostics_list_only_rejections_of_the_latest_campaign() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1 term=2: 1 2\n2 term=2: 1 2 2\n3 term=2: 1\n4 term=2: 1\n5 term=2: 1");
        cluster.holdMessages(RequestVote.class::isInstance).expireTimer(1).runUntilIdle();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
        assertThat(diagnosticsOf(cluster, 1)).noneMatch(line -> line.contains("rejected the vote request"));

        cluster.deliver(new RequestVoteReply(2, 1, 3, Refusal.LOG_BEHIND, 0));
        cluster.deliver(new RequestVoteReply(3, 1, 3, Refusal.NONE, 0));
        assertThat(diagnosticsOf(cluster, 1))
                .filteredOn(line -> line.contains("rejected the vote request"))
                .containsExactly("member 2 rejected the vote request: its log is more up to date");

        cluster.isolate(1).expireTimer(1);
        assertThat(cluster.role(1)).isEqualTo("PRE_CANDIDATE");
        assertThat(diagnosticsOf(cluster, 1)).noneMatch(line -> line.contains("rejected the vote request"));
    }

    @Test
    void diagnostics_explain_why_a_member_cannot_campaign() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2 priority=0:\n3 learner:\n4 outside:");
        assertThat(diagnosticsOf(cluster, 2))
                .contains("this member has priority 0, and starts an election only if no other voter wins one");
        assertThat(diagnosticsOf(cluster, 3)).anyMatch(line -> line.contains("is not one of the voters [1, 2]"));
        assertThat(diagnosticsOf(cluster, 4)).anyMatch(line -> line.contains("waiting to be added"));
    }

    @Test
    void diagnostics_show_how_long_a_lease_blocks_voting() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease:\n2:\n3:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .isolate(1)
                .restart(2);
        assertThat(diagnosticsOf(cluster, 2)).anyMatch(line -> line.contains("grants no votes for another 150 ms"));
    }

    @Test
    void leader_diagnostics_name_lagging_followers() {
        ScriptedCluster cluster =
                ScriptedCluster.of(3).elect(1).runFor(ScriptedCluster.HEARTBEAT).isolate(3);
        cluster.dropMessages(m -> m instanceof AppendEntriesReply).propose(1).propose(1);
        assertThat(diagnosticsOf(cluster, 1))
                .contains("2 entries (16 bytes) are not committed yet")
                .contains("member 2 is 2 entries behind");

        cluster.isolate(2).runFor(ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT);
        assertThat(diagnosticsOf(cluster, 1))
                .anyMatch(line -> line.startsWith("no quorum has responded for"))
                .anyMatch(line -> line.startsWith("member 3 is 2 entries behind, last acknowledged message sent:"));
    }

    @Test
    void leader_diagnostics_report_slow_disks_transfers_and_membership_changes() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease:\n2:\n3:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT)
                .dropMessages(TimeoutNow.class::isInstance);
        cluster.member(3).runStep(core -> core.onDiskDelay(2 * ScriptedCluster.TIMEOUT, cluster.now()));
        cluster.member(1).runStep(core -> core.onDiskDelay(ScriptedCluster.TIMEOUT, cluster.now()));
        cluster.runFor(ScriptedCluster.HEARTBEAT);
        assertThat(diagnosticsOf(cluster, 1))
                .anyMatch(line -> line.startsWith("the leader lease is valid for another"))
                .contains("member 3 is 0 entries behind, its oldest write has been waiting for 300 ms")
                .contains("this member's disk is slow: its oldest write has been waiting for a sync for 150 ms");

        cluster.dropMessages(AppendEntries.class::isInstance)
                .changeMembership(1, 1, ClusterDiagram.parseMembers("1 2"));
        assertThat(diagnosticsOf(cluster, 1)).contains("the membership is changing: not committed: members [1, 2]");

        ScriptedCluster others = ScriptedCluster.withLeader(4).dropMessages(AppendEntriesReply.class::isInstance);
        others.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2"));
        assertThat(diagnosticsOf(others, 1))
                .contains("the membership is changing: joint configuration: voters [1, 2, 3, 4]" + " become [1, 2]");
        ScriptedCluster growing = ScriptedCluster.withLeader(3)
                .changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3 4"))
                .runUntilIdle();
        assertThat(diagnosticsOf(growing, 1))
                .anyMatch(line ->
                        line.startsWith("the membership is changing: catching up: [member 4 (catch-up" + " round 1"));

        cluster.transferLeadership(1, 2);
        assertThat(diagnosticsOf(cluster, 1))
                .contains("leadership is being transferred to member 2; proposals are waiting");
    }

    @Test
    void member_without_a_leader_reports_no_unrelated_problems() {
        assertThat(diagnosticsOf(ScriptedCluster.of(3), 2))
                .containsExactly("no leader is known in term 0; last contact with a leader: never");
        assertThat(diagnosticsOf(ScriptedCluster.of("1 lease:\n2:\n3:"), 2))
                .as("a new member has granted no lease")
                .hasSize(1);

        ScriptedCluster cluster = deliverHigherTerm(ScriptedCluster.withLeader(3), 2);
        assertThat(diagnosticsOf(cluster, 2))
                .as("no lease is reported if leases are disabled")
                .hasSize(1);
    }

    /** Delivers a message with a higher term to a follower, which then knows no leader. */
    private static ScriptedCluster deliverHigherTerm(ScriptedCluster cluster, long id) {
        return cluster.deliver(new AppendEntriesReply(3, id, 9, false, 0, EntryId.ZERO, 0, 0, 0));
    }

    @Test
    void follower_diagnostics_show_the_last_leader_contact() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.deliver(new Heartbeat(1, 2, 1, 1, 0, cluster.now() + 1)).advanceClock(7 * ScriptedCluster.MILLIS);
        assertThat(diagnosticsOf(cluster, 2))
                .containsExactly("this member follows member 1 in term 1; last contact: 7 ms ago");
    }

    @Test
    void diagnostics_report_unapplied_entries_and_incoming_snapshots() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(2).applyPaused = true;
        cluster.propose(1).propose(1).runUntilIdle();
        assertThat(diagnosticsOf(cluster, 2)).contains("2 committed entries are not yet applied on this member");

        ScriptedCluster fetching = ScriptedCluster.withLeader(3);
        fetching.member(2).snapshotsPaused = true;
        fetching.deliver(new InstallSnapshot(
                1,
                2,
                1,
                new SnapshotMeta(9, new EntryId(1, 5), fetching.raftServer(1).configuration(), 1, 0, 0)));
        assertThat(diagnosticsOf(deliverHigherTerm(fetching, 2), 2))
                .contains("this member is receiving a snapshot and does not start elections until it is installed");
    }

    @Test
    void rejecting_voters_are_not_reported_as_unresponsive_or_in_repair() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1 term=2: 1\n2 term=2: 1 2\n3 term=2: 1 2").expireTimer(1);
        cluster.runUntilIdle();
        assertThat(diagnosticsOf(cluster, 1))
                .containsExactly(
                        "no leader is known in term 2; last contact with a leader: never",
                        "member 2 rejected the vote request: its log is more up to date",
                        "member 3 rejected the vote request: its log is more up to date");
    }

    @Test
    void leader_diagnostics_explain_why_reads_must_wait() {
        ScriptedCluster cluster = ScriptedCluster.of("1 lease:\n2:\n3:")
                .dropMessages(AppendEntries.class::isInstance)
                .elect(1);
        assertThat(diagnosticsOf(cluster, 1))
                .contains("this member is the leader in term 1, but no entry of this term is committed yet: reads have"
                        + " to wait")
                .contains("there is no leader lease: each read needs confirmation from a quorum");
    }

    @Test
    void leader_diagnostics_list_unresponsive_and_repairing_members_but_not_removed_ones() {
        ScriptedCluster silent = ScriptedCluster.withLeader(3)
                .isolate(3)
                .runFor(ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT);
        assertThat(diagnosticsOf(silent, 1))
                .hasSize(2)
                .last()
                .asString()
                .startsWith("member 3 is 0 entries behind, last acknowledged message sent: ");

        silent.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2")).runUntilIdle();
        assertThat(diagnosticsOf(silent, 1)).containsExactly("this member is the leader in term 1");

        ScriptedCluster repairing = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        repairing.member(2).repairPaused = true;
        assertThat(diagnosticsOf(repairing.elect(1).runFor(ScriptedCluster.HEARTBEAT), 1))
                .containsExactly(
                        "this member is the leader in term 3",
                        "member 2 has lost data or is new, and does not count toward a quorum until it has recovered");
        assertThat(diagnosticsOf(
                        repairing.isolate(2).runFor(ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT), 1))
                .as("data loss is not reported for an unreachable member")
                .noneMatch(line -> line.contains("has lost"));
    }

    @Test
    void diagnostics_report_a_lease_setting_mismatch_during_bootstrap() {
        ScriptedCluster cluster = ScriptedCluster.of("1 unproven lease:\n2 unproven:\n3 unproven:")
                .isolate(1)
                .restart(1);
        long call = cluster.sentMessages(RollCall.class)
                .get(cluster.sentMessages(RollCall.class).size() - 1)
                .call();

        cluster.deliver(new RollCallReply(2, 1, call, 22, 0, true, ClusterDiagram.parseMembers("1 2 3")));

        assertThat(diagnosticsOf(cluster, 1))
                .anyMatch(line -> line.contains("2 was started without leader leases, but this member with them"));
    }
}
