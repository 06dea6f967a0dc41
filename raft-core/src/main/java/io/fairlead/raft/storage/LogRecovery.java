package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a log by reading every batch of every segment, oldest first, without modifying any file.
 *
 * <p>A torn write at the tail was never acknowledged, so it is ignored. Any other missing data is reported as
 * corruption. Silently truncating the log there would drop entries that a leader counted toward a quorum, and a
 * candidate without them could then win an election (Raft paper, §5.4.1).
 *
 * <p>Recovery needs memory for the largest batch, the sparse index and the cache of recent entries.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
    private static final int READ_BYTES = 1 << 20;

    private final Disk disk;
    private final String directory;
    private final SegmentHeader.Owner owner;
    private final long cacheBytes;

    private final LogState state = new LogState();
    private final List<Segment> segments = new ArrayList<>();
    private final List<String> unusableFiles = new ArrayList<>();
    private List<String> names = List.of();
    private long lastBatch;
    private long nextSequence = 1;
    private long endOffset;
    private boolean closed;
    /**
     * Whether a truncation record refers to an entry before the start of the log. This happens when a crash interrupted
     * a compaction that would have removed this segment too. The log then starts at the next segment.
     */
    private boolean truncatedBeforeStart;

    private @Nullable Damage corruption;

    LogRecovery(Disk disk, String directory, SegmentHeader.Owner owner, long cacheBytes) {
        this.disk = disk;
        this.directory = directory;
        this.owner = owner;
        this.cacheBytes = cacheBytes;
    }

    /** Returns the log's state after replaying all readable batches. */
    LogState recoveredLogState() {
        return state;
    }

    /** Returns the readable segments, oldest first. */
    List<Segment> segments() {
        return segments;
    }

    /** Returns the number of the last readable batch. */
    long lastBatchNumber() {
        return lastBatch;
    }

    /** Returns the offset after the last batch in the last segment. */
    long endOffset() {
        return endOffset;
    }

    /** Returns whether the log ends with the marker of a clean shutdown. */
    boolean wasClosedCleanly() {
        return closed;
    }

    /** Returns a segment sequence number that is higher than that of every existing file. */
    long nextSegmentSequence() {
        return nextSequence;
    }

    /** Returns the names of the segment files that are unusable because they follow the corruption. */
    List<String> unusableFiles() {
        return unusableFiles;
    }

    Recovered recoverLog() throws IOException {
        boolean succeeded = false;
        try {
            Recovered found = replayAllSegments();
            succeeded = true;
            return found;
        } finally {
            if (!succeeded) {
                for (Segment segment : segments) {
                    segment.close();
                }
            }
        }
    }

    private Recovered replayAllSegments() throws IOException {
        names = disk.list(directory).stream()
                .filter(name -> name.contains(Segment.SUFFIX))
                .toList();
        for (String name : names) {
            nextSequence = Math.max(nextSequence, Segment.parseSequence(name) + 1);
        }
        names = names.stream().filter(name -> name.endsWith(Segment.SUFFIX)).toList();
        for (int i = 0; i < names.size() && corruption == null; i++) {
            replaySegment(i);
        }
        if (corruption == null && truncatedBeforeStart) {
            recordCorruption(
                    names.size() - 1, endOffset, true, "a truncation refers to an entry before the log's start");
        }
        long committed = state.hardState().commitIndex();
        if (corruption == null && committed > state.lastEntryId().index()) {
            corruption = describeMissingTail(
                    committed, "entries up to " + committed + " were committed: later data is missing");
        }
        CorruptionMarker marker = CorruptionMarker.read(disk, directory);
        if (marker != null) {
            corruption = corruption == null ? marker.damage() : mergeCorruptionReports(marker.damage(), corruption);
            state.restoreHardState(newerHardState(marker.hardState(), state.hardState()));
        }
        EntryId last = state.lastEntryId();
        return new Recovered(
                state.hardState(),
                state.entryIdBeforeLogStart(),
                last,
                state.firstEntryIdOfEachTerm(),
                state.configurations(),
                readRecentEntries(),
                corruption == null ? last.index() : Math.max(last.index(), corruption.lastIndex()),
                corruption);
    }

    private static Damage mergeCorruptionReports(Damage earlier, Damage now) {
        return new Damage(
                now.file(),
                now.offset(),
                Math.min(earlier.firstIndex(), now.firstIndex()),
                Math.max(earlier.lastIndex(), now.lastIndex()),
                earlier.openEnded() || now.openEnded(),
                earlier.hardStateInDoubt() || now.hardStateInDoubt(),
                now.description());
    }

    private static HardState newerHardState(HardState first, HardState second) {
        boolean isLater = first.term() != second.term()
                ? first.term() > second.term()
                : first.votedFor() != second.votedFor()
                        ? first.votedFor() != 0
                        : first.commitIndex() > second.commitIndex();
        return isLater ? first : second;
    }

    private void replaySegment(int segmentNumber) throws IOException {
        String name = names.get(segmentNumber);
        String path = segmentPath(segmentNumber);
        DiskFile file = disk.open(path, false);
        SegmentHeader header = null;
        try {
            header = readHeader(file, name);
            if (header != null && !header.owner().equals(owner)) {
                throw new IOException(path + " belongs to " + header.owner() + ", not to " + owner
                        + ": the file is from another log. If it was copied here, remove it. Otherwise move the whole"
                        + " data directory aside, together with the state machine's files");
            }
        } finally {
            if (header == null || !header.owner().equals(owner)) {
                file.close();
            }
        }
        if (header == null) {
            recordCorruption(segmentNumber, 0, false, "its header cannot be read");
            return;
        }
        if (segmentNumber == 0) {
            lastBatch = header.firstBatch() - 1;
        }
        if (segmentNumber == 0 || (truncatedBeforeStart && header.firstBatch() == lastBatch + 1)) {
            state.startAtSegment(header);
            segments.forEach(each -> each.truncateIndexFrom(0));
            truncatedBeforeStart = false;
        } else if (header.firstBatch() != lastBatch + 1 || !header.prev().equals(state.lastEntryId())) {
            file.close();
            recordCorruption(
                    segmentNumber - 1,
                    endOffset,
                    true,
                    "it cannot be read from there on, up to batch " + (header.firstBatch() - 1) + " and entry "
                            + header.prev());
            return;
        }
        // After a repair, this header can hold a newer hard state than all earlier batches.
        state.restoreHardState(header.hardState());
        Segment segment = new Segment(path, header, file);
        segments.add(segment);
        SegmentScanner scanner = new SegmentScanner(file, segment.checksumSalt());
        replayBatches(segmentNumber, segment, scanner);
        if (corruption == null) {
            detectCorruptionAtSegmentEnd(segmentNumber, segment, scanner);
        }
    }

    /**
     * Reads a segment header. Returns null if it is corrupt, or if its sequence number does not match the file name.
     */
    static @Nullable SegmentHeader readHeader(DiskFile file, String name) throws IOException {
        SegmentHeader header =
                SegmentHeader.decode(DiskFiles.readFully(file, ByteBuffer.allocate(SegmentHeader.BYTES), 0));
        return header != null && header.sequence() == Segment.parseSequence(name) ? header : null;
    }

    private void replayBatches(int segmentNumber, Segment segment, SegmentScanner scanner) throws IOException {
        endOffset = scanner.position();
        closed = false;
        for (Batch batch = scanner.readNextBatch(); batch != null; batch = scanner.readNextBatch()) {
            Write write = batch.write();
            truncatedBeforeStart = write.reset() == null
                    && (truncatedBeforeStart
                            || (write.truncateFrom() != 0
                                    && write.truncateFrom()
                                            <= state.entryIdBeforeLogStart().index()));
            if (truncatedBeforeStart) {
                write = new Write(null, 0, List.of(), write.hardState());
            }
            String error = batch.header().number() == lastBatch + 1
                    ? state.validateWrite(write)
                    : "batch " + batch.header().number() + " follows batch " + lastBatch;
            if (!error.isEmpty()) {
                recordCorruption(segmentNumber, endOffset, true, error);
                return;
            }
            if (batch.header().isCloseMarker()) {
                closed = true; // The close marker holds no data, so the next process run overwrites it.
                return;
            }
            lastBatch++;
            state.applyWrite(write);
            updateSegmentIndexes(
                    write, segment, endOffset + batch.header().entriesOffset(), scanner.position(), segments);
            endOffset = scanner.position();
        }
    }

    /** Updates the segments' indexes with the reset, truncation and entries of a write. */
    static void updateSegmentIndexes(Write write, Segment segment, long offset, long batchEnd, List<Segment> all) {
        if (write.reset() != null || write.truncateFrom() != 0) {
            long from = write.reset() != null ? 0 : write.truncateFrom();
            for (int i = 0; i < all.size(); i++) {
                all.get(i).truncateIndexFrom(from);
            }
        }
        if (write.truncateFrom() != 0) {
            segment.recordTruncation(write.truncateFrom());
        }
        segment.addEntriesToIndex(write.entries(), Math.toIntExact(offset), Math.toIntExact(batchEnd));
    }

    private void detectCorruptionAtSegmentEnd(int segmentNumber, Segment segment, SegmentScanner scanner)
            throws IOException {
        SegmentFooter.Summary footer = SegmentFooter.read(segment.file, segment.checksumSalt());
        if (segmentNumber < names.size() - 1) {
            if (footer == null) {
                LOG.warn(
                        "log segment has a corrupt footer, which is harmless because all batches were read:"
                                + " segment={}",
                        segment.path);
            }
        } else if (scanner.fileSize() < segment.header.fileBytes()) {
            recordCorruption(
                    segmentNumber,
                    scanner.fileSize(),
                    true,
                    "it was cut to " + scanner.fileSize() + " of " + segment.header.fileBytes() + " bytes");
        } else if (footer != null && footer.hasSuccessor()) {
            corruption = describeMissingTail(state.lastEntryId().index(), "the segment after it is missing");
        } else if (!closed) {
            classifyTailAsTornOrCorrupt(segmentNumber, segment, scanner);
        }
    }

    /**
     * Distinguishes a torn write from corruption at the end of the log. If a later batch records that the unreadable
     * data was synced, that data may have been acknowledged, and dropping it could lose committed entries.
     */
    private void classifyTailAsTornOrCorrupt(int segmentNumber, Segment segment, SegmentScanner scanner)
            throws IOException {
        CorruptionScan scan = new CorruptionScan(lastBatch, state.lastEntryId(), state.hardState());
        boolean torn = scanner.peekHeader() != null;
        scan.scanSegment(scanner);
        if (scan.lastSyncedBatchNumber() > lastBatch) {
            recordCorruption(segmentNumber, endOffset, true, "it cannot be read from there on");
        } else if (torn || scan.lastBatchNumber() > lastBatch) {
            LOG.info(
                    "truncated a torn write at the end of the log, which was never acknowledged: segment={} offset={}",
                    segment.path,
                    endOffset);
        } else if (scan.hasUnreadableTail()) {
            LOG.info(
                    "truncated a torn write or stale data at the end of the log: segment={} offset={}",
                    segment.path,
                    endOffset);
        }
    }

    /** Describes a log whose end is missing, and which once had at least the entries up to {@code lastIndex}. */
    private Damage describeMissingTail(long lastIndex, String evidence) {
        String path = names.isEmpty() ? directory : segmentPath(names.size() - 1);
        long first = state.lastEntryId().index() + 1;
        return new Damage(
                path,
                endOffset,
                first,
                lastIndex,
                true,
                true,
                path + " ends at offset " + endOffset + " with entry " + (first - 1) + ", but " + evidence);
    }

    /**
     * Records corruption at {@code offset} of a segment, and scans the rest of the log to determine which entries were
     * lost.
     */
    private void recordCorruption(int segmentNumber, long offset, boolean keepsFile, String reason) throws IOException {
        CorruptionScan scan = new CorruptionScan(lastBatch, state.lastEntryId(), state.hardState());
        for (int i = segmentNumber; i < names.size(); i++) {
            scanAfterCorruption(scan, i, i == segmentNumber ? offset : 0);
        }
        String path = segmentPath(segmentNumber);
        long first = state.lastEntryId().index() + 1;
        long lost = scan.lastIndex();
        // Keep the newest readable term and vote. With older ones, the member could vote twice in one term.
        state.restoreHardState(newerHardState(scan.hardState(), state.hardState()));
        corruption = new Damage(
                path,
                offset,
                first,
                lost,
                scan.mayHaveLostLaterEntries(),
                scan.mayHaveLostHardState(),
                path + " is corrupt at offset " + offset + ": " + reason + "; entries from index " + first
                        + (lost >= first ? " to at least " + lost : "")
                        + " may have been acknowledged and cannot be read");
        unusableFiles.addAll(names.subList(keepsFile ? segmentNumber + 1 : segmentNumber, names.size()));
    }

    private void scanAfterCorruption(CorruptionScan scan, int segmentNumber, long from) throws IOException {
        String name = names.get(segmentNumber);
        try (DiskFile file = disk.open(segmentPath(segmentNumber), false)) {
            SegmentHeader header = readHeader(file, name);
            if (header == null) {
                scan.recordUnreadableFile();
            } else if (from == 0) {
                scan.recordSegmentHeader(header);
            }
            int salt = SegmentHeader.checksumSalt(Segment.parseSequence(name), owner);
            scan.scanSegment(new SegmentScanner(file, salt, Math.max(from, SegmentHeader.BYTES)));
            if (header != null && file.size() < header.fileBytes()) {
                scan.recordUnreadableFile();
            }
        }
    }

    /**
     * Reads the newest entries that fit into the entry cache. The last entry is kept even if it is larger than the
     * cache.
     */
    private List<Entry> readRecentEntries() throws IOException {
        int begin = segments.size();
        long bytes = 0;
        while (begin > 0 && bytes < cacheBytes) {
            begin--;
            bytes += segments.get(begin).sparseIndex().isEmpty()
                    ? 0
                    : segments.get(begin).fileSizeBytes();
        }
        ArrayDeque<Entry> tail = new ArrayDeque<>();
        long tailBytes = 0;
        for (Segment segment : segments.subList(begin, segments.size())) {
            SegmentIndex index = segment.sparseIndex();
            for (long next = index.firstIndex(); next <= index.lastIndex(); ) {
                List<Entry> entries = new ArrayList<>();
                segment.readEntries(segment.file, next, Long.MAX_VALUE, READ_BYTES, entries);
                for (Entry entry : entries) {
                    tail.addLast(entry);
                    tailBytes += entry.encodedLength();
                    while (tailBytes > cacheBytes && tail.size() > 1) {
                        tailBytes -= tail.removeFirst().encodedLength();
                    }
                }
                next += entries.size();
            }
        }
        return List.copyOf(tail);
    }

    private String segmentPath(int segmentNumber) {
        return directory + "/" + names.get(segmentNumber);
    }
}
