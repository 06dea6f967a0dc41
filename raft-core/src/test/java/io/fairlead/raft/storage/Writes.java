package io.fairlead.raft.storage;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Creates log entries and writes for tests. */
final class Writes {
    private Writes() {}

    static Entry entry(long term, long index, int bytes) {
        return Entry.proposal(EntryKind.COMMAND, 1, index, ByteBuffer.allocate(bytes))
                .stamp(term, index);
    }

    static Write writeOfEntries(Entry... entries) {
        return new Write(null, 0, List.of(entries), null);
    }

    static Write hardStateWrite(long term, long votedFor, long commitIndex) {
        return new Write(null, 0, List.of(), new HardState(term, votedFor, commitIndex));
    }

    /** Writes enough to an empty log that its next segment has at least this size, and empties the log again. */
    static void growNextSegment(SegmentedLog log, int bytes) throws IOException {
        log.append(writeOfEntries(entry(1, 1, bytes / 3)));
        log.prepareNextSegment();
        log.append(new Write(EntryId.ZERO, 0, List.of(), null));
    }

    /** Appends and syncs 500-byte entries of term 1, one at a time. Six of them fill a 4 KiB segment. */
    static void appendAndSyncEntries(SegmentedLog log, long from, long to) throws IOException {
        for (long index = from; index <= to; index++) {
            log.append(writeOfEntries(entry(1, index, 500)));
            log.sync();
        }
    }
}
