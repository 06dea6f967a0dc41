package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state that is certainly on a member's disk: the hard state and the terms of the log entries. */
public final class DurableImage {
    /** The term that is returned for an index that is not in the log. */
    public static final long ABSENT = -1;

    private HardState hardState = HardState.INITIAL;
    private EntryId beforeFirst = EntryId.ZERO;
    private long[] terms = new long[64];
    private int count;
    private EntryId snapshot = EntryId.ZERO;
    private @Nullable DurableImage beforeDataLoss;

    /** Applies a log write that has been synced. */
    public void applySyncedWrite(LogStore.Write write) {
        EntryId reset = write.reset();
        if (reset != null) {
            beforeFirst = reset;
            count = 0;
        }
        if (write.truncateFrom() != 0) {
            count = (int) Math.max(0, Math.min(count, write.truncateFrom() - beforeFirst.index() - 1));
        }
        List<Entry> entries = write.entries();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() != lastIndex() + 1) {
                throw new SafetyViolation(
                        "I0", "log without holes", "entry " + entry + " is written after index " + lastIndex());
            }
            appendEntryTerm(entry.term());
        }
        HardState written = write.hardState();
        if (written != null) {
            hardState = written;
        }
    }

    private void appendEntryTerm(long term) {
        if (count == terms.length) {
            terms = Arrays.copyOf(terms, count * 2);
        }
        terms[count++] = term;
    }

    /** Replaces this image with the log that a member recovered at startup. */
    public void loadRecovered(LogStore.Recovered found) {
        hardState = found.hardState();
        resetLog(found.beforeFirst(), found.last(), found.terms());
    }

    private void resetLog(EntryId before, EntryId last, List<EntryId> firstOfTerms) {
        beforeFirst = before;
        count = 0;
        int next = 0;
        long term = before.term();
        for (long index = before.index() + 1; index <= last.index(); index++) {
            while (next < firstOfTerms.size() && firstOfTerms.get(next).index() <= index) {
                term = firstOfTerms.get(next++).term();
            }
            appendEntryTerm(term);
        }
    }

    /** Records a durable snapshot, which covers all entries up to {@code lastIncluded}. */
    public void recordSnapshot(EntryId lastIncluded) {
        if (lastIncluded.index() > snapshot.index()) {
            snapshot = lastIncluded;
        }
    }

    /** Returns the last entry that the newest snapshot includes. */
    public EntryId lastSnapshotEntryId() {
        return snapshot;
    }

    /** Returns the term and vote that are on disk. */
    public HardState hardState() {
        return hardState;
    }

    /** Returns the ID of the entry that precedes the first log entry. */
    public EntryId entryIdBeforeLogStart() {
        return beforeFirst;
    }

    /** Returns the index of the last log entry. */
    public long lastIndex() {
        return beforeFirst.index() + count;
    }

    /** Returns the term of the entry at an index, or {@link #ABSENT} if the entry is missing or compacted. */
    public long termAt(long index) {
        if (index == beforeFirst.index()) {
            return beforeFirst.term();
        }
        return index < beforeFirst.index() || index > lastIndex()
                ? ABSENT
                : terms[(int) (index - beforeFirst.index() - 1)];
    }

    /** Returns whether an entry is in the log, has been compacted, or is covered by a snapshot. */
    public boolean containsEntry(EntryId id) {
        return id.index() <= snapshot.index() || id.index() < beforeFirst.index() || termAt(id.index()) == id.term();
    }

    /** Returns whether an entry was on disk before a data loss, so that the member may have acknowledged it. */
    public boolean containedBeforeDataLoss(EntryId id) {
        return beforeDataLoss != null
                && (beforeDataLoss.containsEntry(id) || beforeDataLoss.containedBeforeDataLoss(id));
    }

    /**
     * Returns an empty image for use after a data loss. It remembers this image for {@link #containedBeforeDataLoss}, because leaders
     * may still count earlier acknowledgments.
     */
    public DurableImage emptyImageAfterDataLoss() {
        DurableImage left = new DurableImage();
        left.beforeDataLoss = this;
        return left;
    }

    /** Carries the record of earlier data losses over from the image of the previous process run. */
    public void inheritLossHistory(DurableImage before) {
        beforeDataLoss = before.beforeDataLoss;
    }

    /** Returns an independent copy of this image. */
    public DurableImage copy() {
        DurableImage copy = new DurableImage();
        copy.hardState = hardState;
        copy.beforeFirst = beforeFirst;
        copy.terms = Arrays.copyOf(terms, Math.max(64, count));
        copy.count = count;
        copy.snapshot = snapshot;
        copy.beforeDataLoss = beforeDataLoss;
        return copy;
    }

    /** Returns whether two images have the same term, vote and log, ignoring compaction and the stored commit index. */
    public boolean isSameAs(DurableImage other) {
        boolean sameHardState =
                hardState.term() == other.hardState.term() && hardState.votedFor() == other.hardState.votedFor();
        if (!sameHardState || lastIndex() != other.lastIndex()) {
            return false;
        }
        long first = Math.max(beforeFirst.index(), other.beforeFirst.index());
        for (long index = first; index <= lastIndex(); index++) {
            if (termAt(index) != other.termAt(index)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return "term " + hardState.term() + " vote " + hardState.votedFor() + " log " + beforeFirst + ".."
                + termAt(lastIndex()) + ":" + lastIndex() + " snapshot " + snapshot;
    }
}
