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
final class Evidence {
    private long batch;
    private long synced;
    private long lastIndex;
    private HardState hardState;
    private boolean hardStateLost;
    private boolean entriesLost;
    private boolean closed;
    private boolean unreadableEnd;

    /** Starts from the state of the log just before the unreadable position. */
    Evidence(long batch, EntryId last, HardState hardState) {
        this.batch = batch;
        this.lastIndex = last.index();
        this.hardState = hardState;
    }

    /** Searches the rest of the segment for batches, starting at the scanner's position. */
    void search(SegmentScanner scanner) throws IOException {
        long end = scanner.position();
        closed = false;
        do {
            for (Batch.Header header = scanner.header(); header != null; header = scanner.header()) {
                note(header, scanner);
                end = scanner.position();
            }
        } while (scanner.seekHeader());
        unreadableEnd = !closed && scanner.hasContentFrom(end);
    }

    private void note(Batch.Header header, SegmentScanner scanner) throws IOException {
        if (header.number() <= batch) {
            scanner.skip(header);
            return;
        }
        hardStateLost |= header.number() != batch + 1;
        entriesLost |= header.number() != batch + 1;
        batch = header.number();
        synced = Math.max(synced, header.synced());
        closed = header.isClosing();
        Batch readable = scanner.next();
        if (readable == null) {
            hardStateLost |= header.hasHardState();
            entriesLost |= header.hasEntries();
            scanner.skip(header);
        } else {
            note(readable.write());
        }
    }

    private void note(Write write) {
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
    void follows(SegmentHeader header) {
        batch = Math.max(batch, header.firstBatch() - 1);
        synced = Math.max(synced, header.firstBatch() - 1);
        lastIndex = Math.max(lastIndex, header.prev().index());
        hardState = header.hardState();
        hardStateLost = false;
        entriesLost = false;
    }

    /** Records an unreadable or truncated file, which may have held both entries and a newer hard state. */
    void unreadable() {
        hardStateLost = true;
        entriesLost = true;
    }

    /** Returns the number of the last batch that is known to have been durable. */
    long synced() {
        return synced;
    }

    /** Returns the highest batch number that the scan found. */
    long batch() {
        return batch;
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
    boolean unreadableEnd() {
        return unreadableEnd;
    }

    /** Returns whether entries after the highest index found may also have been lost. */
    boolean openEnded() {
        return entriesLost || unreadableEnd;
    }

    boolean hardStateInDoubt() {
        return hardStateLost || unreadableEnd;
    }
}
