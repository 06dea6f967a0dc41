package io.fairlead.server;

import io.fairlead.kv.comparison.ComparisonSchedule;
import io.fairlead.kv.space.Retention;
import io.fairlead.server.common.Internal;
import java.time.Duration;
import java.util.List;

/**
 * Settings of the cluster and its store. They have the same meaning as in etcd.
 *
 * @param forceNewCluster whether this member must be the only voter; {@code bin/etcd} removes the others first
 * @param strictReconfigCheck whether membership changes that could cause quorum loss are rejected
 * @param maxLearners the maximum number of learners
 * @param quotaBackendBytes how large the store may grow: 0 for etcd's default, 2 GiB; negative for no limit
 * @param autoCompactionMode the unit of {@code autoCompactionRetention}
 * @param autoCompactionRetention how much history is kept, in nanoseconds or revisions; 0 for no such limit
 * @param checksAtStart whether members compare their stores when this one starts
 * @param corruptCheckInterval how often members compare their stores; zero for never
 * @param comparesCompactions whether members also compare their stores after compactions
 * @param compactHashCheckInterval the minimum time between two comparisons after compactions
 * @param checkedNetworks CIDR ranges that health checks may probe in addition to the default
 * @param backups settings of this member's periodic backups
 * @param compactsAtQuota whether the oldest history is compacted when the store approaches its quota
 * @param reconfigHealthInterval how long a member must have been connected before the strict check counts it as healthy
 * @param compactionBatchLimit how many records a compaction deletes in one batch; 0 for the store's default
 * @param compactionSleepInterval the pause between those batches; zero for the store's default
 */
public record ClusterRules(
        boolean forceNewCluster,
        boolean strictReconfigCheck,
        int maxLearners,
        long quotaBackendBytes,
        AutoCompactionMode autoCompactionMode,
        long autoCompactionRetention,
        boolean checksAtStart,
        Duration corruptCheckInterval,
        boolean comparesCompactions,
        Duration compactHashCheckInterval,
        List<String> checkedNetworks,
        BackupRules backups,
        boolean compactsAtQuota,
        Duration reconfigHealthInterval,
        int compactionBatchLimit,
        Duration compactionSleepInterval) {

    /** Rules under which only {@code autoCompactionRetention} compacts history, as in etcd. */
    public ClusterRules(
            boolean forceNewCluster,
            boolean strictReconfigCheck,
            int maxLearners,
            long quotaBackendBytes,
            AutoCompactionMode autoCompactionMode,
            long autoCompactionRetention,
            boolean checksAtStart,
            Duration corruptCheckInterval,
            boolean comparesCompactions,
            Duration compactHashCheckInterval,
            List<String> checkedNetworks,
            BackupRules backups) {
        this(
                forceNewCluster,
                strictReconfigCheck,
                maxLearners,
                quotaBackendBytes,
                autoCompactionMode,
                autoCompactionRetention,
                checksAtStart,
                corruptCheckInterval,
                comparesCompactions,
                compactHashCheckInterval,
                checkedNetworks,
                backups,
                false,
                Duration.ZERO,
                0,
                Duration.ZERO);
    }

    /** The unit in which history retention is measured. */
    public enum AutoCompactionMode {
        /** Time. */
        PERIODIC,
        /** Revisions. */
        REVISION
    }

    /** How much history is kept. */
    @Internal
    public Retention retention() {
        if (autoCompactionRetention == 0) {
            return Retention.KEEP_ALL;
        }
        return autoCompactionMode == AutoCompactionMode.REVISION
                ? Retention.ofRevisions(autoCompactionRetention)
                : Retention.ofTime(Duration.ofNanos(autoCompactionRetention));
    }

    /** When members compare their stores. */
    @Internal
    public ComparisonSchedule comparisons() {
        return new ComparisonSchedule(
                corruptCheckInterval, checksAtStart, comparesCompactions ? compactHashCheckInterval : Duration.ZERO);
    }

    /** The defaults. */
    public static final ClusterRules DEFAULTS = new ClusterRules(
            false,
            true,
            1,
            0,
            AutoCompactionMode.PERIODIC,
            0,
            false,
            Duration.ofHours(6),
            false,
            Duration.ofMinutes(1),
            List.of(),
            BackupRules.DEFAULTS,
            true,
            Duration.ZERO,
            0,
            Duration.ZERO);
}
