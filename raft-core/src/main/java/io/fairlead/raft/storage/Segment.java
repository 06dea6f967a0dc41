package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * One file of the log, with an index of its entries.
 *
 * <p><b>Threads:</b> only the log writer modifies a segment; other threads may read entries concurrently.
 */
final class Segment implements AutoCloseable {
    static final String SUFFIX = ".log";
    private static final int MAX_READ_AHEAD_BYTES = 1 << 20;

    final String path;
    final SegmentHeader header;

    /** The handle for recovery and writing. A running log keeps it open only for its newest segment. */
    final DiskFile file;

    private final int salt;

    private volatile SegmentIndex index = SegmentIndex.EMPTY;
    private volatile boolean closed;
    private volatile long bytes;
    private volatile long usedBytes = SegmentHeader.BYTES;
    private volatile long lowestTruncationIndex = Long.MAX_VALUE;

    Segment(String path, SegmentHeader header, DiskFile file) {
        this.path = path;
        this.header = header;
        this.file = file;
        this.salt = header.checksumSalt();
        this.bytes = header.fileBytes();
    }

    /** Returns a segment with the same index that is backed by a copy of the file. */
    Segment withFile(SegmentHeader newHeader, DiskFile newFile) {
        Segment moved = new Segment(path, newHeader, newFile);
        moved.index = index;
        moved.usedBytes = usedBytes;
        moved.lowestTruncationIndex = lowestTruncationIndex;
        return moved;
    }

    static String fileName(long sequence) {
        return HexFormat.of().toHexDigits(sequence) + SUFFIX;
    }

