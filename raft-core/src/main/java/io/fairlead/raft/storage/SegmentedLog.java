package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Disk;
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

/**
 * The write-ahead log: an append-only sequence of {@linkplain Batch batches} in preallocated segment files. Entries are
 * never overwritten, because a torn overwrite could destroy acknowledged data. A truncation is appended as a record
 * instead.
 *
 * <p>All segments except the newest are sealed: they are synced and end with a {@linkplain SegmentFooter footer}.
 * Opening the log copies and syncs the newest segment, so all recovered entries are durable even if an earlier sync
 * failed.
 *
 * <p><b>Threads:</b> a single writer calls {@link #append} and {@link #sync}; other methods may be called concurrently
 * with it.
 */
public final class SegmentedLog implements LogStore {
    private static final int INITIAL_BUFFER_BYTES = 16 * 1024;
    private static final int BLOCK_BYTES = 4096;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];
    private static final int LARGEST_KEPT_BUFFER_BYTES = 8 << 20;

    private final Disk disk;
    private final String directory;
    private final SegmentHeader.Owner owner;
    private final SegmentFiles files;
    private final LogState state;
    private final Recovered recovered;
    private final List<String> superseded;

    /** An immutable list of the segments, oldest first. */
    private final AtomicReference<List<Segment>> segments;

    /** Compacted segments whose files have yet to be recycled or deleted. */
    private final Queue<Segment> retiring = new ArrayDeque<>();

    private final AtomicReference<EntryId> beforeFirst;
    private volatile long syncedIndex;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);
    private @Nullable Segment current;
    private long position;
    private long lastBatch;
    private long syncedBatch;
    private long nextSequence;
    private boolean failed;

    /**
     * Opens the log in {@code directory}, creating the directory if necessary.
     *
     * @throws IOException if the disk fails. Corruption is reported by {@link LogStore.Recovered#damage()} instead
     */
    public static SegmentedLog open(Disk disk, String directory, LogSettings settings) throws IOException {
        disk.createDirectories(directory);
        SegmentHeader.Owner owner = new SegmentHeader.Owner(
                settings.clusterId(), settings.groupId(), settings.memberId(), settings.incarnation());
        LogRecovery recovery = new LogRecovery(disk, directory, owner, settings.cacheBytes());
        Recovered recovered = recovery.run();
        SegmentedLog log = new SegmentedLog(disk, directory, settings, owner, recovery, recovered);
        boolean usable = false;
        try {
            if (recovered.damage() == null) {
                log.files.deleteLeftovers(true);
                log.begin();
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
        this.files = new SegmentFiles(disk, directory, settings.segmentBytes());
        this.state = recovery.state();
        this.recovered = recovered;
        this.superseded = recovery.superseded();
        this.segments = new AtomicReference<>(List.copyOf(recovery.segments()));
        this.beforeFirst = new AtomicReference<>(recovered.beforeFirst());
        this.position = recovery.end();
        this.lastBatch = recovery.lastBatch();
        this.nextSequence = recovery.nextSequence();
        this.failed = true; // Reject writes until the recovered entries are durable.
    }

    /**
     * Makes the recovered entries durable and enables writes. Otherwise the member could acknowledge entries that exist
     * only in the page cache.
     */
    private void begin() throws IOException {
        List<Segment> found = segments();
        if (found.isEmpty()) {
            beginSegment(0);
        } else {
            Segment newest = files.copy(found.get(found.size() - 1), position);
            List<Segment> all = new ArrayList<>(found);
            all.set(all.size() - 1, newest);
            segments.set(List.copyOf(all));
            current = newest;
        }
        synced();
        failed = false;
    }

    @Override
    public void beginRepair() throws IOException {
        if (recovered.damage() == null || current != null) {
            throw new IllegalStateException(
                    "the log in " + directory + " is not corrupt, or is already being" + " repaired");
        }
        // Write the marker first. Otherwise a crash during the repair would leave a shortened log that looks intact.
        new DamageNote(recovered.damage(), state.hardState()).write(disk, directory);
        files.deleteLeftovers(false);
        for (String name : superseded) {
            disk.rename(directory + "/" + name, directory + "/" + name + DamageNote.KEPT_SUFFIX);
        }
        disk.syncDirectory(directory);
        boolean hadSegments = !segments().isEmpty();
        begin();
        if (hadSegments) {
            // Persist the hard state in a new segment header. Its only other copies may be in the files that are
            // deleted when the repair ends.
            roll(0);
        }
    }

    @Override
    public void endRepair() throws IOException {
        DamageNote.delete(disk, directory);
    }

    private Segment current() {
        return Objects.requireNonNull(current);
    }

    /** Returns the segment that receives new writes. */
    Segment newest() {
        return current();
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
        String objection = state.objection(write);
        if (!objection.isEmpty()) {
            throw new IllegalArgumentException(objection);
        }
        failed = true; // Stays set if the write throws, because appending after a partial write could corrupt the log.
        int length = Batch.encodedLength(write);
        if (!fits(length)) {
            roll(length);
        }
        write(write, length, false);
        failed = false;
    }

    private boolean fits(int length) {
        int footer = (current().index().marks() + 2) * 16 + SegmentFooter.TRAILER_BYTES;
        return position + length + footer <= current().header.fileBytes();
    }

    private void write(Write write, int length, boolean closing) throws IOException {
        int padding = padding(length);
        if (buffer.capacity() < length + padding) {
            buffer = ByteBuffer.allocateDirect(Math.max(length + padding, buffer.capacity() * 2));
        }
        Batch.Header header = Batch.encode(
                write, closing, lastBatch + 1, syncedBatch, current().salt(), position, buffer);
        buffer.limit(length + padding).put(length, ZEROS, 0, padding);
        current().file.write(buffer, position);
        lastBatch++;
        noteChange(write, position + header.entriesOffset(), position + length);
        position += length;
        if (buffer.capacity() > LARGEST_KEPT_BUFFER_BYTES) {
            buffer = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);
        }
    }

    /**
     * Returns the number of zeros that pad a batch to a block boundary; the next batch overwrites them. Without
     * padding, the file system would have to read an uncached block before writing part of it.
     */
    private int padding(int length) {
        long end = position + length;
        long blockEnd = (end + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
        boolean beginsBlock = blockEnd - BLOCK_BYTES >= position;
        return beginsBlock && blockEnd <= current().header.fileBytes() ? (int) (blockEnd - end) : 0;
    }

    private void noteChange(Write write, long offset, long end) {
        state.apply(write);
        EntryId reset = write.reset();
        if (reset != null) {
            syncedIndex = Math.min(syncedIndex, reset.index());
            // The log start can move backward if the state machine's data was lost. No compaction runs in that case.
            beforeFirst.set(reset);
        }
        if (write.truncateFrom() != 0) {
            syncedIndex = Math.min(syncedIndex, write.truncateFrom() - 1);
        }
        LogRecovery.place(write, current(), offset, end, segments());
    }

    private void startsBehind(EntryId id) {
        beforeFirst.accumulateAndGet(id, (known, now) -> now.index() > known.index() ? now : known);
    }

    /**
     * Seals and syncs the active segment, then starts a new one. Without the sync, a crash could keep the new segment
     * and lose the end of the old one, leaving a gap in the log.
     */
    private void roll(int length) throws IOException {
        current().seal(lastBatch, state.last(), position);
        current().file.sync();
        synced();
        beginSegment(length);
    }

    private void beginSegment(int length) throws IOException {
        SegmentHeader header =
                new SegmentHeader(nextSequence++, owner, lastBatch + 1, state.last(), state.hardState(), 0);
        int marks = length / SegmentIndex.MARK_EVERY_BYTES + 2;
        Segment segment =
                files.create(header, (long) SegmentHeader.BYTES + length + marks * 16L + SegmentFooter.TRAILER_BYTES);
        segments.updateAndGet(before -> {
            List<Segment> more = new ArrayList<>(before);
            more.add(segment);
            return List.copyOf(more);
        });
        current = segment;
        position = SegmentHeader.BYTES;
    }

    private void synced() {
        syncedBatch = lastBatch;
        syncedIndex = state.last().index();
    }

    @Override
    public void sync() throws IOException {
        if (failed) {
            throw new IOException("the log in " + directory + " failed before and cannot be synced");
        }
        // Never retry a failed sync. The kernel may have dropped the dirty pages, so a retry could report success for
        // data that is lost.
        failed = true;
        current().file.sync();
        synced();
        failed = false;
    }

    @Override
    public void prepareNextSegment() throws IOException {
        files.prepareSpare();
    }

    @Override
    public boolean needsNextSegment() {
        return position >= current().header.fileBytes() / 2 && !files.hasSpare();
    }

    @Override
    public List<Entry> read(long from, long to, int maxBytes) throws IOException {
        List<Entry> entries = new ArrayList<>();
        long end = Math.min(to, syncedIndex + 1);
        for (Segment segment : segments()) {
            SegmentIndex index = segment.index();
            if (!index.isEmpty() && index.first() <= from && from <= index.last()) {
                try {
                    segment.read(from, end, maxBytes, entries);
                } catch (IOException e) {
                    if (segments().contains(segment)) {
                        throw e;
                    }
                    return List.of(); // The segment was compacted during the read.
                }
                break;
            }
        }
        return entries;
    }

    @Override
    public void compact(long firstIndex) throws IOException {
        synchronized (retiring) { // Only compactions take this lock, so it never blocks reads or appends.
            List<Segment> all = segments();
            int gone = all.size() - 1;
            while (gone > 0 && !mayBeginWith(all, gone, firstIndex)) {
                gone--;
            }
            if (gone > 0) {
                int dropped = gone;
                startsBehind(all.get(gone).prev());
                segments.updateAndGet(now -> List.copyOf(now.subList(dropped, now.size())));
                retiring.addAll(all.subList(0, gone));
            }
            // Remove the oldest segment first and sync each removal. Otherwise a crash or an error could leave a gap in
            // the log.
            for (Segment next = retiring.peek(); next != null; next = retiring.peek()) {
                files.retire(next);
                retiring.remove();
            }
        }
    }

    /**
     * Returns whether compaction may remove all segments before the given one. Their entries must be obsolete, and no
     * remaining truncation record may refer to them, or recovery could not replay that record.
     */
    private static boolean mayBeginWith(List<Segment> all, int position, long firstIndex) {
        long start = all.get(position).prev().index();
        return start < firstIndex && all.stream().skip(position).allMatch(each -> each.lowestCut() > start);
    }

    @Override
    public long firstIndex() {
        return Objects.requireNonNull(beforeFirst.get()).index() + 1;
    }

    @Override
    public long sizeBytes() {
        long bytes = 0;
        for (Segment segment : segments()) {
            bytes += segment.used();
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
                    current().file.sync();
                    synced();
                }
                write(new Write(null, 0, List.of(), null), Batch.HEADER_BYTES, true);
                current().file.sync();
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
