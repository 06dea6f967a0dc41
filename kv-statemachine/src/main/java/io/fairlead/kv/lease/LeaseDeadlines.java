package io.fairlead.kv.lease;

import java.util.Arrays;

/**
 * Stores the deadlines of millions of leases compactly. Each lease has a slot of three longs in a page, and an
 * open-addressing hash table maps IDs to slots. Each page keeps a lower bound of its earliest due time, so a renewal is
 * a single write and a scan skips almost all pages.
 *
 * <p>A lease is due when it expires or needs a TTL checkpoint. It needs a checkpoint after half of its remaining time,
 * but after no less than {@value #MIN_CHECKPOINT_SECONDS} s, and at most {@value #MAX_CHECKPOINT_SECONDS} s after its
 * previous checkpoint. A lease that is renewed every third of its TTL never needs one.
 *
 * <p><b>Threads:</b> the lease worker thread only. <b>Memory:</b> 24 bytes per lease, plus 5 to 11 in the hash table.
 */
final class LeaseDeadlines {
    static final int MIN_CHECKPOINT_SECONDS = 5;
    static final int MAX_CHECKPOINT_SECONDS = 300;

    private static final int PAGE_BITS = 10;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final int PAGE_MASK = PAGE_SLOTS - 1;
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * A lease's state is packed into a long: granted seconds (34 bits), checkpointed seconds (29), and the ending flag
     * (1).
     */
    private static final int GRANTED_SHIFT = 30;

    private static final int CHECKPOINT_SHIFT = 1;
    private static final long CHECKPOINT_MASK = (1L << 29) - 1;
    private static final long ENDING = 1;

    /**
     * The low bits of an expiry hold the longest recent interval between renewals, in 1/1000 of the TTL. They are 0 if
     * the expiry does not come from a renewal.
     */
    private static final int INTERVAL_BITS = 10;

    private static final long INTERVAL_MASK = (1 << INTERVAL_BITS) - 1;

    /** A renewal may take this much longer than the previous ones before it is late. */
    private static final long TOLERANCE_MILLIS = 300;

    private final long seed;
    private Page[] pages = {new Page()};
    private int pageCount = 1;
    private int[] slots = new int[PAGE_SLOTS];
    private int size;
    private int usedSlots;
    private int firstFree = -1;
    private int nextPage;

    /**
     * Creates an empty table. {@code seed} randomizes the hash, so that clients cannot choose lease IDs that collide.
     */
    LeaseDeadlines(long seed) {
        this.seed = seed;
    }

    private static final class Page {
        final long[] ids = new long[PAGE_SLOTS];
        final long[] expiries = new long[PAGE_SLOTS];
        final long[] states = new long[PAGE_SLOTS];
        /** No lease in this page is due before this time, in milliseconds. */
        long dueMillis = NEVER;

        long expiryMillis(int i) {
            return expiries[i] >> INTERVAL_BITS;
        }
    }

    /** Receives the leases that have expired or need a TTL checkpoint. */
    interface Visitor {
        /** Called when a lease has expired. The lease is now marked as {@linkplain #isExpiryPending ending}. */
        void onExpired(long id);

        /** Called when the remaining TTL of a lease should be checkpointed in the log. */
        void onCheckpointDue(long id, long remainingSeconds);

        /** Returns whether the visitor accepts more leases. */
        boolean hasCapacity();
    }

    int size() {
        return size;
    }

    /** The slot of a lease, valid until the next lease is removed; negative if there is none. */
    int findSlot(long id) {
        int bucket = bucketOf(id);
        return slots[bucket] - 1;
    }

    /**
     * Adds a lease, or resets an existing one.
     *
     * @param checkpointSeconds the checkpointed remaining TTL; 0 if there is no checkpoint
     * @return the lease's slot
     */
    int put(long id, long grantedSeconds, long checkpointSeconds, long expiryMillis) {
        int bucket = bucketOf(id);
        if (slots[bucket] == 0) {
            if (size >= slots.length / 4 * 3) {
                growHashTable();
                bucket = bucketOf(id);
            }
            slots[bucket] = newSlot() + 1;
            size++;
        }
        int slot = slots[bucket] - 1;
        Page page = pages[slot >> PAGE_BITS];
        page.ids[slot & PAGE_MASK] = id;
        page.expiries[slot & PAGE_MASK] = expiryMillis << INTERVAL_BITS;
        page.states[slot & PAGE_MASK] =
                (grantedSeconds << GRANTED_SHIFT) | (Math.min(checkpointSeconds, CHECKPOINT_MASK) << CHECKPOINT_SHIFT);
        updatePageDueTime(page, slot & PAGE_MASK);
        return slot;
    }

