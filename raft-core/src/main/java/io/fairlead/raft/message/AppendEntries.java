package io.fairlead.raft.message;

import java.util.List;

/**
 * The AppendEntries request, which replicates log entries (Raft paper, figure 2).
 *
 * @param from the leader
 * @param to the receiver
 * @param term the leader's term
 * @param prev the entry that precedes {@code entries} in the leader's log
 * @param leaderCommit the leader's commit index
 * @param readRound the newest round of linearizable reads that this message may confirm
 * @param sentAtNanos the leader's clock at the time of sending, which the reply echoes; the receiver uses it only to
 *     order the leader's messages
 * @param entries the entries after {@code prev}; empty for a probe or to send only the commit index
 * @param terms the terms of the leader's log, from that of {@code prev} to its own; empty if they are not reported
 */
public record AppendEntries(
        long from,
        long to,
        long term,
        EntryId prev,
        long leaderCommit,
        long readRound,
        long sentAtNanos,
        List<Entry> entries,
        List<TermStart> terms)
        implements RaftMessage {
    /**
     * Creates a request that does not report the leader's terms.
     *
     * @param from the leader
     * @param to the receiver
     * @param term the leader's term
     * @param prev the entry that precedes {@code entries} in the leader's log
     * @param leaderCommit the leader's commit index
     * @param readRound the newest round of linearizable reads that this message may confirm
     * @param sentAtNanos the leader's clock at the time of sending
     * @param entries the entries after {@code prev}
     */
    public AppendEntries(
            long from,
            long to,
            long term,
            EntryId prev,
            long leaderCommit,
            long readRound,
            long sentAtNanos,
            List<Entry> entries) {
        this(from, to, term, prev, leaderCommit, readRound, sentAtNanos, entries, List.of());
    }
}
