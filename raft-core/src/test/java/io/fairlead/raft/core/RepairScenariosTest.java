package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.deliverVoteRequest;
import static io.fairlead.raft.core.Fixtures.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the restrictions on a member that has lost data, until it is repaired (ADR 0008). */
class RepairScenariosTest {
    @ParameterizedTest
    @ValueSource(strings = {"2 doubt term=2: 1 1", "2 doubt lost=1:2 term=2: 1 1"})
    void member_that_may_have_lost_a_vote_rejects_all_candidates(String voter) {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 1\n" + voter + "\n3 term=2: 1 1");
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 2, 3, new EntryId(1, 2))))
                .isEqualTo(Refusal.IN_REPAIR);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 3, 1, 2))).isEqualTo(Refusal.IN_REPAIR);
        assertThat(cluster.raftServer(2).votedFor()).isZero();
    }

    /** The voter's log ends at index 2, but ended at index 4 before the loss. Candidates are compared with index 4. */
    @ParameterizedTest
    @CsvSource({"1, 2, IN_REPAIR", "1, 3, IN_REPAIR", "1, 4, NONE", "2, 3, NONE"})
    void member_that_lost_entries_votes_only_for_a_log_that_has_them(long lastTerm, long lastIndex, Refusal expected) {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 1\n2 lost=1:4 term=2: 1 1\n3 term=2: 1 1");
        assertThat(deliverVoteRequest(cluster, new RequestPreVote(1, 2, 3, new EntryId(lastTerm, lastIndex))))
                .isEqualTo(expected);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 3, lastTerm, lastIndex)))
                .isEqualTo(expected);
    }

    @Test
    void leader_resets_the_match_index_when_a_member_has_lost_acknowledged_entries() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .propose(1)
                .propose(1)
                .runUntilIdle()
                .isolate(2);
        cluster.propose(1).propose(1).runUntilIdle();
        Progress progress = cluster.member(1).progressOf(2);
        cluster.deliver(newRejectedAppendReply(cluster, 5)).deliver(newRejectedAppendReply(cluster, 4));
        assertThat(progress.matchIndex()).isEqualTo(3);

        cluster.deliver(newRejectedAppendReply(cluster, 2));
        assertThat(progress.matchIndex()).isZero();
    }

    @Test
    void member_in_repair_does_not_commit_unverified_entries_on_a_heartbeat() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 2\n2 lost=2:3 term=2: 1 1\n3 term=2: 1 2");
        cluster.deliver(new Heartbeat(1, 2, 2, 2, 0, 1));
        assertThat(cluster.raftServer(2).commitIndex()).isZero();

        cluster.elect(1).runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.formatLog(2)).isEqualTo(cluster.formatLog(1)).startsWith("1 2 ");
        assertThat(cluster.raftServer(2).repairState()).isEqualTo(RepairState.INTACT);
    }

    /** The surviving log may be an outdated version, so none of its entries is known to be committed. */
    @Test
    void member_that_lost_entries_applies_nothing_without_a_leader() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 1 |\n2 lost=2:3 term=2: 1 1 |\n3 term=2: 1 1 |")
                .runUntilIdle();
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(2);
        assertThat(cluster.raftServer(2).commitIndex()).isZero();
        assertThat(cluster.member(2).applied).isEmpty();
    }

    @Test
    void repaired_member_keeps_its_existing_vote() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1: 1\n2 lost=1:1: 1\n3: 1\n4: 1\n5: 1").isolate(1);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 2, 1, 1))).isEqualTo(Refusal.NONE);
        cluster.deliver(new TimeoutNow(4, 3, 1)).runUntilIdle().runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(3);
        assertThat(cluster.raftServer(2).repairState()).isEqualTo(RepairState.INTACT);
        assertThat(cluster.raftServer(2).term()).isEqualTo(2);
        assertThat(cluster.raftServer(2).votedFor()).isEqualTo(1);
    }

    /** Acknowledgments do not count while a member may have lost a vote, so the leader needs a new one afterward. */
    @Test
    void repaired_member_repeats_its_acknowledgment() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        cluster.member(2).repairPaused = true;
        cluster.elect(1).runFor(4 * ScriptedCluster.TIMEOUT);
        cluster.isolate(3).propose(1).runUntilIdle();
        long last = cluster.raftServer(1).lastIndex();
        assertThat(cluster.raftServer(1).commitIndex()).isLessThan(last);

        cluster.member(2).repairPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.raftServer(2).repairState()).isEqualTo(RepairState.INTACT);
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(last);
    }

    private static AppendEntriesReply newRejectedAppendReply(ScriptedCluster cluster, long index) {
        return new AppendEntriesReply(
                2, 1, 1, false, index, EntryId.ZERO, 0, cluster.now(), 0, RepairState.RESYNCING.toWire());
    }

    @Test
    void member_that_lost_an_unknown_number_of_entries_rejects_all_candidates() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 1\n2 lost term=2: 1 1\n3 term=2: 1 1");
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 2, 3, 2, 9))).isEqualTo(Refusal.IN_REPAIR);
    }

    @Test
    void repair_that_ends_without_a_leader_is_reported_but_sends_no_acknowledgment() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        cluster.member(2).repairPaused = true;
        cluster.elect(1).runFor(ScriptedCluster.HEARTBEAT).isolate(2).advanceClock(2 * ScriptedCluster.TIMEOUT);
        cluster.deliver(Fixtures.voteRequest(3, 2, 9, 3, 9));

        cluster.member(2).repairPaused = false;
        cluster.clearSentMessages().runUntilIdle();

        assertThat(cluster.member(2).repairs).singleElement().asString().contains("from the leader");
        assertThat(cluster.sentMessages(AppendEntriesReply.class)).isEmpty();
    }

    @Test
    void lost_repair_marker_is_retried_after_an_election_timeout() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");

        cluster.dropMessages(ForwardProposals.class::isInstance).elect(1);

        assertThat(cluster.raftServer(2).nextDeadlineNanos()).isEqualTo(cluster.now() + ScriptedCluster.TIMEOUT);
    }
}
