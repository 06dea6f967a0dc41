package io.fairlead.raft.core;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.TermStart;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads and writes term IDs, and searches lists of {@link TermStart}. */
public final class Terms {
    /** The maximum number of terms in a message or file. Logs that parted before these cannot be compared. */
    public static final int MAX_REPORTED = 256;

    /** The sequence number of an entry whose source is a term ID. Those of proposals are positive. */
    private static final long FROM_LEADER = -2;

    private Terms() {}

    /** Creates an entry that a leader appends by itself. */
    static Entry leaderEntry(EntryKind kind, long termId, ByteBuffer payload) {
        return Entry.proposal(kind, termId, FROM_LEADER, payload);
    }

    /** Returns the term ID in the first entry of a term, or 0. At feature level 4, it was the leader's member ID. */
    public static long idOf(Entry first) {
        return first.kind() != EntryKind.COMMAND && first.sequence() < 0 ? first.source() : 0;
    }

    /** Returns whether two term IDs are known, and not equal. */
    public static boolean differ(long termId, long otherId) {
        return termId != otherId && termId != 0 && otherId != 0;
    }

    /** Returns the newest terms up to {@code last}, or an empty list if {@code terms} does not have that entry. */
    public static List<TermStart> upTo(List<TermStart> terms, EntryId last) {
        int end = positionOf(terms, last.index()) + 1;
        return end > 0 && terms.get(end - 1).term() == last.term()
                ? List.copyOf(terms.subList(Math.max(0, end - MAX_REPORTED), end))
                : List.of();
    }

    /** Returns the ID of the last term, or 0. */
    public static long lastId(List<TermStart> terms) {
        return terms.isEmpty() ? 0 : terms.get(terms.size() - 1).termId();
    }

    /** Returns the term of an entry, or {@link TermIndex#UNKNOWN}. */
    static long termAt(List<TermStart> terms, long index) {
        int position = positionOf(terms, index);
        return position < 0 ? TermIndex.UNKNOWN : terms.get(position).term();
    }

    /** Returns the position of the term that has this index, or -1. */
    static int positionOf(List<TermStart> terms, long index) {
        int position = terms.size() - 1;
        while (position >= 0 && terms.get(position).index() > index) {
            position--;
        }
        return position;
    }
}
