package io.fairlead.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.backup.BackupLabel;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.internal.StoreHistory.Origin;
import io.fairlead.server.Settings;
import io.fairlead.server.common.ByteSizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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
    void backups_of_another_history_and_unreadable_files_are_neither_deleted_nor_replaced() throws IOException {
        BackupFiles files = new BackupFiles(backups, "n1", 1);
        Path otherName = saveBackup(new BackupFiles(backups, "n2", 1), NOON.minusSeconds(9));
        Path earlier = saveBackup(files, NOON);
        Path unreadable = Files.writeString(backups.resolve("n1-20261224T110000Z.db"), "not a backup");
        store.setHistoryId(8);
        BackupOwner owner = BackupOwner.of(store.store());
        assertThat(files.newest(owner)).isEmpty();

        Path sameSecond = saveBackup(files, NOON);
        Path newest = saveBackup(files, NOON.plusSeconds(60));

        assertThat(List.of(earlier, unreadable, newest)).allMatch(Files::exists);
        assertThat(sameSecond).doesNotExist();
        assertThat(BackupLabel.read(earlier).historyId()).isEqualTo(7);
        assertThat(files.ofOtherHistories(owner)).containsExactly(earlier, otherName);
        assertThat(files.newest(owner)).isPresent();
    }

    @Test
    void backup_without_an_id_belongs_only_to_a_cluster_that_ran_without_one() {
        BackupLabel old = new BackupLabel(0, 50);
        long restored = NOON.plusSeconds(1).toEpochMilli();

        assertThat(owner(0, Origin.EARLIER_RELEASE, 0, 50).owns(old, NOON)).isTrue();
        assertThat(owner(7, Origin.EARLIER_RELEASE, 0, 90).owns(old, NOON)).isTrue();
        assertThat(owner(7, Origin.EARLIER_RELEASE, 0, 49).owns(old, NOON)).isFalse();
        assertThat(owner(7, Origin.EARLIER_RELEASE, restored, 90).owns(old, NOON))
                .isFalse();
        assertThat(owner(7, Origin.EMPTY, 0, 90).owns(old, NOON)).isFalse();
        assertThat(owner(7, Origin.RESTORED, 0, 90).owns(old, NOON)).isFalse();
        assertThat(owner(0, Origin.UNKNOWN, 0, 0).isKnown()).isFalse();
    }

    private static BackupOwner owner(long id, Origin origin, long restoredMillis, long appliedIndex) {
        return new BackupOwner(new StoreHistory(id, origin, restoredMillis), appliedIndex);
    }

    private Optional<String> objection(String... options) {
        return EarlierBackups.objection(Settings.parse(Stream.concat(
                        Stream.of("--data-dir=" + directory.resolve("data"), "--backup-dir=" + backups),
                        Stream.of(options))
                .toArray(String[]::new)));
    }

    @Test
    void empty_cluster_is_refused_beside_backups_only_with_the_option() throws IOException {
        String option = "--initial-require-no-backups";
        assertThat(objection(option)).isEmpty();
        saveBackup(new BackupFiles(backups, "n2", 1), NOON);
        Path newest = saveBackup(new BackupFiles(backups, "n1", 1), NOON.plusSeconds(1));

        assertThat(objection(option).orElseThrow()).contains("--initial-backup-file " + newest);
        assertThat(objection()).isEmpty();
        assertThat(objection(option + "=false")).isEmpty();
        assertThat(objection(option, "--initial-backup-file=" + newest)).isEmpty();
    }

    @Test
    void refusal_names_the_newest_backup_of_each_history_and_recommends_none() throws IOException {
        String option = "--initial-require-no-backups";
        BackupFiles files = new BackupFiles(backups, "n1", 2);
        Path older = saveBackup(files, NOON);
        Path real = saveBackup(files, NOON.plusSeconds(1));
        store.setHistoryId(8);
        Path mistaken = saveBackup(files, NOON.plusSeconds(2));

        assertThat(objection(option).orElseThrow())
                .contains(
                        "2 histories",
                        real.getFileName() + " (history 7, " + ByteSizes.format(Files.size(real)) + ")",
                        mistaken.getFileName() + " (history 8, ")
                .doesNotContain(older.getFileName().toString(), "--initial-backup-file " + mistaken);

        for (int id = 9; id < 13; id++) {
            store.setHistoryId(id);
            saveBackup(files, NOON.plusSeconds(id));
        }
        assertThat(objection(option).orElseThrow())
                .contains("6 histories", "and 1 more")
                .doesNotContain(real.getFileName().toString());
    }

    @Test
    void empty_cluster_is_refused_without_a_root_password_only_with_the_option() {
        String option = "--initial-require-auth";

        assertThat(objection(option).orElseThrow()).contains("without authentication");
        assertThat(objection(option, "--initial-root-password-file=password")).isEmpty();
        assertThat(objection(option, "--initial-backup-file=backup.db")).isEmpty();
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
