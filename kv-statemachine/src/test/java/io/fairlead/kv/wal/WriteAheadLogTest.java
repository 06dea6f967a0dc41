package io.fairlead.kv.wal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the entries of etcd's write-ahead log that its database has not applied yet. */
class WriteAheadLogTest {
    @TempDir
    Path directory;

    private final RunningChecksum checksum = new RunningChecksum();
    private Path first;
    private Path second;

    @BeforeEach
    void initPaths() {
        first = directory.resolve("0000000000000000-0000000000000000.wal");
        second = directory.resolve("0000000000000001-0000000000000003.wal");
    }

    private List<String> entriesAfter(long index) throws IOException {
        return WriteAheadLog.readEntriesAfter(index, directory).stream()
                .map(entry -> entry.index() + " " + new String(entry.data(), UTF_8))
                .toList();
    }

    @Test
    void read_returns_entries_after_the_index_and_drops_overwritten_entries() throws IOException {
        new LogWriter(checksum)
                .appendEntry(1, "a")
                .appendEntry(2, "b")
                .appendEntry(3, "lost")
                .appendEntry(4, "lost")
                .save(first);
        new LogWriter(checksum)
                .appendEntry(3, "c")
                .appendEntry(4, "d")
                .appendSnapshot(2)
                .save(second);

        assertThat(entriesAfter(0)).containsExactly("1 a", "2 b", "3 c", "4 d");
        assertThat(entriesAfter(2)).containsExactly("3 c", "4 d");
        assertThat(entriesAfter(4)).isEmpty();
    }

    @Test
    void deleted_log_files_are_tolerated_unless_a_required_entry_is_missing() throws IOException {
        new LogWriter(checksum).appendEntry(1, "a").appendEntry(2, "b").save(first);
        new LogWriter(checksum).appendEntry(3, "c").save(second);
        Files.delete(first);

        assertThat(entriesAfter(2)).containsExactly("3 c");
        assertThatThrownBy(() -> entriesAfter(1))
                .hasMessageContaining("has not reached entry 3")
                .hasMessageContaining("start");
    }

    @Test
    void log_with_a_snapshot_newer_than_the_database_is_rejected() throws IOException {
        new LogWriter(checksum).appendEntry(1, "a").appendSnapshot(9).save(first);

        assertThatThrownBy(() -> entriesAfter(0)).hasMessageContaining("has not reached entry 9");
    }

    @Test
    void torn_last_record_is_ignored_and_a_corrupt_record_is_rejected() throws IOException {
        LogWriter log = new LogWriter(checksum).appendEntry(1, "a");
        int intactLength = log.length();
        log.appendEntry(2, "b".repeat(2_000)).save(first);
        byte[] written = Files.readAllBytes(first);

        byte[] torn = written.clone();
        Arrays.fill(torn, 1_024, torn.length, (byte) 0);
        Files.write(first, torn);
        assertThat(entriesAfter(0)).containsExactly("1 a");

        byte[] corrupt = written.clone();
        corrupt[intactLength + 100] ^= 1;
        Files.write(first, corrupt);
        assertThatThrownBy(() -> entriesAfter(0))
                .hasMessageContaining("is corrupt: the record at offset " + (intactLength + 8));
    }
}
