package io.fairlead.store;

import java.util.Objects;

/**
 * An entry of a {@link StoreMap} as it was read.
 *
 * @param <V> the type of the value
 * @param key the key
 * @param value the value
 * @param revision the revision of the store at which the entry was last written
 */
public record Entry<V>(String key, V value, long revision) {
    /**
     * Creates an entry.
     *
     * @param key the key
     * @param value the value
     * @param revision the revision, at least 1
     */
    public Entry {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        if (revision < 1) {
            throw new IllegalArgumentException("the revision of an entry must be at least 1, but is " + revision);
        }
    }
}
