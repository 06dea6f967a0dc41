package io.fairlead.raft.core;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import java.nio.ByteBuffer;

/**
 * The leader that wrote a term's entries, as the first of them records. A voter whose disk was rolled back can vote
 * twice, and the entries of the two leaders then have the same terms and indexes.
 */
public record TermLeader(long term, long leader) {
    /** The value for a log whose newest term has no record, because it is compacted or from an earlier release. */
    public static final TermLeader UNKNOWN = new TermLeader(0, 0);

    /** The sequence number of an entry whose source is a member ID. Those of proposals are positive. */
    private static final long FROM_LEADER = -1;

    /** Creates an entry that names the leader that appends it. */
    static Entry entry(EntryKind kind, long leader, ByteBuffer payload) {
        return Entry.proposal(kind, leader, FROM_LEADER, payload);
    }

    /** Returns the leader that an entry names, or {@code otherwise}. */
    public static TermLeader of(Entry entry, TermLeader otherwise) {
        return entry.kind() != EntryKind.COMMAND && entry.sequence() == FROM_LEADER
                ? new TermLeader(entry.term(), entry.source())
                : otherwise;
    }
}
