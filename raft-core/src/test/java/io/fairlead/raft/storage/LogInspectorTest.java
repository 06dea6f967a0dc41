package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.appendAndSyncEntries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.hardStateWrite;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Stores.LogSettings;
import io.fairlead.raft.storage.LogInspector.FooterInfo;
import io.fairlead.raft.storage.LogInspector.HeaderInfo;
import io.fairlead.raft.storage.LogInspector.SegmentInfo;
import io.fairlead.raft.storage.LogInspector.VerificationResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the inspection of logs that are closed, corrupt or being written. */
class LogInspectorTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final String SECOND = "log/0000000000000002.log";

    private final PowerLossDisk disk = new PowerLossDisk();
    private final LogInspector inspector = new LogInspector(disk, "log");

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    @Test
    void files_are_described_by_their_headers_and_footers() throws IOException {
        SegmentedLog log = openLog();
        log.append(hardStateWrite(1, 2, 0));
        appendAndSyncEntries(log, 1, 8);
        disk.drainRecordedOperations();

        List<SegmentInfo> segments = inspector.listSegments();

        String owner = "member 2 (incarnation 7) in group 1 of cluster 1";
        SegmentInfo sealed = segments.get(0);
        FooterInfo end = requireNonNull(sealed.footer());
        assertThat(sealed.path()).isEqualTo(FIRST);
        assertThat(sealed.bytes()).isEqualTo(4096);
        assertThat(sealed.header()).isEqualTo(new HeaderInfo(1, owner, 1, EntryId.ZERO, HardState.INITIAL));
        assertThat(end.last()).isEqualTo(new EntryId(1, 6));
        assertThat(end.lastBatch()).isEqualTo(7);
        assertThat(end.marks()).isEqualTo(1);
        SegmentInfo newest = segments.get(1);
        assertThat(newest.header()).isEqualTo(new HeaderInfo(2, owner, 8, new EntryId(1, 6), new HardState(1, 2, 0)));
        assertThat(newest.footer()).isNull();

        List<Long> numbers = new ArrayList<>();
        assertThat(inspector.visitBatches(sealed, batch -> numbers.add(batch.number())))
                .isEqualTo(end.bytes());
        assertThat(numbers).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
        assertThat(disk.drainRecordedOperations()).as("changes").isEmpty();
        assertThat(disk.openFilePaths()).as("the log itself").hasSize(1);
    }

    @Test
    void iteration_stops_when_visitor_returns_false() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 5);
        List<Long> offsets = new ArrayList<>();
        SegmentInfo segment = inspector.listSegments().get(0);
        long end = inspector.visitBatches(segment, batch -> {
            offsets.add(batch.offset());
            assertThat(batch.synced()).isEqualTo(batch.number() - 1);
            assertThat(batch.closing()).isFalse();
            return batch.number() < 3;
        });
        assertThat(offsets).hasSize(3).startsWith((long) SegmentHeader.BYTES);
        assertThat(end).isEqualTo(offsets.get(2) + offsets.get(1) - offsets.get(0));
    }

    @Test
    void verify_reports_whether_log_was_closed_cleanly() throws IOException {
        SegmentedLog log = openLog();
        log.append(hardStateWrite(1, 2, 0));
        appendAndSyncEntries(log, 1, 8);
        VerificationResult unclosed = new VerificationResult(
                EntryId.ZERO, new EntryId(1, 8), new HardState(1, 2, 0), 2, 9, false, List.of(), null);
        assertThat(inspector.verify()).isEqualTo(unclosed);
        log.close();
        assertThat(inspector.verify())
                .isEqualTo(new VerificationResult(
                        EntryId.ZERO, new EntryId(1, 8), new HardState(1, 2, 0), 2, 9, true, List.of(), null));
        assertThat(inspector.readRecoveredState().last()).isEqualTo(new EntryId(1, 8));
        assertThat(inspector.readRecoveredState().tail())
                .as("no entries are kept")
                .isEmpty();
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void corrupt_footer_is_reported_without_data_loss() throws IOException {
        appendAndSyncEntries(openLog(), 1, 8);
        byte[] intact = disk.readFileBytes(FIRST);
        int footer = 16 + SegmentFooter.TRAILER_BYTES;
        for (int at = intact.length - footer; at < intact.length; at++) {
            disk.replaceFileContents(FIRST, intact);
            disk.flipBit(FIRST, at);
            VerificationResult result = inspector.verify();
            assertThat(result.damage()).isNull();
            assertThat(result.corruptFooters()).as("byte %d", at).containsExactly(FIRST);
            assertThat(inspector.listSegments().get(0).footer()).isNull();
        }
    }

    @Test
    void inspector_reports_corrupt_segment_and_log_owner() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.flipBit(FIRST, 20);
        assertThat(requireNonNull(inspector.verify().damage()).file()).isEqualTo(FIRST);
        SegmentInfo first = inspector.listSegments().get(0);
        assertThat(first.header()).isNull();
        assertThat(first.footer()).isNull();
        assertThat(inspector.visitBatches(first, batch -> true)).isZero();
        assertThat(requireNonNull(inspector.listSegments().get(1).header()).owner())
                .startsWith("member 2");
    }

    @Test
    void verify_retries_when_log_changes_concurrently() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        byte[] intact = disk.readFileBytes(SECOND);
        disk.flipBit(SECOND, 2000);
        int[] openings = {0};
        disk.setOperationHook(operation -> {
            if (operation.equals("open " + SECOND) && ++openings[0] == 3) {
                disk.replaceFileContents(SECOND, intact);
            }
        });
        assertThat(inspector.verify().damage()).isNull();
    }

    @Test
    void verify_skips_concurrently_deleted_segments() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.setOperationHook(operation -> {
            if (operation.equals("open " + SECOND) && disk.exists(FIRST)) {
                disk.setOperationHook(any -> {});
                disk.delete(FIRST);
                disk.delete(SECOND);
            }
        });
        VerificationResult result = inspector.verify();
        assertThat(result.damage()).isNull();
        assertThat(result.beforeFirst()).isEqualTo(new EntryId(1, 12));
        assertThat(inspector.listSegments()).hasSize(2);
    }

    @Test
    void missing_log_is_reported_as_empty() throws IOException {
        assertThat(inspector.listSegments()).isEmpty();
        assertThat(inspector.verify())
                .isEqualTo(new VerificationResult(
                        EntryId.ZERO, EntryId.ZERO, HardState.INITIAL, 0, 0, false, List.of(), null));
        openLog().append(writeOfEntries(entry(1, 1, 10)));
        assertThat(inspector.verify().last()).isEqualTo(new EntryId(1, 1));
    }

    @Test
    void listing_skips_concurrently_deleted_segment() throws IOException {
        appendAndSyncEntries(openLog(), 1, 14);
        disk.setOperationHook(operation -> {
            if (operation.equals("open " + FIRST)) {
                disk.delete(SECOND);
            }
        });
        assertThat(inspector.listSegments())
                .extracting(SegmentInfo::path)
                .containsExactly(FIRST, "log/0000000000000003.log");
    }

    @Test
    void listing_ignores_files_that_are_not_segments() throws IOException {
        openLog().prepareNextSegment();
        disk.replaceFileContents(SECOND + ".damaged", new byte[10]);
        assertThat(inspector.listSegments()).extracting(SegmentInfo::path).containsExactly(FIRST);
    }

    @Test
    void intact_log_is_verified_only_once() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        int[] openings = {0};
        disk.setOperationHook(operation -> {
            if (operation.equals("open " + SECOND)) {
                openings[0]++;
            }
        });
        assertThat(inspector.verify().damage()).isNull();
        assertThat(openings[0]).isEqualTo(1);
    }
}
