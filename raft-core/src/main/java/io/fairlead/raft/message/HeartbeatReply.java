package io.fairlead.raft.message;

/**
 * The reply to {@link Heartbeat}.
 *
 * @param from the sender
 * @param to the receiver
 * @param term the sender's term
 * @param readRound copied from the request
 * @param sentAtNanos copied from the request; 0 if there was no request and a quiesced follower is checking whether it
 *     still has a leader
 * @param unsyncedNanos how long the follower's oldest unsynced write has been waiting
 * @param standing whether this reply counts toward a quorum
 * @param quiesced whether the follower is quiesced, and so expects no group heartbeats while it receives the heartbeats of
 *     the leader's node
 * @param nextIndexToApply the index after the follower's last applied entry, or 0 if it is not reported
 */
public record HeartbeatReply(
        long from,
        long to,
        long term,
        long readRound,
        long sentAtNanos,
        long unsyncedNanos,
        Standing standing,
        boolean quiesced,
        long nextIndexToApply)
        implements RaftMessage {
    /**
     * Creates a reply that does not report the applied entries.
     *
     * @param from the sender
     * @param to the receiver
     * @param term the sender's term
     * @param readRound copied from the request
     * @param sentAtNanos copied from the request
     * @param unsyncedNanos how long the follower's oldest unsynced write has been waiting
     * @param standing whether this reply counts toward a quorum
     * @param quiesced whether the follower is quiesced
     */
    public HeartbeatReply(
            long from,
            long to,
            long term,
            long readRound,
            long sentAtNanos,
            long unsyncedNanos,
            Standing standing,
            boolean quiesced) {
        this(from, to, term, readRound, sentAtNanos, unsyncedNanos, standing, quiesced, 0);
    }
    /**
     * Creates the reply of a member that is not quiesced.
     *
     * @param from the sender
     * @param to the receiver
     * @param term the sender's term
     * @param readRound copied from the request
     * @param sentAtNanos copied from the request
     * @param unsyncedNanos how long the follower's oldest unsynced write has been waiting
     * @param standing whether this reply counts toward a quorum
     */
    public HeartbeatReply(
            long from, long to, long term, long readRound, long sentAtNanos, long unsyncedNanos, Standing standing) {
        this(from, to, term, readRound, sentAtNanos, unsyncedNanos, standing, false);
    }

    /**
     * Creates the reply of a member that is not quiesced and has lost no data.
     *
     * @param from the sender
     * @param to the receiver
     * @param term the sender's term
     * @param readRound copied from the request
     * @param sentAtNanos copied from the request
     * @param unsyncedNanos how long the follower's oldest unsynced write has been waiting
     */
    public HeartbeatReply(long from, long to, long term, long readRound, long sentAtNanos, long unsyncedNanos) {
        this(from, to, term, readRound, sentAtNanos, unsyncedNanos, RepairState.INTACT.toWire(), false);
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #quiesced()}.
     */
    @Deprecated
    public boolean quiet() {
        return quiesced;
    }

    /** {@return the sender's repair state} */
    public RepairState repairState() {
        return standing.toRepairState();
    }
}
