package io.fairlead.raft.core;

/**
 * Limits a member's role while its disk is stalled, since it could neither win an election nor persist anything in
 * time. A leader transfers leadership to a voter with a working disk, and steps down if that fails. A voter neither
 * encourages an election that would need its vote nor becomes a candidate.
 */
final class StalledDisk {
    /** A disk is considered stalled when a write has waited for this many minimum election timeouts. */
    private static final int SICK_TIMEOUTS = 2;

    private static final int DEAD_TIMEOUTS = 5;

    private final RaftServer server;
    private long unsyncedNanos;

    StalledDisk(RaftServer server) {
        this.server = server;
    }

    long unsyncedNanos() {
        return unsyncedNanos;
    }

    boolean isSick() {
        return waitsFor(SICK_TIMEOUTS, unsyncedNanos);
    }

    private boolean waitsFor(int timeouts, long nanos) {
        return nanos >= timeouts * server.settings.electionTimeoutNanos();
    }

    /**
     * Records the age of the oldest unsynced write (0 if none). A leader with a stalled disk tries to transfer
     * leadership.
     */
    void onDelay(long oldestUnsyncedNanos, long now) {
        unsyncedNanos = oldestUnsyncedNanos;
        Leadership leadership = server.leadership();
        if (leadership == null || !isSick() || leadership.transfer().isPending()) {
            return;
        }
        Progress successor = Successor.best(
                leadership,
                server.configuration(),
                peer -> leadership.hasContact(peer.peer, now)
                        && peer.isWhole()
                        && !waitsFor(SICK_TIMEOUTS, peer.unsyncedNanos));
        if (successor == null) {
            return; // No healthy voter can take over, so remain the leader.
        }
        if (waitsFor(DEAD_TIMEOUTS, unsyncedNanos)) {
            server.roles.stepDown("the disk is stalled, and no other member took over", now);
        } else {
            leadership.transfer().start(0, successor.peer, now);
        }
    }
}
