package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when entries are committed, and how followers learn of it (§5.3, §5.4). */
class CommitmentScenariosTest {
    @Test
    void quorum_index_matches_a_brute_force_count() {
        SplitMix random = new SplitMix(3);
        for (int round = 0; round < 2000; round++) {
            int voters = 1 + (int) random.nextBelow(9);
            long[] match = new long[voters + 1];
            StringBuilder words = new StringBuilder();
            for (int id = 1; id <= voters; id++) {
                match[id] = random.nextBelow(6);
                words.append(id).append(' ');
            }
            long expected = 0;
            for (long index = 1; index <= 6; index++) {
                long candidate = index;
                if (Arrays.stream(match).skip(1).filter(m -> m >= candidate).count() >= voters / 2 + 1) {
                    expected = index;
                }
            }
            assertThat(Quorum.highestValueReachedByQuorum(
                            ClusterDiagram.parseMembers(words.toString()), id -> match[(int) id]))
                    .as(Arrays.toString(match))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0, true", "3, 1, true", "3, 0, false", "5, 2, true", "5, 1, false"})
    void entry_is_committed_exactly_when_a_majority_has_it(int voters, int answering, boolean committed) {
        ScriptedCluster cluster = ScriptedCluster.of(voters).elect(1).runFor(ScriptedCluster.HEARTBEAT);
        cluster.dropMessages(m -> m instanceof AppendEntriesReply && m.from() > answering + 1)
                .propose(1)
                .runUntilIdle();
        assertThat(cluster.formatLog(1)).isEqualTo(committed ? "1 1 |" : "1 | 1");
    }

    @Test
    void no_op_of_a_new_leader_commits_entries_of_earlier_terms() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 | 2 2\n2 term=2: 1 |\n3 term=2: 1 |")
                .elect(1);
        assertThat(cluster.formatLog(1)).isEqualTo("1 2 2 3 |");
    }

    @Test
    void learners_do_not_count_toward_a_commit() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3:\n4 learner:\n5 learner:")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        cluster.isolate(2).isolate(3).propose(1).runUntilIdle();
        assertThat(cluster.formatLog(4)).isEqualTo("1 | 1");
        assertThat(cluster.formatLog(1)).isEqualTo("1 | 1");
    }

