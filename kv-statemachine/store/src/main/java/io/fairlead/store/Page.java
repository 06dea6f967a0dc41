package io.fairlead.store;

import io.fairlead.kv.KeyRange;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A part of a listing. All pages show the map at the revision of the first one. A page holds no resources.
 *
 * <p><b>Threads:</b> thread-safe.
 *
 * @param <V> the type of the values
 */
public final class Page<V> {
    private final StoreMap<V> map;
    private final Listing<V> listing;
    private final @Nullable KeyRange rest;
    private final int size;

    Page(StoreMap<V> map, Listing<V> listing, @Nullable KeyRange rest, int size) {
        this.map = map;
        this.listing = listing;
        this.rest = rest;
        this.size = size;
    }

    /** {@return the entries, ordered by the Unicode code points of their keys} */
    public List<Entry<V>> entries() {
        return listing.entries();
    }

    /** {@return the revision at which the entries were read} */
    public long revision() {
        return listing.revision();
    }

    /** {@return whether more entries follow} */
    public boolean hasNext() {
        return rest != null;
    }

    /**
     * {@return the next page}
     *
     * @throws NoSuchElementException if this is the last page
     * @throws StoreException if the read fails, for example because the revision is older than the retained history
     */
    public Page<V> next() {
        return readNext().await();
    }

    /** {@return a future for the result of {@link #next}} */
    public CompletableFuture<Page<V>> nextAsync() {
        return readNext().async();
    }

    private Operation<?, Page<V>> readNext() {
        if (rest == null) {
            throw new NoSuchElementException("this is the last page");
        }
        return map.readPage(rest, revision(), size);
    }
}
