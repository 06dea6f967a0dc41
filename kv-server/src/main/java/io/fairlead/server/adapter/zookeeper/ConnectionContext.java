package io.fairlead.server.adapter.zookeeper;

import io.fairlead.server.replica.FloodGate;
import io.fairlead.server.replica.Replica;
import java.util.Map;
import java.util.concurrent.Executor;

/** State shared by all ZooKeeper connections of this member. */
record ConnectionContext(
        Replica replica,
        ZooKeeperOptions options,
        Executor loop,
        TreeCache treeCache,
        SessionTracker sessions,
        SessionOwners owners,
        ChrootOpener chroots,
        WatchTable watches,
        TurnQueue turns,
        FloodGate.Lane burstLane,
        ZooKeeperStats serverStats,
        Map<String, Runnable> sessionListeners) {}
