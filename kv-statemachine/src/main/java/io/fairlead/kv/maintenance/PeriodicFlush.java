package io.fairlead.kv.maintenance;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.spi.Worker;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how much of the log is replayed after a crash. RocksDB flushes only a full memtable, which can hold hundreds of
 * thousands of entries, and after a power loss of all members no write succeeds until they are applied again.
 *
 * <p><b>Threads:</b> its worker.
 */
final class PeriodicFlush {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicFlush.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Fewer entries are replayed quickly, and flushing them would create many small files. */
    static final long MIN_ENTRIES = 2_000;

    private final KvStore store;
    private final Worker worker;
    private long appliedAtLastCheck;

    PeriodicFlush(KvStore store, Worker worker) {
        this.store = store;
        this.worker = worker;
    }

    void start() {
        worker.schedule(INTERVAL_NANOS, () -> {
            if (store.isOpen()) {
                start();
                check();
            }
        });
    }

    /** Leaves it to RocksDB if that has flushed since the last check, as it does under a high load. */
    private void check() {
        try {
            long applied = store.appliedIndex();
            long flushed = store.flushedIndex();
            if (applied - flushed >= MIN_ENTRIES && flushed <= appliedAtLastCheck) {
                store.startFlush();
            }
            appliedAtLastCheck = applied;
        } catch (StorageException e) {
            LOG.warn("cannot flush the store; a start after a crash will take longer: {}", e.getMessage());
        }
    }
}
