package io.fairlead.chaos.check;

import java.util.Arrays;

/**
 * A hash set of the search states already visited, each a bit set of linearized operations and a model state. Leading
 * words that are all ones and trailing words that are all zeros are not stored. Entries are compared in full, so hash
 * collisions cannot change the verdict.
 */
final class VisitedStateSet {
    private static final int MAX_WORDS = 1 << 25;

    private long[] arena = new long[1 << 12];
    private int used = 1;
    private int[] slots = new int[1 << 10];
    private int count;

    /** Returns whether the set has reached its memory limit. */
    boolean isFull() {
        return used > MAX_WORDS;
    }

    /**
     * Adds a search state, and returns false if it was already present.
     *
     * @param placed the bit set of linearized operations
     * @param from the index of the first word that is not all ones
     * @param to the index after the last word that is not zero
     */
    boolean add(long[] placed, int from, int to, int state) {
        if (count * 3L > slots.length * 2L) {
            grow();
        }
        int slot = findSlot(placed, from, to, state);
        if (slots[slot] != 0) {
            return false;
        }
        int length = Math.max(0, to - from);
        if (used + length + 1 > arena.length) {
            // Grow only to just above the limit, because the old and the new array must fit in memory together.
            int doubled = arena.length >= MAX_WORDS / 2 ? MAX_WORDS + MAX_WORDS / 64 : arena.length * 2;
            arena = Arrays.copyOf(arena, Math.max(doubled, used + length + 1));
        }
        slots[slot] = used;
        arena[used] = packHeader(from, length, state);
        System.arraycopy(placed, from, arena, used + 1, length);
        used += length + 1;
        count++;
        return true;
    }

    private static long packHeader(int from, int length, int state) {
        return ((long) from << 44) | ((long) length << 24 & 0xFFFFF000000L) | (state & 0xFFFFFFL);
    }

    private int findSlot(long[] placed, int from, int to, int state) {
        int length = Math.max(0, to - from);
        long header = packHeader(from, length, state);
        int slot = slotOf(hash(header, placed, from, length));
        while (slots[slot] != 0 && !entryEquals(slots[slot], header, placed, from, length)) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private static long hash(long header, long[] words, int from, int length) {
        long hash = header * 0x9E3779B97F4A7C15L;
        for (int i = from; i < from + length; i++) {
            hash = (hash ^ words[i]) * 0xBF58476D1CE4E5B9L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    private int slotOf(long hash) {
        return (int) (hash >>> 17) & (slots.length - 1);
    }

    private boolean entryEquals(int at, long header, long[] placed, int from, int length) {
        return arena[at] == header && Arrays.equals(arena, at + 1, at + 1 + length, placed, from, from + length);
    }

    private void grow() {
        int[] old = slots;
        slots = new int[old.length * 2];
        for (int at : old) {
            if (at != 0) {
                int length = (int) (arena[at] >>> 24) & 0xFFFFF;
                int slot = slotOf(hash(arena[at], arena, at + 1, length));
                while (slots[slot] != 0) {
                    slot = (slot + 1) & (slots.length - 1);
                }
                slots[slot] = at;
            }
        }
    }
}
