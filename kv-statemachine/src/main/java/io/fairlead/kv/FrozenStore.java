package io.fairlead.kv;

import io.fairlead.kv.mvcc.StoreHash;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.table.TableHash;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * A point-in-time view of the store, used to compare it with the stores of other members.
 *
 * <p><b>Threads:</b> one at a time. Calls may block on disk I/O.
 */
public final class FrozenStore implements AutoCloseable {
    private final View view;
    private final long index;

    /**
     * Creates the view.
     *
     * @param view owned by this object until {@link #close}
     */
    FrozenStore(View view, long index) {
        this.view = view;
        this.index = index;
    }

    /** Returns the index of the log entry that requested the comparison. The view shows the state before that entry. */
    public long index() {
        return index;
    }

    /**
     * Hashes all data that must be equal on all members. This reads the whole store and can take a long time.
     *
     * @param isCanceled polled periodically; returns true to cancel
     * @return the hash, or empty if the call was canceled
     */
    public OptionalLong hash(BooleanSupplier isCanceled) {
        return StoreHash.hash(view, rest -> TableHash.addTablesToHash(rest, view), isCanceled);
    }

    @Override
    public void close() {
        view.release();
    }
}
