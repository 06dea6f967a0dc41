package io.fairlead.kv;

import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.rocks.KvDatabase;

/**
 * Keeps the database of a {@link KvStateMachine} open after the state machine is closed, so that the next one can reuse
 * it. This is for simulations, which restart members so often that opening RocksDB would take most of their time.
 *
 * <p><b>Threads:</b> one.
 */
public final class RetainedDatabase implements AutoCloseable {
    private final KvDatabase db;
    private final KvOptions options;

    RetainedDatabase(KvDatabase db, KvOptions options) {
        this.db = db;
        this.options = options;
        db.retain();
    }

    /** {@return the index of the last entry that was applied to the database} */
    public long appliedIndex() {
        return StoreState.read(db).appliedIndex();
    }

    /** {@return the index of the last entry that a crash would not lose} */
    public long durableIndex() {
        return StoreState.readPersisted(db).appliedIndex();
    }

    /** {@return whether the state machine has replaced this database with one from a snapshot} */
    public boolean isReplaced() {
        return db.isObsolete();
    }

    /**
     * Creates a state machine with everything that was written to the database, flushed or not. The previous machine
     * must be closed.
     *
     * @return the new machine; this object must still be closed
     * @throws IllegalStateException if the database {@linkplain #isReplaced was replaced}
     */
    public KvStateMachine reopen() {
        if (isReplaced()) {
            throw new IllegalStateException("the database was replaced by a snapshot: " + db.directory());
        }
        db.retain();
        db.resumeCompactions();
        return KvStateMachine.fromDatabase(db, options);
    }

    @Override
    public void close() {
        db.release();
    }
}
