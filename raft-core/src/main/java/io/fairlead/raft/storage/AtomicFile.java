package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file that is replaced atomically by a rename. After a crash it has either the old or the new contents;
 * overwriting it in place could leave a mixture.
 *
 * <p>Layout, big-endian: {@code magic u32 | crc32c of the body u32 | body}.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
public final class AtomicFile {
    private static final int HEADER_BYTES = 8;
    private static final int MAX_BYTES = 16 << 20;

    private final Disk disk;
    private final String directory;
    private final String path;
    private final int magic;

    /** Thrown when the file exists but is corrupt. */
    public static final class CorruptFileException extends IOException {
        private static final long serialVersionUID = 1L;

        CorruptFileException(String message) {
            super(message);
        }
    }

    /**
     * Creates a handle for the file without accessing the disk.
     *
     * @param directory the parent directory, or an empty string for the root
     * @param magic the magic number that identifies the file type
     */
    public AtomicFile(Disk disk, String directory, String name, int magic) {
        this.disk = disk;
        this.directory = directory;
        this.path = directory.isEmpty() ? name : directory + "/" + name;
        this.magic = magic;
    }

    /**
     * Returns the file's body, or empty if the file does not exist. The returned contents are durable.
     *
     * @throws CorruptFileException if the file is corrupt
     * @throws IOException if the disk fails
     */
    public Optional<ByteBuffer> read() throws IOException {
        if (!disk.exists(path)) {
            return Optional.empty();
        }
        // An earlier process may have crashed between the rename and the directory sync. Without this sync, a power
        // loss could undo contents that the caller has acted on.
        disk.syncDirectory(directory);
        try (DiskFile file = disk.open(path, false)) {
            long size = file.size();
            if (size < HEADER_BYTES || size > MAX_BYTES) {
                throw new CorruptFileException(path + " is corrupt: it has " + size + " bytes");
            }
            ByteBuffer content = DiskFiles.readFully(file, ByteBuffer.allocate((int) size), 0);
            if (content.remaining() != size
                    || content.getInt() != magic
                    || content.getInt() != computeChecksum(content)) {
                throw new CorruptFileException(path + " is corrupt: its checksum does not match");
            }
            return Optional.of(content.slice());
        }
    }

    /** Atomically replaces the file's contents. The change is durable when this method returns. */
    public void write(ByteBuffer body) throws IOException {
        if (body.remaining() > MAX_BYTES - HEADER_BYTES) {
            throw new IOException(path + " cannot have " + body.remaining() + " bytes: a file of that size would be"
                    + " read as corrupt");
        }
        ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + body.remaining());
        content.putInt(magic)
                .putInt(computeChecksum(body))
                .put(body.duplicate())
                .flip();
        disk.createDirectories(directory);
        String tempPath = path + ".tmp";
        disk.delete(tempPath);
        try (DiskFile file = disk.open(tempPath, true)) {
            file.write(content, 0);
            // Sync before the rename, or a power loss could replace the old file with an incomplete one.
            file.sync();
        }
        disk.rename(tempPath, path);
        disk.syncDirectory(directory);
    }

    /** Deletes the file. The deletion is durable when this method returns. */
    public void delete() throws IOException {
        if (disk.exists(path)) {
            disk.delete(path);
            disk.syncDirectory(directory);
        }
    }

    private static int computeChecksum(ByteBuffer body) {
        CRC32C crc = new CRC32C();
        crc.update(body.duplicate());
        return (int) crc.getValue();
    }
}
