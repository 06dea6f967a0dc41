package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.limits.Limit;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what ZooKeeper's protocol cannot tell a client: the limit that it has exceeded, or why its znode is not an
 * instance. Each cause is logged at most once in ten seconds. <b>Threads:</b> any.
 */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_LINES_PER_PERIOD = 32;

    private static final Set<String> LOGGED = new HashSet<>();
    private static long periodStartNanos = System.nanoTime();

    private RefusalLog() {}

    /** Counts and logs a limit that has a fixed maximum. */
    static void exceeded(Limit limit, String client) {
        log(limit.tooLarge(limit.maxText()), client);
    }

    static void log(Throwable cause, String client) {
        log(String.valueOf(cause.getMessage()), client);
    }

    static void log(String cause, String client) {
        if (isDue(cause)) {
            LOG.warn("ZooKeeper request rejected: client={} cause={}", client, cause);
        }
    }

    /** Logs why a service znode is not an instance. Returns false if the line was suppressed. */
    static boolean logUnregistered(String path, String cause) {
        boolean isDue = isDue(TreePaths.parent(path) + " " + cause);
        if (isDue) {
            // The parameters of a Dubbo URL can contain a token.
            LOG.warn("service znode is not an instance: path={} cause={}", path.split("(?i)%3F", 2)[0], cause);
        }
        return isDue;
    }

    /** Returns whether a cause may be logged now, and notes that it is. */
    static synchronized boolean isDue(String cause) {
        long now = System.nanoTime();
        if (now - periodStartNanos > PERIOD_NANOS) {
            periodStartNanos = now;
            LOGGED.clear();
        }
        return LOGGED.size() < MAX_LINES_PER_PERIOD && LOGGED.add(cause);
    }
}
