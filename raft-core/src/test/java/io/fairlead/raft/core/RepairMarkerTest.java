package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.Standing;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that repair mode ends when the marker entry, which the member proposed after its restart, commits (ADR 0008).
 */
class RepairMarkerTest {
    /** Member 1 has lost entries. The test supplies the messages of the other two members. */
    private final Scene scene =
            Scene.of("1 lost=1:1 term=2: 1\n2 term=2: 1\n3 term=2: 1").drop(message -> message.to() != 1);

    private void append(long leader, long term, EntryId prev, long commit, Entry... entries) {
        scene.deliver(new AppendEntries(leader, 1, term, prev, commit, 0, scene.now(), List.of(entries)))
                .settle();
    }

    private static Entry noOp(long source, long term, long index) {
        return Entry.proposal(EntryKind.NO_OP, source, 1, ByteBuffer.allocate(0))
                .stamp(term, index);
    }

    /** Returns the repair marker that member 1 most recently forwarded to the leader. */
    private Entry marker() {
        List<ForwardProposals> asked = scene.sent(ForwardProposals.class);
        return asked.get(asked.size() - 1).proposals().get(0);
    }

    @Test
    void its_own_entry_makes_it_whole_as_soon_as_that_is_committed() {
        append(2, 3, new EntryId(1, 1), 1);
        append(2, 3, new EntryId(1, 1), 1, marker().stamp(3, 2));
        assertThat(scene.core(1).standing()).isEqualTo(Standing.REFILLING);
        append(2, 3, new EntryId(3, 2), 2);
        assertThat(scene.core(1).standing()).isEqualTo(Standing.WHOLE);
    }

    @Test
    void its_own_entry_is_asked_for_once_and_not_again_while_it_is_there() {
        append(2, 3, new EntryId(1, 1), 1);
        append(2, 3, new EntryId(1, 1), 1);
        assertThat(scene.sent(ForwardProposals.class)).hasSize(1);

        append(2, 3, new EntryId(1, 1), 1, marker().stamp(3, 2));
        scene.forget().pass(2 * Scene.E);
        append(2, 3, new EntryId(3, 2), 1);
        assertThat(scene.sent(ForwardProposals.class)).isEmpty();
    }

    /**
     * Another member's entry may be older than the lost entries, so its commit does not prove that they are restored.
     */
    @Test
    void an_entry_of_somebody_else_does_not() {
        append(2, 3, new EntryId(1, 1), 2, noOp(0, 3, 2));
        append(2, 3, new EntryId(3, 2), 3, noOp(77, 3, 3));
        assertThat(scene.core(1).commitIndex()).isEqualTo(3);
        assertThat(scene.core(1).standing()).isEqualTo(Standing.REFILLING);
    }

    @Test
    void an_entry_that_was_cut_off_does_not_and_is_asked_for_again() {
        append(2, 3, new EntryId(1, 1), 1);
        append(2, 3, new EntryId(1, 1), 1, marker().stamp(3, 2));
        append(3, 4, new EntryId(1, 1), 2, noOp(0, 4, 2));
        assertThat(scene.core(1).commitIndex()).isEqualTo(2);
        assertThat(scene.core(1).standing()).isEqualTo(Standing.REFILLING);

        scene.forget().pass(Scene.E).tick(1).settle();
        append(3, 4, new EntryId(4, 2), 2);
        append(3, 4, new EntryId(4, 2), 3, marker().stamp(4, 3));
        assertThat(scene.core(1).standing()).isEqualTo(Standing.WHOLE);
    }

    @Test
    void an_entry_that_gave_way_to_a_snapshot_does_not() {
        append(2, 3, new EntryId(1, 1), 1);
        append(2, 3, new EntryId(1, 1), 1, marker().stamp(3, 2));
        SnapshotMeta snapshot =
                new SnapshotMeta(9, new EntryId(4, 2), scene.core(1).configuration(), 0, 0, 0);
        scene.deliver(new InstallSnapshot(3, 1, 4, snapshot)).settle();
        assertThat(scene.log(1)).isEqualTo("..2");
        assertThat(scene.core(1).standing()).isEqualTo(Standing.REFILLING);
    }

    /** The member may have lost a vote of this term, so it must not vote for any other candidate. */
    @Test
    void who_becomes_whole_has_no_vote_left_in_the_term_of_its_leader() {
        Scene doubting = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        doubting.elect(1).elapse(4 * Scene.E);
        assertThat(doubting.core(2).standing()).isEqualTo(Standing.WHOLE);
        assertThat(doubting.core(2).votedFor()).isEqualTo(1);
    }

    @Test
    void its_own_entry_outlives_the_loss_of_those_behind_it() {
        append(2, 3, new EntryId(1, 1), 1);
        append(2, 3, new EntryId(1, 1), 1, marker().stamp(3, 2), noOp(2, 3, 3));

        append(3, 4, new EntryId(3, 2), 3, noOp(3, 4, 3));

        assertThat(scene.core(1).standing()).isEqualTo(Standing.WHOLE);
    }
}
