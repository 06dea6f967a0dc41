package io.fairlead.raft.storage;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each snapshot as two files: its contents in {@code <id>.data} and its metadata in {@code <id>.meta}. The
 * metadata file is renamed into place last, and a snapshot without one is ignored. Otherwise a crash could expose an
 * incomplete snapshot.
 *
 * <p>A checkpoint has no data file. Its files are moved to {@code <id>.<number>.file}, so hard links stay links, and {@code <id>.list} holds the other bytes of their {@link FileArchive}. Only the metadata remains of a snapshot whose contents were deleted.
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
    private static final String LIST = ".list";
    private static final String FILE = ".file";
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

    /** The published snapshots, in the order in which they were found or published. */
    private final List<SnapshotMeta> stored = new CopyOnWriteArrayList<>();

    /** The data files that had no metadata at startup. They are kept until the member is known to work without them. */
    private final List<String> orphans = new CopyOnWriteArrayList<>();

    /** Saves parsing the list of a checkpoint for every chunk. */
    private final Map<Long, SnapshotContents> checkpoints = new ConcurrentHashMap<>();

    /** The base names of local snapshots that failed, and whose files may remain. */
    private final Set<String> failedDrafts = ConcurrentHashMap.newKeySet();

    private SnapshotDirectory(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Opens the snapshots in {@code directory} without reading their contents. Creates the directory if necessary. */
    public static SnapshotDirectory open(Disk disk, String directory) throws IOException {
        disk.createDirectories(directory);
        // An earlier process may have left a rename unsynced. Without this sync, the log could be compacted up to a
        // snapshot that a power loss then removes.
        disk.syncDirectory(directory);
        SnapshotDirectory snapshots = new SnapshotDirectory(disk, directory);
        List<String> metadataFiles = disk.list(directory).stream()
                .filter(name -> name.endsWith(META))
                .toList();
        snapshots.deleteMatchingFiles(name -> name.endsWith(TAKING)
                || (isCheckpointFile(name) && !metadataFiles.contains(name.substring(0, name.indexOf('.')) + META)));
        disk.list(directory).stream()
                .filter(name -> name.endsWith(DATA) && !metadataFiles.contains(name.replace(DATA, META)))
                .forEach(snapshots.orphans::add);
        for (String name : metadataFiles) {
            SnapshotMeta meta = snapshots.readAndVerifyMetadata(directory + "/" + name);
            if (meta != null) {
                snapshots.stored.add(meta);
            }
        }
        return snapshots;
    }

    private static boolean isCheckpointFile(String name) {
        return name.endsWith(FILE) || name.endsWith(LIST);
    }

    private @Nullable SnapshotMeta readAndVerifyMetadata(String path) throws IOException {
        try (DiskFile file = disk.open(path, false)) {
            ByteBuffer bytes = DiskFiles.readFully(file, ByteBuffer.allocate(Math.toIntExact(file.size())), 0);
            return SnapshotMetaFormat.decode(bytes);
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring a corrupt snapshot: snapshot={} cause={}", path, e.getMessage());
            return null;
        }
    }

    @Override
    public boolean verify(SnapshotMeta meta) throws IOException {
        SnapshotContents contents = findContents(meta.id());
        if (contents != null && contents.matches(meta)) {
            return true;
        }
        LOG.warn(
                "ignoring a snapshot: snapshot={} cause={}",
                contents == null ? snapshotFilePath(meta.id(), META) : contents.name(),
                contents == null ? "its contents were deleted" : "it is corrupt, with a wrong size or checksum");
        stored.removeIf(each -> each.id() == meta.id());
        return false;
    }

    @Override
    public boolean hasContents(SnapshotMeta meta) throws IOException {
        return findContents(meta.id()) != null;
    }

    private @Nullable SnapshotContents findContents(long id) throws IOException {
        if (disk.exists(snapshotFilePath(id, DATA))) {
            return SnapshotContents.ofFile(disk, snapshotFilePath(id, DATA));
        }
        if (!disk.exists(snapshotFilePath(id, LIST))) {
            return null;
        }
        SnapshotContents contents = checkpoints.get(id);
        if (contents == null) {
            contents = SnapshotContents.ofCheckpoint(
                    disk, snapshotFilePath(id, LIST), number -> checkpointFilePath(id, number));
            checkpoints.put(id, contents);
        }
        return contents;
    }

    @Override
    public Optional<SnapshotMeta> latest() {
        return stored.stream()
                .reduce((best, next) ->
                        next.lastIncluded().index() >= best.lastIncluded().index() ? next : best);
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
        public void addFiles(SnapshotFiles files) throws IOException {
            writer.addFiles(files);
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
        private boolean complete;
        private long movedBytes;

        /** The checksum of the archive, if this file is only the list of a checkpoint. */
        private @Nullable CRC32C archiveChecksum;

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

        void addFiles(SnapshotFiles files) throws IOException {
            if (!files.disk().equals(disk)) {
                files.writeTo(this);
                return;
            }
            List<FileArchive.Item> items = FileArchive.listItems(disk, files.directory());
            CRC32C crc = new CRC32C();
            archiveChecksum = crc;
            FileArchive.pack(
                    disk,
                    files.directory(),
                    items,
                    new CheckedOutputStream(this, crc),
                    new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
            int number = 0;
            for (FileArchive.Item item : items) {
                if (item.length() > 0) {
                    String source = files.directory() + "/" + item.name();
                    try (DiskFile moved = disk.open(source, false)) {
                        moved.sync();
                    }
                    disk.rename(source, checkpointFilePath(meta.id(), number++));
                    movedBytes += item.length();
                }
            }
        }

        SnapshotMeta publishLocalSnapshot() throws IOException {
            flush();
            SnapshotMeta finalMeta = new SnapshotMeta(
                    meta.id(),
                    meta.lastIncluded(),
                    meta.configuration(),
                    meta.configurationIndex(),
                    writtenBytes + movedBytes,
                    archiveChecksum == null
                            ? computeFileChecksum(file, writtenBytes)
                            : (int) archiveChecksum.getValue(),
                    meta.terms());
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
            orphans.remove(baseFileName(finalMeta.id()) + DATA);
            disk.rename(path, snapshotFilePath(finalMeta.id(), archiveChecksum == null ? DATA : LIST));
            published = true;
            disk.syncDirectory(directory); // Metadata without contents would look as if they were no longer needed.
            String draft = snapshotFilePath(finalMeta.id(), META + (path.endsWith(PART) ? PART : TAKING));
            try (DiskFile metaFile = disk.open(draft, true)) {
                metaFile.write(SnapshotMetaFormat.encode(finalMeta), 0);
                metaFile.sync();
            }
            disk.rename(draft, snapshotFilePath(finalMeta.id(), META));
            disk.syncDirectory(directory);
            stored.add(finalMeta);
            complete = true;
        }

        /** Returns whether the data file was renamed to its final name. */
        boolean isPublished() {
            return published;
        }

        void deleteUnlessPublished() throws IOException {
            if (!complete) {
                failedDrafts.add(baseFileName(meta.id()));
                if (!disk.exists(snapshotFilePath(meta.id(), META))) {
                    deleteFailedDrafts();
                }
            }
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
        SnapshotContents contents = findContents(meta.id());
        if (contents == null) {
            throw new NoSuchFileException(snapshotFilePath(meta.id(), DATA));
        }
        return contents.openStream(meta);
    }

    @Override
    public boolean read(long snapshotId, long offset, ByteBuffer target) throws IOException {
        SnapshotContents contents = findContents(snapshotId);
        if (contents != null) {
            contents.read(offset, target);
        }
        return contents != null;
    }

    @Override
    public void deleteObsolete(@Nullable SnapshotMeta keep) throws IOException {
        if (keep == null) {
            deleteFailedDrafts();
            deleteDurably(name -> name.contains(PART) || orphans.contains(name));
            return;
        }
        stored.removeIf(each -> each.id() != keep.id());
        deleteDurably(
                name -> !name.startsWith(baseFileName(keep.id())) && !name.endsWith(PART) && !name.endsWith(TAKING));
    }

    @Override
    public void deleteContents(SnapshotMeta meta) throws IOException {
        deleteDurably(
                name -> name.startsWith(baseFileName(meta.id())) && (name.endsWith(DATA) || isCheckpointFile(name)));
    }

    private void deleteFailedDrafts() throws IOException {
        for (String base : new TreeSet<>(failedDrafts)) {
            deleteDurably(name -> name.equals(base + META));
            deleteDurably(name -> name.startsWith(base));
            failedDrafts.remove(base);
        }
    }

    private void deleteDurably(Predicate<String> filter) throws IOException {
        checkpoints.clear();
        if (deleteMatchingFiles(filter)) {
            disk.syncDirectory(directory);
        }
    }

    /** Returns whether any file was deleted. */
    private boolean deleteMatchingFiles(Predicate<String> filter) throws IOException {
        List<String> names = disk.list(directory).stream().filter(filter).toList();
        for (String name : names) {
            disk.delete(directory + "/" + name);
        }
        return !names.isEmpty();
    }

    private String checkpointFilePath(long id, int number) {
        return snapshotFilePath(id, "." + number + FILE);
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
