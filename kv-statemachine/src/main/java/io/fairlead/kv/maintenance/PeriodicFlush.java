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
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** While entries arrive, only every this many checks flush. */
    static final int CHECKS_PER_FLUSH = 10;

    /** A store that has applied fewer entries between two checks is idle. */
    private static final long MIN_BUSY_ENTRIES = 20;

    /** Fewer entries are replayed quickly, and flushing them would create many small files. */
    static final long MIN_ENTRIES = 2_000;

    private final KvStore store;
    private final Worker worker;
    private long appliedAtLastCheck;
    private long appliedAtLastPeriod;
    private int checks;
    private boolean wasBusy;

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

    /**
     * Leaves it to RocksDB if that has flushed in this period, as it does under a high load. When a burst has ended, it
     * does not wait for the end of the period, so that the memory of the memtables is freed.
     */
    private void check() {
        try {
            long applied = store.appliedIndex();
            boolean isBusy = applied - appliedAtLastCheck >= MIN_BUSY_ENTRIES;
            boolean hasBurstEnded = wasBusy && !isBusy;
            boolean endsPeriod = ++checks % CHECKS_PER_FLUSH == 0;
            wasBusy = isBusy;
            appliedAtLastCheck = applied;
            if (hasBurstEnded || endsPeriod) {
                long flushed = store.flushedIndex();
                if (applied - flushed >= MIN_ENTRIES && (hasBurstEnded || flushed <= appliedAtLastPeriod)) {
                    store.startFlush();
                }
                appliedAtLastPeriod = endsPeriod ? applied : appliedAtLastPeriod;
            }
        } catch (StorageException e) {
            LOG.warn("cannot flush the store; a start after a crash will take longer: {}", e.getMessage());
        }
    }
}
