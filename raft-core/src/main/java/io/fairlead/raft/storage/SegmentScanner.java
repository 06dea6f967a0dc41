package io.fairlead.raft.storage;

import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment's batches sequentially. The read buffer holds at most 1 MiB, or one batch if that is larger.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
final class SegmentScanner {
    private static final int WINDOW_BYTES = 1 << 20;

    private final DiskFile file;
    private final long size;
    private final int salt;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;
    private long position;

    /** Creates a scanner that starts after the segment header. */
    SegmentScanner(DiskFile file, int salt) throws IOException {
        this(file, salt, SegmentHeader.BYTES);
    }

    SegmentScanner(DiskFile file, int salt, long position) throws IOException {
        this.file = file;
        this.size = file.size();
        this.salt = salt;
        this.position = position;
    }

    /** Returns the file offset at which the next batch is expected. */
    long position() {
        return position;
    }

    long fileSize() {
        return size;
    }

    /**
     * Reads the batch at {@link #position} and advances past it. Returns null if there is no intact batch. The entries
     * are valid until the next call.
     */
    @Nullable Batch readNextBatch() throws IOException {
        Batch.Header header = peekHeader();
        Batch batch = header == null ? null : readBatch(header);
        if (batch != null) {
            position += batch.header().totalBytes();
        }
        return batch;
    }

    /** Returns the batch header at {@link #position} without advancing, or null if there is no valid header. */
    Batch.@Nullable Header peekHeader() throws IOException {
        if (!fillBuffer(Batch.HEADER_BYTES)) {
            return null;
        }
        Batch.Header header = Batch.decodeHeader(window, offsetInReadBuffer(), salt, position);
        return header != null && header.bodyBytes() >= 0 && header.totalBytes() <= size - position ? header : null;
    }

    private @Nullable Batch readBatch(Batch.Header header) throws IOException {
        try {
            return fillBuffer(header.totalBytes()) ? Batch.decode(header, window, offsetInReadBuffer()) : null;
        } catch (IllegalArgumentException e) {
            return null; // The checksum matches, but the batch is malformed.
        }
    }

    /** Skips a batch without reading its body. */
    void skipBatch(Batch.Header header) {
        position += header.totalBytes();
    }

    /** Advances by at least one byte to the next valid batch header. Returns false if there is none. */
    boolean seekNextBatchHeader() throws IOException {
        position++;
        while (fillBuffer(Batch.HEADER_BYTES)) {
            int at = offsetInReadBuffer();
            int end = window.limit() - Batch.HEADER_BYTES;
            while (at <= end && window.getInt(at) != Batch.MAGIC) {
                boolean zeros = at + Long.BYTES <= window.limit() && window.getLong(at) == 0;
                // Skip zeros quickly: they fill most unused space, and no header starts with a zero.
                at += zeros ? Long.BYTES : 1;
            }
            position = windowStart + at;
            if (at <= end) {
                if (peekHeader() != null) {
                    return true;
                }
                position++;
            }
        }
        return false;
    }

    /** Returns whether the file has a non-zero byte at or after {@code from}. */
    boolean hasNonZeroBytesFrom(long from) throws IOException {
        long before = position;
        position = from;
        boolean found = false;
        while (position < size && !found) {
            fillBuffer((int) Math.min(WINDOW_BYTES, size - position));
            int at = offsetInReadBuffer();
            while (at + Long.BYTES <= window.limit() && window.getLong(at) == 0) {
                at += Long.BYTES;
            }
            for (; at < window.limit() && !found; at++) {
                found = window.get(at) != 0;
            }
            position = windowStart + window.limit();
        }
        position = before;
        return found;
    }

    private int offsetInReadBuffer() {
        return (int) (position - windowStart);
    }

    /** Loads {@code length} bytes at the current position into the buffer. Returns false if the file is too short. */
    private boolean fillBuffer(int length) throws IOException {
        if (length > size - position) {
            return false;
        }
        if (position >= windowStart && position + length <= windowStart + window.limit()) {
            return true;
        }
        int readBytes = (int) Math.min(Math.max(length, WINDOW_BYTES), size - position);
        if (window.capacity() < readBytes || window.capacity() > WINDOW_BYTES) {
            window = ByteBuffer.allocate(0); // The heap may be too small for two large batches.
            window = ByteBuffer.allocate(readBytes);
        }
        DiskFiles.readFully(file, window.clear().limit(readBytes), position);
        windowStart = position;
        return window.limit() >= length;
    }
}
