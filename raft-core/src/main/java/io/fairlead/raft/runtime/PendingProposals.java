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
 * expired ones.
 *
 * <p><b>Memory:</b> bounded by {@code maxPendingProposals} and {@code maxPendingBytes}. The ring has at most
 * {@value #MAX_PLACES} slots.
 */
final class PendingProposals<R> {
    private static final int MAX_PLACES = 1024;

    private final int capacity;
    private final long maxBytes;
    private final AtomicReferenceArray<@Nullable Proposal<R>> places;
    private final ConcurrentHashMap<Long, Proposal<R>> displaced = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lastSequence = new AtomicLong();
    private final LongAdder refused = new LongAdder();

    PendingProposals(int capacity, long maxBytes) {
        this.capacity = capacity;
        this.maxBytes = maxBytes;
        this.places = new AtomicReferenceArray<>(Math.min(MAX_PLACES, Math.max(1, Integer.highestOneBit(capacity))));
    }

    private int placeOf(long sequence) {
        return (int) (sequence & (places.length() - 1));
    }

    /** Returns a sequence number that has not been used since the group was opened. */
    long newSequence() {
        return lastSequence.incrementAndGet();
    }

    /** Adds a proposal, or returns false if it would exceed the limit on pending proposals or bytes. */
    boolean add(Proposal<R> proposal) {
        long before = bytes.getAndAdd(proposal.bytes);
        if (count.incrementAndGet() > capacity || (before > 0 && before + proposal.bytes > maxBytes)) {
            uncount(proposal);
            refused();
            return false;
        }
        if (get(proposal.sequence) != null) {
            uncount(proposal);
            throw new IllegalArgumentException("proposal " + proposal.sequence + " was already proposed");
        }
        put(proposal);
        return true;
    }

    private void uncount(Proposal<R> proposal) {
        count.decrementAndGet();
        bytes.addAndGet(-proposal.bytes);
    }

    private void put(Proposal<R> proposal) {
        if (!places.compareAndSet(placeOf(proposal.sequence), null, proposal)) {
            displaced.put(proposal.sequence, proposal);
        }
    }

    /** Removes and returns a proposal. Returns null if it is unknown or another thread has removed it. */
    @Nullable Proposal<R> remove(long sequence) {
        Proposal<R> proposal = take(sequence);
        if (proposal != null) {
            uncount(proposal);
        }
        return proposal;
    }

    private @Nullable Proposal<R> take(long sequence) {
        int place = placeOf(sequence);
        Proposal<R> proposal = places.get(place);
        if (proposal != null && proposal.sequence == sequence) {
            return places.compareAndSet(place, proposal, null) ? proposal : null;
        }
        return displaced.isEmpty() ? null : displaced.remove(sequence);
    }

    /** Returns the pending proposal with this sequence number, or null. */
    @Nullable Proposal<R> get(long sequence) {
        Proposal<R> proposal = places.get(placeOf(sequence));
        if (proposal != null && proposal.sequence == sequence) {
            return proposal;
        }
        return displaced.isEmpty() ? null : displaced.get(sequence);
    }

    /** Gives a pending proposal a new sequence number, or returns false if it has completed. Called by the loop. */
    boolean renumber(Proposal<R> proposal, long sequence) {
        if (take(proposal.sequence) == null) {
            return false;
        }
        proposal.sequence = sequence;
        put(proposal);
        return true;
    }

    /** Counts a proposal that was rejected because of overload. */
    void refused() {
        refused.increment();
    }

    /** Returns the total number of proposals that were rejected because of overload. */
    long refusedSoFar() {
        return refused.sum();
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    /** Describes the number and size of the pending proposals, for error messages. */
    String describe() {
        return count.get() + " proposals of " + bytes.get() + " bytes";
    }

    int size() {
        return count.get();
    }

    /** Returns the proposals that have timed out at {@code now}, sorted by sequence number. */
    List<Proposal<R>> dueBy(long now) {
        return isEmpty() ? List.of() : inOrder(proposal -> proposal.deadlineNanos - now <= 0);
    }

    /** Returns all pending proposals, sorted by sequence number. */
    List<Proposal<R>> inOrder() {
        return inOrder(proposal -> true);
    }

    private List<Proposal<R>> inOrder(Predicate<Proposal<R>> wanted) {
        List<Proposal<R>> found = new ArrayList<>(displaced.values());
        found.removeIf(wanted.negate());
        for (int i = 0; i < places.length(); i++) {
            Proposal<R> proposal = places.get(i);
            if (proposal != null && wanted.test(proposal)) {
                found.add(proposal);
            }
        }
        found.sort(Comparator.comparingLong(proposal -> proposal.sequence));
        return found;
    }
}