    /** The leader writes to its disk in parallel with replication (dissertation §10.2.1). */
    @Test
    void leader_counts_toward_a_commit_only_after_its_own_sync() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3);
        cluster.member(1).diskPaused = true;
        cluster.propose(1).runUntilIdle();
        assertThat(cluster.formatLog(2)).as("sent in parallel").isEqualTo("1 | 1");
        assertThat(cluster.formatLog(1)).isEqualTo("1 | 1");

        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.formatLog(1)).isEqualTo("1 1 |");
    }

    /** The leader still waits for its own sync before it applies the entry. */
    @Test
    void majority_of_followers_can_commit_before_the_leader_has_synced() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(1).diskPaused = true;
        cluster.propose(1).runUntilIdle();
        assertThat(cluster.formatLog(1)).isEqualTo("1 1 |");
        assertThat(cluster.member(1).applied).hasSize(1);
    }

    @Test
    void commit_index_never_decreases() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).propose(1).runUntilIdle();
        cluster.deliver(new Heartbeat(1, 2, 1, 0, 0, 1));
        cluster.deliver(new AppendEntries(1, 2, 1, new EntryId(1, 1), 0, 0, 1, List.of()));
        assertThat(cluster.raftServer(2).commitIndex()).isEqualTo(2);
    }

    @Test
    void heartbeat_commit_index_is_limited_to_the_match_index() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(m -> m instanceof AppendEntries && m.to() == 3)
                .propose(1)
                .propose(1)
                .clearSentMessages();
        cluster.runFor(3 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(3);
        assertThat(cluster.sentMessages(Heartbeat.class, 3)).isNotEmpty().allMatch(beat -> beat.commitIndex() <= 1);
    }

    /** A heartbeat that commits beyond the end of the log means that the member has lost acknowledged entries. */
    @Test
    void heartbeat_with_a_commit_index_beyond_the_log_starts_a_repair() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1: 1\n2:\n3:");
        cluster.raftServer(1).onMessage(new Heartbeat(2, 1, 1, 5, 0, 1), cluster.now());
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.IN_DOUBT);
    }

    @Test
    void heartbeat_that_relies_on_a_forgotten_term_starts_a_repair_and_commits_nothing() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1: 1 1 1\n2:\n3:");
        cluster.raftServer(1).onMessage(new Heartbeat(2, 1, 2, 2, 0, 1), cluster.now());
        assertThat(cluster.raftServer(1).repairState()).isEqualTo(RepairState.IN_DOUBT);
        assertThat(cluster.raftServer(1).commitIndex()).isZero();
    }

    @Test
    void outdated_entries_in_the_place_of_acknowledged_ones_are_not_committed_and_start_a_repair() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 1 1\n2:\n3:");
        RaftServer follower = cluster.raftServer(1);
        follower.onMessage(new Heartbeat(2, 1, 2, 3, 0, 1), cluster.now());
        assertThat(follower.commitIndex()).isZero();

        follower.onMessage(new AppendEntries(2, 1, 2, new EntryId(2, 3), 3, 0, 2, List.of()), cluster.now());
        assertThat(follower.repairState()).isEqualTo(RepairState.IN_DOUBT);
    }

    @Test
    void followers_learn_of_a_commit_without_waiting_for_a_heartbeat() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long before = cluster.now();
        cluster.propose(1).runUntilIdle();
        assertThat(cluster.now()).isEqualTo(before);
        assertThat(cluster.formatLog(2)).isEqualTo("1 1 |");
        assertThat(cluster.formatLog(3)).isEqualTo("1 1 |");
    }

    @Test
    void nothing_is_applied_before_it_is_committed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(AppendEntriesReply.class::isInstance)
                .propose(1)
                .runUntilIdle();
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.member(id).applied).hasSize(1);
        }
    }

    @Test
    void restarted_single_member_applies_everything_again() {
        ScriptedCluster cluster =
                ScriptedCluster.of(1).elect(1).propose(1).propose(1).runUntilIdle();
        cluster.member(1).applied.clear();
        cluster.restart(1).elect(1);
        assertThat(cluster.member(1).applied.stream().map(Entry::index)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void proposal_of_a_follower_reaches_the_leader() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .propose(2)
                .runUntilIdle()
                .propose(3)
                .runUntilIdle();
        assertThat(cluster.formatLog(2)).isEqualTo("1 1 1 |");
        cluster.advanceClock(ScriptedCluster.TIMEOUT).runFor(ScriptedCluster.HEARTBEAT);
    }

    @Test
    void proposal_without_a_leader_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.of(3).propose(2);
        assertThat(cluster.member(2).rejectedProposals).containsValue(Refusal.NOT_LEADER);
    }

    @Test
    void repeated_forwarded_proposal_is_appended_once() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).clearSentMessages().propose(2);
        var message = cluster.sent.get(0);
        cluster.deliver(message).deliver(message).runUntilIdle();
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(2);
    }

    @Test
    void append_response_unblocks_replication_only_to_its_sender() {
        ScriptedCluster cluster = ScriptedCluster.of(3)
                .holdMessages(m -> m instanceof AppendEntriesReply || m instanceof HeartbeatReply)
                .elect(1);
        assertThat(cluster.member(1).progressOf(2).canSendAppend()).isFalse();
        cluster.deliverAppendAck(2, 1, 1);
        assertThat(cluster.member(1).progressOf(2).canSendAppend()).isTrue();
        assertThat(cluster.member(1).progressOf(3).canSendAppend()).isFalse();
    }
}
