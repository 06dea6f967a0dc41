package io.fairlead.server.observability.diagnostics;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Statistics of this member: store size, free disk space, version, start time and recent history.
 *
 * <p><b>Threads:</b> any.
 */
public final class MemberStats implements AutoCloseable {
    private final LeaderJobs jobs;
    private final LongSupplier storeBytes;
    private final IntSupplier otherHistoryBackups;
    private final Path directory;
    private final String version;
    private final long startedMillis;
    private final StatsHistory history;
    private final Worker worker;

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

    LeaderJobs jobs() {
        return jobs;
    }

    StatsHistory history() {
        return history;
    }

    long storeBytes() {
        return storeBytes.getAsLong();
    }

    /** Returns the free disk space, or 0 if it cannot be determined. */
    long freeBytes() {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    int otherHistoryBackups() {
        return otherHistoryBackups.getAsInt();
    }

    String version() {
        return version;
    }

    long startedMillis() {
        return startedMillis;
    }

    @Override
    public void close() {
        worker.close();
    }
}
