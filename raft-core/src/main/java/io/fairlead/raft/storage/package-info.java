/**
 * The default stores: the segmented write-ahead log, the hard state and the snapshot directory. Not exported.
 *
 * <p>Start reading at {@code SegmentedLog} for the write path and at {@code LogRecovery} for crash recovery. Only the
 * log writer thread accesses the files, unless a class says otherwise.
 */
@NullMarked
package io.fairlead.raft.storage;

import org.jspecify.annotations.NullMarked;
