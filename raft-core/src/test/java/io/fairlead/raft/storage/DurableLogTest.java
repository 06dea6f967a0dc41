package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.append;
import static io.fairlead.raft.storage.Writes.entries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that acknowledged log writes survive a power loss. */
class DurableLogTest {
    private static final LogSettings SMALL = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final LogSettings LARGE = new LogSettings(8 << 20, 1 << 20, 1, 1, 2, 7);

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(disk, "log", SMALL);
    }

    /** The state that the log has reported as durable. */
    private static final class Acknowledged {
        private EntryId last = EntryId.ZERO;
        private HardState hardState = HardState.INITIAL;
        private EntryId attempted = EntryId.ZERO;
    }

    /** Opens the log twice, and each time fills segments, votes, truncates, compacts and recycles files. */
    private void live(Acknowledged acknowledged) throws IOException {
        for (int life = 1; life <= 2; life++) {
            long term = 2L * life;
            SegmentedLog log = open();
            for (int i = 1; i <= 14; i++) {
                long next = log.recovered().last().index() + i;
                long from = i == 10 ? next - 1 : 0;
                List<Entry> entries = i == 10
                        ? List.of(entry(term, next - 1, 300), entry(term, next, 10))
                        : List.of(entry(i < 10 ? term - 1 : term, next, 600));
                HardState hardState = new HardState(term, i, 0);
                acknowledged.attempted = entries.get(entries.size() - 1).id();
                log.append(new Write(null, from, entries, hardState));
                log.sync();
                acknowledged.last = acknowledged.attempted;
                acknowledged.hardState = hardState;
                if (i == 8) {
                    log.compact(next - 1);
                }
                if (i == 11) {
                    log.prepareNextSegment();
                }
            }
            log.close();
        }
    }

    @Test
    void whichever_operation_is_the_last_before_the_power_fails_nothing_acknowledged_is_lost() throws IOException {
        int failures = 0;
        for (int count = 0; ; count++) {
            disk.wipe();
            Acknowledged acknowledged = new Acknowledged();
            disk.failAfter(count);
            boolean failed = false;
            try {
                live(acknowledged);
            } catch (IOException e) {
                failed = true;
                failures++;
            }
            disk.losePower();
            try (SegmentedLog log = open()) {
                assertThat(log.recovered().damage())
                        .as("after %d operations", count)
                        .isNull();
                assertThat(log.recovered().last())
                        .as("after %d operations", count)
                        .isIn(acknowledged.last, acknowledged.attempted);
                assertThat(log.recovered().hardState().term())
                        .as("after %d operations", count)
                        .isGreaterThanOrEqualTo(acknowledged.hardState.term());
                long last = log.recovered().last().index();
                if (last >= log.firstIndex()) {
                    assertThat(log.read(last, last + 1, 1)).hasSize(1);
                }
            }
            if (!failed) {
                break;
            }
        }
        assertThat(failures).isGreaterThan(100);
    }

    @Test
    void what_an_earlier_life_left_unsynced_is_durable_once_it_was_found() throws IOException {
        SegmentedLog killed = open();
        killed.append(entries(entry(1, 1, 10)));

        assertThat(open().recovered().last().index()).isEqualTo(1);
        disk.losePower();

        assertThat(open().recovered().last().index()).isEqualTo(1);
    }

    @Test
    void what_was_not_synced_is_not_read() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 2);
        log.append(entries(entry(1, 3, 10)));
        assertThat(log.read(1, 9, 1 << 20)).hasSize(2);
        log.sync();
        assertThat(log.read(1, 9, 1 << 20)).hasSize(3);
        log.append(new Write(null, 2, List.of(entry(2, 2, 10), entry(2, 3, 10)), null));
        assertThat(log.read(1, 9, 1 << 20)).as("replaced, and not synced again").hasSize(1);
        log.append(new Write(new EntryId(5, 10), 0, List.of(entry(5, 11, 10)), null));
        assertThat(log.read(11, 12, 1 << 20)).isEmpty();
        log.sync();
        assertThat(log.read(11, 12, 1 << 20)).hasSize(1);
        assertThat(log.firstIndex()).isEqualTo(11);
        log.append(new Write(new EntryId(6, 4), 0, List.of(entry(6, 5, 10)), null));
        assertThat(log.read(5, 6, 1 << 20)).as("after an older snapshot").isEmpty();
        assertThat(log.firstIndex()).isEqualTo(5);
    }

    @Test
    void a_log_says_that_it_was_closed_when_all_before_is_durable() throws IOException {
        SegmentedLog log = open();
        log.append(entries(entry(1, 1, 10)));
        disk.operations();
        log.close();
        String file = "log/0000000000000001.log.new";
        assertThat(disk.operations()).containsExactly("sync " + file, "write " + file, "sync " + file);
        disk.losePower();
        LogInspector.Verdict verdict = new LogInspector(disk, "log").verify();
        assertThat(verdict.closed()).isTrue();
        assertThat(verdict.last().index()).isEqualTo(1);
    }

    @Test
    void files_have_the_size_that_was_set_whatever_they_are_full_of() throws IOException {
        for (int bytes = 100; bytes < 900; bytes += 3) {
            disk.wipe();
            SegmentedLog log = open();
            for (int index = 1; index <= 40; index++) {
                log.append(entries(entry(1, index, bytes)));
            }
            for (String name : disk.list("log")) {
                assertThat(disk.bytes("log/" + name))
                        .as("%d bytes an entry", bytes)
                        .hasSize(4096);
            }
        }
    }

    @Test
    void whoever_reads_what_is_being_compacted_finds_nothing() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 20);
        disk.before(operation -> {
            if (operation.startsWith("read ")) {
                disk.before(any -> {});
                log.compact(20);
            }
        });
        assertThat(log.read(2, 20, 1 << 20)).isEmpty();
        assertThat(log.firstIndex()).isGreaterThan(2);
    }

    @Test
    void a_log_that_failed_takes_nothing_more() throws IOException {
        for (String step : List.of("write", "sync")) {
            SegmentedLog log = open();
            disk.failOnce(step);
            assertThatIOException().isThrownBy(() -> append(log, 1, 1)).withMessage("Input/output error");
            assertThatIOException().isThrownBy(() -> append(log, 1, 1)).withMessageContaining("accepts no more writes");
            assertThatIOException().isThrownBy(log::sync).withMessageContaining("cannot be synced");
            disk.operations();
            log.close();
            assertThat(disk.operations()).as("no close marker is written").isEmpty();
            assertThat(disk.open()).isEmpty();
            disk.losePower();
        }
    }

    @Test
    void a_write_that_does_not_fit_the_log_is_refused_and_harmless() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> append(log, 5, 5))
                .withMessageContaining("at position 0 cannot follow entry");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(new Write(null, 5, List.of(), null)))
                .withMessageContaining("invalid truncation from entry 5");
        append(log, 4, 4);
        log.append(new Write(null, 5, List.of(), null));
        log.append(new Write(new EntryId(3, 10), 0, List.of(), null));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(new Write(null, 10, List.of(), null)))
                .withMessageContaining("invalid truncation from entry 10");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(new Write(new EntryId(3, 20), 20, List.of(), null)))
                .withMessageContaining("invalid truncation from entry 20");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(entries(entry(2, 11, 1))))
                .withMessageContaining("cannot follow entry");
    }

    @Test
    void every_file_is_closed_in_the_end() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 20);
        log.compact(10);
        log.prepareNextSegment();
        log.close();
        assertThat(disk.open()).isEmpty();

        SegmentedLog failing = open();
        failing.prepareNextSegment();
        disk.failOnce("rename log/spare");
        assertThatIOException().isThrownBy(() -> append(failing, 21, 40));
        failing.close();
        assertThat(disk.open()).as("when the next segment cannot begin").isEmpty();

        SegmentedLog without = open();
        disk.failOnce("rename");
        assertThatIOException()
                .isThrownBy(() -> append(without, without.recovered().last().index() + 1, 40));
        without.close();
        assertThat(disk.open()).as("when there is no file ready for it").isEmpty();

        LogSettings another = new LogSettings(4096, 1 << 20, 1, 1, 3, 7);
        assertThatIOException()
                .isThrownBy(() -> SegmentedLog.open(disk, "log", another))
                .withMessageContaining("belongs to member 2 (incarnation 7) in group 1 of cluster 1, not to member 3")
                .withMessageContaining("Remove it from this directory");
        assertThat(disk.open()).as("of another log").isEmpty();

        for (String step : List.of("create", "write", "sync", "rename", "sync directory log")) {
            disk.failOnce(step);
            assertThatIOException().isThrownBy(this::open);
            assertThat(disk.open()).as("when the log cannot be opened: " + step).isEmpty();
        }
    }

    @Test
    void a_disk_without_space_for_the_next_segment_gets_back_what_was_taken() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 5);
        assertThat(log.needsNextSegment()).isTrue();
        for (String step : List.of("write log/spare", "sync log/spare")) {
            disk.failOnce(step);
            assertThatIOException().isThrownBy(log::prepareNextSegment);
            assertThat(disk.exists("log/spare")).isFalse();
            assertThat(disk.open()).hasSize(1);
            assertThat(log.needsNextSegment()).isTrue();
        }
        log.prepareNextSegment();
        assertThat(log.needsNextSegment()).isFalse();
        assertThat(disk.bytes("log/spare")).hasSize(4096);
        append(log, 6, 9);
        assertThat(disk.exists("log/spare")).as("used").isFalse();
    }

    @Test
    void what_is_left_of_files_that_were_no_segments_yet_is_deleted() throws IOException {
        SegmentedLog log = open();
        log.prepareNextSegment();
        log.close();
        disk.put("log/0000000000000009.log.new", new byte[10]);
        disk.syncDirectory("log");
        open().close();
        disk.losePower();
        assertThat(disk.list("log")).containsExactly("0000000000000001.log");
    }

    @Test
    void a_compaction_that_failed_anywhere_can_be_repeated() throws IOException {
        for (String step : List.of("delete", "rename", "sync directory log", "open log/spare")) {
            SegmentedLog log = open();
            long last = log.recovered().last().index() + 40;
            append(log, last - 39, last);
            assertThat(disk.list("log")).hasSizeGreaterThan(4);
            disk.failOnce(step);
            assertThatIOException().as(step).isThrownBy(() -> log.compact(last)).withMessage("Input/output error");
            assertThat(log.firstIndex()).isGreaterThan(last - 8);
            assertThat(log.read(last, last + 1, 1)).hasSize(1);

            log.compact(last);

            assertThat(disk.list("log"))
                    .as("the newest segment and the spare file")
                    .hasSize(2);
            disk.losePower();
            assertThat(open().recovered().damage()).isNull();
        }
    }

    @Test
    void all_files_stay_however_often_a_log_is_opened() throws IOException {
        append(open(), 1, 20);
        for (int life = 0; life < 3; life++) {
            SegmentedLog log = open();
            assertThat(log.recovered().beforeFirst()).isEqualTo(EntryId.ZERO);
            assertThat(log.read(1, 3, 1 << 20)).hasSize(2);
            assertThat(log.read(1, 3, 0)).as("at least one entry is returned").hasSize(1);
            log.close();
        }
    }

    @Test
    void a_log_is_as_large_as_what_was_written_and_is_still_there() throws IOException {
        SegmentedLog log = open();
        assertThat(log.sizeBytes()).isEqualTo(SegmentHeader.BYTES);
        append(log, 1, 20);
        long each = Batch.encodedLength(entries(entry(1, 1, 500)));
        assertThat(log.sizeBytes()).isEqualTo(4 * SegmentHeader.BYTES + 20 * each);
        log.compact(20);
        assertThat(log.sizeBytes()).isEqualTo(SegmentHeader.BYTES + 2 * each);
    }

    @Test
    void a_small_log_takes_little_space_and_a_spare_file_has_all_of_it() throws IOException {
        SegmentedLog log = SegmentedLog.open(disk, "log", LARGE);
        assertThat(disk.bytes("log/0000000000000001.log")).hasSize(128 << 10);
        log.append(entries(entry(1, 1, 100)));
        log.close();
        log = SegmentedLog.open(disk, "log", LARGE);
        assertThat(disk.bytes("log/0000000000000001.log")).hasSizeBetween(128 << 10, 129 << 10);
        log.append(entries(entry(1, 2, 200 << 10)));
        log.compact(2);
        assertThat(disk.exists("log/spare")).as("a file that is too small").isFalse();

        disk.operations();
        log.prepareNextSegment();
        assertThat(disk.operations().stream().filter("sync log/spare"::equals))
                .as("preallocation syncs in steps")
                .hasSize(2);
        log.append(entries(entry(1, 3, 200 << 10)));
        assertThat(disk.bytes("log/0000000000000003.log")).hasSize(8 << 20);
        log.close();
    }

    /** Figure 8(d) of the Raft paper: S5's entry from term 3 replaces S1's entries from terms 2 and 4. */
    @Test
    void entries_may_be_replaced_by_those_of_an_earlier_term() throws IOException {
        SegmentedLog log = open();
        log.append(entries(entry(1, 1, 10), entry(2, 2, 10), entry(4, 3, 10)));
        log.append(new Write(null, 2, List.of(entry(3, 2, 10)), null));
        log.close();
        assertThat(open().recovered().last()).isEqualTo(new EntryId(3, 2));
    }

    @Test
    void the_newest_entries_are_kept_in_memory_as_far_as_they_fit() throws IOException {
        append(open(), 1, 24);
        LogSettings forThree = new LogSettings(4096, 3L * entry(1, 1, 500).encodedLength(), 1, 1, 2, 7);

        assertThat(SegmentedLog.open(disk, "log", forThree).recovered().tail())
                .extracting(Entry::index)
                .containsExactly(22L, 23L, 24L);
    }

    @Test
    void a_write_that_is_larger_than_the_spare_file_gets_one_of_its_own() throws IOException {
        SegmentedLog log = open();
        log.prepareNextSegment();
        log.append(entries(entry(1, 1, 10_000)));
        assertThat(disk.exists("log/spare")).isTrue();
        assertThat(log.newest().header.fileBytes()).isGreaterThan(log.newest().used());
    }

    @Test
    void a_file_that_shrinks_while_it_is_copied_is_not_replaced_by_the_copy() throws IOException {
        append(open(), 1, 3);
        disk.before(operation -> {
            if (operation.startsWith("create ")) {
                disk.put("log/0000000000000001.log", new byte[700]);
            }
        });
        assertThatIOException().isThrownBy(this::open).withMessageContaining("became shorter");
    }

    @Test
    void a_log_can_be_closed_while_its_next_file_is_made() throws IOException {
        SegmentedLog log = open();
        disk.before(operation -> {
            if (operation.equals("sync log/spare")) {
                log.close();
            }
        });
        log.prepareNextSegment();
        assertThat(new LogInspector(disk, "log").verify().closed()).isTrue();
    }

    @Test
    void the_newest_entry_is_in_memory_however_many_files_of_votes_follow_it() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 3);
        for (int term = 1; term <= 200; term++) {
            log.append(state(term, 1, 0));
        }
        log.close();
        LogSettings forOne = new LogSettings(4096, 1, 1, 1, 2, 7);

        assertThat(SegmentedLog.open(disk, "log", forOne).recovered().tail())
                .extracting(Entry::index)
                .containsExactly(3L);
    }

    @Test
    void a_compaction_does_not_bring_back_what_a_snapshot_has_replaced() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 20);
        log.append(new Write(new EntryId(2, 100), 0, List.of(), null));
        log.sync();
        log.compact(101);
        assertThat(log.firstIndex()).isEqualTo(101);
    }

    @Test
    void a_compaction_that_has_nothing_to_give_up_changes_nothing() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 20);
        log.compact(14);
        disk.operations();
        log.compact(5);
        assertThat(log.firstIndex()).isEqualTo(13);
        assertThat(disk.operations()).isEmpty();

        log.append(new Write(new EntryId(1, 4), 0, List.of(entry(1, 5, 10)), null));
        log.sync();
        log.compact(5);
        assertThat(log.firstIndex()).as("after an older snapshot").isEqualTo(5);
    }

    @Test
    void what_is_in_a_full_file_is_durable_and_can_be_read_without_a_sync() throws IOException {
        SegmentedLog log = open();
        for (int index = 1; index <= 7; index++) {
            log.append(entries(entry(1, index, 500)));
        }
        assertThat(log.read(1, 8, 1 << 20)).hasSize(6);
        disk.losePower();
        assertThat(open().recovered().last().index()).isEqualTo(6);
    }

    /** A full disk must fail the creation of a segment, not the sealing of one that holds acknowledged entries. */
    @Test
    void the_file_of_a_large_write_has_room_for_its_footer_from_the_start() throws IOException {
        String file = "log/0000000000000002.log";
        SegmentedLog log = open();
        log.append(entries(entry(1, 1, 70_000), entry(1, 2, 70_000), entry(1, 3, 10)));
        int size = disk.bytes(file).length;
        append(log, 4, 4);
        assertThat(disk.bytes(file)).hasSize(size);
        assertThat(new LogInspector(disk, "log").verify().brokenFooters()).isEmpty();
    }

    @Test
    void the_newest_file_has_the_size_that_was_set_in_the_next_life_too() throws IOException {
        append(open(), 1, 3);
        open().close();
        assertThat(disk.bytes("log/0000000000000001.log")).hasSize(4096);
    }

    @Test
    void of_a_large_file_the_next_life_takes_what_was_written_and_a_little_room() throws IOException {
        LogSettings settings = new LogSettings(2 << 20, 1 << 20, 1, 1, 2, 7);
        SegmentedLog killed = SegmentedLog.open(disk, "log", settings);
        killed.prepareNextSegment();
        killed.append(entries(entry(1, 1, 1_100_000)));
        killed.sync();

        SegmentedLog log = SegmentedLog.open(disk, "log", settings);

        assertThat(log.read(1, 2, 1)).hasSize(1);
        assertThat(disk.bytes("log/0000000000000002.log"))
                .hasSize((int) log.newest().used() + (64 << 10));
    }

    @Test
    void a_spare_file_is_not_made_of_what_a_failed_compaction_left() throws IOException {
        SegmentedLog log = open();
        log.append(entries(entry(1, 1, 10_000)));
        log.compact(1); // The empty first segment is recycled as the next segment.
        append(log, 2, 8);
        disk.failOnce("open log/spare");
        assertThatIOException().isThrownBy(() -> log.compact(2));

        log.prepareNextSegment();

        assertThat(disk.bytes("log/spare")).isEqualTo(new byte[4096]);
    }

    @Test
    void a_block_that_is_begun_is_written_whole_so_that_nobody_has_to_read_it_first() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, "log", LARGE)) {
            Random random = new Random(1);
            long written = 4096; // Writing the segment header has already touched the first block.
            for (int index = 1; index <= 40; index++) {
                long position = log.newest().used();
                log.append(Writes.entries(entry(1, index, random.nextInt(5000))));

                long end = position + disk.lastSource().limit();
                long used = log.newest().used();
                assertThat(end).isEqualTo(used > written ? (used + 4095) / 4096 * 4096 : used);
                written = Math.max(written, end);
            }
        }
    }

    @Test
    void a_small_file_is_not_replaced_by_one_that_is_too_large_to_be_read() throws IOException {
        ReplacedFile file = new ReplacedFile(disk, "", "small", 1);
        ByteBuffer largest = ByteBuffer.allocate((16 << 20) - 8);
        file.write(largest);

        assertThatIOException()
                .isThrownBy(() -> file.write(ByteBuffer.allocate(largest.capacity() + 1)))
                .withMessageContaining("small cannot have");

        assertThat(file.read().orElseThrow().remaining()).isEqualTo(largest.capacity());
    }

    @Test
    void writes_share_one_buffer_and_a_huge_one_is_not_kept() throws IOException {
        try (SegmentedLog log = open()) {
            log.append(Writes.entries(entry(1, 1, 9 << 20)));
            log.append(Writes.entries(entry(1, 2, 10)));
            ByteBuffer buffer = disk.lastSource();
            log.append(Writes.entries(entry(1, 3, 10)));

            assertThat(disk.lastSource()).isSameAs(buffer);
            assertThat(buffer.capacity()).isLessThan(9 << 20);
        }
    }
}
