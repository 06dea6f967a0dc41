package io.fairlead.server.embedded;

/**
 * Receives the changes of a {@link KvMap}. Each change is delivered once, in revision order.
 *
 * <p><b>Threads:</b> called one at a time, on callback threads. A slow listener delays only its own watch.
 *
 * @param <V> the type of the values
 */
@FunctionalInterface
public interface KvListener<V> {
    /** Called when a key is created or updated. */
    void put(KvEntry<V> entry);

    /** Called when a key is deleted, also if its lease has expired or was revoked. */
    default void removed(String key, long revision) {}

    /**
     * Called when the watch ends without having been closed: changes that it needs were compacted, the member has
     * stopped or has replaced wrong data, or this listener or the codec threw an exception.
     * No more changes are delivered.
     */
    default void ended(RuntimeException why) {}
}
