package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the outcomes that are reported for proposals that were not applied (rules in
 * {@link ProposalTracker}).
 */
class ProposalTrackerTest {
    private static final long SOURCE = 9;
    private static final long LEADER = 2;

    private final PendingProposals<String> pending = new PendingProposals<>(100, 1 << 20);
    private final ProposalTracker<String> proposals =
            new ProposalTracker<>(1, SOURCE, pending, new DirectWorker(), new CallbackFailures(1), 1);

    /** A worker that runs each task immediately on the calling thread. */
    private static final class DirectWorker implements Worker {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {}
    }

    /** A proposal callback that records its failure. */
    private static final class RecordingCallback implements ProposalCallback<String> {
        private @Nullable RaftException failure;

        @Override
        public void onApplied(long index, String result) {
            throw new AssertionError("nothing is applied here");
        }

        @Override
        public void onFailed(RaftException reason) {
            assertThat(failure).as("an earlier failure of the same proposal").isNull();
            failure = reason;
        }
    }

    private Proposal<String> addPendingProposal(RecordingCallback caller, long deadline) {
        Entry entry = Entry.proposal(EntryKind.COMMAND, SOURCE, pending.newSequence(), ByteBuffer.allocate(0));
        Proposal<String> proposal = new Proposal<>(entry, caller, 0, deadline);
        assertThat(pending.add(proposal)).isTrue();
        return proposal;
    }

    /** Creates a proposal that was submitted to the leader of {@code term} and has no outcome yet. */
    private Proposal<String> addSubmittedProposal(RecordingCallback caller, long term, long submission) {
        Proposal<String> proposal = addPendingProposal(caller, 1_000);
        proposal.wasSubmitted = true;
        proposal.inDoubt = true;
        proposal.submittedTerm = term;
        proposal.submissionNumber = submission;
        return proposal;
    }

    @Test
    void unsubmitted_proposal_times_out_as_not_accepted() {
        RecordingCallback caller = new RecordingCallback();
        addPendingProposal(caller, 1_000);
        proposals.expireProposals(LEADER, 999, RefusalMessages::describe);
        assertThat(caller.failure).isNull();
        proposals.expireProposals(LEADER, 1_000, RefusalMessages::describe);
        assertThat(caller.failure).isInstanceOf(NotAcceptedException.class);
    }

    @Test
    void submitted_proposal_times_out_with_an_unknown_outcome() {
        RecordingCallback caller = new RecordingCallback();
        addSubmittedProposal(caller, 1, 1);
        proposals.expireProposals(LEADER, 1_000, RefusalMessages::describe);
        assertThat(caller.failure).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void not_leader_rejection_is_retried_and_overload_is_reported() {
        RecordingCallback retried = new RecordingCallback();
        RecordingCallback refused = new RecordingCallback();
        Proposal<String> first = addSubmittedProposal(retried, 1, 1);
        Proposal<String> second = addSubmittedProposal(refused, 1, 2);
        proposals.onRejected(SOURCE, first.sequence, Refusal.NOT_LEADER, 0);
        proposals.onRejected(SOURCE, second.sequence, Refusal.OVERLOADED, LEADER);
        proposals.onRejected(SOURCE + 1, first.sequence, Refusal.OVERLOADED, LEADER);
        assertThat(retried.failure).isNull();
        assertThat(proposals.hasQueuedRetries()).isTrue();
        assertThat(refused.failure)
                .isInstanceOfSatisfying(
                        NotAcceptedException.class,
                        reason -> assertThat(reason.leader()).isEqualTo(LEADER));
    }

    @Test
    void applying_a_later_term_retries_only_proposals_of_earlier_terms() {
        RecordingCallback caller = new RecordingCallback();
        Proposal<String> earlier = addSubmittedProposal(caller, 1, 1);
        Proposal<String> same = addSubmittedProposal(caller, 2, 2);
        proposals.onApplied(2);
        assertThat(earlier.inDoubt).isFalse();
        assertThat(earlier.awaitsRetry).isTrue();
        assertThat(same.inDoubt).isTrue();
        assertThat(caller.failure).isNull();
    }

    @Test
    void installed_snapshot_fails_only_the_proposals_that_it_may_include() {
        RecordingCallback before = new RecordingCallback();
        RecordingCallback after = new RecordingCallback();
        RecordingCallback held = new RecordingCallback();
        addSubmittedProposal(before, 1, 1);
        addSubmittedProposal(after, 3, 2);
        addPendingProposal(held, 1_000);
        proposals.onSnapshotRestored(3, 1);
        assertThat(before.failure).isInstanceOf(OutcomeUnknownException.class);
        assertThat(after.failure).isNull();
        assertThat(held.failure).isNull();
    }

    @Test
    void stop_reports_an_unknown_effect_only_for_submitted_proposals() {
        RecordingCallback inDoubt = new RecordingCallback();
        RecordingCallback unsubmitted = new RecordingCallback();
        addSubmittedProposal(inDoubt, 1, 1);
        addPendingProposal(unsubmitted, 1_000);
        proposals.failAll("the group has stopped", null);
        assertThat(inDoubt.failure)
                .isInstanceOfSatisfying(
                        GroupStoppedException.class,
                        reason -> assertThat(reason.effect()).isEqualTo(Effect.UNKNOWN));
        assertThat(unsubmitted.failure)
                .isInstanceOfSatisfying(
                        GroupStoppedException.class,
                        reason -> assertThat(reason.effect()).isEqualTo(Effect.NONE));
        assertThat(proposals.isEmpty()).isTrue();
    }
}
