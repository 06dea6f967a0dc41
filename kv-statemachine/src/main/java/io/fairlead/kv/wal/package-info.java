/**
 * Reads the write-ahead log of a stopped etcd member, for the entries that its database does not include yet. Internal.
 *
 * <p>The classes are not thread-safe.
 */
@NullMarked
package io.fairlead.kv.wal;

import org.jspecify.annotations.NullMarked;
