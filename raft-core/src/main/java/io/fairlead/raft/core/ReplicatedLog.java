package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;
import static io.fairlead.raft.core.Invariant.checkAtMost;
import static io.fairlead.raft.core.Invariant.checkEqual;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.TermStart;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The in-memory view of the log: the term of every entry, the newest entries, and the indexes {@code beforeFirst <=
 * applied <= applying <= commit <= last} and {@code durable <= last}. In repair mode, {@code applied} may be higher,
 * because the state machine can be ahead of the surviving log.
 *
 * <p>Writes are submitted in numbered batches. A completed batch makes only those entries durable that have not been
 * truncated since, even if identical entries were appended again.
 */
final class ReplicatedLog {
    private final TermIndex terms;
    private final LogTail tail;
    private final ArrayDeque<PendingWrite> inFlight = new ArrayDeque<>();
    /** The applied index at startup if log entries were lost, otherwise 0. It may exceed the last log index. */
    private final long appliedBeforeLoss;

    private EntryId beforeFirst;
    private long durableIndex;
    private long commitIndex;
    private long applyingIndex;
    private long appliedIndex;

    /** The heap of evicted entries that stay in the state machine's queue until {@link #evictedQueuedIndex} is applied. */
    private long evictedQueuedBytes;

    private long evictedQueuedIndex;

    /** A disk write in flight, with the last index that it makes durable. Truncation lowers that index. */
    private static final class PendingWrite {
        final long batch;
        final long term;
        long lastIndex;

        PendingWrite(long batch, long lastIndex, long term) {
            this.batch = batch;
            this.lastIndex = lastIndex;
            this.term = term;
        }
    }

    ReplicatedLog(RestoredState restored, long cacheBytes) {
        this.beforeFirst = restored.beforeFirst();
        this.terms =
                new TermIndex(beforeFirst, restored.terms(), restored.history().terms());
        this.tail = new LogTail(restored.last().index() - restored.tail().size(), cacheBytes);
        for (Entry entry : restored.tail()) {
            checkIsNextIndex(entry);
            tail.add(entry);
        }
        this.durableIndex = lastIndex();
        this.appliedIndex = Math.max(beforeFirst.index(), restored.appliedIndex());
        if (restored.repairState().mayHaveLostEntries()) {
            // The surviving log may be an outdated version, so only a leader can tell which entries are committed. The
            // state machine may be ahead of the log; entries that it has already applied are skipped.
            this.appliedBeforeLoss = appliedIndex;
            this.applyingIndex = beforeFirst.index();
            this.commitIndex = beforeFirst.index();
        } else {
            this.appliedBeforeLoss = 0;
            this.applyingIndex = appliedIndex;
            this.commitIndex =
                    Math.max(appliedIndex, Math.min(restored.hardState().commitIndex(), lastIndex()));
        }
        checkIndexOrder();
    }

    /** Checks the required order of the applied, commit, durable and last indexes. */
    private void checkIndexOrder() {
        checkAtMost("index before the first entry", beforeFirst.index(), "applied index", appliedIndex);
        checkAtMost(
                "applied index",
                appliedIndex,
                "last index passed to the state machine",
                Math.max(applyingIndex, appliedBeforeLoss));
        checkAtMost("last index passed to the state machine", applyingIndex, "commit index", commitIndex);
        checkAtMost("commit index", commitIndex, "last index", lastIndex());
        checkAtMost("durable index", durableIndex, "last index", lastIndex());
    }

    private void checkIsNextIndex(Entry entry) {
        checkEqual("index of an entry", entry.index(), "the index after the last entry", lastIndex() + 1);
    }

    EntryId entryBeforeFirst() {
        return beforeFirst;
    }

    long firstIndex() {
        return beforeFirst.index() + 1;
    }

    long lastIndex() {
        return tail.lastIndex();
    }

    EntryId lastEntryId() {
        return new EntryId(termAt(lastIndex()), lastIndex());
    }

