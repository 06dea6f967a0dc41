package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;

/**
 * Scans the log after an unreadable position to determine how long the log was, which batches were durable, and whether
 * a newer term or vote may have been lost.
 */
final class CorruptionScan {
    private long lastBatch;
    private long syncedBatch;
    private long lastIndex;
    private HardState hardState;
    private boolean hardStateLost;
    private boolean entriesLost;
    private boolean closed;
    private boolean unreadableTail;

    /** Starts from the state of the log just before the unreadable position. */
    CorruptionScan(long lastBatch, EntryId last, HardState hardState) {
        this.lastBatch = lastBatch;
        this.lastIndex = last.index();
        this.hardState = hardState;
    }

    /** Searches the rest of the segment for batches, starting at the scanner's position. */
    void scanSegment(SegmentScanner scanner) throws IOException {
        long end = scanner.position();
        closed = false;
        do {
            for (Batch.Header header = scanner.peekHeader(); header != null; header = scanner.peekHeader()) {
                recordBatch(header, scanner);
                end = scanner.position();
            }
        } while (scanner.seekNextBatchHeader());
        unreadableTail = !closed && scanner.hasNonZeroBytesFrom(end);
    }

    private void recordBatch(Batch.Header header, SegmentScanner scanner) throws IOException {
        if (header.number() <= lastBatch) {
            scanner.skipBatch(header);
            return;
        }
        hardStateLost |= header.number() != lastBatch + 1;
        entriesLost |= header.number() != lastBatch + 1;
        lastBatch = header.number();
        syncedBatch = Math.max(syncedBatch, header.syncedBatch());
        closed = header.isCloseMarker();
        Batch readable = scanner.readNextBatch();
        if (readable == null) {
            hardStateLost |= header.hasHardState();
            entriesLost |= header.hasEntries();
            scanner.skipBatch(header);
        } else {
            recordWrite(readable.write());
        }
    }

    private void recordWrite(Write write) {
        HardState written = write.hardState();
        if (written != null) {
            hardState = written;
            hardStateLost = false;
        }
        EntryId reset = write.reset();
        if (reset != null) {
            lastIndex = Math.max(lastIndex, reset.index());
            entriesLost = false;
        }
        for (Entry entry : write.entries()) {
            lastIndex = Math.max(lastIndex, entry.index());
            entriesLost = false;
        }
    }

    /**
     * Records the header of a later segment. The header proves that all earlier batches were durable, and contains a
     * copy of the hard state.
     */
    void recordSegmentHeader(SegmentHeader header) {
        lastBatch = Math.max(lastBatch, header.firstBatch() - 1);
        syncedBatch = Math.max(syncedBatch, header.firstBatch() - 1);
        lastIndex = Math.max(lastIndex, header.prev().index());
        hardState = header.hardState();
        hardStateLost = false;
        entriesLost = false;
    }

    /** Records an unreadable or truncated file, which may have held both entries and a newer hard state. */
    void recordUnreadableFile() {
        hardStateLost = true;
        entriesLost = true;
    }

    /** Returns the number of the last batch that is known to have been durable. */
    long lastSyncedBatchNumber() {
        return syncedBatch;
    }

    /** Returns the highest batch number that the scan found. */
    long lastBatchNumber() {
        return lastBatch;
    }

    /** Returns the highest entry index that the scan found. */
    long lastIndex() {
        return lastIndex;
    }

    /** Returns the newest readable hard state. */
    HardState hardState() {
        return hardState;
    }

    /** Returns whether non-zero bytes follow the last batch found. They may be the remains of another batch. */
    boolean hasUnreadableTail() {
        return unreadableTail;
    }

    /** Returns whether entries after the highest index found may also have been lost. */
    boolean mayHaveLostLaterEntries() {
        return entriesLost || unreadableTail;
    }

    boolean mayHaveLostHardState() {
        return hardStateLost || unreadableTail;
    }
}
