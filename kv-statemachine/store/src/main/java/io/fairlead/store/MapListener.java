package io.fairlead.store;

/**
 * Follows the entries of a {@link StoreMap}. A listener that applies every call to its own copy has the same entries as
 * the map.
 *
 * <p><b>Threads:</b> the calls of one watch run one at a time on callback threads. They may block and may use the
 * store. A slow listener delays only its own watch, which catches up from the history on disk.
 *
 * @param <V> the type of the values
 */
public interface MapListener<V> {
    /**
     * Called with all watched entries, which replace everything that the listener knows. This happens at the start of
     * a watch without a revision, and otherwise only if the watch needs history that is no longer retained, or
     * if this member's data was wrong and has been replaced.
     *
     * @param snapshot the entries
     */
    void onSnapshot(Listing<V> snapshot);

    /**
     * Called once for each change, in the order of the writes.
     *
     * @param change the change
     */
    void onChange(Change<V> change);

    /**
     * Called last if the watch ends without {@link Watch#close}.
     *
     * @param cause a {@link StoreException} if the store was closed or has stopped; otherwise what this listener or the
     *     codec threw, which has also been logged
     */
    default void onError(Throwable cause) {}
}
