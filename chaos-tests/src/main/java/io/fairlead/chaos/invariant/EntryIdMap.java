package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.EntryId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * A map from a log entry's term and index to a long. Few indexes have entries of several terms, so the first entry of
 * each index is kept in an array and the others in a hash map.
 */
final class EntryIdMap {
    /** The result for an entry that has no value. It must not be stored as a value. */
    static final long NONE = Long.MIN_VALUE;

    private long[] terms = new long[1024];
    private long[] numbers = newValueArray(1024);
    private final Map<EntryId, Long> others = new HashMap<>();

    private static long[] newValueArray(int size) {
        long[] numbers = new long[size];
        Arrays.fill(numbers, NONE);
        return numbers;
    }

    long get(long term, long index) {
        if (index < 0 || index >= numbers.length || numbers[(int) index] == NONE) {
            return NONE;
        }
        return terms[(int) index] == term ? numbers[(int) index] : others.getOrDefault(new EntryId(term, index), NONE);
    }

    /** Stores a value for an entry unless it has one. Returns the existing value, or {@link #NONE}. */
    long putIfAbsent(long term, long index, long number) {
        long known = get(term, index);
        if (known == NONE) {
            put(term, Math.toIntExact(index), number);
        }
        return known;
    }

    private void put(long term, int index, long number) {
        if (index >= numbers.length) {
            int size = Math.max(index + 1, numbers.length * 2);
            terms = Arrays.copyOf(terms, size);
            int from = numbers.length;
            numbers = Arrays.copyOf(numbers, size);
            Arrays.fill(numbers, from, size, NONE);
        }
        if (numbers[index] == NONE) {
            terms[index] = term;
            numbers[index] = number;
        } else {
            others.put(new EntryId(term, index), number);
        }
    }
}
