package io.fairlead.kv.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.mvcc.StoreHash;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.mvcc.Views;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.table.TableHash;
import io.fairlead.kv.tree.TreePaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a crash during a lease revocation that is written in several RocksDB batches. */
@Tag("extended")
class LeaseExecutorTest {
    private static final int KEYS = 25_000;

    /** The number of keys that are ZooKeeper nodes. Deleting them takes one RocksDB batch per 1,000 nodes. */
    private static final int NODES = 5_000;

    @TempDir
    Path directory;

    @Test
    void revocation_reapplied_after_a_crash_produces_the_same_store_hash() throws IOException {
        long undisturbed;
        try (Store store = new Store("undisturbed", Integer.MAX_VALUE)) {
            store.grantLeaseWithKeys();
            store.executor.revoke(7);
            undisturbed = store.flushAndHashStore();
        }

        try (Store store = new Store("cut-off", 2)) {
            store.grantLeaseWithKeys();
            assertThatExceptionOfType(Crash.class).isThrownBy(() -> store.executor.revoke(7));
        }
        try (Store store = new Store("cut-off", Integer.MAX_VALUE)) {
            assertThat(store.writer.leases().find(7)).isNotNull();
            store.executor.revoke(7);
            assertThat(store.flushAndHashStore()).isEqualTo(undisturbed);
        }
    }

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A store that flushes every RocksDB batch to disk, and simulates a crash after a given number of batches. */
    private final class Store implements AutoCloseable {
        final KvDatabase db;
        final Views views = new Views();
        final StoreWriter writer;
        final LeaseExecutor executor;
        private int commitsLeft;

        Store(String name, int commitsLeft) throws IOException {
            this.commitsLeft = commitsLeft;
            db = KvDatabase.open(Files.createDirectories(directory.resolve(name)), KvOptions.defaults());
            writer = new StoreWriter(db, KvOptions.defaults());
            views.publish(writer.lastWrittenView());
            executor = new LeaseExecutor(writer, this::writeBatchAndMaybeCrash);
        }

        void grantLeaseWithKeys() {
            executor.grant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build(), "");
            writer.mvccWriter().beginWrite();
            for (int i = 0; i < KEYS; i++) {
                String key = i < NODES ? TreePaths.NODES + "/node-" + i : "key-" + i;
                writer.mvccWriter().put(key.getBytes(StandardCharsets.US_ASCII), ByteString.EMPTY, 7);
            }
            writer.mvccWriter().endWrite();
            writeBatchAndFlush();
        }

        private void writeBatchAndMaybeCrash() {
            writeBatchAndFlush();
            if (--commitsLeft == 0) {
                throw new Crash();
            }
        }

        private void writeBatchAndFlush() {
            views.publish(writer.writeBatch());
            db.flush(true);
        }

        long flushAndHashStore() {
            writeBatchAndFlush();
            View view = writer.lastWrittenView();
            return StoreHash.hash(view, rest -> TableHash.addTablesToHash(rest, view));
        }

        @Override
        public void close() {
            views.close();
            db.release();
        }
    }
}
