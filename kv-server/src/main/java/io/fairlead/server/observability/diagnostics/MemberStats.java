package io.fairlead.server.observability.diagnostics;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Standing;
import io.fairlead.server.service.sso.FailedChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Statistics of this member: store size, free disk space, version, start time and recent history.
 *
 * <p><b>Threads:</b> any.
 */
public final class MemberStats implements AutoCloseable {
    private final Replica replica;
    private final LeaderJobs jobs;
    private final LongSupplier storeBytes;
    private final IntSupplier otherHistoryBackups;
    private final Path directory;
    private final String version;
    private final long startedMillis;
    private final StatsHistory history;
    private final Worker worker;
    private volatile @Nullable FailedChecks ssoChecks;

    /**
     * Starts sampling this member every few seconds.
     *
     * @param storeBytes the size of the store
     * @param otherHistoryBackups the number of backups of a cluster that this one may have replaced
     * @param directory a directory on the store's disk
     * @param version the server version
     * @param worker closed with this object
     */
    public MemberStats(
            Replica replica,
            LeaderJobs jobs,
            LongSupplier storeBytes,
            IntSupplier otherHistoryBackups,
            Path directory,
            String version,
            LatencyTracker latencyTracker,
            Clock clock,
            Worker worker) {
        this.replica = replica;
        this.jobs = jobs;
        this.storeBytes = storeBytes;
        this.otherHistoryBackups = otherHistoryBackups;
        this.directory = directory;
        this.version = version;
        this.startedMillis = clock.millis();
        this.history = new StatsHistory(replica, storeBytes, latencyTracker, clock, worker);
        this.worker = worker;
        history.start();
    }

    /** Adds the checks of single sign-on users, which start later than this object. */
    public void include(FailedChecks checks) {
        ssoChecks = checks;
    }

    /** Returns what {@link PeerDiagnosticsEndpoints#STATE} reports. */
    ObjectNode state() {
        Standing standing = replica.raftStatus();
        ArrayNode alarms = JsonNodeFactory.instance.arrayNode();
        replica.alarms().forEach(alarm -> alarms.add(alarm.name()));
        ArrayNode failingJobs = JsonNodeFactory.instance.arrayNode();
        jobs.statuses().stream()
                .filter(LeaderJobs.Status::isFailing)
                .forEach(job -> failingJobs
                        .addObject()
                        .put("name", job.name())
                        .put("seconds", job.stalled().toSeconds())
                        .put("cause", job.cause()));
        ObjectNode state = JsonNodeFactory.instance.objectNode();
        FailedChecks checks = ssoChecks;
        FailedChecks.Summary failed = checks == null ? null : checks.summary();
        if (failed != null && failed.users() > 0) {
            state.putObject("failingSsoChecks")
                    .put("users", failed.users())
                    .put("suspended", failed.suspended())
                    .put("seconds", failed.seconds())
                    .put("cause", failed.cause());
        }
        return state.put("leader", Long.toHexString(standing.leader()))
                .put("term", standing.term())
                .put("applied", standing.appliedIndex())
                .put("revision", replica.revision())
                .put("storeBytes", storeBytes.getAsLong())
                .put("freeBytes", freeBytes())
                .put("otherHistoryBackups", otherHistoryBackups.getAsInt())
                .put("isInRepair", replica.catchUp().isInRepair())
                .put("version", version)
                .put("startedMillis", startedMillis)
                .put("clockMillis", System.currentTimeMillis())
                .<ObjectNode>set("alarms", alarms)
                .set("failingJobs", failingJobs);
    }

    StatsHistory history() {
        return history;
    }

    /** Returns the free disk space, or 0 if it cannot be determined. */
    private long freeBytes() {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
