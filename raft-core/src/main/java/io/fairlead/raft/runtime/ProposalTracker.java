package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Submits proposals to the core, queues them while there is no leader, retries them when that is safe, and fails them
 * on timeout. This hides a failover from callers.
 *
 * <p><b>At most once:</b> a retry of a proposal that is still in some log could execute the command twice (§8,
 * dissertation §6.3). A proposal is therefore retried only if it was rejected before it reached a log, or if this
 * member has applied an entry of a later term. Each attempt has its own sequence number, so a late rejection cannot be
 * mistaken for that of a newer attempt.
 *
 * <p>Tests cite these rules:
 *
 * <ul>
 *   <li>X-1: A proposal is retried only if its earlier copy can never be applied.
 *   <li>X-2: A proposal that may have been applied ends with an unknown outcome.
 *   <li>X-3: The outcomes are committed, not accepted and unknown.
 *   <li>X-4: A caller gets its own result, after the effect is visible on its member.
 * </ul>
 *
 * <p><b>Threads:</b> the loop. Failure callbacks run on the notifier, because they are application code.
 */
final class ProposalTracker<R> {
    private final long groupId;
    private final long source;
    private final PendingProposals<R> pending;
    private final Worker notifier;
    private final CallbackFailures callbackFailures;
    private final Queue<Proposal<R>> retryQueue = new ArrayDeque<>();
    private final List<Proposal<R>> submitted = new ArrayList<>();
    private long appliedTerm;
    private long submissionCount;
    private long reportedRejections;

    ProposalTracker(
            long groupId,
            long source,
            PendingProposals<R> pending,
            Worker notifier,
            CallbackFailures callbackFailures,
            long appliedTerm) {
        this.groupId = groupId;
        this.source = source;
        this.pending = pending;
        this.notifier = notifier;
        this.callbackFailures = callbackFailures;
        this.appliedTerm = appliedTerm;
    }

    /** Submits a new proposal, or queues it until a leader is known. */
    void submitOrAwaitLeader(Proposal<R> proposal, RaftServer server, long now) {
        if (!isPending(proposal)) {
            // The proposal timed out in the queue. Its caller was told that it has no effect, so it must not be
            // submitted.
            return;
        }
        if (server.leader() == 0 && server.isRemoved()) {
            onRejected(source, proposal.sequence, Refusal.REMOVED, 0);
        } else if (server.leader() == 0) {
            queueForRetry(proposal, Refusal.NOT_LEADER);
        } else {
            submit(proposal, server, now);
        }
    }

    private void submit(Proposal<R> proposal, RaftServer server, long now) {
        if (isCancelled(proposal)) {
            if (pending.remove(proposal.sequence) != null) {
                failProposal(proposal, notAcceptedException(proposal.lastRefusal, server.visibleLeader()));
            }
            return;
        }
        if (proposal.wasSubmitted) {
            long sequence = pending.newSequence();
            if (!pending.renumber(proposal, sequence)) {
                return; // The proposal has completed in the meantime.
            }
            Entry entry = proposal.entry;
            proposal.entry = Entry.proposal(entry.kind(), source, sequence, entry.payload());
        }
        proposal.wasSubmitted = true;
        proposal.submissionNumber = ++submissionCount;
        proposal.submittedNanos = now;
        proposal.awaitsRetry = false;
        proposal.inDoubt = true;
        if (server.isLeader()) {
            proposal.submittedTerm = server.term();
        } else {
            // recordForwardingTerm() sets the term, once the proposal has been forwarded.
            proposal.submittedTerm = Proposal.NOT_SUBMITTED;
            submitted.add(proposal);
        }
        server.propose(proposal.entry, now);
    }

    /**
     * A callback that is also a future inherits an {@code isCancelled()} that does not call the deprecated method.
     * Cancelling the future makes it done, and has never withdrawn a proposal, so only an override counts.
     */
    @SuppressWarnings("deprecation")
    private boolean isCancelled(Proposal<R> proposal) {
        var callback = proposal.callback;
        try {
            return callback instanceof Future<?> future
                    ? callback.hasGivenUp() || (callback.isCancelled() && !future.isDone())
                    : callback.isCancelled();
        } catch (Throwable e) {
            callbackFailures.report("proposal callback", e);
            return false;
        } finally {
            CallbackFailures.clearInterrupt();
        }
    }

    /** Records that the proposals of this step were forwarded to the leader of {@code term}. */
    void recordForwardingTerm(long term) {
        for (int i = 0; i < submitted.size(); i++) {
            submitted.get(i).submittedTerm = term;
        }
        submitted.clear();
    }

    /** Retries or fails a proposal that the core or the leader rejected. The rejected attempt will never be applied. */
    void onRejected(long refusedSource, long sequence, Refusal refusal, long leader) {
        if (refusedSource != source) {
            return;
        }
        Proposal<R> proposal = pending.get(sequence);
        if (proposal == null) {
            return;
        }
        if (refusal == Refusal.NOT_LEADER || refusal == Refusal.TRANSFER_IN_PROGRESS || refusal == Refusal.NO_QUORUM) {
            queueForRetry(proposal, refusal);
        } else if (pending.remove(sequence) != null) {
            if (refusal == Refusal.OVERLOADED) {
                pending.recordRejection();
            }
            failProposal(proposal, notAcceptedException(refusal, leader));
        }
    }

