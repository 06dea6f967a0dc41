package io.fairlead.server.embedded;

import java.util.List;

/**
 * All entries of a {@link KvMap} at one point in time.
 *
 * @param <V> the type of the values
 * @param entries the entries, sorted by key
 * @param revision the revision at which they were read; a watch after it receives exactly the later changes
 */
public record KvListing<V>(List<KvEntry<V>> entries, long revision) {}
