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
    private final List<String> superseded = new ArrayList<>();
    private List<String> names = List.of();
    private long lastBatch;
    private long nextSequence = 1;
    private long end;
    private boolean closed;
    /**
     * Whether a truncation record refers to an entry before the start of the log. This happens when a crash interrupted
     * a compaction that would have removed this segment too. The log then starts at the next segment.
     */
    private boolean headless;

    private @Nullable Damage damage;

    LogRecovery(Disk disk, String directory, SegmentHeader.Owner owner, long cacheBytes) {
        this.disk = disk;
        this.directory = directory;
        this.owner = owner;
        this.cacheBytes = cacheBytes;
    }

    /** Returns the log's state after replaying all readable batches. */
    LogState state() {
        return state;
    }

    /** Returns the readable segments, oldest first. */
    List<Segment> segments() {
        return segments;
    }

    /** Returns the number of the last readable batch. */
    long lastBatch() {
        return lastBatch;
    }

    /** Returns the offset after the last batch in the last segment. */
    long end() {
        return end;
    }

    /** Returns whether the log ends with the marker of a clean shutdown. */
    boolean isClosed() {
        return closed;
    }

    /** Returns a segment sequence number that is higher than that of every existing file. */
    long nextSequence() {
        return nextSequence;
    }

    /** Returns the names of the segment files that are unusable because they follow the corruption. */
    List<String> superseded() {
        return superseded;
    }

    Recovered run() throws IOException {
        boolean whole = false;
        try {
            Recovered found = read();
            whole = true;
            return found;
        } finally {
            if (!whole) {
                for (Segment segment : segments) {
                    segment.close();
                }
            }
        }
    }

    private Recovered read() throws IOException {
        names = disk.list(directory).stream()
                .filter(name -> name.contains(Segment.SUFFIX))
                .toList();
        for (String name : names) {
            nextSequence = Math.max(nextSequence, Segment.sequence(name) + 1);
        }
        names = names.stream().filter(name -> name.endsWith(Segment.SUFFIX)).toList();
        for (int i = 0; i < names.size() && damage == null; i++) {
            readSegment(i);
        }
        if (damage == null && headless) {
            damaged(names.size() - 1, end, true, "a truncation refers to an entry before the log's start");
        }
        long committed = state.hardState().commitIndex();
        if (damage == null && committed > state.last().index()) {
            damage = missingEnd(committed);
        }
        DamageNote noted = DamageNote.read(disk, directory);
        if (noted != null) {
            damage = damage == null ? noted.damage() : merge(noted.damage(), damage);
            state.foundHardState(later(noted.hardState(), state.hardState()));
        }
        EntryId last = state.last();
        return new Recovered(
                state.hardState(),
                state.beforeFirst(),
                last,
                state.terms(),
                state.configurations(),
                readTail(),
                damage == null ? last.index() : Math.max(last.index(), damage.lastIndex()),
                damage);
    }

    private static Damage merge(Damage earlier, Damage now) {
        return new Damage(
                now.file(),
                now.offset(),
                Math.min(earlier.firstIndex(), now.firstIndex()),
                Math.max(earlier.lastIndex(), now.lastIndex()),
                earlier.openEnded() || now.openEnded(),
                earlier.hardStateInDoubt() || now.hardStateInDoubt(),
                now.what());
    }

    private static HardState later(HardState one, HardState other) {
        boolean isLater = one.term() != other.term()
                ? one.term() > other.term()
                : one.votedFor() != other.votedFor() ? one.votedFor() != 0 : one.commitIndex() > other.commitIndex();
        return isLater ? one : other;
    }

    private void readSegment(int number) throws IOException {
        String name = names.get(number);
        String path = path(number);
        DiskFile file = disk.open(path, false);
        SegmentHeader header = null;
        try {
            header = readHeader(file, name);
            if (header != null && !header.owner().equals(owner)) {
                throw new IOException(path + " belongs to " + header.owner() + ", not to " + owner
                        + ": the file is from another log. Remove it from this directory");
            }
        } finally {
            if (header == null || !header.owner().equals(owner)) {
                file.close();
            }
        }
        if (header == null) {
            damaged(number, 0, false, "its header cannot be read");
            return;
        }
        if (number == 0) {
            lastBatch = header.firstBatch() - 1;
        }
        if (number == 0 || (headless && header.firstBatch() == lastBatch + 1)) {
            state.begin(header);
            segments.forEach(each -> each.truncateFrom(0));
            headless = false;
        } else if (header.firstBatch() != lastBatch + 1 || !header.prev().equals(state.last())) {
            file.close();
            damaged(
                    number - 1,
                    end,
                    true,
                    "it cannot be read from there on, up to batch " + (header.firstBatch() - 1) + " and entry "
                            + header.prev());
            return;
        }
        // After a repair, this header can hold a newer hard state than all earlier batches.
        state.foundHardState(header.hardState());
        Segment segment = new Segment(path, header, file);
        segments.add(segment);
        SegmentScanner scanner = new SegmentScanner(file, segment.salt());
        readBatches(number, segment, scanner);
        if (damage == null) {
            checkEnd(number, segment, scanner);
        }
    }

    /**
     * Reads a segment header. Returns null if it is corrupt, or if its sequence number does not match the file name.
     */
    static @Nullable SegmentHeader readHeader(DiskFile file, String name) throws IOException {
        SegmentHeader header = SegmentHeader.decode(WholeReads.read(file, ByteBuffer.allocate(SegmentHeader.BYTES), 0));
        return header != null && header.sequence() == Segment.sequence(name) ? header : null;
    }

    private void readBatches(int number, Segment segment, SegmentScanner scanner) throws IOException {
        end = scanner.position();
        closed = false;
        for (Batch batch = scanner.next(); batch != null; batch = scanner.next()) {
            Write write = batch.write();
            headless = write.reset() == null
                    && (headless
                            || (write.truncateFrom() != 0
                                    && write.truncateFrom()
                                            <= state.beforeFirst().index()));
            if (headless) {
                write = new Write(null, 0, List.of(), write.hardState());
            }
            String objection = batch.header().number() == lastBatch + 1
                    ? state.objection(write)
                    : "batch " + batch.header().number() + " follows batch " + lastBatch;
            if (!objection.isEmpty()) {
                damaged(number, end, true, objection);
                return;
            }
            if (batch.header().isClosing()) {
                closed = true; // The close marker holds no data, so the next process run overwrites it.
                return;
            }
            lastBatch++;
            state.apply(write);
            place(write, segment, end + batch.header().entriesOffset(), scanner.position(), segments);
            end = scanner.position();
        }
    }

    /** Updates the segments' indexes with the reset, truncation and entries of a write. */
    static void place(Write write, Segment segment, long offset, long batchEnd, List<Segment> all) {
        if (write.reset() != null || write.truncateFrom() != 0) {
            long from = write.reset() != null ? 0 : write.truncateFrom();
            for (int i = 0; i < all.size(); i++) {
                all.get(i).truncateFrom(from);
            }
        }
        if (write.truncateFrom() != 0) {
            segment.cuts(write.truncateFrom());
        }
        segment.add(write.entries(), Math.toIntExact(offset), Math.toIntExact(batchEnd));
    }

    private void checkEnd(int number, Segment segment, SegmentScanner scanner) throws IOException {
        if (number < names.size() - 1) {
            if (SegmentFooter.read(segment.file, segment.salt()) == null) {
                LOG.warn(
                        "log segment has a corrupt footer, which is harmless because all batches were read:"
                                + " segment={}",
                        segment.path);
            }
        } else if (scanner.size() < segment.header.fileBytes()) {
            damaged(
                    number,
                    scanner.size(),
                    true,
                    "it was cut to " + scanner.size() + " of " + segment.header.fileBytes() + " bytes");
        } else if (!closed) {
            checkTail(number, segment, scanner);
        }
    }

    /**
     * Distinguishes a torn write from corruption at the end of the log. If a later batch records that the unreadable
     * data was synced, that data may have been acknowledged, and dropping it could lose committed entries.
     */
    private void checkTail(int number, Segment segment, SegmentScanner scanner) throws IOException {
        Evidence evidence = new Evidence(lastBatch, state.last(), state.hardState());
        boolean torn = scanner.header() != null;
        evidence.search(scanner);
        if (evidence.synced() > lastBatch) {
            damaged(number, end, true, "it cannot be read from there on");
        } else if (torn || evidence.batch() > lastBatch) {
            LOG.info(
                    "truncated a torn write at the end of the log, which was never acknowledged: segment={} offset={}",
                    segment.path,
                    end);
        } else if (evidence.unreadableEnd()) {
            LOG.info(
                    "truncated a torn write or stale data at the end of the log: segment={} offset={}",
                    segment.path,
                    end);
        }
    }

    /**
     * Describes a log that ends before its commit index, which is the only sign that the newest segment file is
     * missing.
     */
    private Damage missingEnd(long committed) {
        String path = names.isEmpty() ? directory : path(names.size() - 1);
        long first = state.last().index() + 1;
        return new Damage(
                path,
                end,
                first,
                committed,
                true,
                true,
                path + " ends at offset " + end + " with entry " + (first - 1) + ", but entries up to " + committed
                        + " were committed: later data is missing");
    }

    /**
     * Records corruption at {@code offset} of a segment, and scans the rest of the log to determine which entries were
     * lost.
     */
    private void damaged(int number, long offset, boolean keepsFile, String what) throws IOException {
        Evidence evidence = new Evidence(lastBatch, state.last(), state.hardState());
        for (int i = number; i < names.size(); i++) {
            examine(evidence, i, i == number ? offset : 0);
        }
        String path = path(number);
        long first = state.last().index() + 1;
        long lost = evidence.lastIndex();
        // Keep the newest readable term and vote. With older ones, the member could vote twice in one term.
        state.foundHardState(later(evidence.hardState(), state.hardState()));
        damage = new Damage(
                path,
                offset,
                first,
                lost,
                evidence.openEnded(),
                evidence.hardStateInDoubt(),
                path + " is corrupt at offset " + offset + ": " + what + "; entries from index " + first
                        + (lost >= first ? " to at least " + lost : "")
                        + " may have been acknowledged and cannot be read");
        superseded.addAll(names.subList(keepsFile ? number + 1 : number, names.size()));
    }

    private void examine(Evidence evidence, int number, long from) throws IOException {
        String name = names.get(number);
        try (DiskFile file = disk.open(path(number), false)) {
            SegmentHeader header = readHeader(file, name);
            if (header == null) {
                evidence.unreadable();
            } else if (from == 0) {
                evidence.follows(header);
            }
            int salt = SegmentHeader.salt(Segment.sequence(name), owner);
            evidence.search(new SegmentScanner(file, salt, Math.max(from, SegmentHeader.BYTES)));
            if (header != null && file.size() < header.fileBytes()) {
                evidence.unreadable();
            }
        }
    }

    /**
     * Reads the newest entries that fit into the entry cache. The last entry is kept even if it is larger than the
     * cache.
     */
    private List<Entry> readTail() throws IOException {
        int begin = segments.size();
        long bytes = 0;
        while (begin > 0 && bytes < cacheBytes) {
            begin--;
            bytes += segments.get(begin).index().isEmpty()
                    ? 0
                    : segments.get(begin).bytes();
        }
        ArrayDeque<Entry> tail = new ArrayDeque<>();
        long tailBytes = 0;
        for (Segment segment : segments.subList(begin, segments.size())) {
            SegmentIndex index = segment.index();
            for (long next = index.first(); next <= index.last(); ) {
                List<Entry> some = new ArrayList<>();
                segment.read(next, Long.MAX_VALUE, READ_BYTES, some);
                for (Entry entry : some) {
                    tail.addLast(entry);
                    tailBytes += entry.encodedLength();
                    while (tailBytes > cacheBytes && tail.size() > 1) {
                        tailBytes -= tail.removeFirst().encodedLength();
                    }
                }
                next += some.size();
            }
        }
        return List.copyOf(tail);
    }

    private String path(int number) {
        return directory + "/" + names.get(number);
    }
}
