package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The base class of workloads in which the holder of a lock writes with a fencing token.
 *
 * @param <H> what a client needs to write as the holder
 */
abstract class FencingWorkload<H> extends ModelWorkload {
    private static final String FORMER_WRITE = "write as a former holder";
    private static final int MIN_LOCKS = 3;
    private static final int WRITES = 10;

    /** Ends the writes early if calls are slow or far apart, so that waiting clients get the lock before they time out. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(2);

    private final Map<String, H> lastHolds = new ConcurrentHashMap<>();

    /** Makes and records one write, and returns whether it was accepted. */
    interface Writer<H> {
        boolean write(Map<String, ?> requestFields, H hold) throws Exception;
    }

    FencingWorkload(String propertyName) {
        super(HistoryModel.FENCES, propertyName);
    }

    /** Returns a lock's number. Only holders write, so more clients need more locks to reach a higher rate. */
    static int randomLock(ClientSession session) {
        return session.random().nextInt(Math.max(MIN_LOCKS, session.clientCount() / 3));
    }

    /**
     * Writes as the holder, and then once as the previous holder. Few faults last long enough for a holder to lose its
     * lock, so the check would otherwise have no such write to judge.
     */
    final void writeAsCurrentAndFormerHolder(ClientSession session, String lock, H hold, Writer<H> writer)
            throws Exception {
        H former = lastHolds.put(lock, hold);
        long end = System.nanoTime() + MAX_HOLD.toNanos();
        boolean isHolder = true;
        for (int i = 0; i < WRITES && isHolder && session.isRunning() && System.nanoTime() - end < 0; i++) {
            isHolder = writer.write(Map.of("f", "write", "key", lock), hold);
        }
        if (former != null) {
            var unused = writer.write(Map.of("f", "write", "op", FORMER_WRITE, "key", lock), former);
        }
    }

    @Override
    public final Set<String> requiredOperations() {
        return Set.of("acquire", "write", FORMER_WRITE);
    }

    /** The lock may be held by another client, and the lease may have expired. */
    @Override
    public final Set<String> refusableOperations() {
        return Set.of("acquire", "release");
    }
}
