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
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests heartbeat timing, restarts, process pauses, slow disks and slow state machines. */
class MemberLifecycleScenariosTest {
    @Test
    void leader_sends_one_heartbeat_per_interval() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).clearSentMessages().runFor(10 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(Heartbeat.class, 2)).hasSize(10).allMatch(beat -> beat.from() == 1);
        assertThat(cluster.sentMessages(Heartbeat.class, 3)).hasSize(10);
        assertThat(cluster.sentMessages(AppendEntries.class)).isEmpty();
    }

    @Test
    void early_tick_sends_no_heartbeat() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .advanceClock(ScriptedCluster.HEARTBEAT / 2)
                .clearSentMessages()
                .tick(1);
        assertThat(cluster.sent).isEmpty();
    }

    @Test
    void late_heartbeats_do_not_shift_the_heartbeat_schedule() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long first = cluster.raftServer(1).nextDeadlineNanos();
        for (int i = 1; i <= 200; i++) {
            cluster.advanceClock(cluster.raftServer(1).nextDeadlineNanos()
                            - cluster.now()
                            + (i * 7919L) % (ScriptedCluster.HEARTBEAT / 2))
                    .tick(1)
                    .runUntilIdle();
        }
        assertThat(cluster.raftServer(1).nextDeadlineNanos()).isEqualTo(first + 200 * ScriptedCluster.HEARTBEAT);
    }

    @Test
    void group_recovers_from_a_long_pause_of_its_leader() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(1)
                .runFor(5 * ScriptedCluster.TIMEOUT)
                .healNetwork()
                .runFor(3 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isNotZero();
        long term = cluster.raftServer(cluster.leader()).term();
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.raftServer(id).leader()).isEqualTo(cluster.leader());
            assertThat(cluster.raftServer(id).term()).isEqualTo(term);
        }
    }

    @Test
    void follower_with_a_stalled_disk_does_not_block_commits_and_catches_up() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(3).diskPaused = true;
        for (int i = 0; i < 200; i++) {
            cluster.propose(1).runUntilIdle();
        }
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(201);
        cluster.runFor(2_000 * ScriptedCluster.MILLIS);

        cluster.member(3).diskPaused = false;
        cluster.runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(3).commitIndex()).isEqualTo(201);
        assertThat(cluster.member(1).progressOf(3).inflights.count()).isZero();
        assertThat(cluster.member(1).progressOf(3).inflights.bytes()).isZero();
    }

    @Test
    void busy_state_machine_causes_no_election() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        for (long id = 1; id <= 3; id++) {
            cluster.member(id).applyPaused = true;
        }
        cluster.propose(1).clearSentMessages().runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(RequestPreVote.class)).isEmpty();
        assertThat(cluster.raftServer(1).term()).isEqualTo(1);
    }

    @Test
    void election_works_with_terms_near_the_maximum_long_value() {
        long term = Long.MAX_VALUE - 10;
        ScriptedCluster cluster = ScriptedCluster.of("1 term=" + term + ": " + term + "\n2 term=" + term + ": " + term);
        cluster.elect(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(2).term()).isEqualTo(term + 1);
        assertThat(cluster.formatLog(2)).endsWith("|");
    }

    @Test
    void heartbeat_response_triggers_an_append_only_for_a_lagging_follower() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(m -> m instanceof AppendEntries && m.to() == 2)
                .propose(1)
                .runUntilIdle()
                .clearSentMessages();
        cluster.runFor(3 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(AppendEntries.class, 2)).hasSizeGreaterThanOrEqualTo(2);

        cluster.healNetwork()
                .runFor(2 * ScriptedCluster.HEARTBEAT)
                .clearSentMessages()
                .runFor(3 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(AppendEntries.class, 2)).isEmpty();
    }

    @Test
    void disk_write_that_completes_after_step_down_commits_nothing() {
        ScriptedCluster cluster = ScriptedCluster.of(1).elect(1);
        cluster.member(1).diskPaused = true;
        cluster.propose(1);
        cluster.deliver(new Heartbeat(2, 1, 9, 0, 0, 1));
        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.raftServer(1).durableIndex()).isEqualTo(2);
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(1);
    }

    @Test
    void new_leader_rejects_membership_changes_until_the_inherited_one_commits() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).dropMessages(m -> m instanceof AppendEntriesReply && m.to() == 1);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2")).runUntilIdle();
        cluster.dropMessages(m -> m instanceof AppendEntries && m.from() == 2)
                .crash(3)
                .restart(1)
                .expireTimer(2)
                .runUntilIdle();
        assertThat(cluster.role(2)).isEqualTo("LEADER");

        cluster.changeMembership(2, 2, ClusterDiagram.parseMembers("1 2 3"));
        assertThat(cluster.member(2).changes.get(2L)).contains("membership change is in progress");
    }

    @Test
    void member_restarts_from_a_snapshot_and_applies_the_later_entries() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).propose(1).propose(1).runUntilIdle();
        cluster.member(2).snapshotAndCompactLog(3);
        cluster.restart(2);
        assertThat(cluster.formatLog(2)).startsWith("..3");
        assertThat(cluster.raftServer(2).appliedIndex()).isEqualTo(3);
        assertThat(cluster.role(2)).isEqualTo("FOLLOWER");
        assertThat(cluster.raftServer(2).leader()).isZero();

        cluster.runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.formatLog(2)).isEqualTo("..3 1 |");
        assertThat(cluster.raftServer(2).appliedIndex()).isEqualTo(4);
    }

    @Test
    void committed_entries_survive_a_leader_crash_right_after_its_election() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).runUntilIdle().isolate(1);
        cluster.elect(2);
        cluster.restart(2).runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isIn(2L, 3L);
        assertThat(cluster.formatLog(cluster.leader())).startsWith("1 1 ").endsWith("|");
    }

    @Test
    void term_is_persisted_no_later_than_its_entries() {
        ScriptedCluster cluster = ScriptedCluster.of(3).elect(1);
        cluster.restart(3);
        assertThat(cluster.raftServer(3).term()).isEqualTo(1);
        assertThat(cluster.formatLog(3)).startsWith("1");
        cluster.member(3)
                .disk
                .values()
                .forEach(entry -> assertThat(entry.term())
                        .isLessThanOrEqualTo(cluster.raftServer(3).term()));
    }

    @Test
    void snapshot_that_contradicts_the_log_stops_the_member() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 2 |\n2 term=2:");
        SnapshotMeta wrong =
                new SnapshotMeta(1, new EntryId(1, 2), cluster.raftServer(1).configuration(), 0, 0, 0);
        cluster.deliver(new InstallSnapshot(2, 1, 2, wrong)).deliver(new Heartbeat(2, 1, 2, 0, 0, 1));
        Heartbeat later = new Heartbeat(2, 1, 2, 0, 0, 7 * ScriptedCluster.TIMEOUT);
        assertThatThrownBy(() -> cluster.raftServer(1).onMessage(later, cluster.now()))
                .isInstanceOf(HistoryConflict.class);
    }

    @Test
    void second_leader_of_a_term_does_not_disturb_a_working_group() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).clearSentMessages();
        for (long member : List.of(1L, 3L)) {
            cluster.deliver(new Heartbeat(2, member, 1, 0, 0, cluster.now() + 1));
            assertThat(cluster.raftServer(member).leader()).isEqualTo(1);
        }
        assertThat(cluster.sent).isEmpty();
    }

    @Test
    void learners_are_added_and_removed_without_joint_consensus() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .startNewMember(4)
                .changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3 learners 4"))
                .runUntilIdle()
                .propose(1)
                .runUntilIdle();
        assertThat(cluster.formatLog(4)).isEqualTo(cluster.formatLog(1));
        assertThat(cluster.role(4)).isEqualTo("LEARNER");

        cluster.changeMembership(1, 2, ClusterDiagram.parseMembers("1 2 3")).runUntilIdle();
        assertThat(cluster.raftServer(1).configuration().learners()).isEmpty();
        assertThat(cluster.member(1).changes.values()).containsOnly("NONE: done");
        assertThat(cluster.member(1).configurations).noneMatch(words -> words.contains("+"));
    }
}
