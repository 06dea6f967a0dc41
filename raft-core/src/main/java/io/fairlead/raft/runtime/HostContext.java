package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Transport;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The components that all groups of a process share, apart from the workers.
 *
 * @param timeoutWarningLogged whether the warning about a too short election timeout has been logged
 * @param inlineSyncActive whether any group is currently syncing its log on a loop thread
 */
record HostContext(
        long memberId,
        RaftConfig config,
        Transport transport,
        HeartbeatBundler bundler,
        PeerRegistry peers,
        Clock clock,
        Metrics metrics,
        SnapshotThrottles snapshotThrottles,
        AtomicBoolean timeoutWarningLogged,
        AtomicBoolean inlineSyncActive) {}
