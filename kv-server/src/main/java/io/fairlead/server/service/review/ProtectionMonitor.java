package io.fairlead.server.service.review;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each of the {@link SetupWarnings} once, because a namespace may have been protected long ago.
 *
 * <p><b>Threads:</b> one run at a time, on a thread that allows long reads.
 */
public final class ProtectionMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectionMonitor.class);

    private volatile Set<Finding> logged = Set.of();

    private record Finding(String namespace, String warning) {}

    private ProtectionMonitor() {}

    /** Adds the leader's job. */
    public static void start(Replica replica, LeaderJobs jobs) {
        ProtectionMonitor monitor = new ProtectionMonitor();
        jobs.every(
                Duration.ofMinutes(1),
                "protection-warnings",
                run -> replica.accounts().hasApiTokens()
                        ? ServerReads.localLong(replica, ProtectionMonitor::find)
                                .thenAccept(monitor::logNew)
                        : CompletableFuture.completedFuture(true));
    }

    private static Set<Finding> find(KvStore store) {
        Set<Finding> found = new HashSet<>();
        StoreOps.scan(store, StoreOps.range(SystemKeys.REVIEW_PROTECTIONS), store.currentRevision(), entry -> {
            String namespace = entry.getKey().toStringUtf8().substring(SystemKeys.REVIEW_PROTECTIONS.length());
            SetupWarnings.of(store.accounts(), namespace)
                    .forEach(warning -> found.add(new Finding(namespace, warning)));
        });
        return found;
    }

    private void logNew(Set<Finding> found) {
        found.stream()
                .filter(one -> !logged.contains(one))
                .forEach(one -> LOG.warn(
                        "check the API tokens of a protected namespace: namespace={} warning={}",
                        one.namespace,
                        one.warning));
        logged = found;
    }
}
