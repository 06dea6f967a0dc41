/**
 * The multi-version (MVCC) key space: batched writes, range reads at a revision, and compaction. Internal.
 *
 * <p>Only the applier thread writes keys.
 */
@NullMarked
package io.fairlead.kv.mvcc;

import org.jspecify.annotations.NullMarked;
