package io.fairlead.chaos.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.log.LogModel.Content;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import io.fairlead.raft.storage.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that corruption or truncation of a log file never loses acknowledged data silently. The log either recovers all
 * data or reports the corruption.
 */
@Tag("extended")
class LogCorruptionTest {
    private static final String DIRECTORY = "log";
    private static final LogSettings SETTINGS = new LogSettings(700, 1 << 20, 1, 1, 2, 7);

    /** The log's content after each sync, oldest first. */
    private final List<Content> history = new ArrayList<>(List.of(Content.EMPTY));

    private final Map<String, byte[]> files = new TreeMap<>();

    /** Writes a log with several segments, one in a recycled file, including votes, a truncation and a reset. */
    private void writeSampleLog(boolean close) throws IOException {
        Disk disk = DiskImages.createDisk(DIRECTORY, Map.of());
        SegmentedLog log = SegmentedLog.open(disk, DIRECTORY, SETTINGS);
        for (int i = 1; i <= 12; i++) {
            appendSyncAndRecord(log, new Write(null, 0, List.of(newEntry(1, i, 40)), null));
        }
        log.compact(9);
        appendSyncAndRecord(log, new Write(null, 0, List.of(), new HardState(2, 3, 5)));
        appendSyncAndRecord(log, new Write(null, 11, List.of(newEntry(2, 11, 30), newEntry(2, 12, 10)), null));
        appendSyncAndRecord(log, new Write(new EntryId(3, 20), 0, List.of(), new HardState(3, 0, 20)));
        for (int i = 21; i <= 28; i++) {
            appendSyncAndRecord(log, new Write(null, 0, List.of(newEntry(3, i, 50)), null));
        }
        appendSyncAndRecord(log, new Write(null, 0, List.of(), new HardState(4, 1, 27)));
        appendSyncAndRecord(log, new Write(null, 0, List.of(newEntry(4, 29, 5)), null));
        if (close) {
            log.close();
        }
        files.putAll(DiskImages.readFiles(disk, DIRECTORY));
        files.remove(DIRECTORY + "/spare");
        assertThat(files).hasSizeGreaterThan(3);
    }

    private void appendSyncAndRecord(SegmentedLog log, Write write) throws IOException {
        log.append(write);
        log.sync();
        history.add(history.get(history.size() - 1).withWriteApplied(write));
    }

