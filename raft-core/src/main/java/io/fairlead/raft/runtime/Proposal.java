package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.Refusal;

/**
 * Tracks a command that was proposed on this member until its caller gets the outcome.
 *
 * <p><b>Threads:</b> the loop owns the mutable fields. The thread that removes the proposal from
 * {@link PendingProposals} completes it.
 */
final class Proposal<R> extends Stage.Queued {
    /** The {@link #submittedTerm} of a proposal that has not been sent to a leader, and so cannot take effect yet. */
    static final long NOT_SUBMITTED = Long.MAX_VALUE;

    private static final long SAMPLE_MASK = 63;

    final ProposalCallback<? super R> callback;
    final long proposedNanos;
    final long deadlineNanos;
    /** The encoded size of the proposal's entry, which is the same for every retry. */
    final int bytes;
    /** The proposal's key in {@link PendingProposals}. Each retry gets a new sequence number. */
    volatile long sequence;
    /** The entry to submit. The core owns it after submission, so a retry needs a copy. */
    Entry entry;
    /** The term of the leader to which the proposal was last submitted. */
    long submittedTerm = NOT_SUBMITTED;
    /** The time at which the proposal was last submitted. */
    long submittedNanos;
    /** The time at which the proposal's entry was reported as committed. Only the applier uses this field. */
    long committedNanos;
    /** The position of this proposal's latest submission among all submissions of this member. */
    long submissionNumber;
    /** Whether the proposal has been submitted before, so that a copy of its entry may exist elsewhere. */
    boolean wasSubmitted;
    /** Whether a submitted copy of the proposal may still be applied. */
    boolean inDoubt;
    /** Whether the proposal is queued until a leader can accept it. */
    boolean awaitsRetry;
    /** The reason why the proposal was last queued for a retry. */
    Refusal lastRefusal = Refusal.NOT_LEADER;

    Proposal(Entry entry, ProposalCallback<? super R> callback, long proposedNanos, long timeoutNanos) {
        this.entry = entry;
        this.callback = callback;
        this.proposedNanos = proposedNanos;
        this.deadlineNanos = proposedNanos + timeoutNanos;
        this.bytes = entry.encodedLength();
        this.sequence = entry.sequence();
    }

    /** Returns whether this proposal is sampled for latency metrics, which 1 in 64 are. */
    boolean isSampledForLatency() {
        return (sequence & SAMPLE_MASK) == 0;
    }
}
