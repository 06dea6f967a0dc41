package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.appendRequest;
import static io.fairlead.raft.core.Fixtures.deliverVoteRequest;
import static io.fairlead.raft.core.Fixtures.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which state must be synced before a member acts on it. */
class DurabilityScenariosTest {
    @Test
    void completed_write_of_truncated_entries_does_not_advance_the_durable_index() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2:\n3:");
        cluster.member(1).diskPaused = true;
        cluster.deliver(appendRequest(1, EntryId.ZERO, 0, 1, 1));
        cluster.deliver(new AppendEntries(
                3,
                1,
                2,
                EntryId.ZERO,
                0,
                0,
                1,
                appendRequest(2, EntryId.ZERO, 0, 2).entries()));
        cluster.deliver(new AppendEntries(
                2,
                1,
                3,
                EntryId.ZERO,
                0,
                0,
                1,
                appendRequest(3, EntryId.ZERO, 0, 1, 1).entries()));
        assertThat(cluster.formatLog(1)).isEqualTo("1 1");

        cluster.member(1).completeNextDiskWrite();
        assertThat(cluster.raftServer(1).durableIndex())
                .as("the first write was overwritten since")
                .isZero();
        cluster.member(1).completeNextDiskWrite();
        assertThat(cluster.raftServer(1).durableIndex()).isZero();
        cluster.member(1).completeNextDiskWrite();
        assertThat(cluster.raftServer(1).durableIndex()).isEqualTo(2);
    }

    @Test
    void disk_matches_the_log_after_two_truncations_in_one_batch() {
        EntryId first = new EntryId(1, 1);
        ScriptedCluster deeper = ScriptedCluster.of("1 term=1: 1 1 1\n2:\n3:");
        deliverAndCollectResponses(
                deeper, appendRequestFrom(2, 2, new EntryId(1, 2), 0, 2), appendRequestFrom(3, 3, first, 0, 3));
        assertThat(termsOnDisk(deeper)).isEqualTo("1 3").isEqualTo(deeper.formatLog(1));

        ScriptedCluster shallower = ScriptedCluster.of("1 term=1: 1 1 1\n2:\n3:");
        deliverAndCollectResponses(
                shallower, appendRequestFrom(2, 2, first, 0, 2, 2), appendRequestFrom(3, 3, new EntryId(2, 2), 0, 3));
        assertThat(termsOnDisk(shallower)).isEqualTo("1 2 3").isEqualTo(shallower.formatLog(1));
    }

    private static String termsOnDisk(ScriptedCluster cluster) {
        return cluster.member(1).disk.values().stream()
                .map(entry -> Long.toString(entry.term()))
                .collect(Collectors.joining(" "));
    }

    @Test
    void no_message_is_sent_until_the_new_term_is_durable() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        cluster.member(1).diskPaused = true;
        cluster.deliver(new Heartbeat(2, 1, 5, 0, 0, 1)).runUntilIdle();
        assertThat(cluster.sent).isEmpty();

        cluster.member(1).diskPaused = false;
        assertThat(cluster.runUntilIdle().sentMessages(HeartbeatReply.class)).hasSize(1);
    }

    @Test
    void vote_is_persisted_even_if_the_term_is_unchanged() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        cluster.deliver(new HeartbeatReply(2, 3, 5, 0, 0, 0)).runUntilIdle();
        assertThat(cluster.raftServer(3).term()).isEqualTo(5);
        assertThat(deliverVoteRequest(cluster, voteRequest(1, 3, 5, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(deliverVoteRequest(cluster.restart(3), voteRequest(2, 3, 5, 0, 0)))
                .isEqualTo(Refusal.ALREADY_VOTED);
    }

    @Test
    void completing_an_earlier_disk_write_does_not_make_the_candidates_vote_durable() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2:\n3:");
        cluster.member(1).diskPaused = true;
        cluster.deliver(appendRequest(1, EntryId.ZERO, 0, 1)).deliver(new TimeoutNow(2, 1, 1));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");

        cluster.member(1).completeNextDiskWrite();
        cluster.deliver(new RequestVoteReply(3, 1, 2, Refusal.NONE, 0));
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
        cluster.member(1).completeNextDiskWrite();
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    private static AppendEntries appendRequestFrom(long leader, long term, EntryId prev, long round, long... terms) {
        return new AppendEntries(
                leader,
                1,
                term,
                prev,
                0,
                round,
                1,
                appendRequest(term, prev, 0, terms).entries());
    }

    /** Delivers messages to member 1 in one step, and returns its AppendEntries responses. */
    private static List<AppendEntriesReply> deliverAndCollectResponses(
            ScriptedCluster cluster, RaftMessage... together) {
        cluster.clearSentMessages().member(1).runStep(core -> {
            for (RaftMessage message : together) {
                core.onMessage(message, cluster.now());
            }
        });
        return cluster.runUntilIdle().sentMessages(AppendEntriesReply.class);
    }

    @Test
    void appends_that_arrive_together_get_one_acknowledgment() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2:\n3:");
        assertThat(deliverAndCollectResponses(
                        cluster,
                        appendRequestFrom(2, 1, EntryId.ZERO, 5, 1, 1, 1),
                        appendRequestFrom(2, 1, EntryId.ZERO, 4, 1)))
                .singleElement()
                .satisfies(reply -> {
                    assertThat(reply.index()).isEqualTo(3);
                    assertThat(reply.readRound()).isEqualTo(5);
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void entries_from_the_old_leader_are_not_acknowledged_to_the_new_leader(long next) {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1: 1\n2:\n3:");
        EntryId first = new EntryId(1, 1);
        assertThat(deliverAndCollectResponses(
                        cluster, appendRequestFrom(2, 1, first, 5, 1, 1), appendRequestFrom(next, 2, first, 1)))
                .singleElement()
                .satisfies(reply -> {
                    assertThat(reply.to()).isEqualTo(next);
                    assertThat(reply.term()).isEqualTo(2);
                    assertThat(reply.index()).isEqualTo(1);
                    assertThat(reply.readRound()).isEqualTo(1);
                });
    }

    @Test
    void pending_acknowledgment_is_dropped_when_the_term_changes() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2:\n3:");
        cluster.advanceClock(ScriptedCluster.TIMEOUT);
        assertThat(deliverAndCollectResponses(
                        cluster, appendRequestFrom(2, 1, EntryId.ZERO, 0, 1), new Heartbeat(3, 1, 2, 0, 0, 1)))
                .isEmpty();
        assertThat(cluster.raftServer(1).leader()).isEqualTo(3);
    }

    @Test
    void durable_index_is_correct_when_an_old_write_completes_after_a_snapshot() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).isolate(3).propose(1).propose(1).runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        cluster.member(3).diskPaused = true;
        cluster.deliver(new AppendEntries(
                1,
                3,
                1,
                new EntryId(1, 1),
                1,
                0,
                1,
                appendRequest(1, new EntryId(1, 1), 1, 1).entries()));
        cluster.healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);
        cluster.member(3).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.raftServer(3).durableIndex())
                .isEqualTo(cluster.raftServer(3).lastIndex());
        assertThat(cluster.raftServer(3).durableIndex()).isEqualTo(3);
    }

    @Test
    void new_term_and_entries_need_a_sync_but_the_commit_index_does_not() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1: 1\n2:\n3:");
        cluster.member(1).diskPaused = true;
        cluster.deliver(new Heartbeat(2, 1, 1, 1, 0, 0));
        assertThat(cluster.member(1).pendingWrites).noneMatch(PersistBatch::mustSync);
        cluster.deliver(new Heartbeat(2, 1, 2, 1, 0, 0));
        assertThat(cluster.member(1).pendingWrites.stream().filter(PersistBatch::mustSync))
                .hasSize(1);
        cluster.deliver(appendRequest(2, new EntryId(1, 1), 0, 2));
        assertThat(cluster.member(1).pendingWrites.stream().filter(PersistBatch::mustSync))
                .hasSize(2);
    }

    @Test
    void second_vote_in_a_term_violates_an_invariant() {
        PersistentState state =
                ScriptedCluster.of("1 term=2 vote=2: 1\n2: 1\n3: 1").raftServer(1).persistent;

        assertThatThrownBy(() -> state.vote(2, 3, new EntryId(1, 1))).isInstanceOf(InvariantViolation.class);
    }
}
