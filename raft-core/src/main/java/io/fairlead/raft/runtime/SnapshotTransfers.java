package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the peers that catch up from this member's snapshots. The snapshot and the log after it are kept for them.
 * Otherwise, under constant writes, a peer would need another snapshot each time that it has installed one. A transfer
 * ends when the peer has caught up, or has stopped making progress.
 *
 * <p>The sender keeps both regardless of {@code retainedBytes}. It releases them after one minute without progress, or
 * 30 minutes if the peer reports that it is busy. Automatic snapshots pause until the peer has installed this one.
 *
 * <p><b>Threads:</b> the loop.
 */
final class SnapshotTransfers {
    /** Long enough for a peer to restart and resume its download. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The limit for a peer that reports that it is still working, because a restore shows no progress. */
    private static final long BUSY_NANOS = TimeUnit.MINUTES.toNanos(30);

    /** A peer whose download fails more often than this without progress is not working. */
    private static final int MAX_FAILURES = 3;

    private static final long NOT_OFFERED = 0;

    private final Map<Long, Transfer> byPeer = new TreeMap<>();

    private static final class Transfer {
        final long snapshotId;

        /** The peer needs the entries after this index. */
        long index;

        long progressNanos;
        long workingNanos;
        long servedBytes;
        int failures;
        boolean installed;
        long smallestLag = Long.MAX_VALUE;

        Transfer(long snapshotId, long index, long now) {
            this.snapshotId = snapshotId;
            this.index = index;
            this.progressNanos = now;
            this.workingNanos = now;
        }

        /** A peer that has not begun this download may be finishing an older snapshot from an earlier leader. */
        long compactableUpTo() {
            return installed || servedBytes > 0 ? index : 0;
        }
    }

    /** Records that a peer waits for a snapshot at {@code minIndex} or later. */
    void onRequested(long peer, long minIndex, long now) {
        byPeer.put(peer, new Transfer(NOT_OFFERED, minIndex, now));
    }

    void onOffered(long peer, SnapshotMeta snapshot, long now) {
        Transfer known = byPeer.get(peer);
        if (known == null || known.snapshotId != snapshot.id() || known.installed) {
            byPeer.put(peer, new Transfer(snapshot.id(), snapshot.lastIncluded().index(), now));
        }
    }

    void onFailed(long peer) {
        Transfer transfer = byPeer.get(peer);
        if (transfer != null) {
            transfer.failures++;
        }
    }

    void onChunkServed(long peer, long snapshotId, long endOffset, long now) {
        Transfer transfer = byPeer.get(peer);
        if (transfer != null && transfer.snapshotId == snapshotId && endOffset > transfer.servedBytes) {
            transfer.servedBytes = endOffset;
            transfer.progressNanos = now;
            transfer.failures = 0;
        }
    }

    /**
     * Reads the peers' progress, and ends the transfers that are finished or stalled.
     *
     * @param writing whether a snapshot is being written, which counts as progress for the peers that wait for it
     */
    void update(RaftServer server, boolean writing, long now) {
        byPeer.entrySet().removeIf(each -> !advance(each.getKey(), each.getValue(), server, writing, now));
    }

    /** Updates one transfer, and returns whether it continues. */
    private static boolean advance(long peer, Transfer transfer, RaftServer server, boolean writing, long now) {
        boolean busy = server.isSendingSnapshotTo(peer);
        long match = server.matchIndexOf(peer);
        if (!busy && match >= transfer.index) {
            long lag = server.appliedIndex() - match;
            if (lag <= 0) {
                return false;
            }
            transfer.installed = true;
            transfer.index = match;
            if (lag < transfer.smallestLag) {
                transfer.smallestLag = lag;
                transfer.progressNanos = now;
            }
        } else if (writing && transfer.snapshotId == NOT_OFFERED) {
            transfer.progressNanos = now;
        }
        if (busy && transfer.failures <= MAX_FAILURES) {
            transfer.workingNanos = now;
        }
        return now - transfer.progressNanos < (now - transfer.workingNanos < IDLE_NANOS ? BUSY_NANOS : IDLE_NANOS);
    }

    boolean isEmpty() {
        return byPeer.isEmpty();
    }

    /** Returns whether a peer has yet to install its snapshot. */
    boolean isSnapshotInUse() {
        return !isEmpty() && byPeer.values().stream().anyMatch(transfer -> !transfer.installed);
    }

    /** Returns the highest index up to {@code limit} whose entry no transfer needs. */
    long compactableUpTo(long limit) {
        return isEmpty()
                ? limit
                : byPeer.values().stream().mapToLong(Transfer::compactableUpTo).reduce(limit, Math::min);
    }
}
