package io.fairlead.raft.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Breaks the preconditions of the core by calling its internal methods, and checks that old messages break none. */
class InvariantsTest {
    /** Member 1 leads term 3, and no follower has received its no-op entry at index 3. */
    private final ScriptedCluster cluster = ScriptedCluster.of("1: 1 | 2\n2: 1 | 2\n3: 1 | 2")
            .dropMessages(AppendEntries.class::isInstance)
            .elect(1);

    private final RaftServer leader = cluster.raftServer(1);
    private final RaftServer follower = cluster.raftServer(2);
    private final long now = cluster.now();

    private static void assertViolation(String message, Runnable action) {
        assertThatThrownBy(action::run).isInstanceOf(InvariantViolation.class).hasMessageContaining(message);
    }

    private static SnapshotMeta snapshotAt(long term, long index) {
        return new SnapshotMeta(index, new EntryId(term, index), ClusterDiagram.parseMembers("1 2 3"), 0, 0, 0);
    }

    @Test
    void vote_requires_the_current_term_and_an_up_to_date_log() {
        assertViolation("term of the vote request", () -> follower.persistent.vote(2, 1, new EntryId(2, 2)));
        assertViolation("up-to-date log", () -> follower.persistent.vote(3, 1, new EntryId(1, 9)));
    }

    @Test
    void leader_cannot_become_a_candidate() {
        assertViolation("a leader must not campaign", () -> leader.roles.becomeCandidate(false, now));
    }

    @Test
    void member_in_repair_mode_cannot_become_a_candidate() {
        RaftServer repairing = ScriptedCluster.of("1 lost: 1\n2: 1\n3: 1").raftServer(1);
        assertViolation("repair mode", () -> repairing.roles.becomeCandidate(false, now));
    }

    @Test
    void member_that_is_fetching_a_snapshot_cannot_become_a_candidate() {
        cluster.deliver(new InstallSnapshot(1, 2, 3, snapshotAt(3, 9)));
        assertViolation("receiving a snapshot", () -> follower.roles.becomeCandidate(false, now));
    }

    @Test
    void only_a_candidate_with_a_durable_vote_for_itself_can_become_leader() {
        assertViolation("only a candidate", () -> follower.roles.becomeLeader("test", now));
        follower.roles.becomeCandidate(false, now);
        assertViolation("must be durable", () -> follower.roles.becomeLeader("test", now));
        follower.persistent.enterTerm(5, 3);
        cluster.tick(2).runUntilIdle();
        assertViolation("voted for itself", () -> follower.roles.becomeLeader("test", now));
    }

    @Test
    void entry_from_a_future_term_cannot_be_appended() {
        assertViolation(
                "term of the appended entry",
                () -> follower.logEditor.append(Entry.noOp().stamp(4, 3), now));
        assertThat(follower.lastIndex()).isEqualTo(2);
    }

    @Test
    void leader_cannot_append_an_entry_from_an_earlier_term() {
        assertViolation(
                "only entries of its term",
                () -> leader.logEditor.append(Entry.noOp().stamp(2, 4), now));
    }

    @Test
    void leader_cannot_truncate_or_replace_its_log() {
        assertViolation("Leader Append-Only", () -> leader.logEditor.truncateFrom(3, now));
        assertViolation("Leader Append-Only", () -> leader.logEditor.resetToSnapshot(snapshotAt(3, 9), now));
        assertThat(cluster.formatLog(1)).isEqualTo("1 | 2 3");
    }

    @Test
    void truncation_must_start_at_an_existing_uncommitted_entry() {
        assertViolation("State Machine Safety", () -> follower.logEditor.truncateFrom(1, now));
        assertViolation("first truncated index", () -> follower.logEditor.truncateFrom(3, now));
    }

    @Test
    void leader_cannot_directly_commit_an_entry_from_an_earlier_term() {
        Leadership leadership = requireNonNull(leader.leadership());
        assertViolation("first index of the term", () -> leadership.commitTo(2, now));
    }

    @Test
    void leader_cannot_adopt_the_commit_index_of_another_member() {
        assertViolation("from another member", () -> leader.appendHandler.commitTo(3));
    }

    @Test
    void commit_beyond_the_log_fails_without_changing_the_commit_index() {
        assertViolation("must not exceed last index", () -> follower.appendHandler.commitTo(3));
        assertThat(follower.commitIndex()).isOne();
    }

    @Test
    void only_the_fetched_snapshot_can_be_installed() {
        cluster.deliver(new InstallSnapshot(1, 2, 3, snapshotAt(3, 9)));
        assertViolation("requested snapshot", () -> follower.onSnapshotInstalled(snapshotAt(3, 9), now));
        follower.onSnapshotReceived(snapshotAt(3, 9), now);
        assertViolation("requested snapshot", () -> follower.onSnapshotInstalled(snapshotAt(3, 8), now));
    }

    @Test
    void snapshot_cannot_replace_a_log_that_contains_its_last_entry() {
        assertViolation("must be kept", () -> follower.logEditor.resetToSnapshot(snapshotAt(2, 2), now));
    }

    @Test
    void snapshot_from_a_future_term_cannot_replace_the_log() {
        assertViolation("term of the snapshot", () -> follower.logEditor.resetToSnapshot(snapshotAt(4, 9), now));
    }

    @Test
    void replaying_old_messages_in_random_order_violates_no_invariant() {
        for (long seed = 0; seed < 20; seed++) {
            ScriptedCluster group = ScriptedCluster.withLeader(3)
                    .isolate(1)
                    .propose(1)
                    .elect(2)
                    .propose(3)
                    .runUntilIdle();
            group.member(2).snapshotAndCompactLog(3);
            group.healNetwork().runFor(ScriptedCluster.TIMEOUT).transferLeadership(2, 3);
            List<RaftMessage> history = group.sent;
            assertThat(history).hasAtLeastOneElementOfType(InstallSnapshot.class);

            SplitMix random = new SplitMix(seed);
            for (int i = 0; i < 500; i++) {
                group.deliver(history.get((int) random.nextBelow(history.size())));
                if (i % 50 == 49) {
                    group.restart(1 + random.nextBelow(3)).runFor(ScriptedCluster.TIMEOUT);
                }
            }

            long leaderId = group.runFor(10 * ScriptedCluster.TIMEOUT).leader();
            group.propose(leaderId).runFor(ScriptedCluster.TIMEOUT);
            for (long id = 1; id <= 3; id++) {
                assertThat(group.raftServer(id).commitIndex())
                        .as("seed %d", seed)
                        .isEqualTo(group.raftServer(leaderId).lastIndex());
            }
        }
    }
}
