package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.appendAndSyncEntries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.hardStateWrite;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchIOException;

import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a corrupt log reports which acknowledged entries and votes it may have lost. */
class CorruptLogTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final String SECOND = "log/0000000000000002.log";

    private final PowerLossDisk disk = new PowerLossDisk();

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    private Recovered reopenAndRecoverLog() throws IOException {
        List<String> others = disk.openFilePaths();
        try (SegmentedLog log = openLog()) {
            return log.recovered();
        } finally {
            assertThat(disk.openFilePaths()).as("files left open").isEqualTo(others);
        }
    }

    private Damage reopenAndGetCorruption() throws IOException {
        return requireNonNull(reopenAndRecoverLog().corruption());
    }

    /** Appends and syncs a write, and returns its offset in the segment. */
    private static int appendAndSync(SegmentedLog log, Write write) throws IOException {
        int offset = (int) log.activeSegment().usedBytes();
        log.append(write);
        log.sync();
        return offset;
    }

    @Test
    void corrupt_vote_makes_hard_state_uncertain_until_newer_vote_is_found() throws IOException {
        SegmentedLog log = openLog();
        appendAndSync(log, new Write(null, 0, List.of(entry(1, 1, 10)), new HardState(1, 1, 0)));
        int vote = appendAndSync(log, hardStateWrite(2, 3, 0));
        appendAndSync(log, writeOfEntries(entry(2, 2, 10)));
        appendAndSync(log, writeOfEntries(entry(2, 3, 10)));
        disk.flipBit(FIRST, vote + Batch.HEADER_BYTES);

        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isTrue();
        assertThat(reopenAndGetCorruption().openEnded()).isFalse();
        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(2);
        assertThat(reopenAndGetCorruption().lastIndex()).isEqualTo(3);
        assertThat(reopenAndRecoverLog().hardState()).isEqualTo(new HardState(1, 1, 0));

        appendAndSync(log, hardStateWrite(4, 1, 1));
        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isFalse();
        assertThat(reopenAndRecoverLog().hardState()).isEqualTo(new HardState(4, 1, 1));
    }

    @Test
    void corrupt_last_entries_make_last_index_uncertain_but_not_hard_state() throws IOException {
        SegmentedLog log = openLog();
        appendAndSync(log, new Write(null, 0, List.of(entry(1, 1, 10)), new HardState(1, 1, 0)));
        int lost = appendAndSync(log, writeOfEntries(entry(1, 2, 10)));
        log.append(new Write(null, 0, List.of(), null));
        disk.flipBit(FIRST, lost + Batch.HEADER_BYTES);

        Damage damage = reopenAndGetCorruption();
        assertThat(damage.hardStateInDoubt()).isFalse();
        assertThat(damage.openEnded()).isTrue();
        assertThat(damage.lastIndex())
                .as("the number of lost entries is unknown")
                .isEqualTo(1);
        assertThat(damage.description()).endsWith("entries from index 2 may have been acknowledged and cannot be read");
        assertThat(reopenAndRecoverLog().acknowledgedIndex()).isEqualTo(1);
    }

    @Test
    void corrupt_batch_header_makes_hard_state_uncertain() throws IOException {
        SegmentedLog log = openLog();
        appendAndSync(log, writeOfEntries(entry(1, 1, 10)));
        int lost = appendAndSync(log, writeOfEntries(entry(1, 2, 10)));
        appendAndSync(log, new Write(null, 0, List.of(), null));
        appendAndSync(log, new Write(null, 0, List.of(), null));
        disk.flipBit(FIRST, lost + 8);

        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isTrue();
        assertThat(reopenAndGetCorruption().openEnded()).isTrue();
    }

    @Test
    void snapshot_record_after_corruption_determines_last_lost_index() throws IOException {
        SegmentedLog log = openLog();
        int lost = appendAndSync(log, writeOfEntries(entry(1, 1, 10)));
        appendAndSync(log, new Write(new io.fairlead.raft.message.EntryId(5, 100), 0, List.of(), null));
        appendAndSync(log, hardStateWrite(5, 0, 100));
        disk.flipBit(FIRST, lost + Batch.HEADER_BYTES);

        assertThat(reopenAndGetCorruption().lastIndex()).isEqualTo(100);
        assertThat(reopenAndGetCorruption().openEnded()).isFalse();
    }

    @Test
    void trailing_garbage_in_corrupt_log_counts_as_lost_batch_unless_closed_cleanly() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            disk.wipe();
            SegmentedLog log = openLog();
            int lost = appendAndSync(log, writeOfEntries(entry(1, 1, 10)));
            appendAndSync(log, writeOfEntries(entry(1, 2, 10)));
            appendAndSync(log, writeOfEntries(entry(1, 3, 10)));
            if (closed) {
                log.close();
            }
            byte[] bytes = disk.readFileBytes(FIRST);
            bytes[3000] = 1;
            disk.replaceFileContents(FIRST, bytes);
            SegmentedLog intact = openLog();
            assertThat(intact.recovered().corruption()).as("a torn write").isNull();
            assertThat(intact.recovered().last().index()).isEqualTo(3);

            disk.replaceFileContents(FIRST, bytes);
            disk.flipBit(FIRST, lost + Batch.HEADER_BYTES);
            assertThat(reopenAndGetCorruption().openEnded()).isEqualTo(!closed);
            assertThat(reopenAndGetCorruption().hardStateInDoubt()).isEqualTo(!closed);
        }
    }

    @Test
    void missing_segment_is_reported_with_lost_index_range() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.delete(SECOND);

        Damage damage = reopenAndGetCorruption();
        assertThat(damage.file()).isEqualTo(FIRST);
        assertThat(damage.firstIndex()).isEqualTo(7);
        assertThat(damage.lastIndex()).isEqualTo(20);
        assertThat(damage.hardStateInDoubt()).isFalse();
        assertThat(damage.description())
                .startsWith(FIRST + " is corrupt at offset " + damage.offset() + ": it cannot be read from there on, up"
                        + " to batch 12 and entry")
                .endsWith("entries from index 7 to at least 20 may have been acknowledged and cannot be read");
    }

    @Test
    void corrupt_and_later_segments_are_quarantined_until_repair_ends() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.flipBit(SECOND, 20);
        assertThat(reopenAndGetCorruption().file()).isEqualTo(SECOND);
        assertThat(reopenAndGetCorruption().offset()).isZero();
        assertThat(reopenAndGetCorruption().description()).contains("its header cannot be read");
        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(7);

        SegmentedLog log = openLog();
        assertThatIOException().isThrownBy(() -> appendAndSyncEntries(log, 7, 7));
        log.beginRepair();
        assertThatIllegalStateException().isThrownBy(log::beginRepair).withMessageContaining("already being repaired");
        assertThat(disk.list("log"))
                .contains("0000000000000002.log.damaged", "0000000000000003.log.damaged")
                .doesNotContain("0000000000000002.log", "0000000000000003.log");
        appendAndSyncEntries(log, 7, 20);
        log.endRepair();
        assertThat(disk.list("log")).noneMatch(name -> name.endsWith(".damaged"));

        disk.simulatePowerLoss();
        assertThat(reopenAndRecoverLog().corruption()).isNull();
        assertThat(reopenAndRecoverLog().last().index()).isEqualTo(20);
        assertThatIllegalStateException()
                .isThrownBy(() -> openLog().beginRepair())
                .withMessageContaining("is not corrupt");
    }

    @Test
    void quarantined_segments_are_deleted_despite_power_loss_after_repair() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.flipBit(SECOND, 20);
        SegmentedLog log = openLog();
        log.beginRepair();
        appendAndSyncEntries(log, 7, 20);
        log.endRepair();
        disk.simulatePowerLoss();
        assertThat(disk.list("log")).anyMatch(name -> name.endsWith(".damaged"));

        openLog().close();

        disk.simulatePowerLoss();
        assertThat(disk.list("log")).noneMatch(name -> name.endsWith(".damaged"));
    }

    @Test
    void commit_index_beyond_last_entry_is_reported_as_corruption() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 3);
        appendAndSync(log, hardStateWrite(1, 0, 3));
        SegmentedLog intact = openLog();
        assertThat(intact.recovered().corruption()).isNull();

        appendAndSync(intact, hardStateWrite(1, 0, 5));
        Damage damage = reopenAndGetCorruption();
        assertThat(damage.file()).isEqualTo(FIRST);
        assertThat(damage.firstIndex()).isEqualTo(4);
        assertThat(damage.lastIndex()).isEqualTo(5);
        assertThat(damage.openEnded()).isTrue();
        assertThat(damage.hardStateInDoubt()).isTrue();
        assertThat(damage.description()).contains("with entry 3, but entries up to 5 were committed");
    }

    @Test
    void truncated_segment_is_reported_with_its_size() throws IOException {
        appendAndSyncEntries(openLog(), 1, 3);
        disk.replaceFileContents(FIRST, Arrays.copyOf(disk.readFileBytes(FIRST), 4000));
        assertThat(reopenAndGetCorruption().description()).contains("it was cut to 4000 of 4096 bytes");
        assertThat(reopenAndGetCorruption().openEnded()).isTrue();
        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isTrue();
    }

    @Test
    void interrupted_repair_preserves_corruption_report_and_vote() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 20);
        appendAndSync(log, hardStateWrite(4, 2, 0));
        appendAndSync(log, writeOfEntries(entry(4, 21, 10)));
        disk.flipBit(SECOND, 2000);
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : disk.list("log")) {
            files.put("log/" + name, disk.readFileBytes("log/" + name));
        }
        boolean done = false;
        for (int count = 0; !done; count++) {
            disk.wipe();
            files.forEach(disk::replaceFileContents);
            SegmentedLog repaired = openLog();
            disk.failAfterOperationCount(count);
            try {
                repaired.beginRepair();
                done = true;
            } catch (IOException e) {
                assertThat(e).hasMessage("Input/output error");
            }
            disk.simulatePowerLoss();
            Recovered found = reopenAndRecoverLog();
            assertThat(requireNonNull(found.corruption()).lastIndex())
                    .as("after %d operations", count)
                    .isEqualTo(21);
            assertThat(found.hardState()).as("after %d operations", count).isEqualTo(new HardState(4, 2, 0));
            assertThat(found.acknowledgedIndex()).isEqualTo(21);
        }
    }

    @Test
    void vote_found_after_corrupt_region_survives_repair() throws IOException {
        for (int corruptOffset : new int[] {20, 1000}) {
            disk.wipe();
            SegmentedLog log = openLog();
            appendAndSyncEntries(log, 1, 3);
            appendAndSync(log, hardStateWrite(4, 2, 0));
            appendAndSync(log, writeOfEntries(entry(4, 4, 10)));
            disk.flipBit(FIRST, corruptOffset);

            SegmentedLog repaired = openLog();
            repaired.beginRepair();
            appendAndSyncEntries(repaired, repaired.recovered().last().index() + 1, 4);
            repaired.endRepair();

            assertThat(reopenAndRecoverLog().corruption()).isNull();
            assertThat(reopenAndRecoverLog().hardState()).isEqualTo(new HardState(4, 2, 0));
        }
    }

    @Test
    void new_corruption_during_repair_extends_lost_range() throws IOException {
        SegmentedLog log = openLog();
        appendAndSync(log, new Write(null, 0, List.of(), new HardState(1, 2, 0)));
        appendAndSyncEntries(log, 1, 20);
        disk.flipBit(SECOND, 2000);
        long first = reopenAndGetCorruption().firstIndex();
        assertThat(first).isGreaterThan(7);

        SegmentedLog repaired = openLog();
        repaired.beginRepair();
        appendAndSync(repaired, hardStateWrite(5, 3, 0));
        appendAndSyncEntries(repaired, first, first + 1);
        assertThat(reopenAndRecoverLog().hardState())
                .as("hard state written during the repair")
                .isEqualTo(new HardState(5, 3, 0));
        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(first);

        disk.flipBit(FIRST, 2000);
        assertThat(reopenAndGetCorruption().file()).isEqualTo(FIRST);
        assertThat(reopenAndGetCorruption().firstIndex()).isLessThan(5);
        assertThat(reopenAndGetCorruption().lastIndex()).isEqualTo(20);
        assertThat(reopenAndRecoverLog().hardState()).isEqualTo(new HardState(5, 3, 0));
    }

    @Test
    void corrupt_repair_marker_prevents_opening_log() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.flipBit(SECOND, 2000);
        openLog().beginRepair();
        byte[] marker = disk.readFileBytes("log/damage");
        for (int at = 0; at < marker.length; at++) {
            disk.replaceFileContents("log/damage", marker);
            disk.flipBit("log/damage", at);
            assertThatIOException()
                    .as("byte %d", at)
                    .isThrownBy(this::openLog)
                    .withMessageContaining("add it again with an empty data directory");
        }
        disk.replaceFileContents("log/damage", Arrays.copyOf(marker, 20));
        assertThatIOException().isThrownBy(this::openLog).withMessageContaining("is itself corrupt");
    }

    @Test
    void corruption_of_batch_synced_only_by_close_is_detected() throws IOException {
        SegmentedLog log = openLog();
        log.append(writeOfEntries(entry(1, 1, 10)));
        log.close();
        disk.flipBit(FIRST, SegmentHeader.BYTES + Batch.HEADER_BYTES);
        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(1);
    }

    /**
     * Simulates a segment that was restored from a different backup, so that its checksums are valid but it does not
     * continue the log.
     */
    @Test
    void segment_with_mismatched_previous_entry_is_reported_as_corrupt() throws IOException {
        SegmentedLog other = openLog();
        for (int index = 1; index <= 8; index++) {
            appendAndSync(other, writeOfEntries(entry(2, index, 500)));
        }
        byte[] foreign = disk.readFileBytes(SECOND);
        disk.wipe();
        appendAndSyncEntries(openLog(), 1, 8);
        disk.replaceFileContents(SECOND, foreign);
        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(7);
    }

    @Test
    void gap_in_batch_numbers_is_reported_as_corruption() throws IOException {
        SegmentedLog other = openLog();
        appendAndSync(other, writeOfEntries(entry(1, 1, 10)));
        appendAndSync(other, hardStateWrite(1, 1, 0));
        int third = appendAndSync(other, writeOfEntries(entry(1, 2, 10)));
        appendAndSync(other, writeOfEntries(entry(1, 3, 10)));
        byte[] mixed = disk.readFileBytes(FIRST);
        disk.wipe();
        appendAndSync(openLog(), writeOfEntries(entry(1, 1, 10 + Batch.encodedLength(hardStateWrite(1, 1, 0)))));
        System.arraycopy(disk.readFileBytes(FIRST), 0, mixed, 0, third);
        disk.replaceFileContents(FIRST, mixed);
        assertThat(reopenAndGetCorruption().description()).contains("batch 3 follows batch 1");
    }

    @Test
    void corrupt_vote_at_segment_end_is_detected_and_recovered_from_next_header() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 6);
        int vote = appendAndSync(log, hardStateWrite(2, 3, 0));
        appendAndSyncEntries(log, 7, 7);
        disk.flipBit(FIRST, vote + Batch.HEADER_BYTES);
        assertThat(reopenAndGetCorruption().offset()).isEqualTo(vote);
        assertThat(reopenAndRecoverLog().hardState())
                .as("copy in the next segment header")
                .isEqualTo(new HardState(2, 3, 0));
    }

    @Test
    void power_loss_at_repair_start_preserves_readable_entries_and_lost_range() throws IOException {
        boolean hasBegun = false;
        for (int count = 0; !hasBegun; count++) {
            disk.wipe();
            SegmentedLog log = openLog();
            appendAndSyncEntries(log, 1, 8);
            int lost = appendAndSync(log, writeOfEntries(entry(1, 9, 500)));
            appendAndSyncEntries(log, 10, 20);
            disk.flipBit(SECOND, lost + Batch.HEADER_BYTES);
            SegmentedLog corrupt = openLog();
            disk.failAfterOperationCount(count);
            hasBegun = catchIOException(corrupt::beginRepair) == null;
            disk.simulatePowerLoss();

            assertThat(reopenAndRecoverLog().last().index())
                    .as("after %d operations", count)
                    .isEqualTo(8);
            assertThat(reopenAndGetCorruption().lastIndex())
                    .as("after %d operations", count)
                    .isEqualTo(20);
        }
    }

    /**
     * Checks the directory syncs between the renames, because a file system may make unsynced renames durable in any
     * order.
     */
    @Test
    void corruption_marker_is_durable_before_segments_are_quarantined() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.flipBit(SECOND, 20);
        disk.replaceFileContents("log/damage.new", new byte[1000]); // Left over from an earlier attempt.
        SegmentedLog log = openLog();
        disk.drainRecordedOperations();
        log.beginRepair();

        assertThat(disk.drainRecordedOperations())
                .containsSequence("rename log/damage.new log/damage", "sync directory log")
                .containsSequence(
                        "rename log/0000000000000004.log log/0000000000000004.log.damaged", "sync directory log");
        assertThat(reopenAndGetCorruption().lastIndex()).isEqualTo(20);
    }

    @Test
    void empty_corruption_marker_is_rejected_with_clear_error() {
        disk.replaceFileContents("log/damage", new byte[0]);
        assertThatIOException().isThrownBy(this::openLog).withMessageContaining("is itself corrupt");
    }

    @Test
    void read_error_during_recovery_leaves_no_file_open() throws IOException {
        try (SegmentedLog log = openLog()) {
            appendAndSyncEntries(log, 1, 20);
        }
        disk.failNextMatchingOperation("read " + SECOND);
        assertThatIOException().isThrownBy(this::openLog);
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void entries_truncated_before_corruption_are_not_reported_as_lost() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 8);
        appendAndSync(log, new Write(null, 3, List.of(entry(2, 3, 10)), null));
        int lost = appendAndSync(log, writeOfEntries(entry(2, 4, 10)));
        appendAndSync(log, writeOfEntries(entry(2, 5, 10)));
        disk.flipBit(SECOND, lost + Batch.HEADER_BYTES);

        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(4);
        assertThat(reopenAndGetCorruption().lastIndex())
                .as("last index after the truncation")
                .isEqualTo(5);
    }

    @Test
    void sealed_segment_without_footer_only_logs_warning() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.replaceFileContents(SECOND, Arrays.copyOf(disk.readFileBytes(SECOND), 4090));
        assertThat(LogCapture.captureOutput(this::reopenAndRecoverLog))
                .contains(SECOND)
                .doesNotContain(FIRST);
        assertThat(reopenAndRecoverLog().corruption()).isNull();
        assertThat(reopenAndRecoverLog().last().index()).isEqualTo(20);
    }

    @Test
    void repair_deletes_temporary_files_and_keeps_quarantined_segments() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 3);
        log.prepareNextSegment();
        disk.replaceFileContents("log/0000000000000002.log.new", new byte[10]);
        disk.replaceFileContents("log/0000000000000003.log.damaged", new byte[10]);
        disk.flipBit(FIRST, 20);

        openLog().beginRepair();

        assertThat(disk.list("log"))
                .containsExactly(
                        "0000000000000001.log.damaged",
                        "0000000000000003.log.damaged",
                        "0000000000000004.log",
                        "damage");
    }

    @Test
    void corrupt_vote_does_not_make_last_index_uncertain() throws IOException {
        SegmentedLog log = openLog();
        appendAndSync(log, writeOfEntries(entry(1, 1, 10)));
        int vote = appendAndSync(log, hardStateWrite(2, 3, 0));
        log.close();
        disk.flipBit(FIRST, vote + Batch.HEADER_BYTES);

        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isTrue();
        assertThat(reopenAndGetCorruption().openEnded()).isFalse();
    }

    @Test
    void vote_in_batch_with_duplicate_number_is_ignored() throws IOException {
        SegmentedLog other = openLog();
        appendAndSync(other, writeOfEntries(entry(1, 1, 10 + Batch.encodedLength(hardStateWrite(1, 1, 0)))));
        int stale = appendAndSync(other, hardStateWrite(9, 3, 0));
        byte[] mixed = disk.readFileBytes(FIRST);
        disk.wipe();
        SegmentedLog log = openLog();
        appendAndSync(log, writeOfEntries(entry(1, 1, 10)));
        appendAndSync(log, hardStateWrite(1, 1, 0));
        System.arraycopy(disk.readFileBytes(FIRST), 0, mixed, 0, stale);
        disk.replaceFileContents(FIRST, mixed);

        assertThat(reopenAndGetCorruption().description()).contains("batch 2 follows batch 2");
        assertThat(reopenAndRecoverLog().hardState()).isEqualTo(new HardState(1, 1, 0));
    }

    @Test
    void corruption_marker_truncates_overlong_description() throws IOException {
        String description = "x".repeat(200_000);
        disk.createDirectories("log");
        new CorruptionMarker(new Damage("file", 9, 3, 30, false, false, description), HardState.INITIAL)
                .write(disk, "log");
        assertThat(reopenAndGetCorruption())
                .isEqualTo(new Damage("file", 9, 3, 30, false, false, description.substring(0, 0xFFFF)));
    }
}
