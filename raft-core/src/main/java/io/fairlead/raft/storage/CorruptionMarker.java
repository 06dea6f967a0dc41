package io.fairlead.raft.storage;

import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code damage}, which marks a corrupt log that is being repaired from the leader. It is made durable before
 * the repair changes the log, and deleted when all lost entries are restored. Without it, the shortened log would look
 * intact after a restart, and the member could help elect a leader that lacks committed entries (Raft paper, §5.4.1).
 *
 * <p>Layout: {@code magic u64 | version u32 | crc32c of the rest u32 | offset u64 | first index u64 | last index u64 |
 * term u64 | voted for u64 | commit index u64 | open-ended u8 | hard state in doubt u8 | length u16 and UTF-8 of the
 * file name | length u16 and UTF-8 of the description}.
 *
 * @param damage the lost part of the log
 * @param hardState the newest hard state that was readable when the corruption was detected
 */
record CorruptionMarker(Damage damage, HardState hardState) {
    /** The suffix of segment files that were set aside because of corruption. */
    static final String QUARANTINE_SUFFIX = ".damaged";

    private static final String NAME = "damage";
    private static final long MAGIC = 0x464C_4441_4D41_4745L; // "FLDAMAGE" in ASCII
    private static final int VERSION = 1;
    private static final int CRC = 12;
    private static final int FIXED_BYTES = 66;
    private static final int MAX_BYTES = FIXED_BYTES + 2 * (2 + 0xFFFF);

    /** Reads the marker of a repair that an earlier process run did not finish. Returns null if there is no marker. */
    static @Nullable CorruptionMarker read(Disk disk, String directory) throws IOException {
        String path = directory + "/" + NAME;
        if (!disk.exists(path)) {
            return null;
        }
        ByteBuffer bytes;
        try (DiskFile file = disk.open(path, false)) {
            bytes = DiskFiles.readFully(file, ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES)), 0);
        }
        if (bytes.remaining() < FIXED_BYTES
                || bytes.getLong() != MAGIC
                || bytes.getInt() != VERSION
                || bytes.getInt() != computeChecksum(bytes)) {
            throw new IOException(path + ", which records the lost part of the log, is itself corrupt. Remove this"
                    + " member"
                    + " from the cluster, and add it again with an empty data directory");
        }
        long offset = bytes.getLong();
        long first = bytes.getLong();
        long last = bytes.getLong();
        HardState hardState = new HardState(bytes.getLong(), bytes.getLong(), bytes.getLong());
        boolean openEnded = bytes.get() != 0;
        boolean inDoubt = bytes.get() != 0;
        String file = readText(bytes);
        return new CorruptionMarker(
                new Damage(file, offset, first, last, openEnded, inDoubt, readText(bytes)), hardState);
    }

    /** Writes the file, and makes it durable. */
    void write(Disk disk, String directory) throws IOException {
        byte[] file = encodeText(damage.file());
        byte[] description = encodeText(damage.description());
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + 4 + file.length + description.length)
                .putLong(MAGIC)
                .putInt(VERSION)
                .putInt(0)
                .putLong(damage.offset())
                .putLong(damage.firstIndex())
                .putLong(damage.lastIndex())
                .putLong(hardState.term())
                .putLong(hardState.votedFor())
                .putLong(hardState.commitIndex())
                .put((byte) (damage.openEnded() ? 1 : 0))
                .put((byte) (damage.hardStateInDoubt() ? 1 : 0))
                .putShort((short) file.length)
                .put(file)
                .putShort((short) description.length)
                .put(description);
        bytes.putInt(CRC, computeChecksum(bytes.flip().duplicate().position(CRC + 4)));
        String tempPath = directory + "/" + NAME + ".new";
        disk.delete(tempPath);
        try (DiskFile target = disk.open(tempPath, true)) {
            target.write(bytes, 0);
            target.sync();
        }
        disk.rename(tempPath, directory + "/" + NAME);
        disk.syncDirectory(directory);
    }

    /** Deletes the marker and the quarantined segment files after the repair has finished. */
    static void delete(Disk disk, String directory) throws IOException {
        disk.delete(directory + "/" + NAME);
        disk.syncDirectory(directory);
        for (String name : disk.list(directory)) {
            if (name.endsWith(QUARANTINE_SUFFIX)) {
                disk.delete(directory + "/" + name);
            }
        }
    }

    private static byte[] encodeText(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= 0xFFFF ? bytes : java.util.Arrays.copyOf(bytes, 0xFFFF);
    }

    private static String readText(ByteBuffer bytes) {
        byte[] text = new byte[Short.toUnsignedInt(bytes.getShort())];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private static int computeChecksum(ByteBuffer rest) {
        CRC32C crc = new CRC32C();
        crc.update(rest.duplicate());
        return (int) crc.getValue();
    }
}
