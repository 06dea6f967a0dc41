package io.fairlead.raft.runtime;

import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides when a loop may write and sync the log itself instead of handing off to the log writer. For a single write,
 * the two wake-ups cost as much as the sync.
 *
 * <p>The loop is blocked meanwhile, so this is done only where it is
 * {@linkplain io.fairlead.raft.RaftConfig#inlineLogSync() enabled} or harmless. Even then it is limited to one group
 * per process at a time, to small writes (large ones should overlap with the next messages), and to disks that were
 * recently fast.
 *
 * <p><b>Threads:</b> {@link #tryAcquire} and {@link #release} on the loop, {@link #onSynced} where the log is written.
 */
final class InlineSyncPolicy {
    private static final int SMALL_BYTES = 4 << 10;
    private static final int FAST_SYNCS_PER_ELECTION_TIMEOUT = 100;
    private static final int SMOOTHING = 8;

    private final AtomicBoolean inlineSyncActive;
    private final long fastSyncNanos;
    private volatile long smoothedNanos;

    /**
     * Creates the inline sync policy of a group.
     *
     * @param inlineSyncActive whether any group of this process is syncing on its loop
     * @param electionTimeoutNanos the disk counts as fast if a sync takes at most 1% of this time
     */
    InlineSyncPolicy(AtomicBoolean inlineSyncActive, long electionTimeoutNanos) {
        this.inlineSyncActive = inlineSyncActive;
        this.fastSyncNanos = electionTimeoutNanos / FAST_SYNCS_PER_ELECTION_TIMEOUT;
        this.smoothedNanos = 2 * fastSyncNanos; // Assume a slow disk until syncs have been measured.
    }

    /** Tries to acquire the permit to write {@code batch} on the loop. {@link #release} releases the permit. */
    boolean tryAcquire(PersistBatch batch) {
        return smoothedNanos <= fastSyncNanos
                && isSmallPlainAppend(batch)
                && inlineSyncActive.compareAndSet(false, true);
    }

    void release() {
        inlineSyncActive.set(false);
    }

    private static boolean isSmallPlainAppend(PersistBatch batch) {
        if (batch.reset() != null || batch.truncateFrom() != 0 || batch.endsRepair()) {
            return false; // A log reset, a truncation or the end of a repair may delete files, which is slow.
        }
        List<Entry> entries = batch.entries();
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            bytes += entry.encodedLength();
            if (bytes > SMALL_BYTES || entry.kind() == EntryKind.CONFIGURATION) {
                return false; // A configuration entry also requires writing a separate file.
            }
        }
        return true;
    }

    /**
     * Adds a completed sync to the moving average of the disk's latency.
     *
     * @param elapsedNanos the duration of the write and the sync together
     * @param rollIsSlow whether the next segment is not preallocated yet; creating it would block the loop too long
     */
    void onSynced(long elapsedNanos, boolean rollIsSlow) {
        long smoothed = smoothedNanos + (elapsedNanos - smoothedNanos) / SMOOTHING;
        smoothedNanos = rollIsSlow ? Math.max(smoothed, 2 * fastSyncNanos) : smoothed;
    }
}
