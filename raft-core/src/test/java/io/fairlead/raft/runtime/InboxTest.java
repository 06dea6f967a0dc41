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

    private static Proposal<String> newProposal() {
        Entry entry = Entry.proposal(EntryKind.COMMAND, 1, 1, ByteBuffer.allocate(0));
        return new Proposal<>(entry, new NoOpCallback(), 0, 1000);
    }

    private static final class NoOpCallback implements ProposalCallback<String> {
        @Override
        public void onApplied(long index, String result) {}

        @Override
        public void onFailed(RaftException failure) {}
    }

    @Test
    void messages_are_dropped_when_the_inbox_is_full() {
        int accepted = 0;
        while (inbox.tryQueueMessage(0, MESSAGE)) {
            accepted++;
        }
        assertThat(accepted).isEqualTo(16_384);
        inbox.onMessagesProcessed(1);
        assertThat(inbox.tryQueueMessage(0, MESSAGE)).isTrue();
        assertThat(inbox.tryQueueMessage(0, MESSAGE)).isFalse();
    }

    @Test
    void progress_report_wakes_the_loop_only_if_the_loop_awaits_it() {
        inbox.setWakeOnReports(false, false);
        inbox.queuePersistedReport(REPORT);
        inbox.queueAppliedReport(REPORT);
        worker.advanceTime(1);
        assertThat(steps).isEmpty();
        inbox.tryQueueMessage(0, MESSAGE);
        worker.advanceTime(1);
        assertThat(steps).containsExactly(3);

        inbox.setWakeOnReports(true, false);
        inbox.queueAppliedReport(REPORT);
        inbox.queuePersistedReport(REPORT);
        worker.advanceTime(1);
        assertThat(steps).containsExactly(3, 2);
    }

    @Test
    void proposals_wake_the_loop_only_when_the_batch_is_full() {
        inbox.setWakeOnRequests(2, true);
        inbox.queueProposal(newProposal(), false);
        inbox.queueProposal(newProposal(), false);
        worker.advanceTime(1);
        assertThat(steps).isEmpty();

        inbox.queueProposal(newProposal(), false);
        worker.advanceTime(1);
        assertThat(steps).containsExactly(3);
    }

    @Test
    void proposals_that_are_made_together_wake_the_loop_after_the_last() {
        inbox.wakeOnceAfter(() -> {
            inbox.queueProposal(newProposal(), false);
            worker.advanceTime(1);
            inbox.queueProposal(newProposal(), false);
        });
        worker.advanceTime(1);

        assertThat(steps).containsExactly(2);
    }

    @Test
    void deferred_proposals_and_reads_are_delivered_with_the_next_message() {
        inbox.setWakeOnRequests(2, false);
        inbox.queueProposal(newProposal(), false);
        inbox.offerRead(new ReadFuture(false, () -> {}));
        worker.advanceTime(1);
        assertThat(steps).isEmpty();

        inbox.tryQueueMessage(0, MESSAGE);
        worker.advanceTime(1);
        assertThat(steps).containsExactly(3);
    }

    @Test
    void proposals_from_callbacks_wake_the_loop_after_the_apply_batch() {
        inbox.setWakeOnReports(false, false);
        inbox.queueProposal(newProposal(), true);
        inbox.queueProposal(newProposal(), true);
        worker.advanceTime(1);
        assertThat(steps).isEmpty();
        inbox.queueAppliedReport(REPORT);
        worker.advanceTime(1);
        assertThat(steps).containsExactly(3);
        inbox.queueAppliedReport(REPORT);
        worker.advanceTime(1);
        assertThat(steps).as("no wake-up without new proposals").containsExactly(3);
    }

    @Test
    void full_batch_of_proposals_from_callbacks_wakes_the_loop_immediately() {
        for (int i = 0; i < ProposalBatcher.TARGET_BATCH_SIZE; i++) {
            inbox.queueProposal(newProposal(), true);
        }
        worker.advanceTime(1);
        assertThat(steps).containsExactly(ProposalBatcher.TARGET_BATCH_SIZE);
    }
}
