package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Transport;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The components that all groups of a process share, apart from the workers.
 *
 * @param advised whether the warning about a too short election timeout has been logged
 * @param loopWaits whether any group is currently syncing its log on a loop thread
 */
record HostParts(
        long memberId,
        RaftConfig config,
        Transport transport,
        Bundler bundler,
        Peers peers,
        Clock clock,
        Metrics metrics,
        SnapshotRates snapshotRates,
        AtomicBoolean advised,
        AtomicBoolean loopWaits) {}
