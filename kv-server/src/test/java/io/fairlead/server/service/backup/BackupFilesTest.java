package io.fairlead.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.KvStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests saving and pruning files in the backup directory. */
class BackupFilesTest {
    private static final Instant NOON = Instant.parse("2026-12-24T12:00:00Z");

    @TempDir
    Path directory;

    private Path backups;
    private KvStateMachine store;

    @BeforeEach
    void openStore() {
        backups = directory.resolve("backups");
        store = KvStateMachine.open(directory.resolve("kv"), KvOptions.defaults());
        store.setHistoryId(7);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    private Path saveBackup(BackupFiles files, Instant now) throws IOException {
        try (KvBackup backup = store.store().backup(List.of(), 4096)) {
            return files.save(backup, BackupOwner.of(store.store()), now);
        }
    }

    private List<String> listBackupFileNames() throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void only_the_newest_backups_of_each_member_are_kept() throws IOException {
        BackupFiles files = new BackupFiles(backups, "n1", 2);
        Path other = saveBackup(new BackupFiles(backups, "n1-old", 2), NOON);
        Files.writeString(backups.resolve("n1-20261224T110000Z.db.part"), "left by one that died");

        for (int hour = 0; hour < 4; hour++) {
            saveBackup(files, NOON.plusSeconds(hour * 3600L));
        }

        assertThat(listBackupFileNames())
                .containsExactly(
                        "n1-20261224T140000Z.db",
                        "n1-20261224T150000Z.db",
                        other.getFileName().toString());
        assertThat(KvRestore.verify(backups.resolve("n1-20261224T150000Z.db")).newest())
                .isOne();
    }

    @Test
    void new_backup_is_kept_even_if_the_clock_went_back() throws IOException {
        BackupFiles files = new BackupFiles(backups, "n1", 1);
        saveBackup(files, NOON);

        Path saved = saveBackup(files, NOON.minusSeconds(60));

        assertThat(listBackupFileNames()).containsExactly(saved.getFileName().toString());
    }

    @Test
    void failed_backup_leaves_no_file() throws IOException {
        BackupFiles files = new BackupFiles(backups, "n1", 1);
        Path saved = saveBackup(files, NOON);
        KvBackup closed = store.store().backup(List.of(), 4096);
        closed.measureAll();
        closed.close();

        assertThatThrownBy(() -> files.save(closed, BackupOwner.of(store.store()), NOON.plusSeconds(60)))
                .isInstanceOf(IOException.class);
        assertThat(listBackupFileNames()).containsExactly(saved.getFileName().toString());
    }
}
