package io.fairlead.server;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;

/** Counts the log entries that requests have caused. */
public final class LogEntries {
    private LogEntries() {}

    /** Returns the number of applied entries, without those of the lease clock, which come with time. */
    public static long count(Replica replica) {
        return replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Replica.Freshness.LINEARIZABLE,
                        Replica.Length.SHORT,
                        LogEntries::countIn)
                .toCompletableFuture()
                .join();
    }

    private static long countIn(KvStore store) {
        long clockEntries = store.leaseClock().sequence();
        long applied = store.appliedIndex();
        // The two numbers belong together only if no clock entry came in between.
        return store.leaseClock().sequence() == clockEntries ? applied - clockEntries : countIn(store);
    }
}
