package io.fairlead.kv.lease;

import java.util.Arrays;

/**
 * Stores the deadlines of millions of leases compactly. Each lease has a slot of three longs in a page, and an
 * open-addressing hash table maps IDs to slots. Each page keeps a lower bound of its earliest due time, so a renewal is
 * a single write and a scan skips almost all pages.
 *
 * <p>A lease is due when it expires or needs a TTL checkpoint. It needs a checkpoint after half of its remaining time,
 * but after no less than {@value #MIN_NOTE_SECONDS} s, and at most {@value #MAX_NOTE_SECONDS} s after its previous
 * checkpoint. A lease that is renewed every third of its TTL never needs one.
 *
 * <p><b>Threads:</b> the lease worker thread only. <b>Memory:</b> 24 bytes per lease, plus 5 to 11 in the hash table.
 */
final class LeaseTimes {
    static final int MIN_NOTE_SECONDS = 5;
    static final int MAX_NOTE_SECONDS = 300;

    private static final int PAGE_BITS = 10;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final int PAGE_MASK = PAGE_SLOTS - 1;
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * A lease's state is packed into a long: granted seconds (34 bits), checkpointed seconds (29), and the ending flag
     * (1).
     */
    private static final int GRANTED_SHIFT = 30;

    private static final int NOTED_SHIFT = 1;
    private static final long MAX_NOTED = (1L << 29) - 1;
    private static final long ENDING = 1;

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
    LeaseTimes(long seed) {
        this.seed = seed;
    }

    private static final class Page {
        final long[] ids = new long[PAGE_SLOTS];
        final long[] expiries = new long[PAGE_SLOTS];
        final long[] states = new long[PAGE_SLOTS];
        /** No lease in this page is due before this time, in milliseconds. */
        long due = NEVER;
    }

    /** Receives the leases that have expired or need a TTL checkpoint. */
    interface Visitor {
        /** Called when a lease has expired. The lease is now marked as {@linkplain #isEnding ending}. */
        void expired(long id);

        /** Called when the remaining TTL of a lease should be checkpointed in the log. */
        void noted(long id, long remainingSeconds);

        /** Returns whether the visitor accepts more leases. */
        boolean isReady();
    }

    int size() {
        return size;
    }

    /** The slot of a lease, valid until the next lease is removed; negative if there is none. */
    int find(long id) {
        int place = placeOf(id);
        return slots[place] - 1;
    }

    /**
     * Adds a lease, or resets an existing one.
     *
     * @param notedSeconds the checkpointed remaining TTL; 0 if there is no checkpoint
     * @return the lease's slot
     */
    int put(long id, long grantedSeconds, long notedSeconds, long expiryMillis) {
        int place = placeOf(id);
        if (slots[place] == 0) {
            if (size >= slots.length / 4 * 3) {
                grow();
                place = placeOf(id);
            }
            slots[place] = newSlot() + 1;
            size++;
        }
        int slot = slots[place] - 1;
        Page page = pages[slot >> PAGE_BITS];
        page.ids[slot & PAGE_MASK] = id;
        page.expiries[slot & PAGE_MASK] = expiryMillis;
        page.states[slot & PAGE_MASK] =
                (grantedSeconds << GRANTED_SHIFT) | (Math.min(notedSeconds, MAX_NOTED) << NOTED_SHIFT);
        watch(page, slot & PAGE_MASK);
        return slot;
    }

    /** Removes a lease if it is present. */
    void remove(long id) {
        int place = placeOf(id);
        int slot = slots[place] - 1;
        if (slot < 0) {
            return;
        }
        Page page = pages[slot >> PAGE_BITS];
        page.ids[slot & PAGE_MASK] = 0;
        page.expiries[slot & PAGE_MASK] = firstFree;
        firstFree = slot;
        size--;
        close(place);
    }

    long grantedSeconds(int slot) {
        return state(slot) >>> GRANTED_SHIFT;
    }

    /** Returns the last checkpointed TTL of a lease, or 0 if there has been no checkpoint since its renewal. */
    long notedSeconds(int slot) {
        return (state(slot) >>> NOTED_SHIFT) & MAX_NOTED;
    }

    /** Returns whether the lease has been reported to a visitor as expired. */
    boolean isEnding(int slot) {
        return (state(slot) & ENDING) != 0;
    }

    long expiryMillis(int slot) {
        return pages[slot >> PAGE_BITS].expiries[slot & PAGE_MASK];
    }

    /** Postpones the expiry of a lease. An earlier time has no effect. */
    void extend(int slot, long expiryMillis) {
        long[] expiries = pages[slot >> PAGE_BITS].expiries;
        expiries[slot & PAGE_MASK] = Math.max(expiries[slot & PAGE_MASK], expiryMillis);
    }

    /** Clears the TTL checkpoint of a lease, unless a checkpoint with a different value has replaced it. */
    void clearNote(long id, long notedSeconds) {
        int slot = find(id);
        if (slot >= 0 && notedSeconds(slot) == notedSeconds) {
            Page page = pages[slot >> PAGE_BITS];
            page.states[slot & PAGE_MASK] &= ~(MAX_NOTED << NOTED_SHIFT);
            watch(page, slot & PAGE_MASK);
        }
    }

