package io.fairlead.server.zookeeper;

import java.util.LongSummaryStatistics;

/** What monitors are told of the requests so far. */
final class Traffic {
    long received;
    long sent;

    /** How long requests have waited for the cluster, in milliseconds. */
    final LongSummaryStatistics waits = new LongSummaryStatistics();
}
