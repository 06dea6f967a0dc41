package io.fairlead.raft;

/**
 * The latency of one proposal, split into its stages, in nanoseconds. The stages are consecutive, so their sum is the
 * time that the caller waited.
 *
 * @param batchNanos the time until the proposal was submitted to the leader, including the handoff to the consensus
 *     loop and batching
 * @param quorumNanos the time from submission until this member knew that the proposal was committed, including the log
 *     write, the network and the disks of a quorum
 * @param waitNanos the time from the commit until the apply thread took the proposal, including the handoff and the
 *     time to apply earlier commands
 * @param applyNanos the time in the state machine, for the whole batch that contained the proposal
 * @param responseNanos the time until the proposal's callback returned, including earlier callbacks of the same batch
 */
public record ProposalTimes(long batchNanos, long quorumNanos, long waitNanos, long applyNanos, long responseNanos) {
    /**
     * @return the same as the new name
     * @deprecated Use {@link #batchNanos()}.
     */
    @Deprecated
    public long gatherNanos() {
        return batchNanos;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #responseNanos()}.
     */
    @Deprecated
    public long answerNanos() {
        return responseNanos;
    }
}
