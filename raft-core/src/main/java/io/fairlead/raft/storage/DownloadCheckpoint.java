package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Tracks the durable prefix of a snapshot file during its download, so that the download can resume. The file's length
 * cannot be trusted: a power loss can leave garbage in unsynced ranges, and after a failed sync the page cache returns
 * data that is not on disk. So the file is synced periodically and when the download is interrupted, and its length and
 * checksum are then saved as a checkpoint.
 *
 * <p>The body of the checkpoint's {@link AtomicFile} is {@code length u64 | crc32c u32}, big-endian.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
final class DownloadCheckpoint {
    /** The interval between checkpoints, which limits how much is downloaded again after a crash. */
    static final int INTERVAL_BYTES = 4 << 20;

    private static final int MAGIC = 0x464C4650; // "FLFP" in ASCII

    private final DiskFile file;
    private final AtomicFile checkpointFile;
    private final CRC32C crc = new CRC32C();
    private long durableBytes;
    private boolean syncFailed;

    DownloadCheckpoint(Disk disk, String directory, String name, DiskFile file) {
        this.file = file;
        this.checkpointFile = new AtomicFile(disk, directory, name, MAGIC);
    }

    /**
     * Verifies the file against the checkpoint, and returns the length of the valid prefix, at most {@code limit}. A
     * checkpoint that does not match is deleted. Otherwise newly downloaded bytes could match it, and be trusted
     * although they were never synced.
     */
    long recoverValidPrefixLength(long limit) throws IOException {
        Optional<ByteBuffer> body = readCheckpoint();
        if (body.isEmpty()) {
            return 0;
        }
        long size = Math.min(file.size(), limit);
        durableBytes = body.get().getLong();
        int sum = body.get().getInt();
        if (durableBytes > size
                || addFilePrefixToChecksum(durableBytes) < durableBytes
                || (int) crc.getValue() != sum) {
            durableBytes = 0;
            crc.reset();
            checkpointFile.delete();
        }
        return durableBytes;
    }

    private Optional<ByteBuffer> readCheckpoint() throws IOException {
        try {
            return checkpointFile.read().filter(body -> body.remaining() == Long.BYTES + Integer.BYTES);
        } catch (AtomicFile.CorruptFileException e) {
            return Optional.empty();
        }
    }

    private long addFilePrefixToChecksum(long length) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(SnapshotDirectory.BUFFER_BYTES);
        for (long at = 0; at < length; at += chunk.limit()) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), length - at));
            if (!DiskFiles.readFully(file, chunk, at).hasRemaining()) {
                return at;
            }
            crc.update(chunk);
        }
        return length;
    }

    /**
     * Records that {@code data} was appended, making the file {@code length} bytes long. Saves a checkpoint if one is
     * due.
     */
    void onAppended(ByteBuffer data, long length) throws IOException {
        crc.update(data);
        if (length - durableBytes >= INTERVAL_BYTES) {
            saveCheckpoint(length);
        }
    }

    /** Saves a checkpoint when the download is interrupted at {@code length}, unless a sync has failed. */
    void onInterrupted(long length) throws IOException {
        if (length > durableBytes && !syncFailed) {
            saveCheckpoint(length);
        }
    }

    private void saveCheckpoint(long length) throws IOException {
        sync();
        ByteBuffer body =
                ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(length).putInt((int) crc.getValue());
        checkpointFile.write(body.flip());
        durableBytes = length;
    }

    /**
     * Syncs the file and remembers a failure. The kernel may drop dirty pages when a sync fails, so a later successful
     * sync would not prove that they are on disk.
     */
    void sync() throws IOException {
        syncFailed = true;
        file.sync();
        syncFailed = false;
    }

    /** Deletes the checkpoint when the file is no longer being downloaded. */
    void delete() throws IOException {
        checkpointFile.delete();
    }
}
