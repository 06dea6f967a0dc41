package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the startup of a member whose log, snapshot and state machine end at different entries. */
class RecoveryTest {
    private final SteppedCluster cluster = new SteppedCluster(3, settings -> settings);
    private final SteppedNode node = cluster.node(2);

    /** Gives the stopped member a log with entries of these terms. The value of an entry is its negated index. */
    private void givenLog(HardState hardState, long... terms) throws IOException {
        node.start();
        node.crash();
        node.deleteRepairMarker();
        List<Entry> entries = new ArrayList<>();
        for (long term : terms) {
            long index = entries.size() + 1L;
            entries.add(Entry.proposal(EntryKind.COMMAND, 0, 0, TestCluster.incrementCommand(-index))
                    .stamp(term, index));
        }
        node.syncedLog().append(new LogStore.Write(null, 0, entries, hardState));
    }

    /** Gives the stopped member a snapshot with the single value 7. */
    private void givenSnapshot(long term, long index) throws IOException {
        SnapshotMeta meta = new SnapshotMeta(
                1, new EntryId(term, index), Configuration.ofVoters(cluster.initial.voters()), 0, 0, 0);
        try (SnapshotStore.Draft draft = node.snapshotStore().create(meta)) {
            new ValueList(new ValueList.SavedState(index, List.of(7L)))
                    .snapshot()
                    .writeTo(draft.stream());
            draft.publish();
        }
    }

    private void givenCorruption(long lastIndex, boolean openEnded, boolean hardStateInDoubt) {
        node.corruption = new Damage("log", 0, 3, lastIndex, openEnded, hardStateInDoubt, "injected corruption");
    }

    private boolean tryObtainVote(long term, EntryId last) {
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        cluster.sent.clear();
        cluster.deliver(new RequestVote(3, 2, term, last, false));
        cluster.runDueTasks();
        return cluster.messagesSent(RequestVoteReply.class, 2).stream().anyMatch(RequestVoteReply::granted);
    }

    @ParameterizedTest(name = "snapshot at index {0}")
    @ValueSource(longs = {3, 5, 8})
    void log_is_discarded_if_it_lacks_the_last_entry_of_the_snapshot(long index) throws IOException {
        givenLog(new HardState(2, 3, 1), 1, 1, 1, 1, 1);
        givenSnapshot(2, index);

        node.start();

        assertThat(node.appliedValues()).containsExactly(7L);
        assertThat(node.status().appliedIndex()).isEqualTo(index);
        assertThat(node.status().firstIndex()).isEqualTo(index + 1);
        assertThat(node.status().lastIndex()).isEqualTo(index);
        assertThat(node.status().repairState()).isEqualTo(RepairState.INTACT);
        assertThat(node.syncedLog().recovered().last()).isEqualTo(new EntryId(2, index));
        assertThat(node.syncedLog().recovered().hardState()).isEqualTo(new HardState(2, 3, 1));
    }

    @ParameterizedTest(name = "snapshot at {0}:{1}")
    @CsvSource({"1, 2", "2, 3", "2, 4", "3, 5"})
    void log_is_kept_if_it_has_the_last_entry_of_the_snapshot(long term, long index) throws IOException {
        givenLog(new HardState(3, 3, 1), 1, 1, 2, 2, 3);
        givenSnapshot(term, index);

        node.start();
        cluster.runDueTasks();

        assertThat(node.appliedValues()).containsExactly(7L);
        assertThat(node.status().commitIndex()).isEqualTo(index);
        assertThat(node.status().lastIndex()).isEqualTo(5);
        assertThat(node.syncedLog().recovered().tail()).hasSize(5);
    }

