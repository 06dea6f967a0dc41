/**
 * Access to RocksDB: column families, write batches, and checkpoints that serve as snapshots. Internal.
 *
 * <p>The applier thread writes commands. Flushes and snapshot transfers run in the background.
 */
@NullMarked
package io.fairlead.kv.rocks;

import org.jspecify.annotations.NullMarked;
