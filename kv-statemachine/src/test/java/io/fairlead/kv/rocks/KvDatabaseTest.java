package io.fairlead.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the RocksDB behavior that the store relies on: background compaction, flushes, checkpoints and iterator bounds.
 */
class KvDatabaseTest {
    private static final KvOptions SMALL = new KvOptions(1 << 20, 1 << 20, 1 << 20, 1000, 1);
    private static final byte[] LAST = {'l'};

    /** The number of repetitions for tests that race with RocksDB's flush thread. */
    private static final int ROUNDS = 10;

    @TempDir
    Path directory;

    @Test
    void releasing_a_rocksdb_snapshot_does_not_rewrite_sst_files() throws IOException {
        KvDatabase db = KvDatabase.open(directory, KvOptions.defaults());
        try {
            writeRevision(db, 1);
            db.flush(true);
            List<Path> written = listSstFiles();
            writeRevision(db, 2);

            db.releaseSnapshot(db.snapshot());

            // Check the pending, running and finished stages in that order, so that a concurrent compaction cannot be
            // missed.
            assertThat(db.sumProperty("rocksdb.compaction-pending")).isZero();
            assertThat(db.sumProperty("rocksdb.num-running-compactions")).isZero();
            assertThat(listSstFiles()).hasSize(1).isEqualTo(written);
        } finally {
            db.release();
        }
    }

    @Test
    void bounded_iterator_ends_before_its_bound() {
        KvDatabase db = KvDatabase.open(directory, KvOptions.defaults());
        try {
            writeRevision(db, 1);
            writeRevision(db, 2);
            try (BoundedIterator bounded = new BoundedIterator(db, Family.REV, null, new byte[] {2})) {
                bounded.get().seekToFirst();
                assertThat(bounded.get().key()).containsExactly(1);
                bounded.get().next();
                assertThat(db.isIteratorValid(bounded.get())).isFalse();
            }
        } finally {
            db.release();
        }
    }

    @Test
    void flush_includes_a_write_that_started_an_automatic_flush() {
        KvDatabase db = KvDatabase.open(directory, SMALL);
        try {
            for (byte round = 0; round < ROUNDS; round++) {
                writeDuringAutomaticFlush(db, round);

                db.flush(true);

                assertThat(db.getPersisted(Family.META, LAST)).containsExactly(round);
            }
        } finally {
            db.release();
        }
    }

    @Test
    @Tag("extended")
    void checkpoint_includes_a_write_that_started_an_automatic_flush() {
        KvDatabase db = KvDatabase.open(directory.resolve("db"), SMALL);
        try {
            for (byte round = 0; round < ROUNDS; round++) {
                writeDuringAutomaticFlush(db, round);

                Path checkpoint = directory.resolve("checkpoint-" + round);
                db.checkpoint(checkpoint);

                KvDatabase copy = KvDatabase.open(checkpoint, SMALL);
                try {
                    assertThat(copy.get(Family.META, LAST)).containsExactly(round);
                } finally {
                    copy.release();
                }
            }
        } finally {
            db.release();
        }
    }

    /** RocksDB starts to flush a full memtable at the next write, which goes into a new memtable. */
    private static void writeDuringAutomaticFlush(KvDatabase db, byte value) {
        BatchBuffer batch = db.newBatch();
        batch.put(Family.REV, new byte[] {value}, new byte[2 * (int) SMALL.memtableBytes()]);
        batch.put(Family.META, LAST, new byte[] {-1});
        db.write(batch);
        batch.clear();
        batch.put(Family.META, LAST, new byte[] {value});
        db.write(batch);
    }

    private static void writeRevision(KvDatabase db, int revision) {
        BatchBuffer batch = db.newBatch();
        batch.put(Family.REV, new byte[] {(byte) revision}, new byte[100]);
        db.write(batch);
    }

    private List<Path> listSstFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".sst")).toList();
        }
    }
}
