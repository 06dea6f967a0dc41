package io.fairlead.raft.storage;

import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each snapshot as two files: its contents in {@code <id>.data} and its metadata in {@code <id>.meta}. The
 * metadata file is renamed into place last, and a snapshot without one is ignored. Otherwise a crash could expose an
 * incomplete snapshot.
 *
 * <p>A download is written to {@code <id>.part}, which is kept until the download finishes or another one starts. A
 * local snapshot is written to {@code <id>.taking}, which is discarded after a crash.
 *
 * <p><b>Threads:</b> thread-safe, with one writer per snapshot.
 */
public final class SnapshotDirectory implements SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final String META = ".meta";
    private static final String DATA = ".data";
    private static final String PART = ".part";
    private static final String CHECKPOINT = ".note" + PART;
    private static final String TAKING = ".taking";
    static final int BUFFER_BYTES = 256 * 1024;

    /** The initial size of the write buffer, which doubles as needed up to {@link #BUFFER_BYTES}. */
    private static final int INITIAL_BUFFER_BYTES = 4 * 1024;

    /**
     * The number of bytes between syncs of a snapshot file. One large sync at the end would delay the syncs of the Raft
     * log.
     */
    static final int SYNC_EVERY_BYTES = 4 << 20;

    private final Disk disk;
    private final String directory;
    private volatile @Nullable SnapshotMeta newest;

    private SnapshotDirectory(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Opens the snapshots in {@code directory} and verifies their checksums. Creates the directory if necessary. */
    public static SnapshotDirectory open(Disk disk, String directory) throws IOException {
        disk.createDirectories(directory);
        // An earlier process may have left a rename unsynced. Without this sync, the log could be compacted up to a
        // snapshot that a power loss then removes.
        disk.syncDirectory(directory);
        SnapshotDirectory snapshots = new SnapshotDirectory(disk, directory);
        snapshots.deleteMatchingFiles(name -> name.endsWith(TAKING));
        snapshots.newest = snapshots.readAllSnapshotMetadata().stream()
                .max(Comparator.comparingLong(meta -> meta.lastIncluded().index()))
                .orElse(null);
        return snapshots;
    }

    private List<SnapshotMeta> readAllSnapshotMetadata() throws IOException {
        java.util.ArrayList<SnapshotMeta> metas = new java.util.ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(META)) {
                SnapshotMeta meta = readAndVerifyMetadata(directory + "/" + name);
                if (meta != null) {
                    metas.add(meta);
                }
            }
        }
        return metas;
    }

    private @Nullable SnapshotMeta readAndVerifyMetadata(String path) throws IOException {
        try (DiskFile file = disk.open(path, false)) {
            ByteBuffer bytes = DiskFiles.readFully(file, ByteBuffer.allocate(Math.toIntExact(file.size())), 0);
            SnapshotMeta meta = SnapshotMetaFormat.decode(bytes);
            return hasIntactData(meta) ? meta : null;
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring a corrupt snapshot: snapshot={} cause={}", path, e.getMessage());
            return null;
        }
    }

    /**
     * Returns whether the snapshot's data file is intact. Without this check, a corrupt snapshot would hide an older
     * one that can be restored.
     */
    private boolean hasIntactData(SnapshotMeta meta) throws IOException {
        String path = snapshotFilePath(meta.id(), DATA);
        if (!disk.exists(path)) {
            LOG.warn("ignoring a snapshot whose data file is missing: snapshot={}", path);
            return false;
        }
        try (DiskFile file = disk.open(path, false)) {
            boolean intact =
                    file.size() == meta.sizeBytes() && computeFileChecksum(file, meta.sizeBytes()) == meta.crc32c();
            if (!intact) {
                LOG.warn(
                        "ignoring a corrupt snapshot with a wrong size or checksum: snapshot={} bytes={}",
                        path,
                        file.size());
            }
            return intact;
        }
    }

    @Override
    public Optional<SnapshotMeta> latest() {
        return Optional.ofNullable(newest);
    }

    @Override
    public Draft create(SnapshotMeta draft) throws IOException {
        String path = snapshotFilePath(draft.id(), TAKING);
        disk.delete(path);
        return new LocalDraft(new SnapshotFileWriter(draft, disk.open(path, true), 0, TAKING));
    }

    @Override
    public Incoming receive(SnapshotMeta meta) throws IOException {
        // Delete partial downloads of other snapshots, which the leader no longer offers.
        deleteMatchingFiles(name -> name.endsWith(PART) && !name.startsWith(baseFileName(meta.id())));
        DiskFile file = disk.open(snapshotFilePath(meta.id(), PART), true);
        DownloadCheckpoint checkpoint =
                new DownloadCheckpoint(disk, directory, baseFileName(meta.id()) + CHECKPOINT, file);
        try {
            return new SnapshotDownload(
                    new SnapshotFileWriter(meta, file, checkpoint.recoverValidPrefixLength(meta.sizeBytes()), PART),
                    checkpoint);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private record LocalDraft(SnapshotFileWriter writer) implements Draft {
        @Override
        public OutputStream stream() {
            return writer;
        }

        @Override
        public SnapshotMeta publish() throws IOException {
            return writer.publishLocalSnapshot();
        }

        @Override
        public void close() throws IOException {
            writer.close();
            writer.deleteUnlessPublished();
        }
    }

    private record SnapshotDownload(SnapshotFileWriter writer, DownloadCheckpoint checkpoint) implements Incoming {
        @Override
        public long receivedBytes() {
            return writer.writtenBytes();
        }

        @Override
        public void write(ByteBuffer data) throws IOException {
            writer.write(data);
            checkpoint.onAppended(data.duplicate(), writer.writtenBytes());
        }

        @Override
        public void publish() throws IOException {
            writer.publishDownloadedSnapshot(checkpoint::sync);
            checkpoint.delete();
        }

        @Override
        public void close() throws IOException {
            try (writer) {
                if (!writer.isPublished()) {
                    checkpoint.onInterrupted(writer.writtenBytes());
                }
            }
        }
    }

    private interface SyncAction {
        void run() throws IOException;
    }

    /** Writes a snapshot to a temporary file, and publishes the file when it is complete. */
    private final class SnapshotFileWriter extends OutputStream {
        private final SnapshotMeta meta;
        private final DiskFile file;
        private ByteBuffer pending = ByteBuffer.allocate(INITIAL_BUFFER_BYTES);
        private final String path;
        private long writtenBytes;
        private long synced;
        private boolean published;

        SnapshotFileWriter(SnapshotMeta meta, DiskFile file, long writtenBytes, String suffix) {
            this.meta = meta;
            this.file = file;
            this.writtenBytes = writtenBytes;
            this.path = snapshotFilePath(meta.id(), suffix);
        }

        @Override
        public void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int done = 0;
            while (done < length) {
                int step = Math.min(pending.remaining(), length - done);
                pending.put(bytes, offset + done, step);
                done += step;
                if (!pending.hasRemaining()) {
                    growOrFlushBuffer();
                }
            }
        }

        private void growOrFlushBuffer() throws IOException {
            if (pending.capacity() < BUFFER_BYTES) {
                pending = ByteBuffer.allocate(pending.capacity() * 2).put(pending.flip());
            } else {
                flush();
            }
        }

        void write(ByteBuffer data) throws IOException {
            int length = data.remaining();
            file.write(data.duplicate(), writtenBytes);
            writtenBytes += length;
        }

        @Override
        public void flush() throws IOException {
            pending.flip();
            write(pending);
            pending.clear();
            if (writtenBytes - synced >= SYNC_EVERY_BYTES) {
                file.sync();
                synced = writtenBytes;
            }
        }

        long writtenBytes() {
            return writtenBytes;
        }

        SnapshotMeta publishLocalSnapshot() throws IOException {
            flush();
            SnapshotMeta finalMeta = new SnapshotMeta(
                    meta.id(),
                    meta.lastIncluded(),
                    meta.configuration(),
                    meta.configurationIndex(),
                    writtenBytes,
                    computeFileChecksum(file, writtenBytes));
            publishWithMetadata(finalMeta, file::sync);
            return finalMeta;
        }

        void publishDownloadedSnapshot(SyncAction syncAction) throws IOException {
            if (writtenBytes != meta.sizeBytes() || computeFileChecksum(file, writtenBytes) != meta.crc32c()) {
                long arrived = writtenBytes;
                writtenBytes = 0;
                disk.delete(path);
                throw new IOException("snapshot " + Long.toHexString(meta.id()) + " arrived corrupt and was discarded:"
                        + " wrong size or checksum (" + arrived
                        + " of " + meta.sizeBytes() + " bytes received)");
            }
            if (file.size() > writtenBytes) {
                file.truncate(writtenBytes); // Remove trailing bytes from an earlier download.
            }
            publishWithMetadata(meta, syncAction);
        }

        private void publishWithMetadata(SnapshotMeta finalMeta, SyncAction syncAction) throws IOException {
            // The data, the metadata and both renames must be durable before the snapshot is visible. The log is then
            // compacted, so losing the snapshot would lose committed entries (Raft paper, §7).
            syncAction.run();
            disk.rename(path, snapshotFilePath(finalMeta.id(), DATA));
            published = true;
            String draft = snapshotFilePath(finalMeta.id(), META + TAKING);
            try (DiskFile metaFile = disk.open(draft, true)) {
                metaFile.write(SnapshotMetaFormat.encode(finalMeta), 0);
                metaFile.sync();
            }
            disk.rename(draft, snapshotFilePath(finalMeta.id(), META));
            disk.syncDirectory(directory);
            SnapshotMeta known = newest;
            if (known == null
                    || known.lastIncluded().index() <= finalMeta.lastIncluded().index()) {
                newest = finalMeta;
            }
        }

        /** Returns whether the data file was renamed to its final name. */
        boolean isPublished() {
            return published;
        }

        void deleteUnlessPublished() throws IOException {
            disk.delete(path); // Has no effect after publishing, which renames the file.
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private static int computeFileChecksum(DiskFile file, long size) throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, size));
        for (long at = 0; at < size; at += BUFFER_BYTES) {
            chunk.clear().limit((int) Math.min(BUFFER_BYTES, size - at));
            crc.update(DiskFiles.readFully(file, chunk, at));
        }
        return (int) crc.getValue();
    }

    @Override
    public InputStream open(SnapshotMeta meta) throws IOException {
        DiskFile file = disk.open(snapshotFilePath(meta.id(), DATA), false);
        return new InputStream() {
            private final CRC32C crc = new CRC32C();
            private long at;

            @Override
            public int read() throws IOException {
                byte[] singleByte = new byte[1];
                return read(singleByte, 0, 1) < 0 ? -1 : singleByte[0] & 0xFF;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                int wanted = (int) Math.min(length, meta.sizeBytes() - at);
                if (wanted == 0) {
                    if ((int) crc.getValue() != meta.crc32c()) {
                        throw new IOException(
                                "snapshot " + snapshotFilePath(meta.id(), DATA) + " is corrupt: wrong checksum");
                    }
                    return -1;
                }
                int count = DiskFiles.readFully(
                                file, ByteBuffer.wrap(target, offset, wanted).slice(), at)
                        .limit();
                if (count == 0) {
                    throw new EOFException("snapshot " + snapshotFilePath(meta.id(), DATA) + " ends at " + at + " of "
                            + meta.sizeBytes() + " bytes");
                }
                crc.update(target, offset, count);
                at += count;
                return count;
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    @Override
    public boolean read(long snapshotId, long offset, ByteBuffer target) throws IOException {
        String path = snapshotFilePath(snapshotId, DATA);
        if (!disk.exists(path)) {
            return false;
        }
        try (DiskFile file = disk.open(path, false)) {
            long at = offset;
            while (target.hasRemaining()) {
                int count = file.read(target, at);
                if (count < 0) {
                    break;
                }
                at += count;
            }
        }
        return true;
    }

    @Override
    public void deleteObsolete(@Nullable SnapshotMeta keep) throws IOException {
        deleteMatchingFiles(name -> keep == null
                ? name.endsWith(PART)
                : !name.startsWith(baseFileName(keep.id())) && !name.endsWith(PART) && !name.endsWith(TAKING));
        disk.syncDirectory(directory);
    }

    private void deleteMatchingFiles(Predicate<String> filter) throws IOException {
        for (String name : disk.list(directory)) {
            if (filter.test(name)) {
                disk.delete(directory + "/" + name);
            }
        }
    }

    private String snapshotFilePath(long id, String suffix) {
        return directory + "/" + baseFileName(id) + suffix;
    }

    private static String baseFileName(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    @Override
    public void close() {
        // There is nothing to close: each reader and writer closes its own file.
    }
}
