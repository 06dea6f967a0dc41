package io.fairlead.raft.core;

/**
 * Limits a member's role while its disk is stalled, since it could neither win an election nor persist anything in
 * time. A leader transfers leadership to a voter with a working disk, and steps down if that fails. A voter neither
 * encourages an election that would need its vote nor becomes a candidate.
 */
final class DiskStallMonitor {
    /** A disk is considered stalled when a write has waited for this many minimum election timeouts. */
    private static final int STALLED_TIMEOUTS = 2;

    private static final int STEP_DOWN_TIMEOUTS = 5;

    private final RaftServer server;
    private long unsyncedNanos;

    DiskStallMonitor(RaftServer server) {
        this.server = server;
    }

    long oldestUnsyncedWriteNanos() {
        return unsyncedNanos;
    }

    boolean isStalled() {
        return isAtLeastElectionTimeouts(STALLED_TIMEOUTS, unsyncedNanos);
    }

    private boolean isAtLeastElectionTimeouts(int timeouts, long nanos) {
        return nanos >= timeouts * server.settings.electionTimeoutNanos();
    }

    /**
     * Records the age of the oldest unsynced write (0 if none). A leader with a stalled disk tries to transfer
     * leadership.
     */
    void onDiskDelay(long oldestUnsyncedNanos, long now) {
        unsyncedNanos = oldestUnsyncedNanos;
        Leadership leadership = server.leadership();
        if (leadership == null
                || !isStalled()
                || leadership.leadershipTransfer().isPending()) {
            return;
        }
        Progress successor = SuccessorSelector.selectBest(
                leadership,
                server.configuration(),
                peer -> leadership.hasRecentContact(peer.peer, now)
                        && peer.hasIntactData()
                        && !isAtLeastElectionTimeouts(STALLED_TIMEOUTS, peer.unsyncedNanos));
        if (successor == null) {
            return; // No healthy voter can take over, so remain the leader.
        }
        if (isAtLeastElectionTimeouts(STEP_DOWN_TIMEOUTS, unsyncedNanos)) {
            server.roles.stepDown("the disk is stalled, and no other member took over", now);
        } else {
            server.outbox.onAutomaticTransfer(
                    successor.peer,
                    "the disk is stalled: a write has waited " + unsyncedNanos / 1_000_000
                            + " ms for a sync; if that is normal for this disk, raise electionTimeout");
            leadership.leadershipTransfer().start(0, successor.peer, now);
        }
    }
}
