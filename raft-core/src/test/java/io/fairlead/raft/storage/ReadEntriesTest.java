package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.append;
import static io.fairlead.raft.storage.Writes.entries;
import static io.fairlead.raft.storage.Writes.entry;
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
    private static final int EACH = entry(1, 1, 500).encodedLength();

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    /** Returns the file offset of an entry that {@link Writes#append} wrote. */
    private static int offset(int index) {
        return SegmentHeader.BYTES + index * Batch.HEADER_BYTES + (index - 1) * EACH;
    }

    @Test
    void no_entry_is_added_once_the_bytes_that_were_asked_for_are_there() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 5);
        assertThat(log.read(1, 6, 2 * EACH)).hasSize(2);
        assertThat(log.read(1, 6, 2 * EACH + 1)).hasSize(3);
    }

    @Test
    void an_entry_is_read_whole_however_much_larger_it_is_than_what_was_asked_for() throws IOException {
        SegmentedLog log = open();
        Entry large = entry(1, 1, 200_000);
        log.append(entries(large));
        log.sync();
        assertThat(log.read(1, 2, 1)).extracting(Entry::encoded).containsExactly(large.encoded());
    }

    @Test
    void all_of_a_range_is_read_wherever_in_a_long_batch_it_ends() throws IOException {
        for (int count = 1; count <= 10; count++) {
            disk.wipe();
            SegmentedLog log = open();
            Entry[] batch = new Entry[count];
            Arrays.setAll(batch, i -> entry(1, i + 1L, SegmentIndex.MARK_EVERY_BYTES / 2));
            log.append(entries(batch));
            log.sync();
            for (int last = 1; last <= count; last++) {
                assertThat(log.read(1, last + 1L, 1 << 20))
                        .as("up to %d of %d", last, count)
                        .hasSize(last);
            }
        }
    }

    @Test
    void a_file_that_is_cut_while_the_log_is_in_use_is_reported() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 2);
        byte[] whole = disk.bytes(FIRST);
        for (int size = offset(1) + EACH; size < offset(2) + EACH; size += 7) {
            disk.put(FIRST, Arrays.copyOf(whole, size));
            assertThatIOException()
                    .as("cut to %d", size)
                    .isThrownBy(() -> log.read(2, 3, 1))
                    .withMessageStartingWith("entry 2 in " + FIRST);
        }
    }

    @Test
    void a_length_that_cannot_be_is_reported_where_it_stands_and_not_followed() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 2);
        for (int length : List.of(-1, 501, Integer.MAX_VALUE)) {
            disk.put(
                    FIRST,
                    ByteBuffer.wrap(disk.bytes(FIRST)).putInt(offset(1), length).array());
            assertThatIOException()
                    .as("%d bytes", length)
                    .isThrownBy(() -> log.read(2, 3, 1))
                    .withMessage("entry 1 in " + FIRST + " at offset " + offset(1) + " is corrupt");
        }
    }

    /** Simulates a misdirected disk write. */
    @Test
    void a_whole_entry_in_the_place_of_another_is_not_handed_out() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 3);
        byte[] bytes = disk.bytes(FIRST);
        System.arraycopy(bytes, offset(3), bytes, offset(2), EACH);
        disk.put(FIRST, bytes);
        assertThatIOException()
                .isThrownBy(() -> log.read(2, 3, 1))
                .withMessage("entry 2 in " + FIRST + " at offset " + offset(2) + " is corrupt");
    }

    /** The leader's entries replace those that conflict with them (§5.3), though both stay in the file. */
    @Test
    void entries_that_were_replaced_are_not_read_wherever_in_a_large_file_they_began() throws IOException {
        int count = 12;
        for (int from = 1; from <= count; from++) {
            disk.wipe();
            SegmentedLog log = SegmentedLog.open(disk, "log", new LogSettings(1 << 20, 1 << 20, 1, 1, 2, 7));
            log.prepareNextSegment();
            Entry[] old = new Entry[count];
            Arrays.setAll(old, i -> entry(1, i + 1L, SegmentIndex.MARK_EVERY_BYTES / 2));
            log.append(entries(old));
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
    void a_segment_has_nothing_for_who_asks_for_an_entry_before_its_first() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 8);
        List<Entry> found = new ArrayList<>();
        log.newest().read(6, 9, 1 << 20, found);
        assertThat(found).isEmpty();
    }
}
