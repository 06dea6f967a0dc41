package io.fairlead.kv.rocks;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * An iterator that ends before a key. Without the bound, a step beyond the last wanted key passes over all deleted keys
 * that follow, so that every read of a range would take longer after a mass deletion next to it.
 */
public final class BoundedIterator implements AutoCloseable {
    private final @Nullable Slice end;
    private final ReadOptions options;
    private final RocksIterator iterator;

    /**
     * Opens an iterator, which must be closed.
     *
     * @param at the state to read; null for the current one
     * @param end the first key that is not returned; null for no bound
     */
    public BoundedIterator(KvDatabase db, Family family, @Nullable ReadOptions at, byte @Nullable [] end) {
        this.end = end == null ? null : new Slice(end);
        options = at == null ? new ReadOptions() : new ReadOptions(at);
        iterator = db.iterator(family, this.end == null ? options : options.setIterateUpperBound(this.end));
    }

    /** The iterator, which is valid until this object is closed. */
    public RocksIterator get() {
        return iterator;
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        if (end != null) {
            end.close();
        }
    }
}
