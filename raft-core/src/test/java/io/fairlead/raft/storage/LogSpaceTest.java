package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a log grow and shrink with its use. */
class LogSpaceTest {
    private static final int MIB = 1 << 20;
    private static final int ENTRY_BYTES = 50_000;
    private static final HardState VOTE = new HardState(1, 2, 0);

    private PowerLossDisk disk = new PowerLossDisk();

    private SegmentedLog open(int segmentBytes) throws IOException {
        return SegmentedLog.open(disk, "log", new LogSettings(segmentBytes, 0, 1, 1, 2, 7));
    }

    private static void write(SegmentedLog log, long from, long to, int bytes) throws IOException {
        for (long index = from; index <= to; index++) {
            log.append(new Write(null, 0, List.of(entry(1, index, bytes)), index == 1 ? VOTE : null));
            if (log.needsNextSegment()) {
                log.prepareNextSegment();
            }
        }
        log.sync();
    }

    private long diskBytes() throws IOException {
        long bytes = 0;
        for (String name : disk.list("log")) {
            bytes += disk.readFileBytes("log/" + name).length;
        }
        return bytes;
    }

    private static void assertReadable(SegmentedLog log, long from, long to) throws IOException {
        for (long index = from; index <= to; index++) {
            assertThat(log.read(index, index + 1, 1)).extracting(Entry::index).containsExactly(index);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 1_000, 50_000, MIB / 4, MIB / 2})
    void half_a_mebibyte_of_commands_takes_at_most_4_mebibytes_and_2_descriptors(int bytes) throws IOException {
        SegmentedLog log = open(64 * MIB);
        assertThat(diskBytes()).isEqualTo(64 << 10);
        write(log, 1, MIB / 2 / bytes, bytes);
        assertThat(diskBytes()).isLessThanOrEqualTo(4 * MIB);
        assertThat(disk.openFilePaths()).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void busy_log_reuses_files_of_the_full_size() throws IOException {
        SegmentedLog log = open(2 * MIB);
        for (int index = 1; index < 300; index += 10) {
            if (index == 151) {
                disk.drainRecordedOperations();
            }
            write(log, index, index + 9, ENTRY_BYTES);
            log.compact(index + 9);
            log.trim(10 * ENTRY_BYTES);
        }
        assertThat(disk.drainRecordedOperations()).noneMatch(operation -> operation.startsWith("create"));
        assertThat(log.activeSegment().fileSizeBytes()).isEqualTo(2 * MIB);
    }

    @ParameterizedTest
    @CsvSource({"140,0", "140,3", "140,30", "160,12"})
    @Tag("extended")
    void idle_log_gives_back_the_space_of_compacted_entries(int last, int kept) throws IOException {
        SegmentedLog log = open(4 * MIB);
        write(log, 1, last, ENTRY_BYTES);
        log.compact(last + 1 - kept);
        log.trim(0);

        assertThat(diskBytes()).isLessThan((long) kept * ENTRY_BYTES + MIB);
        write(log, last + 1, last + 1, 10);
        assertReadable(log, last + 1 - kept, last + 1);
        disk.simulatePowerLoss();
        assertThat(open(4 * MIB).recovered().corruption()).isNull();
        assertReadable(open(4 * MIB), last + 1 - kept, last + 1);
    }

    @Test
    void log_that_a_snapshot_replaced_gives_back_its_space() throws IOException {
        SegmentedLog log = open(4 * MIB);
        write(log, 1, 140, ENTRY_BYTES);
        log.append(new Write(new EntryId(2, 500), 0, List.of(entry(3, 501, 10)), null));
        log.trim(0);

        assertThat(diskBytes()).isLessThan(MIB);
        assertThat(open(4 * MIB).recovered().beforeFirst()).isEqualTo(new EntryId(2, 500));
        assertReadable(open(4 * MIB), 501, 501);
    }

    @Test
    @Tag("extended")
    void failure_at_any_step_of_trimming_loses_nothing() throws IOException {
        boolean finished = false;
        for (int steps = 0; !finished; steps++) {
            disk = new PowerLossDisk();
            SegmentedLog log = open(2 * MIB);
            write(log, 1, 58, ENTRY_BYTES);
            log.compact(56);
            disk.drainRecordedOperations();
            disk.failAfterOperationCount(steps);
            try {
                log.trim(0);
                finished = disk.drainRecordedOperations().size() < steps - 8 && log.firstIndex() == 56;
            } catch (IOException expected) {
                assertThat(expected).hasMessage("Input/output error");
            }
            disk.simulatePowerLoss();
            SegmentedLog recovered = open(2 * MIB);
            assertThat(recovered.recovered().corruption()).isNull();
            assertThat(recovered.recovered().hardState()).isEqualTo(VOTE);
            assertReadable(recovered, 56, 58);
            assertThat(steps).isLessThan(100);
        }
    }

    @Test
    @Tag("extended")
    void random_truncations_compactions_and_trims_keep_every_needed_entry() throws IOException {
        Random random = new Random(1);
        SegmentedLog log = open(2 * MIB);
        TreeMap<Long, Long> needed = new TreeMap<>();
        long first = 1;
        for (long term = 1; term <= Integer.getInteger("trim.steps", 300); term++) {
            long from = first + (random.nextInt(3) == 0 ? random.nextInt(needed.size() + 1) : needed.size());
            long truncateFrom = needed.containsKey(from) ? from : 0;
            needed.tailMap(from).clear();
            needed.putAll(Map.of(from, term, from + 1, term));
            log.append(new Write(
                    null,
                    truncateFrom,
                    List.of(entry(term, from, random.nextInt(MIB / 2)), entry(term, from + 1, 10)),
                    null));
            log.sync();
            log.prepareNextSegment();
            first += random.nextInt(needed.size() + 1);
            needed.headMap(first).clear();
            log.compact(first);
            if (random.nextInt(6) == 0) {
                log.trim(0);
                if (random.nextBoolean()) {
                    disk.simulatePowerLoss();
                    log = open(2 * MIB);
                    assertThat(log.recovered().corruption()).isNull();
                }
            }
            for (Map.Entry<Long, Long> each : needed.entrySet()) {
                assertThat(log.read(each.getKey(), Long.MAX_VALUE, 1))
                        .extracting(Entry::term)
                        .containsExactly(each.getValue());
            }
        }
    }

    @Test
    void rewritten_segment_can_be_truncated_and_its_corruption_is_detected() throws IOException {
        SegmentedLog log = open(2 * MIB);
        write(log, 1, 58, ENTRY_BYTES);
        log.compact(56);
        log.trim(0);
        log.append(new Write(null, 56, List.of(entry(2, 56, 10)), null));
        log.append(writeOfEntries(entry(2, 57, 10)));
        log.close();
        assertThat(open(2 * MIB).recovered().last()).isEqualTo(new EntryId(2, 57));

        disk.flipBit("log/" + disk.list("log").get(0), 1_000);
        assertThat(open(2 * MIB).recovered().corruption()).isNotNull();
    }
}
