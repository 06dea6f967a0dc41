package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.appendAndSyncEntries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.hardStateWrite;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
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

    private final PowerLossDisk disk = new PowerLossDisk();

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(disk, "log", SMALL);
    }

    /** The state that the log has reported as durable. */
    private static final class AcknowledgedState {
        private EntryId last = EntryId.ZERO;
        private HardState hardState = HardState.INITIAL;
        private EntryId attempted = EntryId.ZERO;
    }

    /** Opens the log twice, and each time fills segments, votes, truncates, compacts and recycles files. */
    private void runWorkload(AcknowledgedState acknowledged) throws IOException {
        for (int processRun = 1; processRun <= 2; processRun++) {
            long term = 2L * processRun;
            SegmentedLog log = openLog();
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
    void power_loss_after_any_operation_loses_no_acknowledged_write() throws IOException {
        int failures = 0;
        for (int count = 0; ; count++) {
            disk.wipe();
            AcknowledgedState acknowledged = new AcknowledgedState();
            disk.failAfterOperationCount(count);
            boolean failed = false;
            try {
                runWorkload(acknowledged);
            } catch (IOException e) {
                failed = true;
                failures++;
            }
            disk.simulatePowerLoss();
            try (SegmentedLog log = openLog()) {
                assertThat(log.recovered().corruption())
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
    void recovery_makes_unsynced_entries_durable() throws IOException {
        SegmentedLog killed = openLog();
        killed.append(writeOfEntries(entry(1, 1, 10)));

        assertThat(openLog().recovered().last().index()).isEqualTo(1);
        disk.simulatePowerLoss();

        assertThat(openLog().recovered().last().index()).isEqualTo(1);
    }

    @Test
    void unsynced_entries_are_not_readable() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 2);
        log.append(writeOfEntries(entry(1, 3, 10)));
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
    void close_marker_is_written_after_earlier_batches_are_synced() throws IOException {
        SegmentedLog log = openLog();
        log.append(writeOfEntries(entry(1, 1, 10)));
        disk.drainRecordedOperations();
        log.close();
        String file = "log/0000000000000001.log.new";
        assertThat(disk.drainRecordedOperations()).containsExactly("sync " + file, "write " + file, "sync " + file);
        disk.simulatePowerLoss();
        LogInspector.VerificationResult result = new LogInspector(disk, "log").verify();
        assertThat(result.closed()).isTrue();
        assertThat(result.last().index()).isEqualTo(1);
    }

    @Test
    void segments_have_configured_size_for_any_entry_size() throws IOException {
        for (int bytes = 100; bytes < 900; bytes += 3) {
            disk.wipe();
            SegmentedLog log = openLog();
            for (int index = 1; index <= 40; index++) {
                log.append(writeOfEntries(entry(1, index, bytes)));
            }
            for (String name : disk.list("log")) {
                assertThat(disk.readFileBytes("log/" + name))
                        .as("%d bytes an entry", bytes)
                        .hasSize(4096);
            }
        }
    }

    @Test
    void read_of_concurrently_compacted_entries_returns_nothing() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 20);
        disk.setOperationHook(operation -> {
            if (operation.startsWith("read ")) {
                disk.setOperationHook(any -> {});
                log.compact(20);
                appendAndSyncEntries(log, 21, 30); // Overwrites the recycled file.
            }
        });
        assertThat(log.read(2, 20, 1 << 20)).isEmpty();
        assertThat(log.firstIndex()).isGreaterThan(2);
    }

    @Test
    void log_rejects_writes_after_io_error() throws IOException {
        for (String step : List.of("write", "sync")) {
            SegmentedLog log = openLog();
            disk.failNextMatchingOperation(step);
            assertThatIOException()
                    .isThrownBy(() -> appendAndSyncEntries(log, 1, 1))
                    .withMessage("Input/output error");
            assertThatIOException()
                    .isThrownBy(() -> appendAndSyncEntries(log, 1, 1))
                    .withMessageContaining("accepts no more writes");
            assertThatIOException().isThrownBy(log::sync).withMessageContaining("cannot be synced");
            disk.drainRecordedOperations();
            log.close();
            assertThat(disk.drainRecordedOperations())
                    .as("no close marker is written")
                    .isEmpty();
            assertThat(disk.openFilePaths()).isEmpty();
            disk.simulatePowerLoss();
        }
    }

    @Test
    void invalid_write_is_rejected_and_log_stays_usable() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> appendAndSyncEntries(log, 5, 5))
                .withMessageContaining("at position 0 cannot follow entry");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(new Write(null, 5, List.of(), null)))
                .withMessageContaining("invalid truncation from entry 5");
        appendAndSyncEntries(log, 4, 4);
        log.append(new Write(null, 5, List.of(), null));
        log.append(new Write(new EntryId(3, 10), 0, List.of(), null));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(new Write(null, 10, List.of(), null)))
                .withMessageContaining("invalid truncation from entry 10");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(new Write(new EntryId(3, 20), 20, List.of(), null)))
                .withMessageContaining("invalid truncation from entry 20");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> log.append(writeOfEntries(entry(2, 11, 1))))
                .withMessageContaining("cannot follow entry");
    }

    @Test
    void all_files_are_closed_after_close_or_failure() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 20);
        log.compact(10);
        log.prepareNextSegment();
        log.close();
        assertThat(disk.openFilePaths()).isEmpty();

        SegmentedLog failing = openLog();
        failing.prepareNextSegment();
        disk.failNextMatchingOperation("rename log/spare");
        assertThatIOException().isThrownBy(() -> appendAndSyncEntries(failing, 21, 40));
        failing.close();
        assertThat(disk.openFilePaths())
                .as("when the next segment cannot begin")
                .isEmpty();

        SegmentedLog without = openLog();
        disk.failNextMatchingOperation("rename");
        assertThatIOException()
                .isThrownBy(() ->
                        appendAndSyncEntries(without, without.recovered().last().index() + 1, 40));
        without.close();
        assertThat(disk.openFilePaths())
                .as("when there is no file ready for it")
                .isEmpty();

        LogSettings another = new LogSettings(4096, 1 << 20, 1, 1, 3, 7);
        assertThatIOException()
                .isThrownBy(() -> SegmentedLog.open(disk, "log", another))
                .withMessageContaining("belongs to member 2 (incarnation 7) in group 1 of cluster 1, not to member 3")
                .withMessageContaining("move the whole data directory aside");
        assertThat(disk.openFilePaths()).as("of another log").isEmpty();

        for (String step : List.of("create", "write", "sync", "rename", "sync directory log")) {
            disk.failNextMatchingOperation(step);
            assertThatIOException().isThrownBy(this::openLog);
            assertThat(disk.openFilePaths())
                    .as("when the log cannot be opened: " + step)
                    .isEmpty();
        }
    }

    @Test
    void failed_preallocation_deletes_spare_file() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 5);
        assertThat(log.needsNextSegment()).isTrue();
        for (String step : List.of("write log/spare", "sync log/spare")) {
            disk.failNextMatchingOperation(step);
            assertThatIOException().isThrownBy(log::prepareNextSegment);
            assertThat(disk.exists("log/spare")).isFalse();
            assertThat(disk.openFilePaths()).hasSize(1);
            assertThat(log.needsNextSegment()).isTrue();
        }
        log.prepareNextSegment();
        assertThat(log.needsNextSegment()).isFalse();
        assertThat(disk.readFileBytes("log/spare")).hasSize(4096);
        appendAndSyncEntries(log, 6, 9);
        assertThat(disk.exists("log/spare")).as("used").isFalse();
    }

    @Test
    void open_deletes_leftover_temporary_files() throws IOException {
        SegmentedLog log = openLog();
        log.prepareNextSegment();
        log.close();
        disk.replaceFileContents("log/0000000000000009.log.new", new byte[10]);
        disk.syncDirectory("log");
        openLog().close();
        disk.simulatePowerLoss();
        assertThat(disk.list("log")).containsExactly("0000000000000001.log");
    }

    @Test
    void failed_compaction_can_be_retried() throws IOException {
        for (String step : List.of("delete", "rename", "sync directory log", "open log/spare")) {
            SegmentedLog log = openLog();
            long last = log.recovered().last().index() + 40;
            appendAndSyncEntries(log, last - 39, last);
            assertThat(disk.list("log")).hasSizeGreaterThan(4);
            disk.failNextMatchingOperation(step);
            assertThatIOException().as(step).isThrownBy(() -> log.compact(last)).withMessage("Input/output error");
            assertThat(log.firstIndex()).isGreaterThan(last - 8);
            assertThat(log.read(last, last + 1, 1)).hasSize(1);

            log.compact(last);

            assertThat(disk.list("log"))
                    .as("the newest segment and the spare file")
                    .hasSize(2);
            disk.simulatePowerLoss();
            assertThat(openLog().recovered().corruption()).isNull();
        }
    }

    @Test
    void reopening_log_keeps_all_segments() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        for (int processRun = 0; processRun < 3; processRun++) {
            SegmentedLog log = openLog();
            assertThat(log.recovered().beforeFirst()).isEqualTo(EntryId.ZERO);
            assertThat(log.read(1, 3, 1 << 20)).hasSize(2);
            assertThat(log.read(1, 3, 0)).as("at least one entry is returned").hasSize(1);
            log.close();
        }
    }

    @Test
    void log_size_counts_written_bytes_of_remaining_segments() throws IOException {
        SegmentedLog log = openLog();
        assertThat(log.sizeBytes()).isEqualTo(SegmentHeader.BYTES);
        appendAndSyncEntries(log, 1, 20);
        long each = Batch.encodedLength(writeOfEntries(entry(1, 1, 500)));
        assertThat(log.sizeBytes()).isEqualTo(4 * SegmentHeader.BYTES + 20 * each);
        log.compact(20);
        assertThat(log.sizeBytes()).isEqualTo(SegmentHeader.BYTES + 2 * each);
    }

    @Test
    void new_segment_is_small_and_preallocated_segment_of_busy_log_has_full_size() throws IOException {
        SegmentedLog log = SegmentedLog.open(disk, "log", LARGE);
        assertThat(disk.readFileBytes("log/0000000000000001.log")).hasSize(64 << 10);
        log.append(writeOfEntries(entry(1, 1, 100)));
        log.close();
        log = SegmentedLog.open(disk, "log", LARGE);
        assertThat(disk.readFileBytes("log/0000000000000001.log")).hasSizeBetween(64 << 10, 65 << 10);
        log.append(writeOfEntries(entry(1, 2, 3 << 20)));
        log.compact(2);
        assertThat(disk.exists("log/spare")).as("a file that is too small").isFalse();

        disk.drainRecordedOperations();
        log.prepareNextSegment();
        assertThat(disk.drainRecordedOperations().stream().filter("sync log/spare"::equals))
                .as("preallocation syncs in steps")
                .hasSize(2);
        log.append(writeOfEntries(entry(1, 3, 200 << 10)));
        assertThat(disk.readFileBytes("log/0000000000000003.log")).hasSize(8 << 20);
        log.close();
    }

    /** Figure 8(d) of the Raft paper: S5's entry from term 3 replaces S1's entries from terms 2 and 4. */
    @Test
    void entries_can_be_replaced_by_entries_of_earlier_term() throws IOException {
        SegmentedLog log = openLog();
        log.append(writeOfEntries(entry(1, 1, 10), entry(2, 2, 10), entry(4, 3, 10)));
        log.append(new Write(null, 2, List.of(entry(3, 2, 10)), null));
        log.close();
        assertThat(openLog().recovered().last()).isEqualTo(new EntryId(3, 2));
    }

    @Test
    void recovery_caches_newest_entries_up_to_cache_size() throws IOException {
        appendAndSyncEntries(openLog(), 1, 24);
        LogSettings forThree = new LogSettings(4096, 3L * entry(1, 1, 500).encodedLength(), 1, 1, 2, 7);

        assertThat(SegmentedLog.open(disk, "log", forThree).recovered().tail())
                .extracting(Entry::index)
                .containsExactly(22L, 23L, 24L);
    }

    @Test
    void write_larger_than_spare_file_gets_new_segment() throws IOException {
        SegmentedLog log = openLog();
        log.prepareNextSegment();
        log.append(writeOfEntries(entry(1, 1, 10_000)));
        assertThat(disk.exists("log/spare")).isTrue();
        assertThat(log.activeSegment().header.fileBytes())
                .isGreaterThan(log.activeSegment().usedBytes());
    }

    @Test
    void open_fails_if_segment_shrinks_while_being_copied() throws IOException {
        appendAndSyncEntries(openLog(), 1, 3);
        disk.setOperationHook(operation -> {
            if (operation.startsWith("create ")) {
                disk.replaceFileContents("log/0000000000000001.log", new byte[700]);
            }
        });
        assertThatIOException().isThrownBy(this::openLog).withMessageContaining("became shorter");
    }

    @Test
    void log_can_be_closed_during_preallocation() throws IOException {
        SegmentedLog log = openLog();
        disk.setOperationHook(operation -> {
            if (operation.equals("sync log/spare")) {
                log.close();
            }
        });
        log.prepareNextSegment();
        assertThat(new LogInspector(disk, "log").verify().closed()).isTrue();
    }

    @Test
    void last_entry_is_cached_even_if_later_segments_hold_only_votes() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 3);
        for (int term = 1; term <= 200; term++) {
            log.append(hardStateWrite(term, 1, 0));
        }
        log.close();
        LogSettings forOne = new LogSettings(4096, 1, 1, 1, 2, 7);

        assertThat(SegmentedLog.open(disk, "log", forOne).recovered().tail())
                .extracting(Entry::index)
                .containsExactly(3L);
    }

    @Test
    void compaction_does_not_move_first_index_back_before_snapshot() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 20);
        log.append(new Write(new EntryId(2, 100), 0, List.of(), null));
        log.sync();
        log.compact(101);
        assertThat(log.firstIndex()).isEqualTo(101);
    }

    @Test
    void compaction_without_obsolete_segments_changes_nothing() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 20);
        log.compact(14);
        disk.drainRecordedOperations();
        log.compact(5);
        assertThat(log.firstIndex()).isEqualTo(13);
        assertThat(disk.drainRecordedOperations()).isEmpty();

        log.append(new Write(new EntryId(1, 4), 0, List.of(entry(1, 5, 10)), null));
        log.sync();
        log.compact(5);
        assertThat(log.firstIndex()).as("after an older snapshot").isEqualTo(5);
    }

    @Test
    void entries_in_sealed_segment_are_durable_without_explicit_sync() throws IOException {
        SegmentedLog log = openLog();
        for (int index = 1; index <= 7; index++) {
            log.append(writeOfEntries(entry(1, index, 500)));
        }
        assertThat(log.read(1, 8, 1 << 20)).hasSize(6);
        disk.simulatePowerLoss();
        assertThat(openLog().recovered().last().index()).isEqualTo(6);
    }

    /** A full disk must fail the creation of a segment, not the sealing of one that holds acknowledged entries. */
    @Test
    void segment_for_large_write_preallocates_its_footer() throws IOException {
        String file = "log/0000000000000002.log";
        SegmentedLog log = openLog();
        log.append(writeOfEntries(entry(1, 1, 70_000), entry(1, 2, 70_000), entry(1, 3, 10)));
        int size = disk.readFileBytes(file).length;
        appendAndSyncEntries(log, 4, 4);
        assertThat(disk.readFileBytes(file)).hasSize(size);
        assertThat(new LogInspector(disk, "log").verify().corruptFooters()).isEmpty();
    }

    @Test
    void newest_segment_keeps_configured_size_after_restart() throws IOException {
        appendAndSyncEntries(openLog(), 1, 3);
        openLog().close();
        assertThat(disk.readFileBytes("log/0000000000000001.log")).hasSize(4096);
    }

    @Test
    void restart_shrinks_large_segment_to_used_size_plus_headroom() throws IOException {
        LogSettings settings = new LogSettings(2 << 20, 1 << 20, 1, 1, 2, 7);
        SegmentedLog killed = SegmentedLog.open(disk, "log", settings);
        killed.prepareNextSegment();
        killed.append(writeOfEntries(entry(1, 1, 1_100_000)));
        killed.sync();

        SegmentedLog log = SegmentedLog.open(disk, "log", settings);

        assertThat(log.read(1, 2, 1)).hasSize(1);
        assertThat(disk.readFileBytes("log/0000000000000002.log"))
                .hasSize((int) log.activeSegment().usedBytes() + (64 << 10));
    }

    @Test
    void preallocation_replaces_spare_file_left_by_failed_compaction() throws IOException {
        SegmentedLog log = openLog();
        log.append(writeOfEntries(entry(1, 1, 10_000)));
        log.compact(1); // The empty first segment is recycled as the next segment.
        appendAndSyncEntries(log, 2, 8);
        disk.failNextMatchingOperation("open log/spare");
        assertThatIOException().isThrownBy(() -> log.compact(2));

        log.prepareNextSegment();

        assertThat(disk.readFileBytes("log/spare")).isEqualTo(new byte[4096]);
    }

    @Test
    void writes_are_padded_to_block_boundary() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, "log", LARGE)) {
            Random random = new Random(1);
            long written = 4096; // Writing the segment header has already touched the first block.
            for (int index = 1; index <= 20; index++) {
                long position = log.activeSegment().usedBytes();
                log.append(Writes.writeOfEntries(entry(1, index, random.nextInt(5000))));

                long end = position + disk.lastWriteBuffer().limit();
                long used = log.activeSegment().usedBytes();
                assertThat(end).isEqualTo(used > written ? (used + 4095) / 4096 * 4096 : used);
                written = Math.max(written, end);
            }
        }
    }

    @Test
    void atomic_file_rejects_contents_above_size_limit() throws IOException {
        AtomicFile file = new AtomicFile(disk, "", "small", 1);
        ByteBuffer largest = ByteBuffer.allocate((16 << 20) - 8);
        file.write(largest);

        assertThatIOException()
                .isThrownBy(() -> file.write(ByteBuffer.allocate(largest.capacity() + 1)))
                .withMessageContaining("small cannot have");

        assertThat(file.read().orElseThrow().remaining()).isEqualTo(largest.capacity());
    }

    @Test
    void write_buffer_is_reused_unless_oversized() throws IOException {
        try (SegmentedLog log = openLog()) {
            log.append(Writes.writeOfEntries(entry(1, 1, 9 << 20)));
            log.append(Writes.writeOfEntries(entry(1, 2, 10)));
            ByteBuffer buffer = disk.lastWriteBuffer();
            log.append(Writes.writeOfEntries(entry(1, 3, 10)));

            assertThat(disk.lastWriteBuffer()).isSameAs(buffer);
            assertThat(buffer.capacity()).isLessThan(9 << 20);
        }
    }
}
