package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces the oldest segment of a log with a copy that lacks its compacted entries. The copy ends with the same entry
 * and batch number, so the log is complete with either file, and a crash may keep either.
 */
final class SegmentRewriter {
    private static final int BATCH_BYTES = 1 << 20;

    private SegmentRewriter() {}

    /**
     * Returns the replacement of {@code oldest}, which is unchanged if this method throws.
     *
     * @param oldest a sealed segment that no later batch has truncated
     * @param prev the last entry to omit
     * @param next the header of the following segment
     */
    static Segment keepEntriesAfter(Disk disk, Segment oldest, EntryId prev, SegmentHeader next) throws IOException {
        long keptBytes = oldest.usedBytes() - oldest.bytesBefore(prev.index() + 1);
        long firstBatch = Math.max(oldest.header.firstBatch(), next.firstBatch() - 1 - keptBytes / BATCH_BYTES);
        SegmentHeader header =
                new SegmentHeader(oldest.header.sequence(), next.owner(), firstBatch, prev, next.hardState(), 0);
        String tempPath = oldest.path + SegmentFiles.TEMP_SUFFIX;
        disk.delete(tempPath);
        try {
            Segment copy;
            try (DiskFile source = disk.open(oldest.path, false);
                    DiskFile target = disk.open(tempPath, true)) {
                copy = new Segment(oldest.path, header, target);
                copyEntries(oldest, source, copy, next);
                copy.seal(next.firstBatch() - 1, next.prev(), copy.usedBytes(), true);
                copy = copy.withFile(header.withFileBytes(copy.fileSizeBytes()), target);
                target.write(copy.header.encode(), 0);
                target.sync();
            }
            disk.rename(tempPath, oldest.path);
            return copy.markClosed();
        } catch (IOException e) {
            disk.delete(tempPath);
            throw e;
        }
    }

    private static void copyEntries(Segment oldest, DiskFile source, Segment copy, SegmentHeader next)
            throws IOException {
        long from = copy.previousEntryId().index() + 1;
        for (long number = copy.header.firstBatch(); number < next.firstBatch(); number++) {
            boolean isLast = number == next.firstBatch() - 1;
            List<Entry> entries = new ArrayList<>();
            do {
                oldest.readEntries(source, from + entries.size(), Long.MAX_VALUE, BATCH_BYTES, entries);
            } while (isLast && from + entries.size() <= next.prev().index());
            from += entries.size();

            Write write = new Write(null, 0, entries, null);
            int position = Math.toIntExact(copy.usedBytes());
            ByteBuffer buffer = WriteBuffers.withCapacity(Batch.encodedLength(write));
            Batch.Header batch = Batch.encode(write, false, number, number - 1, copy.checksumSalt(), position, buffer);
            copy.file.write(buffer, position);
            copy.addEntriesToIndex(entries, position + batch.entriesOffset(), position + batch.totalBytes());
        }
    }
}
