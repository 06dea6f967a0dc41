package io.fairlead.kv.lease;

import io.fairlead.kv.internal.StoredLease;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Stores the timers of millions of leases compactly. Each lease has a slot of four longs in a page, and an
 * open-addressing hash table maps IDs to slots. Each page keeps a lower bound of its earliest due time, so a scan skips
 * almost all pages.
 *
 * <p>A lease is due when it expires, or when it is open and its window has passed without a renewal. Its deadline is
 * then fixed. The window follows the interval between the lease's renewals, so a regular heartbeat keeps it open.
 *
 * <p>Without the lease clock, a fixed deadline is a checkpoint of the remaining time, and is repeated. A lease then
 * needs one after half of its remaining time, but after no less than {@value #MIN_CHECKPOINT_SECONDS} s, and at most
 * {@value #MAX_CHECKPOINT_SECONDS} s after its previous one.
 *
 * <p><b>Threads:</b> the lease worker thread only. <b>Memory:</b> 32 bytes per lease, plus 5 to 11 in the hash table.
 */
final class LeaseDeadlines {
    private static final int MIN_CHECKPOINT_SECONDS = 5;
    private static final int MAX_CHECKPOINT_SECONDS = 300;

    /** A window is 1/8 longer than the interval between renewals, plus this time. */
    private static final long WINDOW_MARGIN_MILLIS = 1_000;

    private static final int PAGE_BITS = 10;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final int PAGE_MASK = PAGE_SLOTS - 1;
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * A lease's flags are packed into a long: granted seconds (34 bits), the wait (26), the {@link State} (2), and the
     * changed and ending flags. The wait is the window in milliseconds, which is 0 if renewals are too rare for one.
     * Without the lease clock, it is the checkpoint in seconds.
     */
    private static final int GRANTED_SHIFT = 30;

    private static final int WAIT_SHIFT = 4;
    private static final long WAIT_MASK = (1L << 26) - 1;
    private static final int STATE_SHIFT = 2;
    private static final long STATE_MASK = 3;
    private static final long CHANGED = 2;
    private static final long ENDING = 1;
    private static final State[] STATES = State.values();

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
    private int openCount;
    private int changedCount;
    private boolean usesClock;

    /** Whether a renewal of a lease must be in the log before it is acknowledged. */
    enum State {
        /** It must. */
        FIXED,
        /** It need not within the first window after the grant, and the lease then becomes open. */
        NEW,
        /** It must, until the entry that opens the lease is applied. */
        OPENING,
        /** It need not. */
        OPEN
    }

    /**
     * Creates an empty table. {@code seed} randomizes the hash, so that clients cannot choose lease IDs that collide.
     */
    LeaseDeadlines(long seed, boolean usesClock) {
        this.seed = seed;
        this.usesClock = usesClock;
    }

    private static final class Page {
        final long[] ids = new long[PAGE_SLOTS];
        final long[] expiries = new long[PAGE_SLOTS];
        final long[] renewals = new long[PAGE_SLOTS];
        final long[] flags = new long[PAGE_SLOTS];
        /** No lease in this page is due before this time, in milliseconds. */
        long dueMillis = NEVER;

        int changedCount;
    }

    /** Receives the leases that have expired. */
    interface Visitor {
        /** Called when a lease has expired. The lease is now marked as {@linkplain #isExpiryPending ending}. */
        void onExpired(long id);

        /** Returns whether the visitor accepts more leases. */
        boolean hasCapacity();
    }

    int size() {
        return size;
    }

    boolean usesClock() {
        return usesClock;
    }

    /** Returns whether any lease's remaining time, as the next leader would see it, depends on the lease clock. */
    boolean needsClock() {
        return openCount < size;
    }

    /** Returns whether a change of a lease has not been {@linkplain #takeChanges taken} for the log. */
    boolean hasChanges() {
        return changedCount > 0;
    }

    /** The slot of a lease, valid until the next lease is removed; negative if there is none. */
    int findSlot(long id) {
        int bucket = bucketOf(id);
        return slots[bucket] - 1;
    }

    /** Adds a lease that has just been granted, which counts as its first renewal. */
    void grant(long id, long grantedSeconds, long nowMillis, State state, boolean isChanged) {
        int slot = put(id, grantedSeconds, 0, nowMillis + grantedSeconds * 1000);
        pageOf(slot).expiries[slot & PAGE_MASK] |= 1;
        setState(slot, state);
        setChanged(slot, isChanged);
    }

    /**
     * Adds a lease of an earlier leader, or resets an existing one.
     *
     * @param checkpointSeconds the checkpointed remaining TTL; 0 if there is no checkpoint
     * @return the lease's slot
     */
    int put(long id, long grantedSeconds, long checkpointSeconds, long expiryMillis) {
        remove(id);
        if (size >= slots.length / 4 * 3) {
            growHashTable();
        }
        int slot = newSlot();
        slots[bucketOf(id)] = slot + 1;
        size++;
        Page page = pageOf(slot);
        page.ids[slot & PAGE_MASK] = id;
        page.expiries[slot & PAGE_MASK] = expiryMillis << INTERVAL_BITS;
        page.renewals[slot & PAGE_MASK] = expiryMillis - grantedSeconds * 1000;
        page.flags[slot & PAGE_MASK] = grantedSeconds << GRANTED_SHIFT;
        setWait(slot, usesClock ? StoredLease.firstWindowMillis(grantedSeconds) : checkpointSeconds);
        setState(slot, usesClock || checkpointSeconds != 0 ? State.FIXED : State.OPEN);
        return slot;
    }

    /** Removes a lease if it is present. */
    void remove(long id) {
        int bucket = bucketOf(id);
        int slot = slots[bucket] - 1;
        if (slot < 0) {
            return;
        }
        setState(slot, State.FIXED);
        setChanged(slot, false);
        Page page = pageOf(slot);
        page.ids[slot & PAGE_MASK] = 0;
        page.expiries[slot & PAGE_MASK] = firstFree;
        firstFree = slot;
        size--;
        clearBucket(bucket);
    }

    long grantedSeconds(int slot) {
        return flags(slot) >>> GRANTED_SHIFT;
    }

    State state(int slot) {
        return STATES[(int) ((flags(slot) >>> STATE_SHIFT) & STATE_MASK)];
    }

    /** Returns whether the lease has been reported to a visitor as expired. */
    boolean isExpiryPending(int slot) {
        return (flags(slot) & ENDING) != 0;
    }

    /** Returns when the lease expires, or when the suspension of its expiry ends. */
    long expiryMillis(int slot) {
        return pageOf(slot).expiries[slot & PAGE_MASK] >> INTERVAL_BITS;
    }

    /** Returns the latest time at which the lease may have been renewed. A suspension of expiry does not change it. */
    long renewedMillis(int slot) {
        return pageOf(slot).renewals[slot & PAGE_MASK];
    }

    /** Returns the value for a checkpoint. It is rounded up, because a checkpoint must not shorten the lease. */
    long remainingSeconds(int slot, long nowMillis) {
        return Math.max(1, grantedSeconds(slot) - Math.floorDiv(nowMillis - renewedMillis(slot), 1000));
    }

    private long interval(int slot) {
        return pageOf(slot).expiries[slot & PAGE_MASK] & INTERVAL_MASK;
    }

    LeaseTimers.Timer timer(int slot) {
        long seconds = grantedSeconds(slot);
        long expiry = expiryMillis(slot);
        long start = expiry - seconds * 1000;
        long late = start + Math.max(seconds * 500, seconds * interval(slot) + TOLERANCE_MILLIS);
        return new LeaseTimers.Timer(interval(slot) == 0 ? Long.MIN_VALUE : start, Math.min(late, expiry), expiry);
    }

    /** Records a renewal that arrived at {@code receivedMillis}. It never shortens the lease. */
    void renew(int slot, long receivedMillis, long nowMillis) {
        State state = state(slot);
        if (state == State.NEW) {
            boolean isInWindow = nowMillis < renewedMillis(slot) + waitOf(slot);
            setState(slot, isInWindow ? State.OPEN : State.FIXED);
            setChanged(slot, isInWindow);
        }
        long idleMillis = receivedMillis - renewedMillis(slot);
        if (idleMillis > 0) {
            pageOf(slot).renewals[slot & PAGE_MASK] = receivedMillis;
            if (usesClock) {
                setWait(slot, nextWindowMillis(waitOf(slot), idleMillis, state == State.OPEN));
            }
        }
        long before = expiryMillis(slot);
        long after = Math.max(before, receivedMillis + grantedSeconds(slot) * 1000);
        long longest = interval(slot);
        long latest = longest == 0 ? 1 : Math.min(1000, (after - before) / Math.max(1, grantedSeconds(slot)));
        // The longest interval decays with time, so an extra renewal in between does not replace it.
        pageOf(slot).expiries[slot & PAGE_MASK] = (after << INTERVAL_BITS) | Math.max(latest, longest - latest / 2);
        updatePageDueTime(slot);
    }

    /** The window shrinks only gradually, and not after a grant or an election, which come between two heartbeats. */
    private static long nextWindowMillis(long window, long idleMillis, boolean mayShrink) {
        if (idleMillis > StoredLease.MAX_WINDOW_MILLIS) {
            return 0;
        }
        long needed = Math.max(StoredLease.MIN_WINDOW_MILLIS, idleMillis + idleMillis / 8 + WINDOW_MARGIN_MILLIS);
        return Math.min(StoredLease.MAX_WINDOW_MILLIS, Math.max(needed, mayShrink ? window - idleMillis / 2 : window));
    }

    /** Decides that the entry for a renewal opens the lease, unless its renewals are too rare for that. */
    void startOpening(long id) {
        int slot = findSlot(id);
        if (slot >= 0 && state(slot) == State.FIXED && (!usesClock || waitOf(slot) != 0)) {
            setState(slot, State.OPENING);
        }
    }

    /** Reports that an entry that opens a lease has been applied. */
    void finishOpening(long id) {
        int slot = findSlot(id);
        if (slot >= 0 && state(slot) == State.OPENING) {
            setState(slot, State.OPEN);
        }
    }

    /** Returns whether an entry must list a lease as open. Otherwise, its deadline is fixed from now on. */
    boolean prepareToRecord(int slot) {
        if (state(slot) == State.NEW) {
            setState(slot, State.FIXED);
        }
        return state(slot) != State.FIXED;
    }

    /** Fixes all deadlines. Those that the log lacks become changes. */
    void fixAll(long nowMillis) {
        for (int slot = 0; slot < usedSlots; slot++) {
            if (isUsed(slot) && (prepareToRecord(slot) || !usesClock)) {
                fix(slot, nowMillis);
            }
        }
    }

    private void fix(int slot, long nowMillis) {
        if (!usesClock) {
            setWait(slot, remainingSeconds(slot, nowMillis));
        }
        setState(slot, State.FIXED);
        setChanged(slot, true);
    }

    /** Replaces checkpoints with the lease clock. All leases become changes, because only these timers are exact. */
    void startUsingClock() {
        usesClock = true;
        for (int slot = 0; slot < usedSlots; slot++) {
            if (isUsed(slot)) {
                setWait(slot, StoredLease.firstWindowMillis(grantedSeconds(slot)));
                setChanged(slot, true);
                updatePageDueTime(slot);
            }
        }
    }

    /** Passes on up to {@code maxCount} leases whose change must be written to the log. */
    void takeChanges(int maxCount, LongConsumer changes) {
        int remaining = Math.min(maxCount, changedCount);
        for (int slot = 0; remaining > 0; slot++) {
            if (pageOf(slot).changedCount == 0) {
                slot |= PAGE_MASK;
            } else if ((flags(slot) & CHANGED) != 0) {
                setChanged(slot, false);
                changes.accept(pageOf(slot).ids[slot & PAGE_MASK]);
                remaining--;
            }
        }
    }

    /** Clears the ending flag of a lease whose expiry was not applied, so that it is reported again. */
    void retryExpiry(long id) {
        int slot = findSlot(id);
        if (slot >= 0) {
            pageOf(slot).flags[slot & PAGE_MASK] &= ~ENDING;
            updatePageDueTime(slot);
        }
    }

    /** Keeps a lease that was reported as expired alive until {@code untilMillis}. */
    void suspendExpiry(long id, long untilMillis) {
        int slot = findSlot(id);
        if (slot >= 0) {
            pageOf(slot).expiries[slot & PAGE_MASK] = untilMillis << INTERVAL_BITS;
            retryExpiry(id);
        }
    }

    /**
     * Fixes the deadlines that are due, and reports expiries until the visitor is full. The next call resumes at the
     * same page.
     */
    void visitDueLeases(long nowMillis, Visitor visitor) {
        for (int passed = 0; passed < pageCount && visitor.hasCapacity(); passed++) {
            nextPage = nextPage < pageCount ? nextPage : 0;
            if (pages[nextPage].dueMillis <= nowMillis && !visitPage(nextPage, nowMillis, visitor)) {
                return; // The visitor is full; the next call resumes at this page.
            }
            nextPage++;
        }
    }

    /** Handles the due leases of one page. Returns false if the visitor became full before the end. */
    private boolean visitPage(int number, long now, Visitor visitor) {
        Page page = pages[number];
        long dueMillis = NEVER;
        for (int i = 0; i < PAGE_SLOTS; i++) {
            int slot = (number << PAGE_BITS) | i;
            if (page.ids[i] == 0 || isExpiryPending(slot)) {
                continue;
            }
            if (expiryMillis(slot) <= now) {
                if (!visitor.hasCapacity()) {
                    return false;
                }
                page.flags[i] |= ENDING;
                visitor.onExpired(page.ids[i]);
            }
            if (fixDueMillis(slot) <= now && !isExpiryPending(slot)) {
                fix(slot, now);
            }
            dueMillis = Math.min(dueMillis, nextDueMillis(slot));
        }
        page.dueMillis = dueMillis;
        return true;
    }

    private void updatePageDueTime(int slot) {
        Page page = pageOf(slot);
        page.dueMillis = Math.min(page.dueMillis, nextDueMillis(slot));
    }

    private long nextDueMillis(int slot) {
        return isExpiryPending(slot) ? NEVER : Math.min(expiryMillis(slot), fixDueMillis(slot));
    }

    private long fixDueMillis(int slot) {
        State state = state(slot);
        if (usesClock || state == State.OPENING) {
            return state == State.OPEN ? renewedMillis(slot) + waitOf(slot) : NEVER;
        }
        long granted = grantedSeconds(slot);
        long startSeconds = state == State.OPEN ? granted : waitOf(slot);
        long intervalSeconds = Math.max(
                MIN_CHECKPOINT_SECONDS,
                state == State.OPEN ? startSeconds / 2 : Math.min(MAX_CHECKPOINT_SECONDS, startSeconds / 2));
        return startSeconds > intervalSeconds
                ? renewedMillis(slot) + 1000 * (granted - startSeconds + intervalSeconds)
                : NEVER;
    }

    private long waitOf(int slot) {
        return (flags(slot) >>> WAIT_SHIFT) & WAIT_MASK;
    }

    private void setWait(int slot, long value) {
        setBits(slot, WAIT_SHIFT, WAIT_MASK, Math.min(value, WAIT_MASK));
    }

    @SuppressWarnings("EnumOrdinal") // The number is only kept in memory.
    private void setState(int slot, State state) {
        openCount += (state == State.OPEN ? 1 : 0) - (state(slot) == State.OPEN ? 1 : 0);
        setBits(slot, STATE_SHIFT, STATE_MASK, state.ordinal());
        updatePageDueTime(slot);
    }

    private void setChanged(int slot, boolean isChanged) {
        if (isChanged != ((flags(slot) & CHANGED) != 0)) {
            Page page = pageOf(slot);
            page.flags[slot & PAGE_MASK] ^= CHANGED;
            page.changedCount += isChanged ? 1 : -1;
            changedCount += isChanged ? 1 : -1;
        }
    }

    private void setBits(int slot, int shift, long mask, long value) {
        pageOf(slot).flags[slot & PAGE_MASK] = (flags(slot) & ~(mask << shift)) | (value << shift);
    }

    private long flags(int slot) {
        return pageOf(slot).flags[slot & PAGE_MASK];
    }

    private boolean isUsed(int slot) {
        return pageOf(slot).ids[slot & PAGE_MASK] != 0;
    }

    private Page pageOf(int slot) {
        return pages[slot >> PAGE_BITS];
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
