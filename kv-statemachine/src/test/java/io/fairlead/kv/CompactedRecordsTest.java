package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksIterator;

/**
 * Tests that a compaction deletes exactly the records that no read or watcher needs. The tests inspect RocksDB
 * directly, because reads would not reveal leftover records.
 */
class CompactedRecordsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private static void delete(TestStore store, String key) {
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes(key)));
    }

    /** Writes the revisions 2 to 8. */
    private static void writeHistory(TestStore store) {
        store.put("a", "2");
        store.put("a", "3");
        store.put("b", "4");
        delete(store, "b");
        store.put("c", "6");
        delete(store, "c");
        store.put("a", "8");
    }

    private static void compactAndAwaitDeletion(TestStore store, long revision) {
        assertThat(store.compact(revision).isError()).isFalse();
        assertThat(store.store().compacted(revision)).succeedsWithin(TIMEOUT);
    }

    private List<byte[]> readRocksDbKeys(Family family) {
        List<byte[]> keys = new ArrayList<>();
        KvDatabase db = KvDatabase.open(Directories.open(directory).currentDatabasePath(), KvOptions.defaults());
        try (RocksIterator records = db.iterator(family, null)) {
            for (records.seekToFirst(); db.isIteratorValid(records); records.next()) {
                keys.add(records.key());
            }
        } finally {
            db.release();
        }
        return keys;
    }

    private List<Long> storedRevisions() {
        return readRocksDbKeys(Family.REV).stream()
                .map(key -> ByteBuffer.wrap(key).getLong())
                .toList();
    }

    private static long lastChangeRevision(TestStore store, String key) {
        return store.store().lastChange(List.of(KeyRange.of(bytes(key).toByteArray())));
    }

    @ParameterizedTest(name = "{0} deletions per step")
    @ValueSource(ints = {1, 1_000})
    void only_live_versions_and_the_changes_from_the_compacted_revision_remain(int batch) {
        KvOptions options = KvOptions.defaults().withCompaction(batch, Duration.ZERO);
        try (TestStore store = new TestStore(directory, options)) {
            writeHistory(store);
            compactAndAwaitDeletion(store, 7);
        }
        assertThat(storedRevisions()).containsExactly(3L, 7L, 8L);

        try (TestStore store = new TestStore(directory, options)) {
            assertThat(store.store().compacted(7))
                    .as("finished before the restart")
                    .isCompleted();
            compactAndAwaitDeletion(store, 8);
            assertThat(lastChangeRevision(store, "b")).isEqualTo(5);
            assertThat(lastChangeRevision(store, "c")).isEqualTo(7);
        }
        assertThat(storedRevisions()).containsExactly(8L);
        assertThat(readRocksDbKeys(Family.HISTORY)).isEmpty();
    }

    /** The long keys make the deletions of this revision larger than a write batch of 1 MiB. */
    @Test
    void revision_that_needs_several_write_batches_is_deleted_completely() {
        try (TestStore store = new TestStore(directory)) {
            for (int i = 0; i < 24; i++) {
                store.put(i + "k".repeat(64 << 10), "v");
            }
            store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")));
            store.put("a", "27");

            compactAndAwaitDeletion(store, 27);
        }

        assertThat(storedRevisions()).containsExactly(27L);
        assertThat(readRocksDbKeys(Family.HISTORY)).isEmpty();
    }

    @Test
    void reclaiming_space_completes_with_and_without_deletions_and_keeps_the_keys() {
        try (TestStore store = new TestStore(directory)) {
            writeHistory(store);
            assertThat(store.store().reclaimSpace()).succeedsWithin(TIMEOUT);
            assertThat(store.store().flushedIndex()).isEqualTo(store.lastLogIndex());

            compactAndAwaitDeletion(store, 7);
            store.put("d", "9"); // The newest view keeps the deleted versions until another entry is applied.
            assertThat(store.store().reclaimSpace()).succeedsWithin(TIMEOUT);

            RangeRequest.Builder past =
                    RangeRequest.newBuilder().setKey(bytes("a")).setRevision(7);
            assertThat(store.range(past).getKvs(0).getValue()).isEqualTo(bytes("3"));
        }
    }

    @Test
    void waiting_for_a_compaction_fails_when_the_store_is_closed() {
        TestStore store = new TestStore(directory);
        var compacted = store.store().compacted(5);

        store.close();

        assertThat(compacted).isCompletedExceptionally();
    }

    @Test
    void measured_history_is_attributed_to_the_revisions_that_made_it_obsolete() {
        try (TestStore store = new TestStore(directory)) {
            writeHistory(store);
            Map<Long, Long> sizes = new TreeMap<>();

            assertThat(store.store().measureHistory(3, sizes::put)).isEqualTo(8);

            assertThat(sizes).containsOnlyKeys(5L, 7L, 8L);
            assertThat(sizes.values()).allMatch(size -> size > 0);
        }
    }
}
