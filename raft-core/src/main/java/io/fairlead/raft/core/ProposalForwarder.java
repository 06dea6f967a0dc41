package io.fairlead.raft.core;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Forwards proposals from followers to the leader, which drops duplicate messages by their number. A member rejects a
 * proposal only if it certainly never appended it. A rejected proposal is retried, so a wrong rejection would apply the
 * command twice.
 *
 * <p>A leader appends only proposals that are addressed to its current term. Records of earlier terms are needed only
 * for rejections, so a member may discard them if it no longer responds to messages for those terms.
 */
final class ProposalForwarder {
    /**
     * When this many process runs of followers are tracked, the duplicate-detection records of earlier terms are
     * discarded.
     */
    private static final int PRUNE_THRESHOLD = 256;

    /**
     * The maximum number of follower process runs that the leader tracks in one term to detect duplicates. At this
     * limit it steps down, to bound its memory.
     */
    private static final int MAX_PROCESS_RUNS = 16_384;

    private final RaftServer server;
    private final long processRun;
    /** The first term from which this member has a complete record of the forwarded proposals that it appended. */
    private long knownFromTerm;

    private final SortedMap<Long, AcceptedMessage> lastAccepted = new TreeMap<>();
    private long prunedInTerm;

    private List<Entry> outgoing = new ArrayList<>();
    private long nextNumber = 1;

    /** The newest message that this member accepted, as leader, from one process run of a follower. */
    private record AcceptedMessage(long number, long term) {}

    ProposalForwarder(RaftServer server, long processRun, RestoredState restored) {
        this.server = server;
        this.processRun = processRun;
        boolean isTermReliable = restored.repairState().countsTowardQuorum();
        this.knownFromTerm = isTermReliable ? restored.hardState().term() + 1 : Long.MAX_VALUE;
    }

    void queueProposal(Entry proposal) {
        outgoing.add(proposal);
    }

    /** Sends the proposals of this step to the leader, or rejects them if no other member is known to be the leader. */
    void flush() {
        if (outgoing.isEmpty()) {
            return;
        }
        List<Entry> proposals = outgoing;
        outgoing = new ArrayList<>();
        if (server.leader() == 0 || server.leader() == server.settings.memberId()) {
            for (Entry proposal : proposals) {
                server.outbox.onProposalRejected(proposal.source(), proposal.sequence(), Refusal.NOT_LEADER);
            }
            return;
        }
        server.sendWhenTermDurable(new ForwardProposals(
                server.settings.memberId(), server.leader(), server.term(), processRun, nextNumber++, proposals));
    }

    void rejectUnsentProposals(ForwardProposals unsent) {
        for (Entry proposal : unsent.proposals()) {
            server.outbox.onProposalRejected(proposal.source(), proposal.sequence(), Refusal.NOT_LEADER);
        }
    }

    void onForwardProposals(ForwardProposals message, long now) {
        AcceptedMessage newest = lastAccepted.get(message.runId());
        if (newest != null && message.number() <= newest.number()) {
            return;
        }
        if (newest == null && lastAccepted.size() >= PRUNE_THRESHOLD) {
            pruneEarlierTerms(now);
        }
        Leadership leadership = message.leaderTerm() == server.term() ? server.leadership() : null;
        if (leadership != null) {
            knownFromTerm = Math.min(knownFromTerm, server.term());
            lastAccepted.put(message.runId(), new AcceptedMessage(message.number(), server.term()));
            leadership.recordCommitWaiter(
                    message.from(), server.log.lastIndex() + message.proposals().size());
        } else if (message.leaderTerm() < knownFromTerm) {
            return;
        }
        // Reject proposals from non-members: they do not receive the log, so they would never learn the result.
        boolean isMember = server.configuration().contains(message.from());
        Refusal refusal = Refusal.NOT_LEADER;
        List<Long> rejected = new ArrayList<>();
        long source = 0;
        for (Entry proposal : message.proposals()) {
            Refusal result =
                    leadership == null ? Refusal.NOT_LEADER : isMember ? leadership.propose(proposal) : Refusal.REMOVED;
            if (result != Refusal.NONE) {
                if (!rejected.isEmpty() && (source != proposal.source() || result != refusal)) {
                    sendRejection(message.from(), source, rejected, refusal);
                    rejected = new ArrayList<>();
                }
                source = proposal.source();
                refusal = result;
                rejected.add(proposal.sequence());
            }
        }
        if (!rejected.isEmpty()) {
            sendRejection(message.from(), source, rejected, refusal);
        }
    }

    private void pruneEarlierTerms(long now) {
        if (prunedInTerm < server.term()) {
            prunedInTerm = server.term();
            lastAccepted.values().removeIf(each -> each.term() < server.term());
            knownFromTerm = Math.max(knownFromTerm, server.term());
        }
        if (lastAccepted.size() >= MAX_PROCESS_RUNS && server.leadership() != null) {
            server.roles.stepDown("too many follower restarts in this term to detect duplicate proposals", now);
        }
    }

    private void sendRejection(long to, long source, List<Long> sequences, Refusal refusal) {
        server.sendWhenTermDurable(
                new ForwardProposalsReply(server.settings.memberId(), to, source, List.copyOf(sequences), refusal));
    }

    void onReply(ForwardProposalsReply reply) {
        for (Long sequence : reply.sequences()) {
            server.outbox.onProposalRejected(reply.source(), sequence, reply.refusal());
        }
    }
}
