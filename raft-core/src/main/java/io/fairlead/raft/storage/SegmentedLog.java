package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead log: an append-only sequence of {@linkplain Batch batches} in preallocated segment files. Entries are
 * never overwritten, because a torn overwrite could destroy acknowledged data. A truncation is appended as a record
 * instead.
 *
 * <p>All segments except the newest are sealed: they are synced and end with a {@linkplain SegmentFooter footer}.
 * Opening the log copies and syncs the newest segment, so all recovered entries are durable even if an earlier sync
 * failed.
 *
 * <p>A write that starts a new 4 KiB block pads it with zeros, so that the file system need not read the block first.
 * The next batch overwrites the padding.
 *
 * <p>When a segment is full, the log writes its footer and syncs. It then writes the next segment's header, syncs it,
 * renames the file, and syncs the directory. Last, it marks the footer as having a successor, and syncs again.
 *
 * <p>Obsolete segments become {@code spare} or are deleted, oldest first, each with a directory sync. An idle log
 * shrinks an oversized segment by renaming a synced copy over it.
 *
 * <p><b>Threads:</b> a single writer calls {@link #append}, {@link #sync} and {@link #trim}; other methods may be called concurrently
 * with it.
 */
public final class SegmentedLog implements LogStore {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);
    private static final int BLOCK_BYTES = 4096;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];

    /** Trimming copies at most this much of a segment, because writes wait for it. */
    private static final int MAX_COPY_BYTES = 8 << 20;

    private final Disk disk;
    private final String directory;
    private final SegmentHeader.Owner owner;
    private final SegmentSizing sizing;
    private final SegmentFiles files;
    private final LogState state;
    private final Recovered recovered;
    private final List<String> unusableFiles;

    /** An immutable list of the segments, oldest first. */
    private final AtomicReference<List<Segment>> segments;

    /** Compacted segments whose files have yet to be recycled or deleted. Its lock is held to remove or replace a file, and to open one for reading. Appends never take it. */
    private final Queue<Segment> pendingRemoval = new ArrayDeque<>();

    private final AtomicReference<EntryId> beforeFirst;
    private volatile long syncedIndex;

    /** The first entry that the last compaction had to keep. */
    private volatile long firstNeededIndex;

    private @Nullable Segment current;
    private long position;
    private long lastBatch;
    private long syncedBatch;
    private long nextSequence;
    private boolean failed;

    /**
     * Opens the log in {@code directory}, creating the directory if necessary.
     *
     * @throws IOException if the disk fails. Corruption is reported by {@link LogStore.Recovered#corruption()} instead
     */
    public static SegmentedLog open(Disk disk, String directory, LogSettings settings) throws IOException {
        disk.createDirectories(directory);
        SegmentHeader.Owner owner = new SegmentHeader.Owner(
                settings.clusterId(), settings.groupId(), settings.memberId(), settings.incarnation());
        LogRecovery recovery = new LogRecovery(disk, directory, owner, settings.cacheBytes());
        Recovered recovered = recovery.recoverLog();
        SegmentedLog log = new SegmentedLog(disk, directory, settings, owner, recovery, recovered);
        boolean usable = false;
        try {
            if (recovered.corruption() == null) {
                log.files.deleteLeftoverFiles(true);
                log.openForWriting();
            }
            usable = true;
            return log;
        } finally {
            if (!usable) {
                log.closeFiles();
            }
        }
    }

    private SegmentedLog(
            Disk disk,
            String directory,
            LogSettings settings,
            SegmentHeader.Owner owner,
            LogRecovery recovery,
            Recovered recovered) {
        this.disk = disk;
        this.directory = directory;
        this.owner = owner;
        this.sizing = new SegmentSizing(settings.segmentBytes());
        this.files = new SegmentFiles(disk, directory, sizing);
        this.state = recovery.recoveredLogState();
        this.recovered = recovered;
        this.unusableFiles = recovery.unusableFiles();
        this.segments = new AtomicReference<>(List.copyOf(recovery.segments()));
        this.beforeFirst = new AtomicReference<>(recovered.beforeFirst());
        this.position = recovery.endOffset();
        this.lastBatch = recovery.lastBatchNumber();
        this.nextSequence = recovery.nextSegmentSequence();
        this.failed = true; // Reject writes until the recovered entries are durable.
    }

    /**
     * Makes the recovered entries durable and enables writes. Otherwise the member could acknowledge entries that exist
     * only in the page cache.
     */
    private void openForWriting() throws IOException {
        List<Segment> found = segments();
        if (found.isEmpty()) {
            beginSegment(0);
        } else {
            replaceNewestWithSyncedCopy();
            if (found.size() > 1 && position == SegmentHeader.BYTES) {
                finishRoll(found.get(found.size() - 2));
            }
            for (Segment segment : found) {
                segment.close();
            }
        }
        markSynced();
        failed = false;
    }

    private void replaceNewestWithSyncedCopy() throws IOException {
        Segment newest = segments().get(segments().size() - 1);
        current = files.replaceWithSyncedCopy(newest, position);
        replaceSegment(newest, current);
    }

    private void replaceSegment(Segment before, Segment after) {
        segments.set(segments().stream()
                .map(each -> each.equals(before) ? after : each)
                .toList());
    }

    @Override
    public void beginRepair() throws IOException {
        if (recovered.corruption() == null || current != null) {
            throw new IllegalStateException(
                    "the log in " + directory + " is not corrupt, or is already being" + " repaired");
        }
        // Write the marker first. Otherwise a crash during the repair would leave a shortened log that looks intact.
        new CorruptionMarker(recovered.corruption(), state.hardState()).write(disk, directory);
        files.deleteLeftoverFiles(false);
        for (String name : unusableFiles) {
            disk.rename(directory + "/" + name, directory + "/" + name + CorruptionMarker.QUARANTINE_SUFFIX);
        }
        disk.syncDirectory(directory);
        boolean hadSegments = !segments().isEmpty();
        openForWriting();
        if (hadSegments) {
            // Persist the hard state in a new segment header. Its only other copies may be in the files that are
            // deleted when the repair ends.
            rollSegment(0);
        }
    }

    @Override
    public void endRepair() throws IOException {
        CorruptionMarker.delete(disk, directory);
    }

    /** Returns the segment that receives new writes. */
    Segment activeSegment() {
        return Objects.requireNonNull(current);
    }

    private List<Segment> segments() {
        return Objects.requireNonNull(segments.get());
    }

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public void append(Write write) throws IOException {
        if (failed) {
            throw new IOException("the log in " + directory + " failed before and accepts no more writes");
        }
        String error = state.validateWrite(write);
        if (!error.isEmpty()) {
            throw new IllegalArgumentException(error);
        }
        failed = true; // Stays set if the write throws, because appending after a partial write could corrupt the log.
        int length = Batch.encodedLength(write);
        sizing.onWritten(length);
        if (!fitsInSegment(length)) {
            rollSegment(length);
        }
        writeBatch(write, length, false);
        failed = false;
    }

    private boolean fitsInSegment(int length) {
        int footer = (activeSegment().sparseIndex().markCount() + 2) * 16 + SegmentFooter.TRAILER_BYTES;
        return position + length + footer <= activeSegment().header.fileBytes();
    }

    private void writeBatch(Write write, int length, boolean closing) throws IOException {
        int padding = paddingToBlockBoundary(length);
        ByteBuffer buffer = WriteBuffers.withCapacity(length + padding);
        Batch.Header header = Batch.encode(
                write, closing, lastBatch + 1, syncedBatch, activeSegment().checksumSalt(), position, buffer);
        buffer.limit(length + padding).put(length, ZEROS, 0, padding);
        activeSegment().file.write(buffer, position);
        lastBatch++;
        applyWriteToMetadata(write, position + header.entriesOffset(), position + length);
        position += length;
    }

    /**
     * Returns the number of zeros that pad a batch to a block boundary; the next batch overwrites them. Without
     * padding, the file system would have to read an uncached block before writing part of it.
     */
    private int paddingToBlockBoundary(int length) {
        long end = position + length;
        long blockEnd = (end + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
        boolean beginsBlock = blockEnd - BLOCK_BYTES >= position;
        return beginsBlock && blockEnd <= activeSegment().header.fileBytes() ? (int) (blockEnd - end) : 0;
    }

    private void applyWriteToMetadata(Write write, long offset, long end) {
        state.applyWrite(write);
        EntryId reset = write.reset();
        if (reset != null) {
            syncedIndex = Math.min(syncedIndex, reset.index());
            // The log start can move backward if the state machine's data was lost. No compaction runs in that case.
            beforeFirst.set(reset);
            firstNeededIndex = 0;
        }
        if (write.truncateFrom() != 0) {
            syncedIndex = Math.min(syncedIndex, write.truncateFrom() - 1);
        }
        LogRecovery.updateSegmentIndexes(write, activeSegment(), offset, end, segments());
    }

    private void advanceLogStart(EntryId id) {
        beforeFirst.accumulateAndGet(id, (known, now) -> now.index() > known.index() ? now : known);
    }

    /**
     * Seals and syncs the active segment, then starts a new one. Without the sync, a crash could keep the new segment
     * and lose the end of the old one, leaving a gap in the log.
     */
    private void rollSegment(int length) throws IOException {
        activeSegment().seal(lastBatch, state.lastEntryId(), position, false);
        activeSegment().file.sync();
        markSynced();
        sizing.updateSpareSize(neededBytes());
        beginSegment(length);
    }

    private void beginSegment(int length) throws IOException {
        SegmentHeader header =
                new SegmentHeader(nextSequence++, owner, lastBatch + 1, state.lastEntryId(), state.hardState(), 0);
        int marks = length / SegmentIndex.MARK_EVERY_BYTES + 2;
        Segment segment = files.createSegment(
                header, (long) SegmentHeader.BYTES + length + marks * 16L + SegmentFooter.TRAILER_BYTES);
        if (current != null) {
            markSuccessor(current, segment);
        }
        segments.updateAndGet(before -> {
            List<Segment> more = new ArrayList<>(before);
            more.add(segment);
            return List.copyOf(more);
        });
        current = segment;
        position = SegmentHeader.BYTES;
    }

    /** Records in a full segment that the next one exists. Recovery could not notice otherwise that it is missing. */
    private void markSuccessor(Segment full, Segment next) throws IOException {
        try {
            full.seal(lastBatch, state.lastEntryId(), position, true);
            full.file.sync();
            full.close();
        } catch (IOException e) {
            next.close();
            throw e;
        }
    }

    /** Repeats {@link #markSuccessor}, which a crash may have prevented if the newest segment is still empty. */
    private static void finishRoll(Segment full) throws IOException {
        SegmentFooter.Summary footer = SegmentFooter.read(full.file, full.checksumSalt());
        if (footer != null) {
            full.seal(footer.lastBatch(), footer.last(), footer.end(), true);
            full.file.sync();
        }
    }

    private void markSynced() {
        syncedBatch = lastBatch;
        syncedIndex = state.lastEntryId().index();
    }

    @Override
    public void sync() throws IOException {
        if (failed) {
            throw new IOException("the log in " + directory + " failed before and cannot be synced");
        }
        // Never retry a failed sync. The kernel may have dropped the dirty pages, so a retry could report success for
        // data that is lost.
        failed = true;
        activeSegment().file.sync();
        markSynced();
        failed = false;
    }

    @Override
    public void prepareNextSegment() throws IOException {
        files.preallocateSpareFile();
    }

    @Override
    public boolean needsNextSegment() {
        return position >= activeSegment().header.fileBytes() / 2 && !files.hasSpareFile();
    }

    @Override
    public List<Entry> read(long from, long to, int maxBytes) throws IOException {
        long end = Math.min(to, syncedIndex + 1);
        Segment segment;
        DiskFile file;
        synchronized (pendingRemoval) {
            segment = findSegment(from);
            if (segment == null || from >= end) {
                return List.of();
            }
            file = disk.open(segment.path, false);
        }
        try (file) {
            List<Entry> entries = new ArrayList<>();
            segment.readEntries(file, from, end, maxBytes, entries);
            return entries;
        } catch (IOException e) {
            if (findSegment(from) != null) {
                throw e;
            }
            return List.of(); // The segment was compacted during the read.
        }
    }

    private @Nullable Segment findSegment(long entryIndex) {
        for (Segment segment : segments()) {
            SegmentIndex index = segment.sparseIndex();
            if (index.firstIndex() <= entryIndex && entryIndex <= index.lastIndex()) {
                return segment;
            }
        }
        return null;
    }

    @Override
    public void compact(long firstIndex) throws IOException {
        synchronized (pendingRemoval) {
            firstNeededIndex = firstIndex;
            List<Segment> all = segments();
            int removable = all.size() - 1;
            while (removable > 0 && !canCompactBefore(all, removable, firstIndex)) {
                removable--;
            }
            if (removable > 0) {
                int dropped = removable;
                advanceLogStart(all.get(removable).previousEntryId());
                segments.updateAndGet(now -> List.copyOf(now.subList(dropped, now.size())));
                pendingRemoval.addAll(all.subList(0, removable));
            }
            // Remove the oldest segment first and sync each removal. Otherwise a crash or an error could leave a gap in
            // the log.
            for (Segment next = pendingRemoval.peek(); next != null; next = pendingRemoval.peek()) {
                files.recycleOrDelete(next);
                pendingRemoval.remove();
            }
        }
    }

    /**
     * Returns whether compaction may remove all segments before the given one. Their entries must be obsolete, and no
     * remaining truncation record may refer to them, or recovery could not replay that record.
     */
    private static boolean canCompactBefore(List<Segment> all, int position, long firstIndex) {
        long start = all.get(position).previousEntryId().index();
        return start < firstIndex && all.stream().skip(position).allMatch(each -> each.lowestTruncationIndex() > start);
    }

    @Override
    public void trim(long recentBytes) throws IOException {
        sizing.limitToRecentRate(recentBytes);
        sizing.updateSpareSize(neededBytes());
        files.deleteSpareFileIf(sizing::isExcessive);
        // Trimming first needs more space. It must not stop a log that could continue in the space it has.
        if (failed
                || !(segments().stream().anyMatch(this::isMostlyObsolete) || isActiveSegmentOversized())
                || disk.usableBytes() < 4L * MAX_COPY_BYTES) {
            return;
        }
        synchronized (pendingRemoval) {
            sync();
            failed = true;
            if (isMostlyObsolete(activeSegment())) {
                rollSegment(0);
            }
            dropObsoleteEntries();
            if (isActiveSegmentOversized()) {
                replaceNewestWithSyncedCopy();
            }
            failed = false;
        }
    }

    private long neededBytes() {
        return segments().stream()
                .mapToLong(each -> each.usedBytes() - obsoleteBytes(each))
                .sum();
    }

    private long obsoleteBytes(Segment segment) {
        return segment.bytesBefore(firstNeededIndex);
    }

    private boolean isMostlyObsolete(Segment segment) {
        long obsolete = obsoleteBytes(segment);
        return sizing.isExcessive(obsolete) && segment.usedBytes() - obsolete <= Math.min(obsolete, MAX_COPY_BYTES);
    }

    private boolean isActiveSegmentOversized() {
        return position <= MAX_COPY_BYTES
                && sizing.isExcessive(activeSegment().fileSizeBytes() - sizing.immediateBytes(position));
    }

    /** Removes compacted entries from the sealed segments. The log stays intact if this fails. */
    private void dropObsoleteEntries() {
        long first = Math.max(firstNeededIndex, firstIndex());
        try {
            compact(first);
            files.deleteSpareFileIf(sizing::isExcessive);
            List<Segment> all = segments();
            Segment oldest = all.get(0);
            // If a later batch has truncated the segment, the copy would not end where the next segment starts.
            if (all.size() > 1
                    && isMostlyObsolete(oldest)
                    && oldest.equals(findSegment(first))
                    && oldest.sparseIndex().lastIndex()
                            == all.get(1).previousEntryId().index()) {
                EntryId prev = new EntryId(state.termAt(first - 1), first - 1);
                replaceSegment(oldest, SegmentRewriter.keepEntriesAfter(disk, oldest, prev, all.get(1).header));
                advanceLogStart(prev);
                disk.syncDirectory(directory);
            }
        } catch (IOException e) {
            LOG.warn("failed to free the disk space of compacted log entries: directory={}", directory, e);
        }
    }

    @Override
    public long firstIndex() {
        return Objects.requireNonNull(beforeFirst.get()).index() + 1;
    }

    @Override
    public long sizeBytes() {
        long bytes = 0;
        for (Segment segment : segments()) {
            bytes += segment.usedBytes();
        }
        return bytes;
    }

    /**
     * Syncs the log and appends a close marker. Without the marker, recovery would mistake corruption of the last batch
     * for a torn write, and drop the batch silently.
     */
    @Override
    public void close() throws IOException {
        try {
            if (!failed) {
                failed = true;
                if (syncedBatch < lastBatch) {
                    activeSegment().file.sync();
                    markSynced();
                }
                writeBatch(new Write(null, 0, List.of(), null), Batch.HEADER_BYTES, true);
                activeSegment().file.sync();
            }
        } finally {
            closeFiles();
        }
    }

    private void closeFiles() throws IOException {
        for (Segment segment : segments()) {
            segment.close();
        }
        files.close();
    }
}
