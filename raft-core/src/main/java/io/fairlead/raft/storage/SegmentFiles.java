package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates, preallocates and recycles segment files. A file is renamed to a segment name only after its header and space
 * are durable. Otherwise recovery could not distinguish a half-created file from a corrupt segment.
 *
 * <p><b>Threads:</b> only the log writer calls {@link #createSegment} and {@link #replaceWithSyncedCopy}; any thread
 * may call the other methods. One thread at a time claims the spare file.
 */
final class SegmentFiles implements AutoCloseable {
    private static final String SPARE = "spare";
    static final String TEMP_SUFFIX = ".new";
    private static final int CHUNK_BYTES = 1 << 20;
    /**
     * Zeros for preallocation. The buffer is direct to avoid a copy for each write, and small enough to stay in the CPU
     * cache.
     */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(128 << 10).asReadOnlyBuffer();

    private static final int SYNC_EVERY_BYTES = 8 << 20;

    private final Disk disk;
    private final String directory;
    private final SegmentSizing sizing;
    private final AtomicReference<@Nullable Spare> spare = new AtomicReference<>();

    /** A preallocated file for the next segment. A null file means that a thread has claimed the spare file. */
    private record Spare(@Nullable DiskFile file, long bytes) {}

    private static final Spare BUSY = new Spare(null, 0);

    SegmentFiles(Disk disk, String directory, SegmentSizing sizing) {
        this.disk = disk;
        this.directory = directory;
        this.sizing = sizing;
    }

    /**
     * Creates a segment in the preallocated spare file, if that is ready and large enough. Otherwise uses a small new
     * file, so that the writer does not wait for space that it may never need.
     *
     * @param minBytes the minimum size of the file
     */
    Segment createSegment(SegmentHeader header, long minBytes) throws IOException {
        // A spare file that the writes have outgrown would keep a larger one from being prepared.
        deleteSpareFileIf(bytes -> bytes < Math.min(minBytes, sizing.spareBytes()));
        Spare ready = spare.get();
        if (ready == null || ready.file == null || ready.bytes < minBytes || !spare.compareAndSet(ready, BUSY)) {
            return createSegmentInNewFile(header, Math.max(minBytes, sizing.immediateBytes(0)));
        }
        try {
            return publishSegment(SPARE, ready.file, header.withFileBytes(ready.bytes));
        } catch (IOException | RuntimeException e) {
            ready.file.close();
            throw e;
        } finally {
            spare.set(null); // Release the claim only after the rename, because the next spare file has the same name.
        }
    }

    private Segment createSegmentInNewFile(SegmentHeader header, long bytes) throws IOException {
        String tempName = Segment.fileName(header.sequence()) + TEMP_SUFFIX;
        DiskFile file = recreateFile(tempName);
        try {
            writeZeros(file, 0, bytes);
            return publishSegment(tempName, file, header.withFileBytes(bytes));
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Replaces a segment with a synced copy of its first {@code end} bytes. After a failed sync, the page cache can
     * hold data that is not on disk, and syncing the same file again does not write it. Without the copy, a restarted
     * member could acknowledge entries that a power loss would erase.
     */
    Segment replaceWithSyncedCopy(Segment segment, long end) throws IOException {
        String tempName = Segment.fileName(segment.header.sequence()) + TEMP_SUFFIX;
        DiskFile file = recreateFile(tempName);
        try {
            return copyAndPublishSegment(tempName, file, segment, end);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private Segment copyAndPublishSegment(String tempName, DiskFile file, Segment segment, long end)
            throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end));
        for (long at = SegmentHeader.BYTES; at < end; at += chunk.limit()) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), end - at));
            if (DiskFiles.readFully(segment.file, chunk, at).limit() < Math.min(chunk.capacity(), end - at)) {
                throw new IOException(segment.path + " became shorter while it was copied");
            }
            file.write(chunk.duplicate(), at);
        }
        long bytes = sizing.immediateBytes(end);
        writeZeros(file, end, bytes);
        return publishSegment(tempName, file, segment.header.withFileBytes(bytes), segment);
    }

    private Segment publishSegment(String from, DiskFile file, SegmentHeader header) throws IOException {
        Segment segment = new Segment(resolvePath(Segment.fileName(header.sequence())), header, file);
        writeHeaderAndRename(from, file, header);
        return segment;
    }

    private Segment publishSegment(String from, DiskFile file, SegmentHeader header, Segment before)
            throws IOException {
        writeHeaderAndRename(from, file, header);
        before.close();
        return before.withFile(header, file);
    }

    private void writeHeaderAndRename(String from, DiskFile file, SegmentHeader header) throws IOException {
        file.write(header.encode(), 0);
        file.sync();
        // The rename needs a directory sync, or a power loss could drop the segment and its acknowledged entries.
        disk.rename(resolvePath(from), resolvePath(Segment.fileName(header.sequence())));
        disk.syncDirectory(directory);
    }

    private DiskFile recreateFile(String name) throws IOException {
        disk.delete(resolvePath(name));
        return disk.open(resolvePath(name), true);
    }

    private static void writeZeros(DiskFile file, long from, long to) throws IOException {
        long unsynced = 0;
        for (long at = from; at < to; at += ZEROS.capacity()) {
            ByteBuffer zeros = ZEROS.duplicate().limit((int) Math.min(ZEROS.capacity(), to - at));
            unsynced += zeros.remaining();
            file.write(zeros, at);
            if (unsynced >= SYNC_EVERY_BYTES) {
                file.sync(); // Sync in small steps, so that a sync of the log never waits for the whole preallocation.
                unsynced = 0;
            }
        }
    }

    /** Returns whether the spare file is ready or a thread has claimed it. */
    boolean hasSpareFile() {
        return spare.get() != null;
    }

    /** Deletes the spare file if it is ready and its size matches. */
    void deleteSpareFileIf(LongPredicate size) throws IOException {
        Spare ready = spare.get();
        if (ready != null && ready.file != null && size.test(ready.bytes) && spare.compareAndSet(ready, BUSY)) {
            try {
                ready.file.close();
                disk.delete(resolvePath(SPARE));
            } finally {
                spare.set(null);
            }
        }
    }

    /** Preallocates the spare file, unless it is ready or another thread has claimed it. */
    void preallocateSpareFile() throws IOException {
        if (!spare.compareAndSet(null, BUSY)) {
            return;
        }
        Spare prepared = null;
        try {
            long bytes = sizing.spareBytes();
            prepared = new Spare(preallocateFile(SPARE, bytes), bytes);
        } finally {
            spare.set(prepared);
        }
    }

    /**
     * Creates a zero-filled file. Deletes it on failure, so that it does not use up the last space of a nearly full
     * disk.
     */
    private DiskFile preallocateFile(String name, long bytes) throws IOException {
        DiskFile file = recreateFile(name);
        try {
            writeZeros(file, 0, bytes);
            file.sync();
            return file;
        } catch (IOException | RuntimeException e) {
            file.close();
            disk.delete(resolvePath(name));
            throw e;
        }
    }

    /**
     * Recycles a segment's file as the spare file if one is needed, and otherwise deletes it. The removal is durable
     * when this method returns. A failed call can be retried.
     */
    void recycleOrDelete(Segment segment) throws IOException {
        segment.close();
        if (segment.fileSizeBytes() < sizing.spareBytes()
                || !disk.exists(segment.path) // A failed attempt may have renamed the file already.
                || !spare.compareAndSet(null, BUSY)) {
            disk.delete(segment.path);
            disk.syncDirectory(directory);
            return;
        }
        Spare prepared = null;
        try {
            disk.rename(segment.path, resolvePath(SPARE));
            // Make the rename durable before reusing the file. Otherwise a crash could bring back the old segment name
            // with new contents, which would look like corruption.
            disk.syncDirectory(directory);
            // A footer can have extended the file beyond the size in its header, and the next one must be at its end.
            DiskFile file = disk.open(resolvePath(SPARE), false);
            try {
                prepared = new Spare(file, file.size());
            } catch (IOException e) {
                file.close();
                throw e;
            }
        } finally {
            spare.set(prepared);
        }
    }

    /**
     * Deletes the temporary and spare files of an earlier process run.
     *
     * @param isIntact whether the log is intact, in which case files that a repair set aside are deleted too
     */
    void deleteLeftoverFiles(boolean isIntact) throws IOException {
        boolean found = false;
        for (String name : disk.list(directory)) {
            if (name.equals(SPARE)
                    || name.endsWith(TEMP_SUFFIX)
                    || (isIntact && name.endsWith(CorruptionMarker.QUARANTINE_SUFFIX))) {
                disk.delete(resolvePath(name));
                found = true;
            }
        }
        if (found) {
            disk.syncDirectory(directory);
        }
    }

    private String resolvePath(String name) {
        return directory + "/" + name;
    }

    @Override
    public void close() throws IOException {
        Spare ready = spare.getAndSet(null);
        if (ready != null && ready.file != null) {
            ready.file.close();
        }
    }
}
