package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.appendAndSyncEntries;
import static io.fairlead.raft.storage.Writes.entry;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests recovery after a compaction, including one that a power loss interrupted. */
class InterruptedCompactionTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);

    private final PowerLossDisk disk = new PowerLossDisk();

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    /**
     * Writes entries 1 to 13, truncates from {@code from} in the third segment, and appends up to entry 30. Six entries
     * fill a segment.
     */
    private SegmentedLog createLogWithTruncation(int from) throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 13);
        log.append(new Write(null, from, List.of(entry(2, from, 500)), null));
        for (int index = from + 1; index <= 30; index++) {
            log.append(new Write(null, 0, List.of(entry(2, index, 500)), null));
        }
        log.sync();
        return log;
    }

    @Test
    void compaction_keeps_segments_that_later_truncation_refers_to() throws IOException {
        SegmentedLog log = createLogWithTruncation(5);
        log.compact(8);
        assertThat(log.firstIndex()).as("files before the truncation stay").isEqualTo(1);
        log.compact(10);
        assertThat(log.firstIndex()).isEqualTo(10);
        assertThat(log.read(9, 31, 1 << 20)).isEmpty();
        assertThat(log.read(10, 31, 1 << 20).get(0).id()).isEqualTo(new EntryId(2, 10));
        assertThat(openLog().recovered().beforeFirst()).isEqualTo(new EntryId(2, 9));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6, 7, 8})
    void compaction_interrupted_at_any_step_leaves_log_intact(int truncateFrom) throws IOException {
        boolean done = false;
        int failures = 0;
        for (int count = 0; !done; count++) {
            disk.wipe();
            SegmentedLog log = createLogWithTruncation(truncateFrom);
            disk.failAfterOperationCount(count);
            try {
                log.compact(30);
                done = true;
            } catch (IOException e) {
                failures++;
            }
            disk.simulatePowerLoss();

            SegmentedLog found = openLog();
            Recovered recovered = found.recovered();
            assertThat(recovered.corruption()).as("after %d operations", count).isNull();
            assertThat(recovered.last()).isEqualTo(new EntryId(2, 30));
            long first = found.firstIndex();
            assertThat(first).isLessThanOrEqualTo(log.firstIndex());
            assertThat(!done || first == log.firstIndex())
                    .as("durable when it is done")
                    .isTrue();
            assertThat(found.read(first, first + 1, 1)).hasSize(1);
            assertThat(recovered.tail()).hasSize((int) (31 - first));
        }
        assertThat(failures).isGreaterThan(4);
    }

    @Test
    void truncation_before_log_start_is_corruption_if_no_segment_follows() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 13);
        log.append(new Write(null, 5, List.of(entry(2, 5, 500)), null));
        log.sync();
        disk.delete("log/0000000000000001.log");

        Damage damage = requireNonNull(openLog().recovered().corruption());
        assertThat(damage.description()).contains("a truncation refers to an entry before the log's start");
        assertThatIOException().isThrownBy(() -> openLog().append(new Write(null, 0, List.of(), null)));
    }

    @Test
    void later_snapshot_makes_truncation_before_log_start_harmless() throws IOException {
        SegmentedLog log = openLog();
        appendAndSyncEntries(log, 1, 13);
        log.append(new Write(null, 5, List.of(entry(2, 5, 10)), null));
        log.append(new Write(new EntryId(3, 100), 0, List.of(entry(3, 101, 10)), null));
        log.sync();
        disk.delete("log/0000000000000001.log");

        Recovered found = openLog().recovered();
        assertThat(found.corruption()).isNull();
        assertThat(found.beforeFirst()).isEqualTo(new EntryId(3, 100));
        assertThat(found.last()).isEqualTo(new EntryId(3, 101));
    }

    @Test
    void segment_gap_after_interrupted_compaction_is_reported_as_corruption() throws IOException {
        createLogWithTruncation(5);
        disk.delete("log/0000000000000001.log");
        disk.delete("log/0000000000000004.log");
        assertThat(requireNonNull(openLog().recovered().corruption()).description())
                .contains("cannot be read from there on");
    }
}
