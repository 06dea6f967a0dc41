/**
 * Converts one consistent view of the store to the buckets of etcd's database. Internal.
 *
 * <p>A bucket may be used by one thread at a time.
 */
@NullMarked
package io.fairlead.kv.backup;

import org.jspecify.annotations.NullMarked;
