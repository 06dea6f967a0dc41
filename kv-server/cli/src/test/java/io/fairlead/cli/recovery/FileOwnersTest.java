package io.fairlead.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.backup.BackupTool;
import io.fairlead.raft.Survivor;
import io.fairlead.server.embedded.EmbeddedKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the offline tools leave no files of root in another user's directory. */
@Tag("extended")
class FileOwnersTest {
    @Test
    @SuppressWarnings("try") // The member only has to run.
    void copy_restore_and_forced_recovery_keep_the_owner(@TempDir Path backups, @TempDir Path home) throws IOException {
        Path backup;
        try (EmbeddedKv unused =
                EmbeddedKv.builder().options("--backup-dir=" + backups).start()) {
            backup = Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> findBackup(backups), Optional::isPresent)
                    .orElseThrow();
        }
        if ("root".equals(System.getProperty("user.name"))) {
            Files.setAttribute(home, "unix:uid", 1234);
            Files.setAttribute(home, "unix:gid", 2345);
        }

        assertThat(BackupTool.commandLine().execute("copy", backup.toString(), home + "/new/copy.db"))
                .isZero();
        assertThat(BackupTool.commandLine()
                        .execute(
                                "restore",
                                backup.toString(),
                                home + "/all",
                                "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2"))
                .isZero();
        String lost = Long.toHexString(Survivor.read(home.resolve("all/b")).memberId());
        assertThat(ForceNewCluster.commandLine().execute(home + "/all/a", "--lost", lost, "--yes"))
                .isZero();

        try (Stream<Path> all = Files.walk(home)) {
            for (Path path : all.toList()) {
                assertThat(Files.readAttributes(path, "unix:uid,gid"))
                        .as("%s", path)
                        .isEqualTo(Files.readAttributes(home, "unix:uid,gid"));
            }
        }
    }

    private static Optional<Path> findBackup(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".db")).findAny();
        }
    }
}
