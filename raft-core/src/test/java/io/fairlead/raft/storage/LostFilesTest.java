package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.appendAndSyncEntries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.hardStateWrite;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests logs with missing or swapped segment files, and corruption reports that persist across restarts. */
class LostFilesTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final String SECOND = "log/0000000000000002.log";

    private final PowerLossDisk disk = new PowerLossDisk();

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    private Damage reopenAndGetCorruption() throws IOException {
        return requireNonNull(openLog().recovered().corruption());
    }

    @Test
    void missing_segment_is_detected_even_if_it_held_only_votes() throws IOException {
        SegmentedLog log = openLog();
        for (int term = 1; term <= 200; term++) {
            log.append(hardStateWrite(term, 1, 0));
        }
        log.sync();
        disk.delete(SECOND);
        assertThat(reopenAndGetCorruption().description()).contains("it cannot be read from there on");
        assertThat(reopenAndGetCorruption().hardStateInDoubt())
                .as("a later segment has the hard state")
                .isFalse();
        assertThat(openLog().recovered().hardState()).isEqualTo(new HardState(200, 1, 0));
    }

    @Test
    void segment_overwritten_by_older_segment_is_detected() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.replaceFileContents(SECOND, disk.readFileBytes(FIRST));
        assertThat(reopenAndGetCorruption().file()).isEqualTo(SECOND);
        assertThat(reopenAndGetCorruption().description()).contains("its header cannot be read");
        assertThat(reopenAndGetCorruption().lastIndex()).isEqualTo(20);
    }

    @Test
    void corrupt_segment_header_makes_hard_state_uncertain_but_not_last_index() throws IOException {
        appendAndSyncEntries(openLog(), 1, 7);
        disk.flipBit(SECOND, 20);
        assertThat(reopenAndGetCorruption().firstIndex()).isEqualTo(7);
        assertThat(reopenAndGetCorruption().lastIndex()).isEqualTo(7);
        assertThat(reopenAndGetCorruption().openEnded()).isFalse();
        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isTrue();
        assertThat(reopenAndGetCorruption().description()).contains("entries from index 7 to at least 7 may");
    }

    @Test
    void unsupported_log_format_is_rejected_with_both_versions() throws IOException {
        appendAndSyncEntries(openLog(), 1, 1);
        byte[] bytes = disk.readFileBytes(FIRST);
        bytes[11] = 1;
        disk.replaceFileContents(FIRST, bytes);
        assertThatIOException()
                .isThrownBy(this::openLog)
                .withMessageContaining("has format 1, this version reads format 2: start the version that wrote it");
        bytes[11] = 3;
        disk.replaceFileContents(FIRST, bytes);
        assertThat(reopenAndGetCorruption().description())
                .as("a corrupt version number")
                .contains("its header cannot be read");
    }

    /** The corruption marker of an earlier process run is merged with newly found corruption. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "false, false"})
    void new_corruption_keeps_uncertainty_flags_of_existing_marker(boolean openEnded, boolean inDoubt)
            throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        disk.flipBit(SECOND, 2000);
        Damage found = reopenAndGetCorruption();
        assertThat(found.openEnded() || found.hardStateInDoubt()).isFalse();
        Damage earlier = new Damage("file", 9, 3, 30, openEnded, inDoubt, "earlier");
        new CorruptionMarker(earlier, HardState.INITIAL).write(disk, "log");
        assertThat(reopenAndGetCorruption())
                .isEqualTo(new Damage(found.file(), found.offset(), 3, 30, openEnded, inDoubt, found.description()));
    }

    @Test
    void existing_marker_does_not_clear_uncertainty_flags_of_new_corruption() throws IOException {
        appendAndSyncEntries(openLog(), 1, 7);
        disk.replaceFileContents(SECOND, new byte[4096]);
        new CorruptionMarker(new Damage("file", 9, 3, 30, false, false, "earlier"), HardState.INITIAL)
                .write(disk, "log");
        assertThat(reopenAndGetCorruption().openEnded()).isTrue();
        assertThat(reopenAndGetCorruption().hardStateInDoubt()).isTrue();
    }

    /**
     * Each row has the term, vote and commit index in the log, the same in the corruption marker, and the expected
     * winner.
     */
    @ParameterizedTest
    @CsvSource({
        "3, 1, 0,  2, 2, 5,  log",
        "3, 1, 5,  4, 0, 0, marker",
        "3, 0, 5,  3, 2, 0, marker",
        "3, 2, 0,  3, 0, 5,  log",
        "3, 2, 4,  3, 2, 5, marker",
        "3, 2, 5,  3, 2, 4,  log",
    })
    void recovery_uses_newer_hard_state_of_log_and_corruption_marker(
            long term, long vote, long commit, long markerTerm, long markerVote, long markerCommit, String winner)
            throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 5);
        log.append(hardStateWrite(term, vote, commit));
        log.sync();
        HardState markerState = new HardState(markerTerm, markerVote, markerCommit);
        new CorruptionMarker(new Damage("file", 9, 3, 30, false, false, "earlier"), markerState).write(disk, "log");
        assertThat(openLog().recovered().hardState())
                .isEqualTo(winner.equals("log") ? new HardState(term, vote, commit) : markerState);
    }

    @Test
    void recovery_caches_as_many_recent_entries_as_fit() throws IOException {
        appendAndSyncEntries(openLog(), 1, 20);
        long each = entry(1, 1, 500).encodedLength();
        for (int fit : new int[] {1, 7, 8, 15}) {
            LogSettings little = new LogSettings(4096, fit * each, 1, 1, 2, 7);
            Recovered found = SegmentedLog.open(disk, "log", little).recovered();
            assertThat(found.tail()).extracting(Entry::index).last().isEqualTo(20L);
            assertThat(found.tail()).as("%d fit", fit).hasSizeBetween(Math.min(fit, 2), fit);
        }
        LogSettings tiny = new LogSettings(4096, 1, 1, 1, 2, 7);
        assertThat(SegmentedLog.open(disk, "log", tiny).recovered().tail())
                .as("one in any case")
                .hasSize(1);
    }

    @Test
    void read_fails_for_entry_corrupted_while_log_is_open() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 3);
        int length = Batch.encodedLength(writeOfEntries(entry(1, 1, 500)));
        int second = SegmentHeader.BYTES + length;
        for (int at : new int[] {second + 4, second + Batch.HEADER_BYTES + 1, second + length - 1}) {
            byte[] intact = disk.readFileBytes(FIRST);
            disk.flipBit(FIRST, at);
            assertThatIOException()
                    .isThrownBy(() -> log.read(2, 3, 100))
                    .withMessageContaining("entry 2 in " + FIRST + " at offset")
                    .withMessageContaining("is corrupt");
            disk.replaceFileContents(FIRST, intact);
        }
        assertThat(log.read(2, 4, 1 << 20)).extracting(Entry::index).isEqualTo(List.of(2L, 3L));
    }
}
