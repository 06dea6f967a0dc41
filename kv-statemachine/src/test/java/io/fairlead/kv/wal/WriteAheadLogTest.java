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
    void nameFiles() {
        first = directory.resolve("0000000000000000-0000000000000000.wal");
        second = directory.resolve("0000000000000001-0000000000000003.wal");
    }

    private List<String> behind(long index) throws IOException {
        return WriteAheadLog.readBehind(index, directory).stream()
                .map(entry -> entry.index() + " " + new String(entry.data(), UTF_8))
                .toList();
    }

    @Test
    void entries_are_those_behind_an_index_and_the_last_ones_written_count() throws IOException {
        new LogWriter(checksum)
                .entry(1, "a")
                .entry(2, "b")
                .entry(3, "lost")
                .entry(4, "lost")
                .save(first);
        new LogWriter(checksum).entry(3, "c").entry(4, "d").snapshot(2).save(second);

        assertThat(behind(0)).containsExactly("1 a", "2 b", "3 c", "4 d");
        assertThat(behind(2)).containsExactly("3 c", "4 d");
        assertThat(behind(4)).isEmpty();
    }

    @Test
    void a_log_whose_first_files_are_gone_does_as_long_as_no_entry_is_missing() throws IOException {
        new LogWriter(checksum).entry(1, "a").entry(2, "b").save(first);
        new LogWriter(checksum).entry(3, "c").save(second);
        Files.delete(first);

        assertThat(behind(2)).containsExactly("3 c");
        assertThatThrownBy(() -> behind(1))
                .hasMessageContaining("has not reached entry 3")
                .hasMessageContaining("start");
    }

    @Test
    void a_snapshot_that_the_database_does_not_have_yet_is_missed() throws IOException {
        new LogWriter(checksum).entry(1, "a").snapshot(9).save(first);

        assertThatThrownBy(() -> behind(0)).hasMessageContaining("has not reached entry 9");
    }

    @Test
    void a_record_that_a_crash_has_torn_ends_the_log_and_a_damaged_one_is_refused() throws IOException {
        LogWriter log = new LogWriter(checksum).entry(1, "a");
        int whole = log.length();
        log.entry(2, "b".repeat(2_000)).save(first);
        byte[] written = Files.readAllBytes(first);

        byte[] torn = written.clone();
        Arrays.fill(torn, 1_024, torn.length, (byte) 0);
        Files.write(first, torn);
        assertThat(behind(0)).containsExactly("1 a");

        byte[] damaged = written.clone();
        damaged[whole + 100] ^= 1;
        Files.write(first, damaged);
        assertThatThrownBy(() -> behind(0)).hasMessageContaining("is corrupt: the record at offset " + (whole + 8));
    }
}
