package io.fairlead.store;

import java.util.List;

/**
 * The entries of a {@link StoreMap} with a common prefix, at one point in time.
 *
 * @param <V> the type of the values
 * @param entries the entries, ordered by the Unicode code points of their keys
 * @param revision the revision at which they were read; a watch after it receives exactly the later changes
 */
public record Listing<V>(List<Entry<V>> entries, long revision) {}
