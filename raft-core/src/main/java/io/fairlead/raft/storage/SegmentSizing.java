package io.fairlead.raft.storage;

/**
 * Chooses the sizes of segment files. They grow with the bytes that a log has written, so that a busy log soon reuses
 * files of the full size, and a small or idle log preallocates little.
 *
 * <p><b>Threads:</b> the log writer, except for {@link #spareBytes}.
 */
final class SegmentSizing {
    private static final int SMALLEST_BYTES = 64 << 10;
    private static final int SMALLEST_SPARE_BYTES = 256 << 10;

    /** Writes count toward the size of new files for about this many trim intervals. */
    private static final int REMEMBERED_INTERVALS = 16;

    private final int segmentBytes;
    private long writtenBytes;
    private volatile long spareBytes;

    SegmentSizing(int segmentBytes) {
        this.segmentBytes = segmentBytes;
        updateSpareSize(0);
    }

    void onWritten(int bytes) {
        writtenBytes += bytes;
    }

    /** Forgets a burst of writes, given the bytes that were written in the last trim interval. */
    void limitToRecentRate(long recentBytes) {
        writtenBytes = Math.min(writtenBytes, recentBytes * REMEMBERED_INTERVALS);
    }

    /** Recomputes {@link #spareBytes}. The log's size counts too, or a slowly growing log would need very many files. */
    void updateSpareSize(long logBytes) {
        spareBytes = Math.min(segmentBytes, Math.max(SMALLEST_SPARE_BYTES, Math.max(3 * writtenBytes, logBytes / 16)));
    }

    /** Returns the size of a file that is preallocated in the background. */
    long spareBytes() {
        return spareBytes;
    }

    /** Returns the size of a file that the writer has to wait for, and that starts with {@code usedBytes} of data. */
    long immediateBytes(long usedBytes) {
        long free = Math.max(SMALLEST_BYTES, Math.min(writtenBytes, segmentBytes / 64));
        return Math.max(usedBytes, Math.min(segmentBytes, usedBytes + free));
    }

    /** Returns whether this much unused space in one file is worth giving back. */
    boolean isExcessive(long unusedBytes) {
        return unusedBytes > 3 * spareBytes;
    }
}
