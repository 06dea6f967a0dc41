package io.fairlead.raft.storage;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The footer of a sealed segment, with the end offset of its batches and its sparse index. The index helps to
 * look up single entries. Recovery reads all batches, and needs the footer only to notice a missing newest segment. See docs/internals/log-format.md.
 *
 * <p>It consists of index marks and a trailer. A mark has an entry's index (u64), its offset (u32) and the end offset
 * of its batch (u32). The trailer is:
 *
 * <pre>
 * offset          type  field
 * 0               u64   Magic 464C464F4F544552 ("FLFOOTER")
 * 8               u64   Number of the last batch
 * 16, 24          u64   Term and index of the log's last entry when the segment was sealed
 * 32, 40          u64   First and last entry whose valid version was in this segment at that time. The top bit of the
 *                       first is set once the next segment exists
 * 48              u64   End offset of the last batch
 * 56              u32   Number of marks
 * 60              u32   Checksum of the marks and the preceding trailer bytes, XOR the salt
 * </pre>
 *
 * @param lastBatch the number of the last batch
 * @param last the last entry of the log when the segment was sealed
 * @param end the offset after the last batch
 * @param index the segment's index when it was sealed
 * @param hasSuccessor whether the next segment has been created, so that this one cannot be the newest
 */
record SegmentFooter(long lastBatch, EntryId last, long end, SegmentIndex index, boolean hasSuccessor) {
    /** A bit of the first index, which earlier releases do not use. */
    private static final long HAS_SUCCESSOR = Long.MIN_VALUE;

    private static final long MAGIC = 0x464C_464F_4F54_4552L; // "FLFOOTER" in ASCII
    static final int TRAILER_BYTES = 64;
    private static final int MARK_BYTES = 16;

    int encodedLength() {
        return index.markCount() * MARK_BYTES + TRAILER_BYTES;
    }

    ByteBuffer encode(int salt) {
        ByteBuffer bytes = ByteBuffer.allocate(encodedLength());
        for (int i = 0; i < index.markCount(); i++) {
            bytes.putLong(index.logIndexAtMark(i))
                    .putInt(index.fileOffsetAtMark(i))
                    .putInt(index.batchEndOffsetAtMark(i));
        }
        bytes.putLong(MAGIC)
                .putLong(lastBatch)
                .putLong(last.term())
                .putLong(last.index())
                .putLong(index.firstIndex() | (hasSuccessor ? HAS_SUCCESSOR : 0))
                .putLong(index.lastIndex())
                .putLong(end)
                .putInt(index.markCount());
        return bytes.putInt(computeChecksum(bytes) ^ salt).flip();
    }

    /** Reads the footer at the end of a file. Returns null if there is no valid footer for this segment. */
    static @Nullable Summary read(DiskFile file, int salt) throws IOException {
        long size = file.size();
        if (size < SegmentHeader.BYTES + TRAILER_BYTES) {
            return null;
        }
        ByteBuffer trailer = DiskFiles.readFully(file, ByteBuffer.allocate(TRAILER_BYTES), size - TRAILER_BYTES);
        long marks = trailer.remaining() < TRAILER_BYTES ? -1 : trailer.getInt(TRAILER_BYTES - 8);
        long bytes = marks * MARK_BYTES + TRAILER_BYTES;
        if (marks < 0 || trailer.getLong(0) != MAGIC || bytes > size - SegmentHeader.BYTES) {
            return null;
        }
        ByteBuffer whole = DiskFiles.readFully(file, ByteBuffer.allocate((int) bytes), size - bytes);
        int crcAt = (int) bytes - 4;
        if (whole.remaining() < bytes
                || whole.getInt(crcAt) != (computeChecksum(whole.duplicate().position(crcAt)) ^ salt)) {
            return null;
        }
        trailer.position(8);
        long lastBatch = trailer.getLong();
        EntryId last = new EntryId(trailer.getLong(), trailer.getLong());
        long first = trailer.getLong();
        return new Summary(
                lastBatch,
                last,
                first & ~HAS_SUCCESSOR,
                trailer.getLong(),
                trailer.getLong(),
                (int) marks,
                (first & HAS_SUCCESSOR) != 0);
    }

    /** The fields of a footer, without the sparse index. */
    record Summary(
            long lastBatch, EntryId last, long firstIndex, long lastIndex, long end, int marks, boolean hasSuccessor) {}

    /** Returns the checksum of the bytes before the buffer's position. */
    private static int computeChecksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().flip());
        return (int) crc.getValue();
    }
}