    private static Entry newEntry(long term, long index, int bytes) {
        return Entry.proposal(EntryKind.COMMAND, 1, index, ByteBuffer.allocate(bytes))
                .stamp(term, index);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flipped_bit_is_detected_or_harmless(boolean closed) throws IOException {
        writeSampleLog(closed);
        int found = 0;
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            byte[] original = file.getValue();
            for (int bit = 0; bit < original.length * 8; bit++) {
                byte[] changed = original.clone();
                changed[bit / 8] ^= (byte) (1 << (bit % 8));
                found +=
                        openCorruptedLogAndVerify(file.getKey(), changed, closed, "bit " + bit + " of " + file.getKey())
                                ? 1
                                : 0;
            }
        }
        assertThat(found).isGreaterThan(1000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void truncated_file_is_detected_or_harmless(boolean closed) throws IOException {
        writeSampleLog(closed);
        String newest = new TreeMap<>(files).lastKey();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            byte[] original = file.getValue();
            for (int size = 0; size < original.length; size++) {
                boolean found = openCorruptedLogAndVerify(
                        file.getKey(), Arrays.copyOf(original, size), closed, file.getKey() + " cut to " + size);
                assertThat(found || !file.getKey().equals(newest))
                        .as("the newest file cut to %d", size)
                        .isTrue();
            }
        }
    }

    @Test
    void missing_segment_in_the_middle_of_the_log_is_detected() throws IOException {
        writeSampleLog(true);
        List<String> names = List.copyOf(files.keySet());
        for (String name : names.subList(1, names.size() - 1)) {
            Map<String, byte[]> left = new TreeMap<>(files);
            left.remove(name);
            try (SegmentedLog log = SegmentedLog.open(DiskImages.createDisk(DIRECTORY, left), DIRECTORY, SETTINGS)) {
                assertThat(log.recovered().corruption()).as(name).isNotNull();
            }
        }
    }

    @Test
    void segment_overwritten_with_an_older_segment_is_detected() throws IOException {
        writeSampleLog(true);
        Map<String, byte[]> changed = new TreeMap<>(files);
        List<String> names = List.copyOf(files.keySet());
        changed.put(names.get(1), requireNonNull(files.get(names.get(0))));
        try (SegmentedLog log = SegmentedLog.open(DiskImages.createDisk(DIRECTORY, changed), DIRECTORY, SETTINGS)) {
            Damage corruption = requireNonNull(log.recovered().corruption());
            assertThat(corruption.file()).isEqualTo(names.get(1));
            assertThat(corruption.description()).contains("header");
        }
    }

    /** Tries every combination of old data, new data, zeros and garbage in the sectors of the last write. */
    @Test
    void torn_last_write_is_discarded_during_recovery() throws IOException {
        LogSettings settings = new LogSettings(8192, 1 << 20, 1, 1, 2, 7);
        Disk disk = DiskImages.createDisk(DIRECTORY, Map.of());
        SegmentedLog log = SegmentedLog.open(disk, DIRECTORY, settings);
        appendSyncAndRecord(log, new Write(null, 0, List.of(newEntry(1, 1, 40)), new HardState(1, 1, 0)));
        Map<String, byte[]> before = DiskImages.readFiles(disk, DIRECTORY);
        log.append(new Write(null, 0, List.of(newEntry(1, 2, 900), newEntry(1, 3, 900)), null));
        Map<String, byte[]> after = DiskImages.readFiles(disk, DIRECTORY);
        String name = before.keySet().iterator().next();
        byte[] old = requireNonNull(before.get(name));
        byte[] renewed = requireNonNull(after.get(name));
        int sectors = 4;
        for (int fates = 0; fates < 1 << (2 * sectors); fates++) {
            byte[] torn = old.clone();
            for (int sector = 0; sector < sectors; sector++) {
                int from = Math.max(sector * 512, Arrays.mismatch(old, renewed));
                int fate = (fates >> (2 * sector)) & 3;
                for (int at = from; at < sector * 512 + 512; at++) {
                    torn[at] = switch (fate) {
                        case 0 -> old[at];
                        case 1 -> renewed[at];
                        case 2 -> 0;
                        default -> (byte) (at * 31);
                    };
                }
            }
            try (SegmentedLog found =
                    SegmentedLog.open(DiskImages.createDisk(DIRECTORY, Map.of(name, torn)), DIRECTORY, settings)) {
                assertThat(found.recovered().corruption()).isNull();
                assertThat(found.recovered().last().index()).isIn(1L, 3L);
                assertThat(found.recovered().hardState()).isEqualTo(new HardState(1, 1, 0));
            }
        }
    }

    /** Opens the log with one modified file and checks the recovered state. Returns whether corruption was reported. */
    private boolean openCorruptedLogAndVerify(String file, byte[] changed, boolean closed, String description)
            throws IOException {
        Map<String, byte[]> image = new TreeMap<>(files);
        image.put(file, changed);
        Disk disk = DiskImages.createDisk(DIRECTORY, image);
        try (SegmentedLog log = SegmentedLog.open(disk, DIRECTORY, SETTINGS)) {
            Recovered found = log.recovered();
            Damage corruption = found.corruption();
            Content newest = history.get(history.size() - 1);
            if (corruption == null) {
                Content content = closed || hasSameContent(newest, log) ? newest : history.get(history.size() - 2);
                assertThat(hasSameContent(content, log)).as(description).isTrue();
                return false;
            }
            assertThat(corruption.firstIndex())
                    .as(description)
                    .isEqualTo(found.last().index() + 1);
            assertThat(corruption.openEnded()
                            || corruption.lastIndex() >= newest.lastEntryId().index()
                            || omitsOnlyUnclosedTail(closed, corruption))
                    .as("%s: %s", description, corruption)
                    .isTrue();
            assertThat(corruption.hardStateInDoubt() || found.hardState().equals(newest.hardState()))
                    .as("%s: %s with %s", description, corruption, found.hardState())
                    .isTrue();
            assertThat(history).as(description).anyMatch(content -> isPrefixOfLogContent(found.last(), content));
            assertFilesUnchanged(disk, image, description);
            return true;
        }
    }

    /**
     * Returns whether the corruption report omits only the last batch of a log that was not closed. The loss of that
     * batch cannot be detected.
     */
    private boolean omitsOnlyUnclosedTail(boolean closed, Damage corruption) {
        return !closed
                && corruption.lastIndex()
                        >= history.get(history.size() - 2).lastEntryId().index();
    }

    private static void assertFilesUnchanged(Disk disk, Map<String, byte[]> image, String description)
            throws IOException {
        Map<String, byte[]> now = DiskImages.readFiles(disk, DIRECTORY);
        assertThat(now.keySet()).as(description).isEqualTo(image.keySet());
        now.forEach((name, bytes) -> assertThat(Arrays.equals(bytes, image.get(name)))
                .as("%s changed %s", description, name)
                .isTrue());
    }

    private static boolean isPrefixOfLogContent(EntryId last, Content content) {
        return last.index() <= content.beforeFirst().index()
                || (last.index() <= content.lastEntryId().index()
                        && content.entryAt(last.index()).term() == last.term());
    }

    private static boolean hasSameContent(Content content, LogStore log) throws IOException {
        Recovered found = log.recovered();
        if (!found.last().equals(content.lastEntryId()) || !found.hardState().equals(content.hardState())) {
            return false;
        }
        List<Entry> all = LogModel.readAllEntriesFrom(log, content.beforeFirst().index() + 1);
        for (Entry entry : all) {
            if (!entry.encoded().equals(content.entryAt(entry.index()).encoded())) {
                return false;
            }
        }
        return all.size() == content.entries().size();
    }
}
