package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The components that all groups of a process share.
 *
 * @param incarnation the number that identifies this member's data directory
 * @param handlerWorker returns the worker for {@code setLeaderQueryHandler} handlers, and starts it on first use
 * @param timeoutWarningLogged whether the warning about a too short election timeout has been logged
 * @param inlineSyncActive whether any group is currently syncing its log on a loop thread
 */
record HostContext(
        long memberId,
        long incarnation,
        AtomicBoolean transportStarted,
        RaftConfig config,
        Transport transport,
        HeartbeatBundler bundler,
        PeerRegistry peers,
        Clock clock,
        Metrics metrics,
        Supplier<Worker> handlerWorker,
        SnapshotThrottles snapshotThrottles,
        LogMemory logMemory,
        CatchUpReads catchUpReads,
        AtomicBoolean timeoutWarningLogged,
        AtomicBoolean inlineSyncActive) {}