    private void queueForRetry(Proposal<R> proposal, Refusal refusal) {
        proposal.lastRefusal = refusal;
        proposal.inDoubt = false;
        if (!proposal.awaitsRetry) {
            proposal.awaitsRetry = true;
            retryQueue.add(proposal);
        }
    }

    /**
     * Queues proposals from earlier terms for a retry, after an entry of {@code term} has been applied. Terms never
     * decrease along the log (§5.3), so these attempts can no longer be applied. Retrying as soon as the leader changes
     * would be unsafe: the new leader may still commit the first attempt (§5.4.2).
     */
    void onApplied(long term) {
        if (term <= appliedTerm) {
            return;
        }
        appliedTerm = term;
        for (Proposal<R> proposal : pending.sortedBySequence()) {
            if (proposal.inDoubt && proposal.submittedTerm < term) {
                queueForRetry(proposal, Refusal.SUPERSEDED);
            }
        }
    }

    /** Returns the number of submissions so far. A snapshot that exists now cannot include any later submission. */
    long submissionCount() {
        return submissionCount;
    }

    /**
     * Fails, with an unknown outcome, the proposals that an installed snapshot may include. A snapshot does not list
     * its commands (§7), so a retry could execute them twice.
     *
     * @param before the number of submissions at the time when the snapshot was offered
     */
    void onSnapshotRestored(long term, long before) {
        for (Proposal<R> proposal : pending.sortedBySequence()) {
            if (proposal.inDoubt && proposal.submissionNumber <= before && pending.remove(proposal.sequence) != null) {
                failProposal(
                        proposal,
                        new OutcomeUnknownException("group " + groupId
                                + " caught up from a snapshot; it is unknown whether the snapshot includes the"
                                + " command"));
            }
        }
        onApplied(term);
    }

    /** Returns the number of proposals that were rejected because of overload since the previous call. */
    long takeRejectionCount() {
        long unreported = pending.rejectionCount() - reportedRejections;
        reportedRejections += unreported;
        return unreported;
    }

    boolean hasQueuedRetries() {
        return !retryQueue.isEmpty();
    }

    /** Returns the number of pending proposals, excluding those that are queued for a retry or being applied. */
    int inFlightCount() {
        return pending.size() - pending.applyingCount() - retryQueue.size();
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Submits the proposals that are queued for a retry to the current leader. */
    void resubmitQueuedProposals(RaftServer server, long now) {
        for (int count = retryQueue.size(); count > 0 && server.leader() != 0; count--) {
            Proposal<R> proposal = retryQueue.remove();
            proposal.awaitsRetry = false;
            if (isPending(proposal)) {
                submit(proposal, server, now);
            }
        }
    }

    /** Fails the proposals that have timed out. The error message describes their last rejection. */
    void expireProposals(long leader, long now, Function<Refusal, String> describeRefusal) {
        for (Proposal<R> proposal : pending.findExpiredProposals(now)) {
            if (pending.remove(proposal.sequence) != null) {
                failProposal(
                        proposal,
                        proposal.inDoubt
                                ? new OutcomeUnknownException("group " + groupId
                                        + " did not get a response in time; the command may still take effect")
                                : notAcceptedException(
                                        proposal.lastRefusal, leader, describeRefusal.apply(proposal.lastRefusal)));
            }
        }
        retryQueue.removeIf(proposal -> !isPending(proposal));
    }

    /** Fails all pending proposals because the group is stopping. */
    void failAll(String reason, @Nullable Throwable cause) {
        for (Proposal<R> proposal : pending.sortedBySequence()) {
            if (pending.remove(proposal.sequence) != null) {
                failProposal(
                        proposal, stoppedException(reason, proposal.inDoubt ? Effect.UNKNOWN : Effect.NONE, cause));
            }
        }
        retryQueue.clear();
        submitted.clear();
    }

    private boolean isPending(Proposal<R> proposal) {
        return pending.get(proposal.sequence) == proposal;
    }

    private NotAcceptedException notAcceptedException(Refusal refusal, long leader) {
        return notAcceptedException(refusal, leader, RefusalMessages.describe(refusal));
    }

    private NotAcceptedException notAcceptedException(Refusal refusal, long leader, String reason) {
        return new NotAcceptedException(refusal, leader, "group " + groupId + " did not accept the command: " + reason);
    }

    static GroupStoppedException stoppedException(String reason, Effect effect, @Nullable Throwable cause) {
        return cause == null
                ? new GroupStoppedException(reason, effect)
                : new GroupStoppedException(reason, effect, cause);
    }

    private void failProposal(Proposal<R> proposal, RaftException failure) {
        notifier.execute(() -> callbackFailures.failProposal(proposal.callback, failure));
    }
}