    /** Removes a lease if it is present. */
    void remove(long id) {
        int bucket = bucketOf(id);
        int slot = slots[bucket] - 1;
        if (slot < 0) {
            return;
        }
        Page page = pages[slot >> PAGE_BITS];
        page.ids[slot & PAGE_MASK] = 0;
        page.expiries[slot & PAGE_MASK] = firstFree;
        firstFree = slot;
        size--;
        clearBucket(bucket);
    }

    long grantedSeconds(int slot) {
        return packedState(slot) >>> GRANTED_SHIFT;
    }

    /** Returns the last checkpointed TTL of a lease, or 0 if there has been no checkpoint since its renewal. */
    long checkpointSeconds(int slot) {
        return (packedState(slot) >>> CHECKPOINT_SHIFT) & CHECKPOINT_MASK;
    }

    /** Returns whether the lease has been reported to a visitor as expired. */
    boolean isExpiryPending(int slot) {
        return (packedState(slot) & ENDING) != 0;
    }

    long expiryMillis(int slot) {
        return pages[slot >> PAGE_BITS].expiryMillis(slot & PAGE_MASK);
    }

    private long interval(int slot) {
        return pages[slot >> PAGE_BITS].expiries[slot & PAGE_MASK] & INTERVAL_MASK;
    }

    LeaseTimers.Timer timer(int slot) {
        long seconds = grantedSeconds(slot);
        long expiry = expiryMillis(slot);
        long start = expiry - seconds * 1000;
        long late = start + Math.max(seconds * 500, seconds * interval(slot) + TOLERANCE_MILLIS);
        return new LeaseTimers.Timer(interval(slot) == 0 ? Long.MIN_VALUE : start, Math.min(late, expiry), expiry);
    }

    /** Records a renewal. An earlier expiry than the present one has no effect. */
    void extendExpiry(int slot, long expiryMillis) {
        long before = expiryMillis(slot);
        long after = Math.max(before, expiryMillis);
        long longest = interval(slot);
        long latest = longest == 0 ? 1 : Math.min(1000, (after - before) / Math.max(1, grantedSeconds(slot)));
        // The longest interval decays with time, so an extra renewal in between does not replace it.
        pages[slot >> PAGE_BITS].expiries[slot & PAGE_MASK] =
                (after << INTERVAL_BITS) | Math.max(latest, longest - latest / 2);
    }

    /** Clears the TTL checkpoint of a lease, unless a checkpoint with a different value has replaced it. */
    void clearCheckpoint(long id, long checkpointSeconds) {
        int slot = findSlot(id);
        if (slot >= 0 && checkpointSeconds(slot) == checkpointSeconds) {
            Page page = pages[slot >> PAGE_BITS];
            page.states[slot & PAGE_MASK] &= ~(CHECKPOINT_MASK << CHECKPOINT_SHIFT);
            updatePageDueTime(page, slot & PAGE_MASK);
        }
    }

    /** Clears the ending flag of a lease whose expiry was not applied, so that it is reported again. */
    void retryExpiry(long id) {
        int slot = findSlot(id);
        if (slot >= 0) {
            Page page = pages[slot >> PAGE_BITS];
            page.states[slot & PAGE_MASK] &= ~ENDING;
            updatePageDueTime(page, slot & PAGE_MASK);
        }
    }

    /** Keeps a lease that was reported as expired alive until {@code untilMillis}. */
    void suspendExpiry(long id, long untilMillis) {
        int slot = findSlot(id);
        if (slot >= 0) {
            pages[slot >> PAGE_BITS].expiries[slot & PAGE_MASK] = untilMillis << INTERVAL_BITS;
            retryExpiry(id);
        }
    }

    /** Reports due expiries and checkpoints until the visitor is full. The next call resumes at the same page. */
    void visitDueLeases(long nowMillis, Visitor visitor) {
        for (int passed = 0; passed < pageCount && visitor.hasCapacity(); passed++) {
            nextPage = nextPage < pageCount ? nextPage : 0;
            Page page = pages[nextPage];
            if (page.dueMillis <= nowMillis && !visitDueLeases(page, nowMillis, visitor)) {
                return; // The visitor is full; the next call resumes at this page.
            }
            nextPage++;
        }
    }

    /**
     * Reports a checkpoint for up to {@code maxCount} leases that have not been renewed for more than a third of their
     * TTL.
     */
    void visitIdleLeases(long nowMillis, int maxCount, Visitor visitor) {
        int reported = 0;
        for (int slot = 0; slot < usedSlots && reported < maxCount; slot++) {
            Page page = pages[slot >> PAGE_BITS];
            int i = slot & PAGE_MASK;
            long remainingMillis = page.expiryMillis(i) - nowMillis;
            if (page.ids[i] != 0
                    && !isExpiryPending(slot)
                    && remainingMillis > 0
                    && 3 * remainingMillis < 2_000 * grantedSeconds(slot)) {
                reportExpiryOrCheckpoint(page, i, nowMillis, visitor);
                reported++;
            }
        }
    }

