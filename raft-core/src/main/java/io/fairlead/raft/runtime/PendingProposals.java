package io.fairlead.raft.runtime;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This member's proposals that have no result yet, by sequence number. The thread that removes a proposal must complete
 * it, and no other thread may.
 *
 * <p>Proposals are stored in a ring of slots, indexed by sequence number. Pending numbers are usually close together,
 * so collisions are rare; they go to an overflow map.
 *
 * <p><b>Threads:</b> any. Callers add proposals, the applier removes applied ones, and the loop removes rejected and
 * expired ones. The {@link RequestWatchdog} removes expired ones while the loop is blocked.
 *
 * <p><b>Memory:</b> bounded by {@code maxPendingProposals} and {@code maxPendingBytes}. The ring has at most
 * {@value #MAX_SLOTS} slots.
 */
final class PendingProposals<R> {
    private static final int MAX_SLOTS = 1024;

    private final int capacity;
    private final long maxBytes;
    private final AtomicReferenceArray<@Nullable Proposal<R>> slots;
    private final ConcurrentHashMap<Long, Proposal<R>> overflow = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger applying = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lastSequence = new AtomicLong();
    private final LongAdder rejections = new LongAdder();

    PendingProposals(int capacity, long maxBytes) {
        this.capacity = capacity;
        this.maxBytes = maxBytes;
        this.slots = new AtomicReferenceArray<>(Math.min(MAX_SLOTS, Math.max(1, Integer.highestOneBit(capacity))));
    }

    private int slotOf(long sequence) {
        return (int) (sequence & (slots.length() - 1));
    }

    /** Returns a sequence number that has not been used since the group was opened. */
    long newSequence() {
        return lastSequence.incrementAndGet();
    }

    /**
     * Adds a proposal, or returns false if it would exceed the limit on pending proposals or bytes. The byte limit does
     * not apply if no other proposal is pending.
     */
    boolean add(Proposal<R> proposal) {
        long before = bytes.getAndAdd(proposal.bytes);
        if (count.incrementAndGet() > capacity || (before > 0 && before + proposal.bytes > maxBytes)) {
            releaseCapacity(proposal);
            recordRejection();
            return false;
        }
        if (get(proposal.sequence) != null) {
            releaseCapacity(proposal);
            throw new IllegalArgumentException("proposal " + proposal.sequence + " was already proposed");
        }
        putInTable(proposal);
        return true;
    }

    private void releaseCapacity(Proposal<R> proposal) {
        count.decrementAndGet();
        bytes.addAndGet(-proposal.bytes);
    }

    private void putInTable(Proposal<R> proposal) {
        if (!slots.compareAndSet(slotOf(proposal.sequence), null, proposal)) {
            overflow.put(proposal.sequence, proposal);
        }
    }

    /** Removes and returns a proposal. Returns null if it is unknown or another thread has removed it. */
    @Nullable Proposal<R> remove(long sequence) {
        Proposal<R> proposal = removeFromTable(sequence);
        if (proposal != null) {
            releaseCapacity(proposal);
        }
        return proposal;
    }

    private @Nullable Proposal<R> removeFromTable(long sequence) {
        int slot = slotOf(sequence);
        Proposal<R> proposal = slots.get(slot);
        if (proposal != null && proposal.sequence == sequence) {
            return slots.compareAndSet(slot, proposal, null) ? proposal : null;
        }
        return overflow.isEmpty() ? null : overflow.remove(sequence);
    }

    /** Returns the pending proposal with this sequence number, or null. */
    @Nullable Proposal<R> get(long sequence) {
        Proposal<R> proposal = slots.get(slotOf(sequence));
        if (proposal != null && proposal.sequence == sequence) {
            return proposal;
        }
        return overflow.isEmpty() ? null : overflow.get(sequence);
    }

    /**
     * Returns the proposal whose command the applier is about to apply, or null. It stays pending, so that it can time
     * out while the state machine blocks.
     */
    @Nullable Proposal<R> beginApplying(long sequence) {
        Proposal<R> proposal = get(sequence);
        if (proposal != null) {
            applying.setRelease(applying.getPlain() + 1);
        }
        return proposal;
    }

    /** Removes a proposal that {@link #beginApplying} returned. Returns false if it has failed in the meantime. */
    boolean finishApplying(long sequence) {
        boolean removed = remove(sequence) != null;
        applying.setRelease(applying.getPlain() - 1);
        return removed;
    }

    /** Returns the number of proposals in the applier's current batch. */
    int applyingCount() {
        return applying.getAcquire();
    }

    /** Gives a pending proposal a new sequence number, or returns false if it has completed. Called by the loop. */
    boolean renumber(Proposal<R> proposal, long sequence) {
        if (removeFromTable(proposal.sequence) == null) {
            return false;
        }
        proposal.sequence = sequence;
        putInTable(proposal);
        return true;
    }

    /** Counts a proposal that was rejected because of overload. */
    void recordRejection() {
        rejections.increment();
    }

    /** Returns the total number of proposals that were rejected because of overload. */
    long rejectionCount() {
        return rejections.sum();
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    /** Describes the number and size of the pending proposals, for error messages. */
    String describeCountAndSize() {
        return count.get() + " proposals of " + bytes.get() + " bytes";
    }

    int size() {
        return count.get();
    }

    /** Returns the proposals that have timed out at {@code now}, sorted by sequence number. */
    List<Proposal<R>> findExpiredProposals(long now) {
        return isEmpty() ? List.of() : sortedBySequence(proposal -> proposal.deadlineNanos - now <= 0);
    }

    /** Returns all pending proposals, sorted by sequence number. */
    List<Proposal<R>> sortedBySequence() {
        return sortedBySequence(proposal -> true);
    }

    private List<Proposal<R>> sortedBySequence(Predicate<Proposal<R>> filter) {
        List<Proposal<R>> found = new ArrayList<>(overflow.values());
        found.removeIf(filter.negate());
        for (int i = 0; i < slots.length(); i++) {
            Proposal<R> proposal = slots.get(i);
            if (proposal != null && filter.test(proposal)) {
                found.add(proposal);
            }
        }
        found.sort(Comparator.comparingLong(proposal -> proposal.sequence));
        return found;
    }
}
