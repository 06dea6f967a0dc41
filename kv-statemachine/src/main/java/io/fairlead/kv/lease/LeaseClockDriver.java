package io.fairlead.kv.lease;

import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.proto.LeaseClockRequest;
import java.util.Set;
import java.util.TreeSet;

/**
 * Derives the readings of the replicated {@link LeaseClock} from the leader's {@link QuorumClock}, whose times are
 * called local here. The replicated clock never runs faster than the local one, and waits at its horizon until the
 * next entry is applied. It therefore stops by itself when no entries are written.
 *
 * <p><b>Threads:</b> the lease worker thread only.
 */
final class LeaseClockDriver {
    /** The time between clock entries, less half a tick of the leader. A crash loses the time since the last one. */
    private static final long INTERVAL_MILLIS = 875;

    /** The distance of the horizon, which must last until the next entry is applied. */
    private static final long HORIZON_MILLIS = 1_500;

    private final LeaseClock inherited;
    private final Set<Long> unusedEpochs;
    private boolean hasSeenAllLeases;
    private long offsetMillis;
    private long horizonMillis;
    private long sequence;
    private long lastEntryMillis;
    private long commitMillis;

    /** Continues from the clock that earlier leaders have left. */
    LeaseClockDriver(LeaseClock inherited, long localMillis) {
        this.inherited = inherited;
        unusedEpochs = new TreeSet<>(inherited.epochEnds().keySet());
        offsetMillis = inherited.nowMillis() - localMillis;
        horizonMillis = inherited.nowMillis();
        sequence = inherited.sequence();
        lastEntryMillis = localMillis - INTERVAL_MILLIS;
    }

    /** Returns the reading of the replicated clock at a local time. */
    long readingAt(long localMillis) {
        return Math.min(localMillis + offsetMillis, horizonMillis);
    }

    /** Returns the time that remains of a lease that this leader has not renewed; negative if it is overdue. */
    long takeOver(StoredLease stored, long localMillis) {
        long deadline = inherited.deadlineOf(stored);
        if (deadline != stored.deadlineMillis()) {
            unusedEpochs.remove(stored.epoch());
        }
        return deadline - readingAt(localMillis);
    }

    /** Reports that {@link #takeOver} has been called for every lease of an earlier leader. */
    void onAllLeasesSeen() {
        hasSeenAllLeases = true;
    }

    boolean isEntryDue(long localMillis) {
        return localMillis - lastEntryMillis >= INTERVAL_MILLIS;
    }

    /** Starts the next entry. The previous one must have been applied. */
    LeaseClockRequest.Builder nextEntry(long localMillis) {
        lastEntryMillis = localMillis;
        long reading = readingAt(localMillis);
        LeaseClockRequest.Builder entry = LeaseClockRequest.newBuilder()
                .setSequence(++sequence)
                .setNowMillis(reading)
                .setHorizonMillis(reading + HORIZON_MILLIS + commitMillis);
        if (hasSeenAllLeases) {
            entry.addAllUnusedEpochs(unusedEpochs);
            unusedEpochs.clear();
        }
        return entry;
    }

    /** Moves the horizon. The time for which the clock has waited at the previous one is not counted. */
    void onApplied(LeaseClockRequest entry, long localMillis) {
        offsetMillis = readingAt(localMillis) - localMillis;
        horizonMillis = Math.max(horizonMillis, entry.getHorizonMillis());
        commitMillis = Math.max(0, localMillis - lastEntryMillis);
    }
}
