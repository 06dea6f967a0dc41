package io.fairlead.raft.message;

import java.util.List;

/**
 * Forwards a follower's proposals to the leader. The leader replies only to reject them. The proposer recognizes
 * accepted proposals by their source and sequence number when it applies them.
 *
 * @param from the sender
 * @param to the receiver
 * @param leaderTerm the term in which the sender believes the receiver to be the leader. The leader of any other term
 *     rejects the proposals. Once the proposer applies an entry of a later term, it therefore knows that its remaining
 *     proposals will never be applied
 * @param runId the random ID of the sender's current run
 * @param number increases with each message of one run, so that duplicates are detected
 * @param proposals entries that have no term and index yet
 */
public record ForwardProposals(long from, long to, long leaderTerm, long runId, long number, List<Entry> proposals)
        implements RaftMessage {
    /**
     * @return the same as the new name
     * @deprecated Use {@link #runId()}.
     */
    @Deprecated
    public long life() {
        return runId;
    }
}