    long durableIndex() {
        return durableIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the in-memory cache of the newest entries. */
    LogTail tail() {
        return tail;
    }

    /**
     * Returns the term of an entry in the log or of the last compacted entry, and otherwise {@link TermIndex#UNKNOWN}.
     */
    long termAt(long index) {
        return index > lastIndex() || index < beforeFirst.index() ? TermIndex.UNKNOWN : terms.termAt(index);
    }

    /** Returns whether this log has committed another entry at the index of {@code id}. */
    boolean contradictsCommitted(EntryId id) {
        // The terms of compacted entries may be unknown, but they never decrease along a log.
        return id.index() < beforeFirst.index()
                ? id.term() > beforeFirst.term()
                : id.index() <= commitIndex && !contains(id);
    }

    /** Returns whether a log with these terms and this last index has another entry in the place of a committed one. */
    boolean contradictsCommitted(List<TermStart> otherTerms, long otherLastIndex) {
        return terms.differsAt(Math.min(commitIndex, otherLastIndex), otherTerms);
    }

    TermIndex terms() {
        return terms;
    }

    boolean contains(EntryId id) {
        return id.term() >= 0 && termAt(id.index()) == id.term();
    }

    /**
     * Returns the last local entry that could match the leader's log, after the consistency check failed for
     * {@code prev}. The leader can then skip entire terms instead of single entries (end of §5.3).
     */
    EntryId conflictHint(EntryId prev) {
        long index = terms.lastIndexOfTermAtMost(prev.term(), Math.min(prev.index(), lastIndex()));
        long term = termAt(index);
        return new EntryId(Math.max(term, 0), index);
    }

    /** Returns the highest index at which this log could match a follower that sent the conflict hint {@code hint}. */
    long probeIndexForHint(EntryId hint) {
        return hint.term() > 0
                ? terms.lastIndexOfTermAtMost(hint.term(), Math.min(hint.index(), lastIndex()))
                : hint.index();
    }

    /** Appends an entry, which must have the next index and must not have a lower term than the last entry. */
    void append(Entry entry) {
        checkIsNextIndex(entry);
        terms.append(entry.index(), entry.term(), Terms.idOf(entry));
        tail.add(entry);
    }

    /**
     * Removes the entries from {@code index} on, which conflict with the leader's (§5.3). They must be uncommitted: a
     * committed entry may already be applied, so replacing it would make the state machines diverge (§5.4.3).
     */
    void truncateFrom(long index) {
        check(
                index > commitIndex,
                () -> "entry " + index + " is removed, though entries up to " + commitIndex
                        + " are committed (State Machine Safety, §5.4.3)");
        check(
                index > beforeFirst.index(),
                () -> "entry " + index + " is removed, though the log starts after " + beforeFirst);
        checkAtMost("first truncated index", index, "last index", lastIndex());
        terms.truncateFrom(index);
        tail.truncateFrom(index);
        durableIndex = Math.min(durableIndex, lastIndex());
        // Writes in flight contain the removed entries. Their completion must not mark the replacements as durable, or
        // those would be acknowledged before they are on disk (figure 2).
        for (PendingWrite write : inFlight) {
            write.lastIndex = Math.min(write.lastIndex, lastIndex());
        }
    }

    /**
     * Discards the log and restarts it after a durable snapshot. The durable index advances only when the reset itself
     * is on disk. If the snapshot were acknowledged earlier and then lost, the old log would look intact, and the loss
     * would go undetected.
     */
    void resetToSnapshot(EntryId lastIncluded, List<TermStart> includedTerms) {
        long index = lastIncluded.index();
        checkAtMost("commit index", commitIndex, "snapshot index", index);
        durableIndex = Math.min(durableIndex, commitIndex);
        beforeFirst = lastIncluded;
        terms.reset(lastIncluded, includedTerms);
        tail.reset(index);
        for (PendingWrite write : inFlight) {
            write.lastIndex = 0;
        }
        commitIndex = index;
        applyingIndex = index;
        appliedIndex = Math.max(appliedIndex, index);
        checkIndexOrder();
    }

    /** Marks the entries up to {@code index} as committed and applied, because an installed snapshot includes them. */
    void markAppliedBySnapshot(long index) {
        commitIndex = Math.max(commitIndex, index);
        applyingIndex = Math.max(applyingIndex, index);
        appliedIndex = Math.max(appliedIndex, index);
        checkIndexOrder();
    }

    /** Discards the entries before {@code firstIndex}, which compaction has deleted from disk. */
    void compactTo(long firstIndex) {
        long index = firstIndex - 1;
        if (index <= beforeFirst.index()) {
            return;
        }
        EntryId compacted = new EntryId(termAt(index), index);
        terms.compactTo(index);
        tail.dropBefore(firstIndex);
        beforeFirst = compacted;
        checkIndexOrder();
    }

    /** Records that a disk batch is writing the member's term and all entries appended so far. */
    void onWriteSubmitted(long batch, long term) {
        inFlight.add(new PendingWrite(batch, lastIndex(), term));
    }

    /**
     * Marks the batches up to {@code batch} as durable. Returns the newest term that they wrote, or 0 if none was
     * pending.
     */
    long onPersisted(long batch) {
        long term = 0;
        while (!inFlight.isEmpty() && inFlight.peekFirst().batch <= batch) {
            PendingWrite write = inFlight.pollFirst();
            durableIndex = Math.max(durableIndex, write.lastIndex);
            term = write.term;
        }
        checkIndexOrder();
        return term;
    }

    /**
     * Raises the commit index, and returns whether it changed. A lower index from a delayed message is ignored, because
     * it would expose committed entries to truncation (figure 2).
     */
    boolean commitTo(long index) {
        if (index <= commitIndex) {
            return false;
        }
        checkAtMost("commit index", index, "last index", lastIndex());
        commitIndex = index;
        checkIndexOrder();
        return true;
    }

    /**
     * Passes entries to the state machine in log order, within a byte budget. They must be committed, or another leader
     * could still replace them (§5.3). They must also be durable on this member, or a crash could leave the state
     * machine ahead of the log.
     */
    void applyCommitted(long maxBytes, Outbox outbox) {
        long limit = Math.min(commitIndex, durableIndex);
        while (applyingIndex < limit && unappliedBytesUpTo(applyingIndex) < Math.max(1, maxBytes)) {
            long from = applyingIndex + 1;
            if (from < tail.firstIndex()) {
                if (appliedIndex < applyingIndex) {
                    return; // Wait for the state machine, so that it reads one long range instead of many short ones.
                }
                applyingIndex = Math.min(limit, tail.firstIndex() - 1);
                outbox.apply(from, applyingIndex, List.of());
            } else {
                long to = limit;
                if (unappliedBytesUpTo(limit - 1) >= maxBytes) {
                    to = from;
                    while (unappliedBytesUpTo(to) < maxBytes) {
                        to++;
                    }
                }
                applyingIndex = to;
                outbox.apply(from, to, tail.slice(from, to));
            }
        }
    }

    /** Returns whether the state machine has received entries that it has not applied yet. */
    boolean isApplying() {
        return appliedIndex < applyingIndex;
    }

    /** Returns whether some committed entries have not been passed to the state machine yet. */
    boolean hasMoreToApply() {
        return applyingIndex < commitIndex;
    }

    /** Returns the size of the cached entries up to {@code index} that are not applied yet. */
    private long unappliedBytesUpTo(long index) {
        return tail.bytesInRange(Math.max(appliedIndex + 1, tail.firstIndex()), index);
    }

    /** Records that the state machine has applied all entries up to {@code index}. */
    void onApplied(long index) {
        if (index > appliedIndex) {
            appliedIndex = index;
            checkIndexOrder();
        }
    }

    /**
     * Evicts durable, applied entries from the cache.
     *
     * @param neededFrom the first index that a peer still needs; those entries are evicted only if the cache is full
     */
    void evictCachedEntries(long neededFrom) {
        tail.evict(lastDurableAppliedIndex(), neededFrom);
    }

    /** Evicts all durable, applied entries before {@code neededFrom}, however small the cache is. */
    void evictUnneededEntries(long neededFrom) {
        tail.dropBefore(Math.min(lastDurableAppliedIndex() + 1, neededFrom));
    }

    private long lastDurableAppliedIndex() {
        return Math.min(durableIndex, Math.min(applyingIndex, appliedIndex));
    }

    /** Returns about how much heap the entries in the cache and in the state machine's queue use. */
    long heapBytes() {
        return tail.heapBytes() + queuedBytesOutsideCache();
    }

    private long queuedBytesOutsideCache() {
        return appliedIndex < evictedQueuedIndex ? evictedQueuedBytes : 0;
    }

    /** Frees heap by evicting the oldest durable entries up to {@code limit}, even if they must be read from disk again. */
    void freeHeap(long bytes, long limit) {
        long target = heapBytes() - bytes;
        while (heapBytes() > target && tail.firstIndex() <= Math.min(limit, durableIndex)) {
            long index = tail.firstIndex();
            long before = tail.heapBytes();
            tail.dropBefore(index + 1);
            if (index > appliedIndex && index <= applyingIndex) {
                evictedQueuedBytes = queuedBytesOutsideCache() + before - tail.heapBytes();
                evictedQueuedIndex = index;
            }
        }
    }
}
