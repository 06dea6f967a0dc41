package io.fairlead.raft.runtime;

import io.fairlead.raft.core.SplitMix;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Configuration.Sessions;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;

/**
 * The stores, state machine and workers of one group.
 *
 * @param host the components that all groups of the process share
 * @param initial the members that the application listed when it opened the group
 * @param sessions whether this member opened the group with sessions
 * @param random a random generator that gets a new seed each time the group is opened
 */
record GroupContext<R>(
        HostContext host,
        long groupId,
        Configuration initial,
        LogStore log,
        SnapshotStore snapshots,
        StateSnapshots stateSnapshots,
        ConfigurationFile configurationFile,
        NewestConfigurationStore newestConfiguration,
        RepairStateFile repairStateFile,
        HistoryFiles historyFiles,
        StateMachine<R> stateMachine,
        Sessions sessions,
        GroupWorkers workers,
        SplitMix random) {}