    @Test
    void log_is_discarded_if_it_ends_before_a_snapshot_of_the_same_term() throws IOException {
        givenLog(new HardState(1, 3, 1), 1, 1);
        givenSnapshot(1, 5);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.INTACT);
        assertThat(node.syncedLog().recovered().last()).isEqualTo(new EntryId(1, 5));
    }

    @Test
    void log_is_kept_if_it_was_compacted_past_a_snapshot_of_an_earlier_term() throws IOException {
        node.persistent = true;
        givenLog(new HardState(2, 3, 4), 1, 1, 2, 2, 2);
        node.start();
        cluster.runDueTasks();
        node.crash();
        givenSnapshot(1, 2);
        node.syncedLog().compact(5);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.INTACT);
        assertThat(node.status().lastIndex()).isEqualTo(5);
        assertThat(node.appliedValues()).containsExactly(-1L, -2L, -3L, -4L);
    }

    @Test
    void log_is_discarded_if_it_was_compacted_up_to_the_snapshot_index_in_another_term() throws IOException {
        givenLog(new HardState(2, 3, 1), 1, 1, 1, 1);
        node.syncedLog().compact(4);
        givenSnapshot(2, 3);

        node.start();

        assertThat(node.syncedLog().recovered().last()).isEqualTo(new EntryId(2, 3));
    }

    @Test
    void snapshot_of_a_later_term_raises_the_term_and_clears_the_vote() throws IOException {
        givenLog(new HardState(1, 3, 1), 1, 1);
        givenSnapshot(4, 6);

        node.start();

        assertThat(node.status().term()).isEqualTo(4);
        assertThat(node.syncedLog().recovered().hardState()).isEqualTo(new HardState(4, 0, 1));
    }

    @Test
    void entry_of_a_later_term_raises_the_term_and_clears_the_vote() throws IOException {
        givenLog(new HardState(1, 3, 1), 1, 4);

        node.start();

        assertThat(node.status().term()).isEqualTo(4);
        assertThat(node.status().lastIndex()).isEqualTo(2);
        assertThat(node.syncedLog().recovered().hardState()).isEqualTo(new HardState(4, 0, 1));
    }

    @Test
    void only_committed_entries_are_applied_after_the_snapshot() throws IOException {
        givenLog(new HardState(1, 3, 4), 1, 1, 1, 1, 1);
        givenSnapshot(1, 2);

        node.start();
        cluster.runDueTasks();

        assertThat(node.appliedValues()).containsExactly(7L, -3L, -4L);
    }

    @Test
    void vote_survives_a_restart() throws IOException {
        givenLog(new HardState(2, 1, 0), 1);

        node.start();

        assertThat(tryObtainVote(2, new EntryId(1, 1))).isFalse();
        assertThat(tryObtainVote(3, new EntryId(1, 1))).isTrue();
    }

    @Test
    void member_with_a_vote_and_an_empty_log_starts_without_repair() throws IOException {
        givenLog(new HardState(2, 1, 0));

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.INTACT);
        assertThat(node.status().term()).isEqualTo(2);
    }

    @Test
    void member_that_lost_known_entries_votes_only_for_a_candidate_that_has_them() throws IOException {
        givenLog(new HardState(2, 1, 0), 1, 1);
        givenCorruption(9, false, false);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.RESYNCING);
        assertThat(node.writes).contains("begin repair");
        assertThat(tryObtainVote(3, new EntryId(1, 20))).isFalse();
        assertThat(tryObtainVote(4, new EntryId(2, 8))).isFalse();
        assertThat(tryObtainVote(5, new EntryId(2, 9))).isTrue();
    }

    @ParameterizedTest(name = "open-ended: {0}, hard state in doubt: {1}")
    @CsvSource({"true, false, RESYNCING", "false, true, IN_DOUBT"})
    void member_with_data_loss_of_unknown_extent_does_not_vote(
            boolean openEnded, boolean inDoubt, RepairState repairState) throws IOException {
        givenLog(new HardState(2, 1, 0), 1, 1);
        givenCorruption(9, openEnded, inDoubt);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(repairState);
        assertThat(tryObtainVote(3, new EntryId(2, 9))).isFalse();
    }

    @Test
    void log_corruption_does_not_clear_the_marker_for_a_possibly_lost_vote() {
        cluster.start().writeValues(1, 1, 3);
        cluster.isolate(2);
        node.loseLog();
        node.start();
        node.crash();
        givenCorruption(9, false, false);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.IN_DOUBT);
    }

    @Test
    void repair_of_a_corrupt_log_ends_after_the_entries_are_synced() throws IOException {
        cluster.start().writeValues(1, 1, 5);
        long last = node.status().lastIndex();
        node.crash();
        node.syncedLog().append(new LogStore.Write(null, 3, List.of(), null));
        givenCorruption(last, false, false);
        node.writes.clear();

        node.start();
        cluster.awaitConvergence();

        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 5));
        assertThat(node.writes).containsSubsequence("begin repair", "sync", "end repair");
        node.restart();
        assertThat(node.status().repairState()).isEqualTo(RepairState.INTACT);
    }

    @Test
    void persistent_state_machine_ahead_of_the_snapshot_is_not_restored_or_given_a_command_twice() {
        node.persistent = true;
        cluster.start().writeValues(1, 1, 3);
        cluster.awaitResult(node.group().takeSnapshot());
        cluster.writeValues(1, 4, 6);
        cluster.awaitConvergence();

        node.restart();

        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 6));
        cluster.writeValues(1, 7, 8);
        cluster.awaitConvergence();
        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 8));
    }

    @Test
    void persistent_state_machine_that_lags_behind_the_snapshot_is_restored() {
        cluster.start().writeValues(1, 1, 2);
        cluster.awaitConvergence();
        node.stateMachine().makeStateDurable();
        cluster.writeValues(1, 3, 5);
        cluster.awaitConvergence();
        long index = cluster.awaitResult(node.group().takeSnapshot());

        node.restart();

        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 5));
        assertThat(node.status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void state_machine_ahead_of_a_lost_log_skips_the_entries_that_it_has() throws IOException {
        node.persistent = true;
        cluster.start().writeValues(1, 1, 2);
        Configuration changed =
                cluster.awaitResult(cluster.node(1).group().changeMembership(membershipWithLearner(), -1));
        cluster.writeValues(1, 3, 5);
        cluster.awaitConvergence();
        EntryId last = node.syncedLog().recovered().last();
        node.loseLog();

        node.start();
        assertThat(node.status().repairState()).isEqualTo(RepairState.IN_DOUBT);
        assertThat(cluster.awaitFailure(node.group().takeSnapshot())).isInstanceOf(NotAcceptedException.class);
        cluster.awaitConvergence();
        cluster.awaitResult(node.group().takeSnapshot());

        SnapshotMeta snapshot = node.snapshotStore().latest().orElseThrow();
        assertThat(snapshot.lastIncluded().term()).isGreaterThanOrEqualTo(last.term());
        assertThat(snapshot.configuration()).isEqualTo(changed);
        cluster.writeValues(1, 6, 6);
        cluster.awaitConvergence();
        assertThat(node.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 6));
    }

    @Test
    void log_that_ends_before_the_state_machine_puts_the_member_into_repair_mode() throws IOException {
        node.persistent = true;
        cluster.start().writeValues(1, 1, 5);
        cluster.awaitConvergence();
        node.crash();
        node.syncedLog().append(new LogStore.Write(null, node.status().lastIndex(), List.of(), null));

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.IN_DOUBT);
    }

    @Test
    void compacted_log_without_its_state_is_discarded_but_the_term_and_vote_are_kept() throws IOException {
        givenLog(new HardState(2, 3, 4), 1, 1, 2, 2);
        node.syncedLog().compact(2);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.IN_DOUBT);
        assertThat(node.status().lastIndex()).isZero();
        assertThat(node.syncedLog().recovered().hardState()).isEqualTo(new HardState(2, 3, 0));
    }

    @Test
    void snapshot_after_a_restart_has_the_applied_configuration_and_not_an_uncommitted_one() {
        SteppedNode leader = cluster.node(1);
        leader.persistent = true;
        cluster.start();
        Configuration committed = cluster.awaitResult(leader.group().changeMembership(membershipWithLearner(), -1));
        cluster.writeValues(1, 1, 2);
        EntryId applied = leader.syncedLog().recovered().last();
        cluster.isolate(1);
        var unused = leader.group().changeMembership(cluster.initial, -1);
        cluster.runDueTasks();

        leader.restart();
        cluster.awaitResult(leader.group().takeSnapshot());

        assertThat(leader.group().configuration().contains(4)).isFalse();
        SnapshotMeta snapshot = leader.snapshotStore().latest().orElseThrow();
        assertThat(snapshot.lastIncluded()).isEqualTo(applied);
        assertThat(snapshot.configuration()).isEqualTo(committed);
    }

    @Test
    void initial_membership_is_ignored_after_the_member_has_taken_part() {
        cluster.start().writeValues(1, 1, 1);
        node.crash();

        node.start(Membership.of(Member.of(2, "member-2")));

        assertThat(node.group().configuration().voters()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void initial_membership_can_be_replaced_before_the_member_has_taken_part() {
        node.start();
        node.crash();
        node.start(cluster.initial.without(3));
        node.crash();

        node.start(Membership.of());

        assertThat(node.group().configuration().voters()).containsExactly(1L, 2L);
        assertThat(node.status().repairState()).isEqualTo(RepairState.UNVERIFIED);
    }

    @Test
    void only_voter_refuses_to_start_without_its_log() {
        SteppedCluster single = new SteppedCluster(1, settings -> settings).start();
        single.writeValues(1, 1, 2);
        single.node(1).loseLog();

        assertThatThrownBy(single.node(1)::start).isInstanceOf(GroupStoppedException.class);
    }

    @Test
    void member_that_bootstrapped_alone_remembers_later_voters_when_its_log_is_lost() {
        SteppedNode first = cluster.node(1);
        Membership singleVoter = Membership.of(Member.of(1, "member-1"));
        first.start(singleVoter);
        node.start(Membership.of());
        cluster.node(3).start(Membership.of());
        cluster.writeValues(1, 1, 2);
        cluster.awaitResult(first.group().changeMembership(cluster.initial, -1));
        cluster.awaitConvergence();
        first.loseLog();

        first.start(singleVoter);

        assertThat(first.status().repairState()).isEqualTo(RepairState.IN_DOUBT);
        cluster.awaitConvergence();
        assertThat(first.appliedValues()).containsExactly(1L, 2L);
    }

    @Test
    void startup_records_the_newest_configuration_if_an_earlier_write_of_it_failed() {
        cluster.start();
        node.failingWrites = "write configuration.newest"::equals;
        cluster.awaitResult(cluster.node(1).group().changeMembership(membershipWithLearner(), -1));
        node.crash();
        node.failingWrites = write -> false;
        node.writes.clear();

        node.start();

        assertThat(node.writes).contains("write configuration.newest");
    }

    @Test
    void corrupt_log_of_a_new_member_is_not_taken_for_an_empty_one() {
        node.start();
        node.crash();
        givenCorruption(3, false, false);

        node.start();

        assertThat(node.status().repairState()).isEqualTo(RepairState.IN_DOUBT);
    }

    private Membership membershipWithLearner() {
        return new Membership(cluster.initial.voters(), List.of(Member.of(4, "member-4")));
    }
}
