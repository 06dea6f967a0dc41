package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.appendAndSyncEntries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests reading old entries from disk, as a leader does for a lagging follower: a read returns the requested entries or
 * reports corruption.
 */
class ReadEntriesTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final int ENTRY_BYTES = entry(1, 1, 500).encodedLength();

    private final PowerLossDisk disk = new PowerLossDisk();

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    /** Returns the file offset of an entry that {@link Writes#appendAndSyncEntries} wrote. */
    private static int entryFileOffset(int index) {
        return SegmentHeader.BYTES + index * Batch.HEADER_BYTES + (index - 1) * ENTRY_BYTES;
    }

    @Test
    void read_ends_with_the_entry_that_reaches_the_byte_limit() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 5);
        assertThat(log.read(1, 6, 2 * ENTRY_BYTES)).hasSize(2);
        assertThat(log.read(1, 6, 2 * ENTRY_BYTES + 1)).hasSize(3);
    }

    @Test
    void entry_larger_than_byte_limit_is_read_completely() throws IOException {
        SegmentedLog log = openLog();
        Entry large = entry(1, 1, 200_000);
        log.append(writeOfEntries(large));
        log.sync();
        assertThat(log.read(1, 2, 1)).extracting(Entry::encoded).containsExactly(large.encoded());
    }

    @Test
    void range_ending_anywhere_in_large_batch_is_read_completely() throws IOException {
        for (int count = 1; count <= 10; count++) {
            disk.wipe();
            SegmentedLog log = openLog();
            Entry[] batch = new Entry[count];
            Arrays.setAll(batch, i -> entry(1, i + 1L, SegmentIndex.MARK_EVERY_BYTES / 2));
            log.append(writeOfEntries(batch));
            log.sync();
            for (int last = 1; last <= count; last++) {
                assertThat(log.read(1, last + 1L, 1 << 20))
                        .as("up to %d of %d", last, count)
                        .hasSize(last);
            }
        }
    }

    @Test
    void read_fails_if_segment_is_truncated_while_open() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 2);
        byte[] whole = disk.readFileBytes(FIRST);
        for (int size = entryFileOffset(1) + ENTRY_BYTES; size < entryFileOffset(2) + ENTRY_BYTES; size += 7) {
            disk.replaceFileContents(FIRST, Arrays.copyOf(whole, size));
            assertThatIOException()
                    .as("cut to %d", size)
                    .isThrownBy(() -> log.read(2, 3, 1))
                    .withMessageStartingWith("entry 2 in " + FIRST);
        }
    }

    @Test
    void invalid_entry_length_is_reported_with_its_offset() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 2);
        for (int length : List.of(-1, 501, Integer.MAX_VALUE)) {
            disk.replaceFileContents(
                    FIRST,
                    ByteBuffer.wrap(disk.readFileBytes(FIRST))
                            .putInt(entryFileOffset(1), length)
                            .array());
            assertThatIOException()
                    .as("%d bytes", length)
                    .isThrownBy(() -> log.read(2, 3, 1))
                    .withMessage("entry 1 in " + FIRST + " at offset " + entryFileOffset(1) + " is corrupt");
        }
    }

    /** Simulates a misdirected disk write. */
    @Test
    void valid_entry_at_wrong_offset_is_reported_as_corrupt() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 3);
        byte[] bytes = disk.readFileBytes(FIRST);
        System.arraycopy(bytes, entryFileOffset(3), bytes, entryFileOffset(2), ENTRY_BYTES);
        disk.replaceFileContents(FIRST, bytes);
        assertThatIOException()
                .isThrownBy(() -> log.read(2, 3, 1))
                .withMessage("entry 2 in " + FIRST + " at offset " + entryFileOffset(2) + " is corrupt");
    }

    /** The leader's entries replace those that conflict with them (§5.3), though both stay in the file. */
    @Test
    void read_skips_truncated_entries_anywhere_in_large_segment() throws IOException {
        int count = 12;
        for (int from = 1; from <= count; from++) {
            disk.wipe();
            SegmentedLog log = SegmentedLog.open(disk, "log", new LogSettings(1 << 20, 1 << 20, 1, 1, 2, 7));
            Writes.growNextSegment(log, 1 << 20);
            Entry[] old = new Entry[count];
            Arrays.setAll(old, i -> entry(1, i + 1L, SegmentIndex.MARK_EVERY_BYTES / 2));
            log.append(writeOfEntries(old));
            log.append(new Write(null, from, List.of(entry(2, from, 10), entry(2, from + 1L, 10)), null));
            log.sync();
            for (int index = 1; index <= from + 1; index++) {
                assertThat(log.read(index, index + 1L, 1))
                        .as("replaced from %d", from)
                        .extracting(Entry::id)
                        .containsExactly(new EntryId(index < from ? 1 : 2, index));
            }
            assertThat(log.read(1, from + 2L, 1 << 20))
                    .as("all at once, replaced from %d", from)
                    .extracting(Entry::id)
                    .endsWith(new EntryId(2, from), new EntryId(2, from + 1L));
        }
    }

    /** The writer may change a segment just after a reader has chosen it. */
    @Test
    void read_before_first_index_of_segment_returns_nothing() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 8);
        List<Entry> found = new ArrayList<>();
        log.activeSegment().readEntries(log.activeSegment().file, 6, 9, 1 << 20, found);
        assertThat(found).isEmpty();
    }
}
