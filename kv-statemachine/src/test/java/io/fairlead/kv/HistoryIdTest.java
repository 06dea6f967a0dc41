package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.backup.BackupLabel;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.internal.StoreHistory.Origin;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the store and its backups keep the history ID. */
class HistoryIdTest {
    private static final long ID = 0xfedcba9876543210L;

    @TempDir
    Path directory;

    private TestStore open(String name) {
        return new TestStore(directory.resolve(name));
    }

    private Path backUp(TestStore store) throws IOException {
        Path file = directory.resolve("backup.db");
        try (KvBackup backup = store.store().backup(List.of(), 4096);
                OutputStream out = Files.newOutputStream(file)) {
            backup.writeTo(out);
        }
        return file;
    }

    @Test
    void id_survives_a_restart_and_changes_no_hash_or_revision() {
        try (TestStore store = open("kv")) {
            store.put("a", "1");
            store.put("b", "2");
            long hash = store.store().hash();
            assertThat(store.store().history()).isEqualTo(new StoreHistory(0, Origin.EARLIER_RELEASE, 0));

            store.stateMachine().setHistoryId(ID);
            store.reopen();

            assertThat(store.stateMachine().historyId()).isEqualTo(ID);
            assertThat(store.store().history().origin()).isEqualTo(Origin.EARLIER_RELEASE);
            assertThat(store.store().hash()).isEqualTo(hash);
            assertThat(store.store().currentRevision()).isEqualTo(3);
            assertThat(store.stateMachine().durableIndex()).isEqualTo(store.lastLogIndex());
        }
    }

    @Test
    void snapshot_carries_the_history_but_a_seed_does_not() throws IOException {
        try (TestStore store = open("kv");
                TestStore seeded = open("seeded");
                TestStore follower = open("follower")) {
            store.stateMachine().setHistoryId(ID);
            seeded.restore(store.snapshot(), 1);
            store.put("a", "1");
            store.put("b", "2");
            follower.restore(store.snapshot(), store.lastLogIndex());
            follower.stateMachine().setHistoryId(ID);
            seeded.crash();

            assertThat(follower.store().history()).isEqualTo(new StoreHistory(ID, Origin.EMPTY, 0));
            assertThat(seeded.store().history()).isEqualTo(new StoreHistory(0, Origin.UNKNOWN, 0));
        }
    }

    @Test
    void backup_carries_the_id_but_a_restore_does_not() throws IOException {
        Path file;
        try (TestStore store = open("kv")) {
            assertThat(BackupLabel.read(backUp(store)).historyId()).isZero();
            store.stateMachine().setHistoryId(ID);
            store.put("a", "1");
            file = backUp(store);
            assertThat(BackupLabel.read(file)).isEqualTo(new BackupLabel(ID, store.lastLogIndex()));
        }

        KvRestore.restore(file, KvRestore.Terms.EXACT, directory.resolve("restored"));

        try (TestStore restored = open("restored")) {
            assertThat(restored.stateMachine().historyId()).isZero();
            restored.stateMachine().setHistoryId(ID + 1);
            assertThat(restored.store().history().origin()).isEqualTo(Origin.RESTORED);
        }
    }

    @Test
    void second_id_marks_a_forced_recovery() {
        try (TestStore store = open("kv")) {
            store.stateMachine().setHistoryId(ID);
            store.stateMachine().setHistoryId(ID + 1);

            assertThat(store.store().history()).isEqualTo(new StoreHistory(ID + 1, Origin.RESTORED, 0));
        }
    }
}
