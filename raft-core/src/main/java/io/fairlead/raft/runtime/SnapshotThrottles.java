package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Clock;

/**
 * The bandwidth limits for incoming and outgoing snapshots, shared by all groups of a process.
 *
 * <p><b>Threads:</b> the background worker.
 */
record SnapshotThrottles(Throttle incoming, Throttle outgoing) {
    static SnapshotThrottles of(long bytesPerSecond, Clock clock) {
        return new SnapshotThrottles(new Throttle(bytesPerSecond, clock), new Throttle(bytesPerSecond, clock));
    }
}
