package io.fairlead.store;

import java.util.Optional;

/**
 * A change of one key of a {@link StoreMap}.
 *
 * @param <V> the type of the value
 * @param key the key
 * @param value the new value; empty if the entry was removed or its lifetime has ended
 * @param revision the revision of the change, which all changes of one transaction share
 */
public record Change<V>(String key, Optional<V> value, long revision) {}
