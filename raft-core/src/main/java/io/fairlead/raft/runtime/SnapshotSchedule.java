package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import java.util.function.LongSupplier;

/**
 * Decides when the log has grown enough for an automatic snapshot. A persistent state machine normally needs none,
 * because its durable index allows compaction. It gets one only if it supports checkpoints, which are cheap, and its
 * durable index stands still.
 *
 * <p><b>Threads:</b> the loop.
 */
final class SnapshotSchedule {
    private final long everyEntries;
    private final long everyBytes;
    private final boolean usesFiles;
    private final LongSupplier appliedBytes;
    private long startIndex;
    private long startBytes;
    private long lastDurableIndex;

    SnapshotSchedule(RaftConfig config, boolean usesFiles, LongSupplier appliedBytes, long durableIndex) {
        this.everyEntries = config.snapshotEveryEntries();
        this.everyBytes = config.snapshotEveryBytes();
        this.usesFiles = usesFiles;
        this.appliedBytes = appliedBytes;
        this.lastDurableIndex = durableIndex;
    }

    /** Starts the next interval at a snapshot that was attempted or installed. */
    void restartAt(long index) {
        startIndex = index;
        startBytes = appliedBytes.getAsLong();
    }

    /** Returns whether anything was applied in this interval. */
    boolean hasAdvanced(long appliedIndex) {
        return appliedIndex > startIndex;
    }

    boolean isDue(long appliedIndex, long durableIndex, long lastSnapshotBytes) {
        if (durableIndex > lastDurableIndex) {
            lastDurableIndex = durableIndex;
            startBytes = appliedBytes.getAsLong();
        }
        if (durableIndex == 0 && appliedIndex - startIndex >= everyEntries) {
            return true;
        }
        // Waiting for as much log as the state is large bounds the cost of snapshots (dissertation §5.1.2).
        return (durableIndex == 0 || usesFiles)
                && appliedBytes.getAsLong() - startBytes >= Math.max(everyBytes, lastSnapshotBytes);
    }
}
