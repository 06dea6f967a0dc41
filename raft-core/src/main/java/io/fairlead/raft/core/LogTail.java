package io.fairlead.raft.core;

import io.fairlead.raft.message.Entry;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest log entries in a resizable ring buffer, which also gives the byte size of any range. The cache
 * always ends at the last entry of the log. If it is empty, its first index is the one after that entry.
 */
final class LogTail {
    private static final int INITIAL_CAPACITY = 256;
    /** Entries that no peer is known to need may use 1/32 of the cache, in case a slightly lagging peer needs them. */
    private static final int RECENT_DIVISOR = 32;

    /** The heap that an entry needs in addition to its bytes: its object, its array's header and its slots here. */
    private static final int ENTRY_OVERHEAD_BYTES = 80;

    private final long cacheBytes;
    private final long recentBytes;

    private @Nullable Entry[] ring = new @Nullable Entry[INITIAL_CAPACITY];
    /** The cumulative byte offset at which each entry ends. The first cached entry begins at {@link #startOffset}. */
    private long[] endOffsets = new long[INITIAL_CAPACITY];

    private long startOffset;
    private long first;
    private long last;
    /**
     * The last slice returned. It is reused, because the log writer and the followers usually need the same entries.
     */
    private EntrySlice lastSlice = EntrySlice.EMPTY;

    /** Creates an empty cache for a log that ends at index {@code last}. */
    LogTail(long last, long cacheBytes) {
        this.last = last;
        this.first = last + 1;
        this.cacheBytes = cacheBytes;
        this.recentBytes = cacheBytes / RECENT_DIVISOR;
    }

    /** Returns the index of the first entry that is in memory. */
    long firstIndex() {
        return first;
    }

    /** Returns the index of the last entry of the log. */
    long lastIndex() {
        return last;
    }

    void add(Entry entry) {
        if (last + 1 - first == ring.length) {
            resize(ring.length * 2);
        }
        last++;
        ring[ringSlotOf(last)] = entry;
        endOffsets[ringSlotOf(last)] = startOffsetOf(last) + entry.encodedLength();
    }

    /** Removes the entries from {@code index} on. The index may precede the first cached entry. */
    void truncateFrom(long index) {
        for (long i = Math.max(index, first); i <= last; i++) {
            ring[ringSlotOf(i)] = null;
        }
        lastSlice = EntrySlice.EMPTY;
        last = index - 1;
        first = Math.min(first, index);
    }

    /** Empties the cache, so that the next entry is {@code index + 1}. */
    void reset(long index) {
        Arrays.fill(ring, null);
        lastSlice = EntrySlice.EMPTY;
        last = index;
        first = index + 1;
    }

    /** Returns an immutable list of the entries from {@code from} on that fit in {@code maxBytes}, but at least one. */
    List<Entry> entries(long from, int maxBytes) {
        long to = last;
        if (bytesInRange(from, to) > maxBytes) {
            to = from;
            while (to < last && bytesInRange(from, to + 1) <= maxBytes) {
                to++;
            }
        }
        return slice(from, to);
    }

    /** Returns an immutable list of the entries {@code from} to {@code to}, inclusive. */
    List<Entry> slice(long from, long to) {
        if (!lastSlice.coversExactRange(from, to)) {
            @Nullable Entry[] entries = new @Nullable Entry[(int) (to + 1 - from)];
            int untilWrap = Math.min(entries.length, ring.length - ringSlotOf(from));
            System.arraycopy(ring, ringSlotOf(from), entries, 0, untilWrap);
            System.arraycopy(ring, 0, entries, untilWrap, entries.length - untilWrap);
            lastSlice = new EntrySlice(from, entries);
        }
        return lastSlice;
    }

    /** Returns the encoded size of the entries {@code from} to {@code to}, inclusive, or 0 for an empty range. */
    long bytesInRange(long from, long to) {
        return to < from ? 0 : endOffsets[ringSlotOf(to)] - startOffsetOf(from);
    }

    private long startOffsetOf(long index) {
        return index <= first ? startOffset : endOffsets[ringSlotOf(index - 1)];
    }

    /** Evicts the entries before {@code index}. */
    void dropBefore(long index) {
        while (first < index && first <= last) {
            dropFirst();
        }
    }

    /** Returns about how much heap the cached entries use. */
    long heapBytes() {
        return bytesInRange(first, last) + (last + 1 - first) * ENTRY_OVERHEAD_BYTES;
    }

    /** Returns the size up to which the cache may keep entries that no peer needs. */
    long recentBytes() {
        return recentBytes;
    }

    /** Returns whether the cache is larger than {@link #recentBytes}. */
    boolean isAboveEvictionThreshold() {
        return bytesInRange(first, last) > recentBytes;
    }

    /**
     * Evicts the oldest entries. Entries that a peer needs may fill the cache, but others only a small part of it,
     * because a copying garbage collector spends time on every retained entry.
     *
     * @param lastEvictableIndex the last index that may be evicted
     * @param neededFrom the first index that a peer still needs
     */
    void evict(long lastEvictableIndex, long neededFrom) {
        while (first <= lastEvictableIndex
                && bytesInRange(first, last) > (first < neededFrom ? recentBytes : cacheBytes)) {
            dropFirst();
        }
        if (ring.length > INITIAL_CAPACITY && last + 1 - first < ring.length / 8) {
            resize(4 * Integer.highestOneBit((int) (last + 1 - first)));
        }
    }

    private void dropFirst() {
        startOffset = endOffsets[ringSlotOf(first)];
        ring[ringSlotOf(first)] = null;
        if (lastSlice.startsAt(first)) {
            lastSlice = EntrySlice.EMPTY;
        }
        first++;
    }

    /** Returns the number of slots in the ring buffer. */
    int capacity() {
        return ring.length;
    }

    private void resize(int capacity) {
        @Nullable Entry[] resized = new @Nullable Entry[Math.max(capacity, INITIAL_CAPACITY)];
        long[] resizedEnds = new long[resized.length];
        for (long i = first; i <= last; i++) {
            int slot = (int) (i & (resized.length - 1));
            resized[slot] = ring[ringSlotOf(i)];
            resizedEnds[slot] = endOffsets[ringSlotOf(i)];
        }
        ring = resized;
        endOffsets = resizedEnds;
    }

    private int ringSlotOf(long index) {
        return (int) (index & (ring.length - 1));
    }
}
