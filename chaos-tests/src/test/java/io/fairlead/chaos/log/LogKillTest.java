package io.fairlead.chaos.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.raft.storage.SegmentedLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Repeatedly kills a process with SIGKILL while it writes a log on the real file system. */
@Tag("extended")
class LogKillTest {
    private static final int KILLS = Integer.getInteger("kills", 6);

    @TempDir
    Path directory;

    @Test
    @Timeout(300)
    void synced_entries_survive_sigkill() throws Exception {
        long acknowledged = 0;
        for (int processRun = 1; processRun <= KILLS; processRun++) {
            acknowledged = Math.max(acknowledged, writeUntilKilled(10 + processRun * 17));
            assertLogHasAcknowledgedEntries(acknowledged);
        }
    }

    /** Runs and kills a writer process, and returns the last index that it reported as durable. */
    private long writeUntilKilled(int lines) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LogWriterProcess.class.getName(),
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        long last = 0;
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            int seen = 0;
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                last = Long.parseLong(line);
                seen++;
                if (seen == lines) {
                    // Unlike Process.destroyForcibly, this leaves the output stream open.
                    process.toHandle().destroyForcibly();
                }
            }
            assertThat(seen).isGreaterThanOrEqualTo(lines);
        }
        assertThat(process.waitFor()).as("exit code of a killed process").isEqualTo(128 + 9);
        return last;
    }

    private void assertLogHasAcknowledgedEntries(long acknowledged) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(new NioDisk(directory), "log", LogWriterProcess.SETTINGS)) {
            assertThat(log.recovered().corruption()).isNull();
            assertThat(log.recovered().last().index()).isGreaterThanOrEqualTo(acknowledged);
            long first = log.firstIndex();
            List<Entry> all = LogModel.readAllEntriesFrom(log, first);
            assertThat(all).hasSize((int) (log.recovered().last().index() - first + 1));
            for (Entry entry : all) {
                assertThat(entry.encoded())
                        .isEqualTo(LogWriterProcess.deterministicEntryAt(entry.index())
                                .encoded());
            }
        }
    }
}
