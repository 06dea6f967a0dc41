package io.fairlead.cli.raftlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.raft.storage.SegmentedLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the output of {@code raftlog}, and that it modifies no files, even while the log is open for writing. */
class RaftLogToolTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 0xC1, 1, 0xA, 7);

    @TempDir
    Path data;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int runRaftLogTool(String... arguments) {
        CommandLine command = RaftLogTool.commandLine();
        return command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
    }

    private SegmentedLog openLog() throws IOException {
        return SegmentedLog.open(new NioDisk(data), "raft/1/log", SETTINGS);
    }

    private static Entry entry(long term, long index, int bytes) {
        return Entry.proposal(EntryKind.COMMAND, 0xABC, index, ByteBuffer.wrap(new byte[bytes]))
                .stamp(term, index);
    }

    private void writeSampleEntries(SegmentedLog log) throws IOException {
        for (int i = 1; i <= 10; i++) {
            log.append(new Write(null, 0, List.of(entry(1, i, 900)), new HardState(1, 0xA, i - 1)));
        }
        log.append(new Write(null, 10, List.of(entry(2, 10, 4)), new HardState(2, 0xB, 9)));
        log.sync();
    }

    private Map<String, String> fileFingerprints() throws IOException {
        Map<String, String> found = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                found.put(
                        path.toString(),
                        java.util.Arrays.hashCode(Files.readAllBytes(path)) + " " + Files.getLastModifiedTime(path));
            }
        }
        return found;
    }

    @Test
    void stat_summarizes_a_log_that_is_open_for_writing() throws IOException {
        try (SegmentedLog log = openLog()) {
            writeSampleEntries(log);
            Map<String, String> before = fileFingerprints();

            assertThat(runRaftLogTool("stat", data.toString())).isZero();

            assertThat(out.toString())
                    .contains("raft/1/log")
                    .contains("sealed")
                    .contains("last=2:10 term=2 vote=b commit=9")
                    .contains("open")
                    .contains("member a (incarnation 7) in group 1 of cluster c1");
            assertThat(fileFingerprints()).isEqualTo(before);
        }
    }

    @Test
    void verify_reports_ok_for_an_intact_log() throws IOException {
        try (SegmentedLog log = openLog()) {
            writeSampleEntries(log);
        }
        Map<String, String> before = fileFingerprints();

        assertThat(runRaftLogTool("verify", data.resolve("raft/1/log").toString()))
                .isZero();

        assertThat(out.toString())
                .contains(": ok")
                .contains("entries=1..10 lastTerm=2 term=2 vote=b")
                .contains("closed");
        assertThat(fileFingerprints()).isEqualTo(before);
    }

    @Test
    void verify_reports_file_offset_and_index_of_corruption() throws IOException {
        try (SegmentedLog log = openLog()) {
            writeSampleEntries(log);
        }
        Path first = data.resolve("raft/1/log/0000000000000001.log");
        byte[] bytes = Files.readAllBytes(first);
        bytes[2000] ^= 1;
        Files.write(first, bytes);

        assertThat(runRaftLogTool("verify", data.toString())).isEqualTo(1);

        assertThat(out.toString())
                .contains("CORRUPT")
                .contains("file=log/0000000000000001.log offset=1129 firstLost=2 lastKnown=10")
                .contains("hardStateInDoubt=false");
    }

    @Test
    void dump_prints_all_records_but_only_entries_in_the_index_range() throws IOException {
        try (SegmentedLog log = openLog()) {
            writeSampleEntries(log);
            log.append(new Write(new EntryId(5, 100), 0, List.of(), new HardState(5, 0, 100)));
        }

        assertThat(runRaftLogTool("dump", "--from", "10", "--to", "10", "--payload", data.toString()))
                .isZero();

        assertThat(out.toString())
                .contains("segment log/0000000000000001.log")
                .contains("truncate-from=10 term=2 vote=b commit=9")
                .contains("entry 2:10 COMMAND source=abc sequence=10 bytes=4 00000000")
                .contains("reset=5:100")
                .contains("closing")
                .doesNotContain("entry 1:9 ")
                .doesNotContain("CHECKSUM MISMATCH");
    }

    @Test
    void directory_without_a_log_is_refused() {
        assertThat(runRaftLogTool("stat", data.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("contains no log");
    }
}
