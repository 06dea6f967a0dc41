package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.vote;
import static io.fairlead.raft.core.Given.voteAnswer;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the restrictions on a member that has lost data, until it is repaired (ADR 0008). */
class RepairScenariosTest {
    @ParameterizedTest
    @ValueSource(strings = {"2 doubt term=2: 1 1", "2 doubt lost=1:2 term=2: 1 1"})
    void who_may_have_forgotten_a_vote_votes_for_nobody(String voter) {
        Scene scene = Scene.of("1 term=2: 1 1\n" + voter + "\n3 term=2: 1 1");
        assertThat(voteAnswer(scene, new RequestPreVote(1, 2, 3, new EntryId(1, 2))))
                .isEqualTo(Refusal.IN_REPAIR);
        assertThat(voteAnswer(scene, vote(1, 2, 3, 1, 2))).isEqualTo(Refusal.IN_REPAIR);
        assertThat(scene.core(2).votedFor()).isZero();
    }

    /** The voter's log ends at index 2, but ended at index 4 before the loss. Candidates are compared with index 4. */
    @ParameterizedTest
    @CsvSource({"1, 2, IN_REPAIR", "1, 3, IN_REPAIR", "1, 4, NONE", "2, 3, NONE"})
    void who_has_lost_entries_votes_for_a_log_that_has_them(long lastTerm, long lastIndex, Refusal expected) {
        Scene scene = Scene.of("1 term=2: 1 1\n2 lost=1:4 term=2: 1 1\n3 term=2: 1 1");
        assertThat(voteAnswer(scene, new RequestPreVote(1, 2, 3, new EntryId(lastTerm, lastIndex))))
                .isEqualTo(expected);
        assertThat(voteAnswer(scene, vote(1, 2, 3, lastTerm, lastIndex))).isEqualTo(expected);
    }

    @Test
    void a_leader_forgets_what_a_member_says_that_it_has_lost() {
        Scene scene = Scene.led(3).propose(1).propose(1).settle().isolate(2);
        scene.propose(1).propose(1).settle();
        Progress progress = scene.actor(1).progressOf(2);
        scene.deliver(refusal(scene, 5)).deliver(refusal(scene, 4));
        assertThat(progress.matchIndex()).isEqualTo(3);

        scene.deliver(refusal(scene, 2));
        assertThat(progress.matchIndex()).isZero();
    }

    @Test
    void who_has_lost_entries_believes_no_commit_index_that_comes_alone() {
        Scene scene = Scene.of("1 term=2: 1 2\n2 lost=2:3 term=2: 1 1\n3 term=2: 1 2");
        scene.deliver(new Heartbeat(1, 2, 2, 2, 0, 1));
        assertThat(scene.core(2).commitIndex()).isZero();

        scene.elect(1).elapse(4 * Scene.E);
        assertThat(scene.log(2)).isEqualTo(scene.log(1)).startsWith("1 2 ");
        assertThat(scene.core(2).standing()).isEqualTo(Standing.WHOLE);
    }

    /** The surviving log may be an outdated version, so none of its entries is known to be committed. */
    @Test
    void who_has_lost_entries_applies_nothing_of_what_is_left_by_itself() {
        Scene scene = Scene.of("1 term=2: 1 1 |\n2 lost=2:3 term=2: 1 1 |\n3 term=2: 1 1 |")
                .settle();
        assertThat(scene.core(1).commitIndex()).isEqualTo(2);
        assertThat(scene.core(2).commitIndex()).isZero();
        assertThat(scene.actor(2).applied).isEmpty();
    }

    @Test
    void who_becomes_whole_does_not_change_its_vote() {
        Scene scene = Scene.of("1: 1\n2 lost=1:1: 1\n3: 1\n4: 1\n5: 1").isolate(1);
        assertThat(voteAnswer(scene, vote(1, 2, 2, 1, 1))).isEqualTo(Refusal.NONE);
        scene.deliver(new TimeoutNow(4, 3, 1)).settle().elapse(4 * Scene.E);
        assertThat(scene.leader()).isEqualTo(3);
        assertThat(scene.core(2).standing()).isEqualTo(Standing.WHOLE);
        assertThat(scene.core(2).term()).isEqualTo(2);
        assertThat(scene.core(2).votedFor()).isEqualTo(1);
    }

    /** Acknowledgments do not count while a member may have lost a vote, so the leader needs a new one afterward. */
    @Test
    void who_becomes_whole_acknowledges_once_more() {
        Scene scene = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        scene.actor(2).repairHeld = true;
        scene.elect(1).elapse(4 * Scene.E);
        scene.isolate(3).propose(1).settle();
        long last = scene.core(1).lastIndex();
        assertThat(scene.core(1).commitIndex()).isLessThan(last);

        scene.actor(2).repairHeld = false;
        scene.settle();
        assertThat(scene.core(2).standing()).isEqualTo(Standing.WHOLE);
        assertThat(scene.core(1).commitIndex()).isEqualTo(last);
    }

    private static AppendEntriesReply refusal(Scene scene, long index) {
        return new AppendEntriesReply(2, 1, 1, false, index, EntryId.ZERO, 0, scene.now(), 0, Standing.REFILLING);
    }

    @Test
    void who_has_lost_nobody_knows_how_much_votes_for_nobody() {
        Scene scene = Scene.of("1 term=2: 1 1\n2 lost term=2: 1 1\n3 term=2: 1 1");
        assertThat(voteAnswer(scene, vote(1, 2, 3, 2, 9))).isEqualTo(Refusal.IN_REPAIR);
    }

    @Test
    void the_end_of_a_repair_is_reported_and_acknowledged_to_nobody_if_the_leader_is_gone() {
        Scene scene = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        scene.actor(2).repairHeld = true;
        scene.elect(1).elapse(Scene.HEARTBEAT).isolate(2).pass(2 * Scene.E);
        scene.deliver(Given.vote(3, 2, 9, 3, 9));

        scene.actor(2).repairHeld = false;
        scene.forget().settle();

        assertThat(scene.actor(2).repairs).singleElement().asString().contains("from the leader");
        assertThat(scene.sent(AppendEntriesReply.class)).isEmpty();
    }

    @Test
    void a_marker_that_was_lost_is_due_again_after_an_election_timeout() {
        Scene scene = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");

        scene.drop(ForwardProposals.class::isInstance).elect(1);

        assertThat(scene.core(2).nextDeadlineNanos()).isEqualTo(scene.now() + Scene.E);
    }
}
