package io.fairlead.raft.core;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.TermStart;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps log indexes to terms and their IDs. Terms never decrease along a log, so only the start of each term is stored.
 * The newest compacted terms are kept too, so that logs can be compared after their entries are gone.
 */
final class TermIndex {
    /** The value returned for an entry whose term is not known. */
    static final long UNKNOWN = -1;

    private final List<TermStart> starts = new ArrayList<>();

    /** The index of the last compacted entry. */
    private long compactedIndex;

    /** Creates the index of a log. {@code known} may have the compacted terms, and the IDs of the others. */
    TermIndex(EntryId beforeFirst, List<EntryId> firstOfTerms, List<TermStart> known) {
        reset(beforeFirst, known);
        for (EntryId first : firstOfTerms) {
            append(first.index(), first.term(), Terms.lastId(Terms.upTo(known, first)));
        }
    }

    void reset(EntryId start, List<TermStart> known) {
        compactedIndex = start.index();
        starts.clear();
        starts.addAll(Terms.upTo(known, start));
        if (starts.isEmpty()) {
            starts.add(new TermStart(start.term(), start.index(), 0));
        }
    }

    private TermStart last() {
        return starts.get(starts.size() - 1);
    }

    /** Adds an entry. Only the first entry of a term determines its ID. */
    void append(long index, long term, long termId) {
        long lastTerm = last().term();
        if (term != lastTerm) {
            Invariant.check(
                    term > lastTerm, () -> "term=" + term + " of entry " + index + " must not be before " + lastTerm);
            starts.add(new TermStart(term, index, termId));
        }
    }

    /** Forgets the entries from {@code index} on. */
    void truncateFrom(long index) {
        while (starts.size() > 1 && last().index() >= index) {
            starts.remove(starts.size() - 1);
        }
    }

    /** Marks the entries before {@code index} as compacted. Its own term stays known. */
    void compactTo(long index) {
        compactedIndex = index;
        starts.subList(0, Math.max(0, Terms.positionOf(starts, index) - Terms.MAX_REPORTED))
                .clear();
    }

    long termAt(long index) {
        return index < compactedIndex ? UNKNOWN : Terms.termAt(starts, index);
    }

    /** Returns the highest index up to {@code index} whose term is at most {@code term}, or that is compacted. */
    long lastIndexOfTermAtMost(long term, long index) {
        int position = Terms.positionOf(starts, index);
        long candidate = index;
        while (candidate >= compactedIndex && starts.get(position).term() > term) {
            candidate = Math.max(starts.get(position).index(), compactedIndex) - 1;
            position--;
        }
        return candidate;
    }

    /** Returns the newest terms of the entries from {@code index} on. */
    List<TermStart> from(long index) {
        if (index >= last().index()) {
            return List.of(last());
        }
        int oldest = Math.max(0, starts.size() - Terms.MAX_REPORTED);
        return List.copyOf(starts.subList(Math.max(oldest, Terms.positionOf(starts, index)), starts.size()));
    }

    /** Returns the newest terms of the entries up to {@code index}. */
    List<TermStart> upTo(long index) {
        return Terms.upTo(starts, new EntryId(Terms.termAt(starts, index), index));
    }

    /** Returns the first index that another leader of this term has written, or {@code Long.MAX_VALUE}. */
    long firstIndexOfOtherLeader(long term, long termId) {
        for (int i = starts.size() - 1; i >= 0 && starts.get(i).term() >= term; i--) {
            TermStart own = starts.get(i);
            if (own.term() == term && Terms.differ(own.termId(), termId)) {
                return own.index();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns whether another log is known to have a different entry at an index that both logs reach. */
    boolean differsAt(long index, List<TermStart> other) {
        int own = Terms.positionOf(starts, index);
        int theirs = Terms.positionOf(other, index);
        return own >= 0
                && theirs >= 0
                && (starts.get(own).term() != other.get(theirs).term()
                        || Terms.differ(
                                starts.get(own).termId(), other.get(theirs).termId()));
    }
}