    /** Reports the due leases of one page. Returns false if the visitor became full before the end. */
    private static boolean visitDueLeases(Page page, long now, Visitor visitor) {
        long dueMillis = NEVER;
        for (int i = 0; i < PAGE_SLOTS; i++) {
            if (page.ids[i] == 0) {
                continue;
            }
            if (nextDueMillis(page, i) <= now) {
                if (!visitor.hasCapacity()) {
                    return false;
                }
                reportExpiryOrCheckpoint(page, i, now, visitor);
            }
            dueMillis = Math.min(dueMillis, nextDueMillis(page, i));
        }
        page.dueMillis = dueMillis;
        return true;
    }

    private static void reportExpiryOrCheckpoint(Page page, int i, long now, Visitor visitor) {
        long remainingMillis = page.expiryMillis(i) - now;
        if (remainingMillis <= 0) {
            page.states[i] |= ENDING;
            visitor.onExpired(page.ids[i]);
        } else {
            long seconds = (remainingMillis + 999) / 1000; // Round up: a checkpoint must not shorten the lease.
            page.states[i] = (page.states[i] & ~(CHECKPOINT_MASK << CHECKPOINT_SHIFT))
                    | (Math.min(seconds, CHECKPOINT_MASK) << CHECKPOINT_SHIFT);
            visitor.onCheckpointDue(page.ids[i], seconds);
        }
    }

    private static void updatePageDueTime(Page page, int i) {
        page.dueMillis = Math.min(page.dueMillis, nextDueMillis(page, i));
    }

    private static long nextDueMillis(Page page, int i) {
        long state = page.states[i];
        if ((state & ENDING) != 0) {
            return NEVER;
        }
        long checkpoint = (state >>> CHECKPOINT_SHIFT) & CHECKPOINT_MASK;
        long startSeconds = checkpoint == 0 ? state >>> GRANTED_SHIFT : checkpoint;
        long intervalSeconds = Math.max(
                MIN_CHECKPOINT_SECONDS,
                checkpoint == 0 ? startSeconds / 2 : Math.min(MAX_CHECKPOINT_SECONDS, startSeconds / 2));
        return page.expiryMillis(i) - 1000 * Math.max(0, startSeconds - intervalSeconds);
    }

    private long packedState(int slot) {
        return pages[slot >> PAGE_BITS].states[slot & PAGE_MASK];
    }

    private int newSlot() {
        if (firstFree >= 0) {
            int slot = firstFree;
            firstFree = (int) pages[slot >> PAGE_BITS].expiries[slot & PAGE_MASK];
            return slot;
        }
        if (usedSlots == pageCount << PAGE_BITS) {
            if (pageCount == pages.length) {
                pages = Arrays.copyOf(pages, pageCount * 2);
            }
            pages[pageCount++] = new Page();
        }
        return usedSlots++;
    }

    // The methods below implement the hash table, which uses linear probing.

    /** Returns the hash bucket that holds a lease's slot number, or the empty bucket where it would be inserted. */
    private int bucketOf(long id) {
        int mask = slots.length - 1;
        int bucket = hash(id) & mask;
        while (slots[bucket] != 0 && leaseIdInBucket(bucket) != id) {
            bucket = (bucket + 1) & mask;
        }
        return bucket;
    }

    private long leaseIdInBucket(int bucket) {
        int slot = slots[bucket] - 1;
        return pages[slot >> PAGE_BITS].ids[slot & PAGE_MASK];
    }

    /** Empties a hash bucket, and shifts colliding entries back so that linear probing still finds them. */
    private void clearBucket(int emptied) {
        int mask = slots.length - 1;
        int gap = emptied;
        slots[gap] = 0;
        for (int bucket = (gap + 1) & mask; slots[bucket] != 0; bucket = (bucket + 1) & mask) {
            int home = hash(leaseIdInBucket(bucket)) & mask;
            if (((bucket - home) & mask) >= ((bucket - gap) & mask)) {
                slots[gap] = slots[bucket];
                slots[bucket] = 0;
                gap = bucket;
            }
        }
    }

    private void growHashTable() {
        int[] old = slots;
        slots = new int[old.length * 2];
        for (int slot : old) {
            if (slot != 0) {
                slots[bucketOf(pages[(slot - 1) >> PAGE_BITS].ids[(slot - 1) & PAGE_MASK])] = slot;
            }
        }
    }

    private int hash(long id) {
        long mixed = (id ^ seed) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return (int) (mixed ^ (mixed >>> 32));
    }
}
