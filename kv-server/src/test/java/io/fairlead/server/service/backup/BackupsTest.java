package io.fairlead.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvRestore;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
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

    private TestMember startWithBackups(String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--backup-dir=" + directory, "--backup-interval=1s", "--backup-keep=1"));
        return new TestMember(all.toArray(String[]::new));
    }

    /** Waits until retention has run: one backup has replaced another. */
    private void awaitRetention(List<Path> earlier) {
        Set<Path> seen = new HashSet<>(earlier);
        Awaitility.await("retention").atMost(Duration.ofSeconds(60)).until(() -> {
            List<Path> files = listBackupFiles(directory);
            seen.addAll(files);
            return seen.size() >= earlier.size() + 2 && files.size() <= earlier.size() + 1;
        });
    }

    @Test
    @Tag("extended")
    void empty_cluster_keeps_and_reports_earlier_backups_and_a_restored_one_only_keeps_them() throws Exception {
        String metric = "fairlead_backup_other_history_files";
        try (TestMember first = startWithBackups()) {
            first.put("precious", 0);
            awaitRetention(List.of());
            assertThat(first.fetchMetric(metric)).isZero();
        }
        List<Path> ofFirst = listBackupFiles(directory);

        try (TestMember empty = startWithBackups()) {
            awaitRetention(ofFirst);
            assertThat(empty.fetchMetric(metric)).isEqualTo(ofFirst.size());
            assertThat(new HttpTester(empty.port())
                            .send("GET", "/cluster/v1/explain")
                            .body())
                    .contains("backups of another cluster", "--initial-backup-file");
        }
        List<Path> ofBoth = listBackupFiles(directory);
        assertThat(ofBoth).containsAll(ofFirst);

        try (TestMember restored =
                startWithBackups("--initial-require-no-backups", "--initial-backup-file=" + ofFirst.get(0))) {
            awaitRetention(ofBoth);
            assertThat(restored.readKeysWithPrefix("precious").getCount()).isOne();
            assertThat(restored.fetchMetric(metric)).isZero();
        }
        assertThat(listBackupFiles(directory)).containsAll(ofBoth);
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
