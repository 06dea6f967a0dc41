package io.fairlead.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvRestore;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member's scheduled backups. */
class BackupsTest {
    @TempDir
    Path directory;

    private static List<Path> listBackupFiles(Path backups) throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(file -> file.toString().endsWith(".db")).toList();
        }
    }

    @Test
    void failed_backup_is_retried_without_affecting_clients() throws Exception {
        Path backups = Files.writeString(directory.resolve("backups"), "in the way");
        try (TestMember member =
                new TestMember("--backup-dir=" + backups, "--backup-interval=10s", "--backup-keep=3")) {
            member.put("a", 0);
            assertThat(member.fetchMetric("fairlead_backup_age_seconds")).isInfinite();

            Files.delete(backups);

            Awaitility.await("a backup")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> Files.isDirectory(backups)
                            && !listBackupFiles(backups).isEmpty());
            assertThat(KvRestore.verify(listBackupFiles(backups).get(0)).newest())
                    .isEqualTo(2);
            Awaitility.await("the backup age is reported")
                    .until(() -> member.fetchMetric("fairlead_backup_age_seconds") < 60);
        }
    }
}