    /** Clears the ending flag of a lease whose expiry was not applied, so that it is reported again. */
    void showAgain(long id) {
        int slot = find(id);
        if (slot >= 0) {
            Page page = pages[slot >> PAGE_BITS];
            page.states[slot & PAGE_MASK] &= ~ENDING;
            watch(page, slot & PAGE_MASK);
        }
    }

    /** Keeps a lease that was reported as expired alive until {@code untilMillis}. */
    void hold(long id, long untilMillis) {
        int slot = find(id);
        if (slot >= 0) {
            pages[slot >> PAGE_BITS].expiries[slot & PAGE_MASK] = untilMillis;
            showAgain(id);
        }
    }

    /** Reports due expiries and checkpoints until the visitor is full. The next call resumes at the same page. */
    void visit(long nowMillis, Visitor visitor) {
        for (int passed = 0; passed < pageCount && visitor.isReady(); passed++) {
            nextPage = nextPage < pageCount ? nextPage : 0;
            Page page = pages[nextPage];
            if (page.due <= nowMillis && !visit(page, nowMillis, visitor)) {
                return; // The visitor is full; the next call resumes at this page.
            }
            nextPage++;
        }
    }

    /**
     * Reports a checkpoint for up to {@code maxCount} leases that have not been renewed for more than a third of their
     * TTL.
     */
    void visitSilent(long nowMillis, int most, Visitor visitor) {
        int shown = 0;
        for (int slot = 0; slot < usedSlots && shown < most; slot++) {
            Page page = pages[slot >> PAGE_BITS];
            int i = slot & PAGE_MASK;
            long left = page.expiries[i] - nowMillis;
            if (page.ids[i] != 0 && !isEnding(slot) && left > 0 && 3 * left < 2_000 * grantedSeconds(slot)) {
                show(page, i, nowMillis, visitor);
                shown++;
            }
        }
    }

    /** Reports the due leases of one page. Returns false if the visitor became full before the end. */
    private static boolean visit(Page page, long now, Visitor visitor) {
        long due = NEVER;
        for (int i = 0; i < PAGE_SLOTS; i++) {
            if (page.ids[i] == 0) {
                continue;
            }
            if (due(page, i) <= now) {
                if (!visitor.isReady()) {
                    return false;
                }
                show(page, i, now, visitor);
            }
            due = Math.min(due, due(page, i));
        }
        page.due = due;
        return true;
    }

    private static void show(Page page, int i, long now, Visitor visitor) {
        long left = page.expiries[i] - now;
        if (left <= 0) {
            page.states[i] |= ENDING;
            visitor.expired(page.ids[i]);
        } else {
            long seconds = (left + 999) / 1000; // Round up: a checkpoint must not shorten the lease.
            page.states[i] =
                    (page.states[i] & ~(MAX_NOTED << NOTED_SHIFT)) | (Math.min(seconds, MAX_NOTED) << NOTED_SHIFT);
            visitor.noted(page.ids[i], seconds);
        }
    }

    private static void watch(Page page, int i) {
        page.due = Math.min(page.due, due(page, i));
    }

    private static long due(Page page, int i) {
        long state = page.states[i];
        if ((state & ENDING) != 0) {
            return NEVER;
        }
        long noted = (state >>> NOTED_SHIFT) & MAX_NOTED;
        long had = noted == 0 ? state >>> GRANTED_SHIFT : noted;
        long rest = Math.max(MIN_NOTE_SECONDS, noted == 0 ? had / 2 : Math.min(MAX_NOTE_SECONDS, had / 2));
        return page.expiries[i] - 1000 * Math.max(0, had - rest);
    }

    private long state(int slot) {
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
    private int placeOf(long id) {
        int mask = slots.length - 1;
        int place = hash(id) & mask;
        while (slots[place] != 0 && idAt(place) != id) {
            place = (place + 1) & mask;
        }
        return place;
    }

    private long idAt(int place) {
        int slot = slots[place] - 1;
        return pages[slot >> PAGE_BITS].ids[slot & PAGE_MASK];
    }

    /** Empties a hash bucket, and shifts colliding entries back so that linear probing still finds them. */
    private void close(int emptied) {
        int mask = slots.length - 1;
        int gap = emptied;
        slots[gap] = 0;
        for (int place = (gap + 1) & mask; slots[place] != 0; place = (place + 1) & mask) {
            int wanted = hash(idAt(place)) & mask;
            if (((place - wanted) & mask) >= ((place - gap) & mask)) {
                slots[gap] = slots[place];
                slots[place] = 0;
                gap = place;
            }
        }
    }

    private void grow() {
        int[] old = slots;
        slots = new int[old.length * 2];
        for (int slot : old) {
            if (slot != 0) {
                slots[placeOf(pages[(slot - 1) >> PAGE_BITS].ids[(slot - 1) & PAGE_MASK])] = slot;
            }
        }
    }

    private int hash(long id) {
        long mixed = (id ^ seed) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return (int) (mixed ^ (mixed >>> 32));
    }
}
