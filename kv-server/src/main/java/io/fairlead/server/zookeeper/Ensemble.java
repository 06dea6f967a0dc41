package io.fairlead.server.zookeeper;

import io.fairlead.server.replica.Replica;
import java.util.Map;
import java.util.concurrent.Executor;

/** What the connections of this member share. */
record Ensemble(
        Replica replica,

        Executor loop,
        Mirror mirror,
        Sessions sessions,
        WatchTable watches,
        Traffic traffic,
        Map<String, Runnable> onSessionChange) {}
