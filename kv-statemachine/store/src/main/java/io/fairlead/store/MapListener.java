package io.fairlead.store;

import java.util.Optional;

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
     * Called with each page of a snapshot, which has several only above 1/6 of the heap. By default, the first page goes to
     * {@code onSnapshot}, and the other entries to {@link #onChange} with the revision of the snapshot. Override this if the
     * listener acts on missing entries, or saves its revision: both must wait for the last page.
     *
     * @param page the next entries in key order; all pages have the same revision
     * @param isFirst whether a new snapshot starts, which can also happen before the last page of the previous one
     * @param isLast whether the snapshot is complete
     */
    default void onSnapshotPage(Listing<V> page, boolean isFirst, boolean isLast) {
        if (isFirst) {
            onSnapshot(page);
        } else {
            page.entries()
                    .forEach(entry -> onChange(new Change<>(entry.key(), Optional.of(entry.value()), page.revision())));
        }
    }

    /**
     * Called once for each change, in the order of the writes.
     *
     * @param change the change
     */
    void onChange(Change<V> change);

    /**
     * Called last if the watch ends without {@link Watch#close}. The cause has been logged.
     *
     * @param cause a {@link StoreException} if the store has stopped or refuses the watch; otherwise what this listener
     *     or the codec threw
     */
    default void onError(Throwable cause) {}
}
