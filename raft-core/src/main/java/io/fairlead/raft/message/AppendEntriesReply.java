package io.fairlead.raft.message;

/**
 * The reply to {@link AppendEntries}, also sent when a snapshot has been installed. A successful reply is sent only
 * after the entries are durable.
 *
 * @param from the sender
 * @param to the receiver
 * @param term the sender's term
 * @param success whether the follower's log contains {@code prev}
 * @param index on success, the last index that is known to match; otherwise the rejected {@code prev.index}
 * @param hint on failure, the entry that the leader should try next: the last entry at or before {@code index} whose
 *     term does not exceed that of {@code prev}; its term is 0 if unknown
 * @param readRound copied from the request
 * @param sentAtNanos copied from the request
 * @param unsyncedNanos how long the follower's oldest unsynced write has been waiting
 * @param standing whether this acknowledgment counts toward a quorum, and whether earlier ones are still valid
 */
public record AppendEntriesReply(
        long from,
        long to,
        long term,
        boolean success,
        long index,
        EntryId hint,
        long readRound,
        long sentAtNanos,
        long unsyncedNanos,
        Standing standing)
        implements RaftMessage {
    /**
     * Creates the reply of a member that has lost no data.
     *
     * @param from the sender
     * @param to the receiver
     * @param term the sender's term
     * @param success whether the follower's log contains {@code prev}
     * @param index on success, the last index that is known to match; otherwise the rejected {@code prev.index}
     * @param hint on failure, the entry that the leader should try next
     * @param readRound copied from the request
     * @param sentAtNanos copied from the request
     * @param unsyncedNanos how long the follower's oldest unsynced write has been waiting
     */
    public AppendEntriesReply(
            long from,
            long to,
            long term,
            boolean success,
            long index,
            EntryId hint,
            long readRound,
            long sentAtNanos,
            long unsyncedNanos) {
        this(from, to, term, success, index, hint, readRound, sentAtNanos, unsyncedNanos, RepairState.INTACT.toWire());
    }

    /** {@return the sender's repair state} */
    public RepairState repairState() {
        return standing.toRepairState();
    }
}
