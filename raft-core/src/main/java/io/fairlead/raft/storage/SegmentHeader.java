package io.fairlead.raft.storage;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The first 128 bytes of a segment, which are durable before the file gets its final name. See
 * docs/internals/log-format.md.
 *
 * <pre>
 * offset          type  field
 * 0               u64   Magic 464C5345474D4E54 ("FLSEGMNT")
 * 8               u32   Format, 2
 * 12              u32   Checksum of bytes 0-11 and 16-127
 * 16              u64   Sequence, the same as in the file name
 * 24, 32, 40, 48  u64   Cluster, group, member and incarnation of the owner
 * 56              u64   Number of the first batch in this segment
 * 64, 72          u64   Term and index of the log's last entry when the segment was started
 * 80, 88, 96      u64   Hard state at that time: term, vote (0 for none), commit index
 * 104             u64   Initial length of the file. A shorter file has been truncated
 * 112                   Zeros
 * </pre>
 *
 * <p>The <em>salt</em> of the segment is the checksum of bytes 16-55.
 *
 * @param sequence the segment's number; never reused, or old batches in a recycled file would pass the checksum
 * @param owner the member that owns the log
 * @param firstBatch the number of the first batch in this segment
 * @param prev the last entry of the log when the segment was created
 * @param hardState the hard state when the segment was created; without this copy, compacting older segments could lose
 *     the term and vote
 * @param fileBytes the initial file size; without it, a truncated file would look like a shorter log
 */
record SegmentHeader(long sequence, Owner owner, long firstBatch, EntryId prev, HardState hardState, long fileBytes) {
    static final int BYTES = 128;
    private static final int VERSION = 2;
    private static final int FIRST_VERSION = 1;
    private static final long MAGIC = 0x464C_5345_474D_4E54L; // "FLSEGMNT" in ASCII
    private static final int CRC = 12;
    private static final int IDENTITY = 16;
    private static final int IDENTITY_END = 56;

    /** Identifies a log's owner by cluster, group, member and incarnation. */
    record Owner(long cluster, long group, long member, long incarnation) {
        @Override
        public String toString() {
            return "member " + Long.toHexString(member) + " (incarnation " + Long.toHexString(incarnation)
                    + ") in group " + group + " of cluster " + Long.toHexString(cluster);
        }
    }

    /**
     * Returns the salt that binds batch checksums to one segment: the checksum of the segment's sequence number and
     * owner.
     */
    static int checksumSalt(long sequence, Owner owner) {
        ByteBuffer identity = ByteBuffer.allocate(IDENTITY_END - IDENTITY);
        writeSequenceAndOwner(identity, sequence, owner);
        CRC32C crc = new CRC32C();
        crc.update(identity.flip());
        return (int) crc.getValue();
    }

    int checksumSalt() {
        return checksumSalt(sequence, owner);
    }

    private static void writeSequenceAndOwner(ByteBuffer target, long sequence, Owner owner) {
        target.putLong(sequence)
                .putLong(owner.cluster)
                .putLong(owner.group)
                .putLong(owner.member)
                .putLong(owner.incarnation);
    }

    SegmentHeader withFileBytes(long bytes) {
        return new SegmentHeader(sequence, owner, firstBatch, prev, hardState, bytes);
    }

    ByteBuffer encode() {
        ByteBuffer bytes =
                ByteBuffer.allocate(BYTES).putLong(MAGIC).putInt(VERSION).putInt(0);
        writeSequenceAndOwner(bytes, sequence, owner);
        bytes.putLong(firstBatch)
                .putLong(prev.term())
                .putLong(prev.index())
                .putLong(hardState.term())
                .putLong(hardState.votedFor())
                .putLong(hardState.commitIndex())
                .putLong(fileBytes);
        return bytes.putInt(CRC, computeChecksum(bytes)).clear();
    }

    /**
     * Decodes a segment header. Returns null if it is missing or corrupt.
     *
     * @throws IOException if the header has an unsupported format version
     */
    static @Nullable SegmentHeader decode(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() < BYTES || bytes.getLong(0) != MAGIC) {
            return null;
        }
        int version = bytes.getInt(8);
        boolean intact = bytes.getInt(CRC) == computeChecksum(bytes);
        // Format 1 had a shorter header, so its checksum cannot be verified here.
        if (version == FIRST_VERSION || (intact && version != VERSION)) {
            throw new IOException("a log segment has format " + version + ", this version reads format " + VERSION
                    + ": start the version that wrote it (another release of Fairlead)");
        }
        if (!intact) {
            return null;
        }
        bytes.position(IDENTITY);
        return new SegmentHeader(
                bytes.getLong(),
                new Owner(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()),
                bytes.getLong(),
                new EntryId(bytes.getLong(), bytes.getLong()),
                new HardState(bytes.getLong(), bytes.getLong(), bytes.getLong()),
                bytes.getLong());
    }

    private static int computeChecksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(0).limit(CRC));
        crc.update(bytes.duplicate().limit(BYTES).position(IDENTITY));
        return (int) crc.getValue();
    }
}
