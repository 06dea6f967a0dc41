package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.TimeoutNow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static final RaftMessage MESSAGE = new TimeoutNow(2, 1, 1);
    private static final LoopTask REPORT = now -> {};

    private final VirtualWorker worker = new VirtualWorker();
    /** The number of inputs in each step of the loop. */
    private final List<Integer> steps = new ArrayList<>();

    private final Inbox inbox = new Inbox(1, 1, worker, inputs -> steps.add(inputs.size()));

    private static Proposal<String> proposal() {
        Entry entry = Entry.proposal(EntryKind.COMMAND, 1, 1, ByteBuffer.allocate(0));
        return new Proposal<>(entry, new CompletedByNobody(), 0, 1000);
    }

    private static final class CompletedByNobody implements ProposalCallback<String> {
        @Override
        public void onApplied(long index, String result) {}

        @Override
        public void onFailed(RaftException failure) {}
    }

    @Test
    void messages_that_too_many_others_wait_before_are_dropped() {
        int taken = 0;
        while (inbox.receive(MESSAGE)) {
            taken++;
        }
        assertThat(taken).isEqualTo(16_384);
        inbox.onLookedAt(1);
        assertThat(inbox.receive(MESSAGE)).isTrue();
        assertThat(inbox.receive(MESSAGE)).isFalse();
    }

    @Test
    void a_report_that_nothing_can_follow_from_waits_for_company() {
        inbox.await(false, false);
        inbox.offerPersisted(REPORT);
        inbox.offerApplied(REPORT);
        worker.pass(1);
        assertThat(steps).isEmpty();
        inbox.receive(MESSAGE);
        worker.pass(1);
        assertThat(steps).containsExactly(3);

        inbox.await(true, false);
        inbox.offerApplied(REPORT);
        inbox.offerPersisted(REPORT);
        worker.pass(1);
        assertThat(steps).containsExactly(3, 2);
    }

    @Test
    void proposals_that_would_only_gather_come_with_the_one_that_makes_them_enough() {
        inbox.expect(2, true);
        inbox.propose(proposal(), false);
        inbox.propose(proposal(), false);
        worker.pass(1);
        assertThat(steps).isEmpty();

        inbox.propose(proposal(), false);
        worker.pass(1);
        assertThat(steps).containsExactly(3);
    }

    @Test
    void whoever_waits_for_the_end_of_a_round_comes_with_the_message_that_may_end_it() {
        inbox.expect(2, false);
        inbox.propose(proposal(), false);
        inbox.read(new ReadFuture(false, () -> {}));
        worker.pass(1);
        assertThat(steps).isEmpty();

        inbox.receive(MESSAGE);
        worker.pass(1);
        assertThat(steps).containsExactly(3);
    }

    @Test
    void what_is_proposed_by_those_who_are_being_answered_comes_when_all_are() {
        inbox.await(false, false);
        inbox.propose(proposal(), true);
        inbox.propose(proposal(), true);
        worker.pass(1);
        assertThat(steps).isEmpty();
        inbox.offerApplied(REPORT);
        worker.pass(1);
        assertThat(steps).containsExactly(3);
        inbox.offerApplied(REPORT);
        worker.pass(1);
        assertThat(steps).as("no wake-up without new proposals").containsExactly(3);
    }

    @Test
    void many_who_propose_while_they_are_answered_do_not_wait_for_the_others() {
        for (int i = 0; i < ProposalBatcher.ENOUGH; i++) {
            inbox.propose(proposal(), true);
        }
        worker.pass(1);
        assertThat(steps).containsExactly(ProposalBatcher.ENOUGH);
    }
}