    /** Parses the sequence number from a segment's file name. Returns 0 for other names. */
    static long parseSequence(String name) {
        int end = name.indexOf(SUFFIX);
        try {
            return end < 0 ? 0 : Long.parseUnsignedLong(name.substring(0, end), 16);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    int checksumSalt() {
        return salt;
    }

    SegmentIndex sparseIndex() {
        return index;
    }

    EntryId previousEntryId() {
        return header.prev();
    }

    /** Returns the size of the file, including preallocated space. */
    long fileSizeBytes() {
        return bytes;
    }

    /** Returns the number of bytes that the header and the batches occupy. */
    long usedBytes() {
        return usedBytes;
    }

    /** Returns about how many bytes of the file precede an entry; all used bytes if the entry is in a later segment. */
    long bytesBefore(long entryIndex) {
        SegmentIndex marks = index;
        return marks.isEmpty() || entryIndex > marks.lastIndex()
                ? usedBytes
                : marks.fileOffsetAtMark(marks.findMarkAtOrBefore(Math.max(entryIndex, marks.firstIndex())));
    }

    /** Returns the lowest index from which a batch in this segment has truncated the log. */
    long lowestTruncationIndex() {
        return lowestTruncationIndex;
    }

    /**
     * Records that a batch in this segment truncates the log from the given index, which may be in an earlier segment.
     */
    void recordTruncation(long from) {
        lowestTruncationIndex = Math.min(lowestTruncationIndex, from);
    }

    /**
     * Adds the entries of a batch to the index. The first entry starts at {@code offset}, and the batch ends at
     * {@code batchEnd}.
     */
    void addEntriesToIndex(List<Entry> entries, int offset, int batchEnd) {
        index = index.withEntries(entries, offset, batchEnd);
        usedBytes = batchEnd;
        bytes = Math.max(bytes, batchEnd);
    }

    /** Removes the entries at or after {@code from} from the index. The file is unchanged. */
    void truncateIndexFrom(long from) {
        index = index.truncatedFrom(from);
    }

    /** Writes the footer at the end of the file, after the last batch. */
    void seal(long lastBatch, EntryId last, long end, boolean hasSuccessor) throws IOException {
        SegmentFooter footer = new SegmentFooter(lastBatch, last, end, index, hasSuccessor);
        long position = Math.max(bytes - footer.encodedLength(), end);
        file.write(footer.encode(salt), position);
        bytes = position + footer.encodedLength();
    }

    /** Adds the entries in {@code [from, to)} to {@code target}, stopping after about {@code maxBytes}. */
    void readEntries(DiskFile source, long from, long to, int maxBytes, List<Entry> target) throws IOException {
        SegmentIndex sparseIndex = index;
        long end = Math.min(to, sparseIndex.lastIndex() + 1);
        if (sparseIndex.isEmpty() || from < sparseIndex.firstIndex() || from >= end) {
            return;
        }
        new EntryCursor(source, sparseIndex, from, end, maxBytes).readEntriesInto(target);
    }

    /**
     * Reads entries sequentially from the nearest position in the sparse index, with a single disk read where possible.
     */
    private final class EntryCursor {
        private final DiskFile source;
        private final SegmentIndex sparseIndex;
        private final long end;
        private final int maxBytes;
        private long nextRequested;
        private int mark;
        private long position;
        private long batchEnd;
        private long next;
        private ByteBuffer block = ByteBuffer.allocate(0);
        private long blockOffset;

        EntryCursor(DiskFile source, SegmentIndex sparseIndex, long from, long end, int maxBytes) {
            this.source = source;
            this.sparseIndex = sparseIndex;
            this.nextRequested = from;
            this.end = end;
            this.maxBytes = maxBytes;
            seekToSparseIndexMark(sparseIndex.findMarkAtOrBefore(from));
        }

        private void seekToSparseIndexMark(int newMark) {
            mark = newMark;
            position = sparseIndex.fileOffsetAtMark(newMark);
            batchEnd = sparseIndex.batchEndOffsetAtMark(newMark);
            next = sparseIndex.logIndexAtMark(newMark);
        }

        void readEntriesInto(List<Entry> target) throws IOException {
            int bytesRead = 0;
            while (nextRequested < end && (bytesRead == 0 || bytesRead < maxBytes)) {
                if (mark + 1 < sparseIndex.markCount() && sparseIndex.logIndexAtMark(mark + 1) == next) {
                    seekToSparseIndexMark(mark + 1);
                }
                if (position == batchEnd) {
                    readBatchHeader();
                    continue;
                }
                if (!isBuffered(Entry.HEADER_BYTES) || !isBuffered(entryLength())) {
                    if (bytesRead > 0) {
                        return; // Return the entries read so far instead of issuing another disk read.
                    }
                    fillBuffer(Math.max(Entry.HEADER_BYTES, isBuffered(Entry.HEADER_BYTES) ? entryLength() : 0));
                    fillBuffer(entryLength());
                }
                int length = entryLength();
                if (next == nextRequested) {
                    target.add(decodeEntry(length));
                    bytesRead += length;
                    nextRequested++;
                }
                position += length;
                next++;
            }
        }

        private void readBatchHeader() throws IOException {
            fillBuffer(Batch.HEADER_BYTES);
            Batch.Header batch = Batch.decodeHeader(block, (int) (position - blockOffset), salt, position);
            if (batch == null) {
                throw corruptionError(null);
            }
            batchEnd = position + batch.totalBytes();
            position += batch.entriesOffset();
        }

        private int entryLength() throws IOException {
            long length = Entry.HEADER_BYTES + (long) block.getInt((int) (position - blockOffset));
            if (length < Entry.HEADER_BYTES || length > batchEnd - position) {
                throw corruptionError(null);
            }
            return (int) length;
        }

        private Entry decodeEntry(int length) throws IOException {
            Entry entry;
            try {
                int at = (int) (position - blockOffset);
                // A small entry gets its own array, or it would keep the whole block in memory.
                entry = length == block.capacity()
                        ? Entry.decode(block.array(), at, length)
                        : Entry.decode(Arrays.copyOfRange(block.array(), at, at + length), 0, length);
            } catch (IllegalArgumentException e) {
                throw corruptionError(e);
            }
            if (entry.index() != next || !entry.isIntact()) {
                throw corruptionError(null);
            }
            return entry;
        }

        private boolean isBuffered(long length) {
            return position >= blockOffset && position + length <= blockOffset + block.limit();
        }

        /**
         * Buffers at least {@code length} bytes from the current offset, and reads ahead as far as the request probably
         * needs.
         */
        private void fillBuffer(long length) throws IOException {
            if (isBuffered(length)) {
                return;
            }
            long probable = Math.min(
                    (long) Math.min(maxBytes, MAX_READ_AHEAD_BYTES) + SegmentIndex.MARK_EVERY_BYTES,
                    readAheadLimit() - position);
            block = DiskFiles.readFully(source, ByteBuffer.allocate((int) Math.max(length, probable)), position);
            blockOffset = position;
            if (block.limit() < length) {
                throw corruptionError(null);
            }
        }

        /** Returns an upper bound for the file offset at which the requested entries end. */
        private long readAheadLimit() {
            int beyond = sparseIndex.findMarkAtOrBefore(end - 1) + 1;
            return beyond < sparseIndex.markCount() ? sparseIndex.fileOffsetAtMark(beyond) : usedBytes;
        }

        private IOException corruptionError(@org.jspecify.annotations.Nullable Throwable cause) {
            return new IOException("entry " + next + " in " + path + " at offset " + position + " is corrupt", cause);
        }
    }

    /** Records that the caller has closed {@link #file}. */
    Segment markClosed() {
        closed = true;
        return this;
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            file.close();
        }
    }
}
