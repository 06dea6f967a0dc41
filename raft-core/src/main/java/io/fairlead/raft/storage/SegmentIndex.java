package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import java.util.Arrays;
import java.util.List;

/**
 * A sparse index of the live entries in a segment. About every 64 KiB, a <em>mark</em> records an entry's file offset;
 * other entries are found by scanning from the previous mark. Each mark takes 16 bytes of memory.
 *
 * <p>The first entry after a truncation always gets a mark. Otherwise a scan would return the truncated entries, which
 * are still in the file.
 *
 * <p><b>Threads:</b> immutable. A newer index shares the arrays of older ones, which never read beyond their own mark
 * count.
 */
final class SegmentIndex {
    static final int MARK_EVERY_BYTES = 64 << 10;

    /** The index of a segment without entries. */
    static final SegmentIndex EMPTY = new SegmentIndex(new long[4], new int[4], new int[4], 0, 1, 0, true);

    private final long[] indexes;
    private final int[] offsets;
    private final int[] batchEnds;
    private final int markCount;
    private final long firstIndex;
    private final long lastIndex;
    /** Whether the next entry's offset must be indexed, because the index is empty or was just truncated. */
    private final boolean needsMark;

    private SegmentIndex(
            long[] indexes,
            int[] offsets,
            int[] batchEnds,
            int markCount,
            long firstIndex,
            long lastIndex,
            boolean needsMark) {
        this.indexes = indexes;
        this.offsets = offsets;
        this.batchEnds = batchEnds;
        this.markCount = markCount;
        this.firstIndex = firstIndex;
        this.lastIndex = lastIndex;
        this.needsMark = needsMark;
    }

    /**
     * Returns an index that also covers a batch whose first entry starts at {@code offset}. Only one thread may call
     * this method.
     */
    SegmentIndex withEntries(List<Entry> entries, int offset, int batchEnd) {
        if (entries.isEmpty()) {
            return this;
        }
        long[] newIndexes = indexes;
        int[] newOffsets = offsets;
        int[] newEnds = batchEnds;
        int count = markCount;
        int at = offset;
        boolean mark = needsMark;
        if (needsMark) { // Copy the arrays, because older indexes may still read the slots that would be overwritten.
            newIndexes = Arrays.copyOf(newIndexes, Math.max(4, count * 2));
            newOffsets = Arrays.copyOf(newOffsets, newIndexes.length);
            newEnds = Arrays.copyOf(newEnds, newIndexes.length);
        }
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (mark || at - newOffsets[count - 1] >= MARK_EVERY_BYTES) {
                if (count == newIndexes.length) {
                    newIndexes = Arrays.copyOf(newIndexes, count * 2);
                    newOffsets = Arrays.copyOf(newOffsets, count * 2);
                    newEnds = Arrays.copyOf(newEnds, count * 2);
                }
                newIndexes[count] = entry.index();
                newOffsets[count] = at;
                newEnds[count] = batchEnd;
                count++;
                mark = false;
            }
            at += entry.encodedLength();
        }
        long begin = isEmpty() ? entries.get(0).index() : firstIndex;
        return new SegmentIndex(
                newIndexes,
                newOffsets,
                newEnds,
                count,
                begin,
                entries.get(entries.size() - 1).index(),
                false);
    }

    /** Returns a copy without the entries at or after {@code index}. */
    SegmentIndex truncatedFrom(long index) {
        if (index > lastIndex || isEmpty()) {
            return this;
        }
        if (index <= firstIndex) {
            return EMPTY;
        }
        int count = markCount;
        while (indexes[count - 1] >= index) {
            count--;
        }
        return new SegmentIndex(indexes, offsets, batchEnds, count, firstIndex, index - 1, true);
    }

    boolean isEmpty() {
        return lastIndex < firstIndex;
    }

    /** Returns the log index of the first entry. */
    long firstIndex() {
        return firstIndex;
    }

    /** Returns the log index of the last entry, which is less than the first index if the segment is empty. */
    long lastIndex() {
        return lastIndex;
    }

    int markCount() {
        return markCount;
    }

    /** Returns the last mark (sparse index slot) at or before the given entry, which must be in this segment. */
    int findMarkAtOrBefore(long index) {
        int found = Arrays.binarySearch(indexes, 0, markCount, index);
        return found >= 0 ? found : -found - 2;
    }

    /** Returns the log index of the entry in the given slot of the sparse index. */
    long logIndexAtMark(int mark) {
        return indexes[mark];
    }

    /** Returns the file offset of the entry in the given slot of the sparse index. */
    int fileOffsetAtMark(int mark) {
        return offsets[mark];
    }

    /** Returns the end offset of the batch that contains the entry in the given slot of the sparse index. */
    int batchEndOffsetAtMark(int mark) {
        return batchEnds[mark];
    }
}
