package io.fairlead.server.adapter.zookeeper;

import java.util.LongSummaryStatistics;

/** Request statistics of all ZooKeeper connections, reported by the four-letter commands. */
final class ZooKeeperStats {
    long received;
    long sent;

    /** How long requests have waited for the cluster, in milliseconds. */
    final LongSummaryStatistics latencies = new LongSummaryStatistics();

    private final long startNanos = System.nanoTime();

    long uptimeMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
