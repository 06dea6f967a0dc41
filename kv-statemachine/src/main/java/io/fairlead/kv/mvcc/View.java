package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.KvDatabase;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * An immutable, reference-counted snapshot of the whole store. The applier publishes one after each batch, and later
 * writes do not affect it.
 *
 * <p><b>Threads:</b> any thread that holds a reference.
 */
public final class View {
    private final AtomicInteger references = new AtomicInteger(1);
    private final KvDatabase database;
    private final Snapshot snapshot;
    private final ReadOptions readOptions;
    private final StoreState state;
    private final KeyCounts counts;
    private final HotVersionCache hot;
    private final List<Object> tables;

    View(KvDatabase database, StoreState state, KeyCounts counts, HotVersionCache hot, List<Object> tables) {
        database.retain();
        this.database = database;
        this.snapshot = database.snapshot();
        this.readOptions = new ReadOptions().setSnapshot(snapshot);
        this.state = state;
        this.counts = counts;
        this.hot = hot;
        this.tables = tables;
    }

    /** Takes a reference. Returns false if the view has already been freed. */
    public boolean tryRetain() {
        int held = references.get();
        while (held > 0) {
            if (references.compareAndSet(held, held + 1)) {
                return true;
            }
            held = references.get();
        }
        return false;
    }

    /** Releases a reference. Releasing the last one frees the RocksDB snapshot. */
    public void release() {
        if (references.decrementAndGet() == 0) {
            readOptions.close();
            database.releaseSnapshot(snapshot);
            database.release();
        }
    }

    /** Returns the revision, compacted revision and applied index of this view. */
    public StoreState state() {
        return state;
    }

    /** Returns the immutable contents of an in-memory table, such as the alarms, as of this view. */
    public <T> T inMemoryTable(Class<T> type) {
        for (Object table : tables) {
            if (type.isInstance(table)) {
                return type.cast(table);
            }
        }
        throw new IllegalArgumentException("the view has no table of type " + type);
    }

    long snapshotSequenceNumber() {
        return snapshot.getSequenceNumber();
    }

    List<Object> inMemoryTables() {
        return tables;
    }

    /** The applied index that the database's files contain now. */
    public long flushedIndex() {
        return StoreState.readPersisted(database).appliedIndex();
    }

    /** Starts an asynchronous flush of the database. */
    public void startFlush() {
        database.flush(false);
    }

    /** Returns the total size of the database's files and memtables. */
    public long sizeBytes() {
        return database.sizeBytes();
    }

    /** Estimates the size of the data that is neither overwritten nor deleted. */
    public long liveBytes() {
        return database.liveBytes();
    }

    /** Returns the database. Read it with {@link #readOptions} to see this view's state. */
    public KvDatabase database() {
        return database;
    }

    /** Returns the read options that select this view's RocksDB snapshot. */
    public ReadOptions readOptions() {
        return readOptions;
    }

    /** Returns the cache of recently written versions, which may be newer than this view. */
    HotVersionCache hotVersions() {
        return hot;
    }

    KeyCounts keyCounts() {
        return counts;
    }
}
