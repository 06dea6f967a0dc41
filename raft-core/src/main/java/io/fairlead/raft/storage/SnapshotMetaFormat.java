package io.fairlead.raft.storage;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes a snapshot's metadata file. Layout: {@code magic u64 | id u64 | term u64 | index u64 |
 * configuration index u64 | size u64 | crc32c of the data u32 | configuration | terms | crc32c of all preceding bytes u32}.
 * Builds up to feature level 4 write no {@linkplain TermStart#encode terms}, and ignore them.
 */
final class SnapshotMetaFormat {
    private static final long MAGIC = 0x464C_534E_4150_3031L; // "FLSNAP01" in ASCII
    private static final int FIXED_BYTES = 52;

    private SnapshotMetaFormat() {}

    static ByteBuffer encode(SnapshotMeta meta) {
        byte[] configuration = meta.configuration().encode();
        byte[] terms = TermStart.encode(meta.terms());
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + configuration.length + terms.length + 4)
                .putLong(MAGIC)
                .putLong(meta.id())
                .putLong(meta.lastIncluded().term())
                .putLong(meta.lastIncluded().index())
                .putLong(meta.configurationIndex())
                .putLong(meta.sizeBytes())
                .putInt(meta.crc32c())
                .put(configuration)
                .put(terms);
        return bytes.putInt(computeChecksum(bytes)).flip();
    }

    /**
     * Decodes a snapshot metadata file.
     *
     * @throws IllegalArgumentException if the file is corrupt
     */
    static SnapshotMeta decode(ByteBuffer bytes) {
        int length = bytes.limit();
        if (length < FIXED_BYTES + 4
                || bytes.getLong(0) != MAGIC
                || bytes.getInt(length - 4) != computeChecksum(bytes)) {
            throw new IllegalArgumentException("the snapshot metadata file is corrupt or is not a metadata file");
        }
        ByteBuffer rest = bytes.slice(FIXED_BYTES, length - 4 - FIXED_BYTES);
        Configuration configuration = Configuration.decode(rest);
        return new SnapshotMeta(
                bytes.getLong(8),
                new EntryId(bytes.getLong(16), bytes.getLong(24)),
                configuration,
                bytes.getLong(32),
                bytes.getLong(40),
                bytes.getInt(48),
                TermStart.decode(rest.position(configuration.encode().length)));
    }

    private static int computeChecksum(ByteBuffer bytes) {
        int length = bytes.capacity() < bytes.limit() ? bytes.capacity() : bytes.limit();
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().clear().limit(length - 4));
        return (int) crc.getValue();
    }
}
