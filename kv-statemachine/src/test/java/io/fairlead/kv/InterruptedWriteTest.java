package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.apply.StoreWriter;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksIterator;

/**
 * Tests recovery from a crash between the RocksDB batches of one large write. The next start must roll the write back.
 */
class InterruptedWriteTest {
    private static final long LEASE = 7;

    @TempDir
    Path directory;

    private static byte[] keyBytes(String key) {
        return bytes(key).toByteArray();
    }

    private static List<KeyValue> readAllKeys(TestStore store, long revision) {
        return store.range(RangeRequest.newBuilder()
                        .setKey(bytes("\0"))
                        .setRangeEnd(bytes("\0"))
                        .setRevision(revision))
                .getKvsList();
    }

    private void crashDuringLargeWrite() {
        KvDatabase db = KvDatabase.open(Directories.open(directory).currentDatabasePath(), KvOptions.defaults());
        StoreWriter writer = new StoreWriter(db, KvOptions.defaults());
        MvccWriter keys = writer.mvccWriter();
        keys.beginLargeWrite();
        keys.put(keyBytes("created"), bytes("new"), LEASE);
        keys.put(keyBytes("overwritten"), bytes("new"), LEASE);
        keys.delete(KeyRange.of(keyBytes("leased")));
        keys.put(keyBytes("large"), ByteString.copyFrom(new byte[5 << 20]), 0);
        db.flush(true);
        try (RocksIterator changes = db.iterator(Family.REV, null)) {
            changes.seekToLast();
            assertThat(changes.value())
                    .as("the unfinished write is in the database")
                    .hasSizeGreaterThan(5 << 20);
        } finally {
            writer.lastWrittenView().release();
            db.release();
        }
    }

    @Test
    void restart_restores_the_keys_counts_leases_and_history_from_before_the_write() {
        List<KeyValue> before;
        long hash;
        try (TestStore store = new TestStore(directory)) {
            store.apply(
                    KvCommand.Kind.LEASE_GRANT,
                    LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60).build());
            store.put(PutRequest.newBuilder()
                    .setKey(bytes("leased"))
                    .setValue(bytes("old"))
                    .setLease(LEASE));
            store.put("overwritten", "old");
            before = readAllKeys(store, 0);
            hash = store.store().hash();
        }

        crashDuringLargeWrite();

        try (TestStore store = new TestStore(directory)) {
            assertThat(readAllKeys(store, 0)).isEqualTo(before);
            assertThat(store.store().keyCount()).isEqualTo(2);
            assertThat(store.store().hash()).isEqualTo(hash);
            List<Event> events = new ArrayList<>();
            store.store().changes(KeyRange.all(), 4, false, events::add);
            assertThat(events).isEmpty();
            assertThat(store.store().lastChange(List.of(KeyRange.between(keyBytes("l"), keyBytes("m")))))
                    .isEqualTo(2);
            List<String> leased = new ArrayList<>();
            store.store().leaseKeys(LEASE, key -> leased.add(new String(key, StandardCharsets.US_ASCII)));
            assertThat(leased).containsExactly("leased");

            // The revision of the undone write is used again.
            store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("overwritten")));
            store.put("leased", "new");
            assertThat(readAllKeys(store, 3)).isEqualTo(before);
            assertThat(readAllKeys(store, 4)).containsExactly(before.get(0));
        }
    }
}
