package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The atomic unit of log writes: recovery finds a batch either completely or not at all. Otherwise a crash could keep
 * the entries of a write but lose the term or truncation that belongs to them. A batch consists of a 36-byte
 * {@linkplain Header header} and a body; see docs/internals/log-format.md.
 *
 * <pre>
 * offset          type  field
 * 0               u32   Magic FA171EAD
 * 4               u32   Length of the body
 * 8               u64   Batch number, consecutive across all segments
 * 16              u64   Batches up to this number were durable when this batch was written
 * 24              u32   Flags: 1 reset, 2 truncate, 4 hard state, 8 closing
 * 28              u32   Checksum of the body
 * 32              u32   Checksum of bytes 0-31, XOR the salt, XOR the batch's offset in the file
 * </pre>
 *
 * <p>A closing batch is empty, and is written when the log is closed. Everything before it is durable, and nothing
 * follows it. After the log is reopened, the next batch reuses its number and position.
 *
 * @param header the batch header
 * @param write the changes that the body encodes
 */
record Batch(Header header, Write write) {
    static final int HEADER_BYTES = 36;
    static final int MAGIC = 0xFA17_1EAD;
    private static final int RESET = 1;
    private static final int TRUNCATE = 2;
    private static final int HARD_STATE = 4;
    private static final int CLOSED = 8;
    private static final int BODY_CRC = 28;
    private static final int HEADER_CRC = 32;

    /**
     * The header of a batch. Its checksum includes the segment's salt and the file offset. Otherwise a stale batch in a
     * recycled file, or a misdirected write, would be accepted as part of the log.
     *
     * @param number the batch number, consecutive across all segments
     * @param syncedBatch the number of the last batch that was durable when this batch was written
     * @param flags the optional fields that the body starts with, and whether the batch is a close marker
     * @param bodyBytes the length of the body
     * @param bodyCrc the checksum of the body
     */
    record Header(long number, long syncedBatch, int flags, int bodyBytes, int bodyCrc) {
        int totalBytes() {
            return HEADER_BYTES + bodyBytes;
        }

        boolean hasHardState() {
            return (flags & HARD_STATE) != 0;
        }

        /**
         * Returns whether this batch is the close marker, which a clean shutdown writes after syncing all earlier
         * batches.
         */
        boolean isCloseMarker() {
            return (flags & CLOSED) != 0;
        }

        boolean hasEntries() {
            return totalBytes() > entriesOffset();
        }

        /** Returns the offset of the first entry from the start of the batch. */
        int entriesOffset() {
            return HEADER_BYTES
                    + ((flags & RESET) != 0 ? 16 : 0)
                    + ((flags & TRUNCATE) != 0 ? 8 : 0)
                    + (hasHardState() ? 24 : 0);
        }
    }

    private static int computeFlags(Write write, boolean closing) {
        return (write.reset() == null ? 0 : RESET)
                | (write.truncateFrom() == 0 ? 0 : TRUNCATE)
                | (write.hardState() == null ? 0 : HARD_STATE)
                | (closing ? CLOSED : 0);
    }

    static int encodedLength(Write write) {
        int length = new Header(0, 0, computeFlags(write, false), 0, 0).entriesOffset();
        List<Entry> entries = write.entries();
        for (int i = 0; i < entries.size(); i++) {
            length = Math.addExact(length, entries.get(i).encodedLength());
        }
        return length;
    }

    /**
     * Encodes a batch at the start of {@code target}, which must be large enough, and flips the buffer.
     *
     * @param salt the segment's checksum salt
     * @param position the file offset at which the batch will be written
     */
    static Header encode(
            Write write, boolean closing, long number, long synced, int salt, long position, ByteBuffer target) {
        target.clear().position(HEADER_BYTES);
        EntryId reset = write.reset();
        if (reset != null) {
            target.putLong(reset.term()).putLong(reset.index());
        }
        if (write.truncateFrom() != 0) {
            target.putLong(write.truncateFrom());
        }
        HardState hardState = write.hardState();
        if (hardState != null) {
            target.putLong(hardState.term()).putLong(hardState.votedFor()).putLong(hardState.commitIndex());
        }
        List<Entry> entries = write.entries();
        for (int i = 0; i < entries.size(); i++) {
            entries.get(i).copyTo(target);
        }
        target.flip();
        Header header = new Header(
                number,
                synced,
                computeFlags(write, closing),
                target.limit() - HEADER_BYTES,
                computeChecksum(target, HEADER_BYTES, target.limit()));
        target.putInt(0, MAGIC)
                .putInt(4, header.bodyBytes)
                .putLong(8, number)
                .putLong(16, synced)
                .putInt(24, header.flags)
                .putInt(BODY_CRC, header.bodyCrc);
        target.putInt(HEADER_CRC, computeChecksum(target, 0, HEADER_CRC) ^ salt ^ (int) position);
        return header;
    }

    /**
     * Decodes the batch header at the given buffer offset. Returns null unless the header is valid for this segment and
     * file position.
     */
    static @Nullable Header decodeHeader(ByteBuffer bytes, int offset, int salt, long position) {
        if (bytes.getInt(offset) != MAGIC
                || bytes.getInt(offset + HEADER_CRC)
                        != (computeChecksum(bytes, offset, offset + HEADER_CRC) ^ salt ^ (int) position)) {
            return null;
        }
        return new Header(
                bytes.getLong(offset + 8),
                bytes.getLong(offset + 16),
                bytes.getInt(offset + 24),
                bytes.getInt(offset + 4),
                bytes.getInt(offset + BODY_CRC));
    }

    /**
     * Decodes the batch at the given buffer offset, or returns null if its body is corrupt. The buffer must contain the
     * whole batch, and the returned entries share its bytes.
     *
     * @throws IllegalArgumentException if the batch is malformed although its checksum matches
     */
    static @Nullable Batch decode(Header header, ByteBuffer bytes, int offset) {
        int end = offset + header.totalBytes();
        if (header.entriesOffset() > header.totalBytes()) {
            throw new IllegalArgumentException(
                    "corrupt Raft log: a batch of " + header.totalBytes() + " bytes is too short for its flags");
        }
        if (computeChecksum(bytes, offset + HEADER_BYTES, end) != header.bodyCrc) {
            return null;
        }
        int flags = header.flags;
        int next = offset + HEADER_BYTES;
        EntryId reset = null;
        if ((flags & RESET) != 0) {
            reset = new EntryId(bytes.getLong(next), bytes.getLong(next + 8));
            next += 16;
        }
        long truncateFrom = 0;
        if ((flags & TRUNCATE) != 0) {
            truncateFrom = bytes.getLong(next);
            next += 8;
        }
        HardState hardState = null;
        if (header.hasHardState()) {
            hardState = new HardState(bytes.getLong(next), bytes.getLong(next + 8), bytes.getLong(next + 16));
            next += 24;
        }
        List<Entry> entries = new ArrayList<>();
        while (next < end) {
            Entry entry = Entry.decode(bytes.array(), bytes.arrayOffset() + next, end - next);
            entries.add(entry);
            next += entry.encodedLength();
        }
        return new Batch(header, new Write(reset, truncateFrom, entries, hardState));
    }

    private static int computeChecksum(ByteBuffer bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().limit(to).position(from));
        return (int) crc.getValue();
    }
}
