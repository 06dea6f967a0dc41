package io.fairlead.bench.peers;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** Waits for a leader. */
public final class LeaderFinder {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private LeaderFinder() {}

    /** Waits until one of {@code count} members reports itself as the leader, and returns its index. */
    public static int awaitLeader(int count, IntFunction<Boolean> isLeader)
            throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (System.nanoTime() < deadline) {
            for (int i = 0; i < count; i++) {
                if (isLeader.apply(i)) {
                    return i;
                }
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
        throw new TimeoutException("no leader");
    }

    /** Returns the index of the first member that reports itself as the leader, or {@code former} if none does. */
    public static int findLeaderOrElse(int former, int count, IntFunction<Boolean> isLeader) {
        for (int i = 0; i < count; i++) {
            if (isLeader.apply(i)) {
                return i;
            }
        }
        return former;
    }
}
