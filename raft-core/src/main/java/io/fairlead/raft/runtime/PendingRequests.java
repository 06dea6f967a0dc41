package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.Refusal;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this member's pending requests to the group: forwards them to the leader, resends them after a leader change,
 * and fails them when they time out.
 *
 * <p><b>Threads:</b> the loop.
 */
final class PendingRequests<R> {
    private static final long NEVER = Long.MAX_VALUE;

    private final RaftServer server;
    private final ProposalTracker<R> proposals;
    private final ReadTracker reads;
    private final LeaderRequests leaderRequests;
    private final ProposalBatcher batcher = new ProposalBatcher();

    private final LeaderDiagnostics diagnostics;
    private final long retryNanos;
    private final long sweepNanos;
    private final long noLeaderTimeoutNanos;
    private final long requestTimeoutNanos;
    private long retryAtNanos = NEVER;
    private long sweepAtNanos = NEVER;
    private long leaderlessSince = NEVER;
    private boolean leaderChanged;
    private boolean holdsForwarded;

    PendingRequests(
            RaftConfig config,
            RaftServer server,
            LeaderDiagnostics diagnostics,
            ProposalTracker<R> proposals,
            ReadTracker reads,
            LeaderRequests leaderRequests) {
        this.server = server;
        this.diagnostics = diagnostics;
        this.proposals = proposals;
        this.reads = reads;
        this.leaderRequests = leaderRequests;
        this.noLeaderTimeoutNanos = config.leaderWaitTimeout().toNanos();
        this.requestTimeoutNanos = config.requestTimeout().toNanos();
        this.retryNanos = Math.max(1_000_000, config.heartbeatInterval().toNanos() / 2);
        this.sweepNanos = Math.max(1_000_000, noLeaderTimeoutNanos / 16);
    }

    /** Adds a local proposal to the next batch. */
    void addToBatch(Proposal<?> proposal) {
        batcher.add(proposal, 1);
    }

    /** Adds proposals that a follower forwarded to this leader to the next batch. */
    void addToBatch(ForwardProposals forwarded) {
        batcher.add(forwarded, forwarded.proposals().size());
        holdsForwarded = true;
    }

    void addRead(ReadFuture read) {
        reads.add(read);
    }

    /** Records a change of role, term or leader, so that requests that wait for a leader are retried. */
    void onLeaderChanged() {
        leaderChanged = true;
    }

    /** Submits new and retried proposals and reads to the core, after all inputs of a step have been processed. */
    void submitPending(long now) {
        if (leaderChanged && server.leader() != 0) {
            proposals.resubmitQueuedProposals(
                    server, now); // Resubmit older proposals before new ones, to preserve the callers' order.
        }
        if (batcher.size() > 0) {
            batcher.releaseIfReady(inFlightProposalCount(), input -> submitProposalToCore(input, now));
            holdsForwarded &= batcher.size() > 0;
        }
        reads.requestReadIndex(server, now);
        if (leaderChanged || now >= retryAtNanos) {
            if (server.leader() != 0) {
                proposals.resubmitQueuedProposals(server, now);
                reads.retryQueuedReads(server, now);
            }
            retryAtNanos = NEVER; // Without a leader, the next leader change triggers the retry.
        }
        if (leaderChanged) {
            leaderRequests.onLeaderChanged(server.leader());
        }
        if (server.leader() != 0) {
            leaderlessSince = NEVER;
        } else if (leaderlessSince == NEVER) {
            leaderlessSince = now;
        }
        leaderChanged = false;
    }

    /** Returns how many more proposals can join the batch before it must be submitted. */
    int remainingBatchCapacity() {
        return batcher.remainingCapacity(inFlightProposalCount());
    }

    /**
     * Returns whether proposals may be waiting for a batch to fill, here or in the inbox. If so, the applier must wake
     * the loop, because its progress can release them.
     */
    boolean isBatching() {
        return batcher.size() > 0 || remainingBatchCapacity() > 0;
    }

    /**
     * Returns the number of proposals in flight, which determines the batch size. Local proposals count until they are
     * applied, and a leader's entries until they are committed. If the batch contains forwarded proposals, only
     * uncommitted entries count, so that a slow state machine on the leader does not delay followers.
     */
    private long inFlightProposalCount() {
        int local = proposals.inFlightCount() - batcher.size();
        if (!server.isLeader()) {
            return local;
        }
        long uncommitted = server.lastIndex() - server.commitIndex();
        return holdsForwarded ? uncommitted : Math.max(uncommitted, local);
    }

    @SuppressWarnings("unchecked") // All proposals of a group have the result type R.
    private void submitProposalToCore(Object input, long now) {
        if (input instanceof Proposal<?> proposal) {
            proposals.submitOrAwaitLeader((Proposal<R>) proposal, server, now);
        } else {
            server.onMessage((ForwardProposals) input, now);
        }
    }

    /** Records the term of the proposals that the core has just sent, and fails requests that have timed out. */
    void afterFlush(long now) {
        proposals.recordForwardingTerm(server.term());
        if (now >= sweepAtNanos) {
            sweepAtNanos = NEVER;
            Function<Refusal, String> describeRefusal =
                    refusal -> RefusalMessages.describe(refusal, server, diagnostics, now);
            long due = now + leaderlessTimeoutReductionNanos(now);
            proposals.expireProposals(server.visibleLeader(), due, describeRefusal);
            reads.expireReads(server.visibleLeader(), due, describeRefusal);
            leaderRequests.expireRequests(now);
        }
    }

    /**
     * Returns by how many nanoseconds request timeouts are shortened, because no leader has been known for too long.
     */
    private long leaderlessTimeoutReductionNanos(long now) {
        return leaderlessSince != NEVER && now - leaderlessSince >= noLeaderTimeoutNanos
                ? requestTimeoutNanos - noLeaderTimeoutNanos
                : 0;
    }

    /** Schedules the next retry and timeout check if needed, and returns the earlier time. Called after each step. */
    long scheduleNextDeadline(long now) {
        if (retryAtNanos == NEVER
                && server.leader() != 0
                && (proposals.hasQueuedRetries() || reads.hasQueuedRetries())) {
            retryAtNanos = leaderChanged ? now : now + retryNanos;
        }
        if (sweepAtNanos == NEVER && !isEmpty()) {
            sweepAtNanos = now + sweepNanos;
        }
        return Math.min(retryAtNanos, sweepAtNanos);
    }

    /** Notifies the listeners of how many proposals were rejected because of overload since the last step. */
    void reportRejections(EventDispatcher events) {
        long refused = proposals.takeRejectionCount();
        if (refused > 0) {
            events.onProposalsRejected(refused);
        }
    }

    /** Returns whether no proposal, read or request to the leader is pending. */
    boolean isEmpty() {
        return !hasProposalsOrReads() && leaderRequests.isEmpty();
    }

    /** Returns whether any proposal or read is pending. Unlike {@code queryLeader} requests, these depend on the log. */
    boolean hasProposalsOrReads() {
        return !proposals.isEmpty() || !reads.isEmpty();
    }

    /** Fails all pending requests because the group is stopping. */
    void failAll(String reason, @Nullable Throwable cause) {
        proposals.failAll(reason, cause);
        reads.failAll(ProposalTracker.stoppedException(reason, Effect.NONE, cause));
        leaderRequests.failAll(ProposalTracker.stoppedException(reason, Effect.UNKNOWN, cause));
    }
}
