package io.fairlead.raft.message;

/**
 * The leader's heartbeat. It prevents elections, carries the commit index and confirms reads, without checking the
 * follower's log.
 *
 * @param from the leader
 * @param to the receiver
 * @param term the leader's term
 * @param commitIndex the leader's commit index, limited to the entries that the receiver is known to have
 * @param readRound the newest round of linearizable reads that needs confirmation, or 0 if there is none
 * @param sentAtNanos the leader's clock at the time of sending, as in {@link AppendEntries}, which the reply echoes; 0
 *     if no reply is wanted, in which case the message is not evidence of liveness
 * @param quiesceRunId if not 0, the group quiesces, and the leader is considered alive as long as its node sends
 *     heartbeats with this run ID
 * @param termId the leader's {@linkplain TermStart#termId() ID for this term}, or 0 if it is not reported
 */
public record Heartbeat(
        long from,
        long to,
        long term,
        long commitIndex,
        long readRound,
        long sentAtNanos,
        long quiesceRunId,
        long termId)
        implements RaftMessage {
    /**
     * Creates a heartbeat without a term ID.
     *
     * @param from the sender
     * @param to the receiver
     * @param term the leader's term
     * @param commitIndex the leader's commit index, limited to the entries that the receiver is known to have
     * @param readRound the newest round of linearizable reads that needs confirmation, or 0 if there is none
     * @param sentAtNanos the leader's clock at the time of sending, or 0 if no reply is wanted
     * @param quiesceRunId the run ID of the leader's node if the group quiesces, otherwise 0
     */
    public Heartbeat(
            long from, long to, long term, long commitIndex, long readRound, long sentAtNanos, long quiesceRunId) {
        this(from, to, term, commitIndex, readRound, sentAtNanos, quiesceRunId, 0);
    }
    /**
     * Creates a heartbeat for a group that is not quiesced.
     *
     * @param from the sender
     * @param to the receiver
     * @param term the leader's term
     * @param commitIndex the leader's commit index, limited to the entries that the receiver is known to have
     * @param readRound the newest round of linearizable reads that needs confirmation, or 0 if there is none
     * @param sentAtNanos the leader's clock at the time of sending, or 0 if no reply is wanted
     */
    public Heartbeat(long from, long to, long term, long commitIndex, long readRound, long sentAtNanos) {
        this(from, to, term, commitIndex, readRound, sentAtNanos, 0);
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #quiesceRunId()}.
     */
    @Deprecated
    public long quietLife() {
        return quiesceRunId;
    }
}
