package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.KvDatabase;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * The whole store as it was after one batch. The applier publishes one after each batch; what a reader sees is exactly
 * the state at its revision, whatever is applied meanwhile.
 *
 * <p><b>Threads:</b> any; whoever uses it holds a reference.
 */
public final class View {
    private final AtomicInteger references = new AtomicInteger(1);
    private final KvDatabase database;
    private final Snapshot snapshot;
    private final ReadOptions readOptions;
    private final StoreState state;
    private final KeyCounts counts;
    private final HotVersions hot;
    private final List<Object> tables;

    View(KvDatabase database, StoreState state, KeyCounts counts, HotVersions hot, List<Object> tables) {
        database.retain();
        this.database = database;
        this.snapshot = database.snapshot();
        this.readOptions = new ReadOptions().setSnapshot(snapshot);
        this.state = state;
        this.counts = counts;
        this.hot = hot;
        this.tables = tables;
    }

    /** Takes a reference, unless the view is gone. */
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

    /** Gives a reference up. */
    public void release() {
        if (references.decrementAndGet() == 0) {
            readOptions.close();
            database.releaseSnapshot(snapshot);
            database.release();
        }
    }

    /** Revision, compaction and applied entry of this state. */
    public StoreState state() {
        return state;
    }

    /** What a table beside the keys held in memory at this state; immutable. */
    public <T> T table(Class<T> type) {
        for (Object table : tables) {
            if (type.isInstance(table)) {
                return type.cast(table);
            }
        }
        throw new IllegalArgumentException("the view has no table of type " + type);
    }

    long sequence() {
        return snapshot.getSequenceNumber();
    }

    List<Object> tables() {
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

    /** Bytes of files and memory tables. */
    public long sizeBytes() {
        return database.sizeBytes();
    }

    /** About the bytes of what is neither overwritten nor deleted. */
    public long liveBytes() {
        return database.liveBytes();
    }

    /** Where this state can be read, with {@link #readOptions}. */
    public KvDatabase database() {
        return database;
    }

    /** What pins this state. */
    public ReadOptions readOptions() {
        return readOptions;
    }

    /** Some of the newest versions, of this state and of later ones. */
    HotVersions hot() {
        return hot;
    }

    KeyCounts counts() {
        return counts;
    }
}
