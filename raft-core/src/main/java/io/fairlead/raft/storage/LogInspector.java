package io.fairlead.raft.storage;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a log without modifying it. If a member is writing the log concurrently, results may omit the newest batches
 * and any segments that are compacted meanwhile.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
public final class LogInspector {
    /**
     * The number of times a log is read before it is reported as corrupt, because a concurrent write can look like
     * corruption.
     */
    private static final int MAX_ATTEMPTS = 3;

    private final Disk disk;
    private final String directory;

    /** Creates an inspector for the log in {@code directory}. The inspector never writes to {@code disk}. */
    public LogInspector(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * Describes a segment file by its header and footer.
     *
     * @param path the file's path
     * @param bytes the file's size
     * @param header the header, or null if it is unreadable
     * @param footer the footer, or null if the segment is still active or its footer is corrupt
     */
    public record SegmentInfo(
            String path,
            long bytes,
            @Nullable HeaderInfo header,
            @Nullable FooterInfo footer) {}

    /**
     * The contents of a segment header.
     *
     * @param owner a description of the member that owns the log
     * @param firstBatch the number of the first batch
     * @param prev the last entry before this segment
     * @param hardState the hard state when this segment was created
     */
    public record HeaderInfo(long sequence, String owner, long firstBatch, EntryId prev, HardState hardState) {}

    /**
     * The contents of a segment footer.
     *
     * @param lastBatch the number of the last batch
     * @param last the last entry of the log when the segment was sealed
     * @param bytes the offset at which the batches end
     * @param marks the number of entries in the sparse index
     */
    public record FooterInfo(long lastBatch, EntryId last, long bytes, int marks) {}

    /**
     * A batch and its location in the log.
     *
     * @param synced the number of the last batch that was durable when this batch was written
     * @param closing whether the batch marks a clean shutdown
     */
    public record BatchInfo(
            String path, long offset, int bytes, long number, long synced, boolean closing, Write write) {}

    /**
     * The result of verifying a log.
     *
     * @param beforeFirst the entry that precedes the first stored entry
     * @param last the last entry
     * @param batches the number of the last batch
     * @param closed whether the log was closed cleanly
     * @param corruptFooters the segments with readable batches but a corrupt footer
     * @param damage the corruption found, or null if the log is intact
     */
    public record VerificationResult(
            EntryId beforeFirst,
            EntryId last,
            HardState hardState,
            int listSegments,
            long batches,
            boolean closed,
            List<String> corruptFooters,
            @Nullable Damage damage) {}

    /** Receives the batches of a segment in order. */
    public interface BatchVisitor {
        /** Visits a batch, whose entries are valid only during this call. Returns false to stop the iteration. */
        boolean visit(BatchInfo batch) throws IOException;
    }

    /** Lists the segment files, oldest first. Reads only their headers and footers. */
    public List<SegmentInfo> listSegments() throws IOException {
        List<SegmentInfo> found = new ArrayList<>();
        for (String name : listSegmentFileNames()) {
            if (disk.exists(resolvePath(name))) { // A concurrent compaction may have deleted the file.
                try (DiskFile file = disk.open(resolvePath(name), false)) {
                    found.add(readSegmentInfo(name, file));
                }
            }
        }
        return found;
    }

    private SegmentInfo readSegmentInfo(String name, DiskFile file) throws IOException {
        SegmentHeader header = LogRecovery.readHeader(file, name);
        if (header == null) {
            return new SegmentInfo(resolvePath(name), file.size(), null, null);
        }
        SegmentFooter.Summary footer = SegmentFooter.read(file, header.checksumSalt());
        return new SegmentInfo(
                resolvePath(name),
                file.size(),
                new HeaderInfo(
                        header.sequence(),
                        header.owner().toString(),
                        header.firstBatch(),
                        header.prev(),
                        header.hardState()),
                footer == null
                        ? null
                        : new FooterInfo(footer.lastBatch(), footer.last(), footer.end(), footer.marks()));
    }

    /**
     * Passes the batches of a segment to the visitor in order, up to the first invalid batch.
     *
     * @return the file offset after the last visited batch
     */
    public long visitBatches(SegmentInfo segment, BatchVisitor visitor) throws IOException {
        String name = segment.path().substring(directory.length() + 1);
        try (DiskFile file = disk.open(segment.path(), false)) {
            SegmentHeader header = LogRecovery.readHeader(file, name);
            if (header == null) {
                return 0;
            }
            SegmentScanner scanner = new SegmentScanner(file, header.checksumSalt());
            long offset = scanner.position();
            boolean proceed = true;
            for (Batch batch = scanner.readNextBatch(); batch != null && proceed; batch = scanner.readNextBatch()) {
                Batch.Header batchHeader = batch.header();
                proceed = visitor.visit(new BatchInfo(
                        segment.path(),
                        offset,
                        batchHeader.totalBytes(),
                        batchHeader.number(),
                        batchHeader.syncedBatch(),
                        batchHeader.isCloseMarker(),
                        batch.write()));
                offset = scanner.position();
            }
            return offset;
        }
    }

    /** Verifies the whole log with the same checks that run when a member opens it. */
    public VerificationResult verify() throws IOException {
        VerificationResult result = verifyWithRetry();
        for (int attempts = 1; attempts < MAX_ATTEMPTS && result.damage != null; attempts++) {
            result = verifyWithRetry();
        }
        return result;
    }

    /** Returns the state that a member would recover from this log, without filling the cache of recent entries. */
    public Recovered readRecoveredState() throws IOException {
        LogRecovery recovery = new LogRecovery(disk, directory, readOwner(), 0);
        Recovered found = recovery.recoverLog();
        for (Segment segment : recovery.segments()) {
            segment.close();
        }
        return found;
    }

    private VerificationResult verifyWithRetry() throws IOException {
        try {
            return verifyOnce();
        } catch (NoSuchFileException e) {
            return verifyOnce(); // A segment was compacted meanwhile. That is rare, so one retry is enough.
        }
    }

    private VerificationResult verifyOnce() throws IOException {
        LogRecovery recovery = new LogRecovery(disk, directory, readOwner(), 0);
        Recovered found = recovery.recoverLog();
        List<String> broken = new ArrayList<>();
        List<Segment> segments = recovery.segments();
        try {
            for (Segment sealed : segments.subList(0, Math.max(0, segments.size() - 1))) {
                if (SegmentFooter.read(sealed.file, sealed.checksumSalt()) == null) {
                    broken.add(sealed.path);
                }
            }
        } finally {
            for (Segment segment : segments) {
                segment.close();
            }
        }
        return new VerificationResult(
                found.beforeFirst(),
                found.last(),
                found.hardState(),
                segments.size(),
                recovery.lastBatchNumber(),
                recovery.wasClosedCleanly(),
                broken,
                found.corruption());
    }

    /** Returns the log's owner according to the oldest readable segment header. */
    private SegmentHeader.Owner readOwner() throws IOException {
        for (String name : listSegmentFileNames()) {
            try (DiskFile file = disk.open(resolvePath(name), false)) {
                SegmentHeader header = LogRecovery.readHeader(file, name);
                if (header != null) {
                    return header.owner();
                }
            }
        }
        return new SegmentHeader.Owner(0, 0, 0, 0);
    }

    private List<String> listSegmentFileNames() throws IOException {
        return disk.list(directory).stream()
                .filter(name -> name.endsWith(Segment.SUFFIX))
                .toList();
    }

    private String resolvePath(String name) {
        return directory + "/" + name;
    }
}
