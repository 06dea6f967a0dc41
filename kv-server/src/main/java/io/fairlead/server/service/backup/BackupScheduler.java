package io.fairlead.server.service.backup;

import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.Member;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.BackupRules;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves periodic backups of this member's store. Each contains all writes acknowledged before it started, so a
 * partitioned member saves none. A failed backup is logged and retried early.
 *
 * <p>Only backups of the store's own history count for the schedule. A cluster that has started empty reports those of
 * other histories, because it may have replaced a cluster that should have been restored.
 *
 * <p><b>Threads:</b> a dedicated worker, which blocks on the disk.
 */
public final class BackupScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
    private static final int BLOB_BYTES = 256 << 10;

    /** A failed backup is retried after the interval divided by this. */
    private static final int RETRY_DIVISOR = 10;

    /** How often the store's history is checked between two backups. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** How often the directory is searched for backups of other histories. */
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(30);

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Supplier<List<Member>> members;
    private final Clock clock = Clock.systemUTC();
    private final Duration interval;
    private final BackupFiles files;
    private final Worker worker;
    private final boolean isOn;
    private volatile @Nullable Instant newest;
    private volatile @Nullable KvBackup inProgress;
    private volatile boolean isClosed;
    private volatile int otherHistoryFiles;

    // Only the worker uses these.
    private @Nullable StoreHistory scheduledHistory;
    private long backupDueNanos;
    private long searchDueNanos;

    /** The retry delay while there is no leader, as at the first start. It doubles. Only the worker uses it. */
    private Duration leaderRetry = Duration.ofSeconds(1);

    /**
     * Creates a scheduler that has not started.
     *
     * @param name the member's name, used in file names
     * @param members supplies the member list that is stored in the backup
     */
    public BackupScheduler(
            BackupRules rules,
            String name,
            RaftGroup<KvResult> group,
            KvStore store,
            Supplier<List<Member>> members,
            Workers workers) {
        this.group = group;
        this.store = store;
        this.members = members;
        interval = rules.interval();
        files = new BackupFiles(Path.of(rules.directory()), name, rules.maxBackups());
        worker = workers.start("backups");
        isOn = rules.isOn();
    }

    /** Starts the schedule if backups are enabled. The first backup starts immediately unless a recent one exists. */
    public void start(PrometheusRegistry registry) {
        if (isOn) {
            GaugeWithCallback.builder()
                    .name("fairlead_backup_age_seconds")
                    .help("Seconds since this member's latest backup started; +Inf if it has no backup.")
                    .callback(callback -> callback.call(ageSeconds()))
                    .register(registry);
            GaugeWithCallback.builder()
                    .name("fairlead_backup_other_history_files")
                    .help("Backups of another cluster in --backup-dir, if this cluster was created empty; otherwise 0.")
                    .callback(callback -> callback.call(otherHistoryFiles))
                    .register(registry);
            worker.execute(this::check);
        }
    }

    /** The number of backups which show that this cluster may have replaced another by mistake. */
    public int otherHistoryFiles() {
        return otherHistoryFiles;
    }

    private double ageSeconds() {
        Instant made = newest;
        return made == null
                ? Double.POSITIVE_INFINITY
                : Math.max(0, Duration.between(made, clock.instant()).toMillis() / 1e3);
    }

    private void check() {
        if (isClosed || group.isStopped()) {
            return;
        }
        BackupOwner owner = BackupOwner.of(store);
        if (!owner.isKnown()) {
            // There is nothing to save until the cluster is created or joined.
            worker.schedule(CHECK_INTERVAL.toNanos(), this::check);
            return;
        }
        if (!owner.history().equals(scheduledHistory)) {
            startSchedule(owner);
        }
        if (System.nanoTime() - searchDueNanos >= 0) {
            searchOtherHistories(owner);
        }
        long remainingNanos = backupDueNanos - System.nanoTime();
        if (remainingNanos > 0) {
            worker.schedule(Math.min(remainingNanos, CHECK_INTERVAL.toNanos()), this::check);
        } else {
            startBackup();
        }
    }

    private void startSchedule(BackupOwner owner) {
        scheduledHistory = owner.history();
        Instant made = null;
        try {
            made = files.newest(owner).orElse(null);
        } catch (IOException e) {
            LOG.warn("cannot determine the time of the last backup: cause={}", e.toString());
        }
        newest = made;
        Duration age = made == null ? interval : Duration.between(made, clock.instant());
        // A negative age comes from a wrong clock, and must not delay the backup.
        boolean isDue = age.isNegative() || age.compareTo(interval) >= 0;
        searchDueNanos = System.nanoTime();
        backupDueNanos = searchDueNanos + (isDue ? 0 : interval.minus(age).toNanos());
    }

    private void searchOtherHistories(BackupOwner owner) {
        searchDueNanos = System.nanoTime() + SEARCH_INTERVAL.toNanos();
        try {
            List<Path> found = owner.startedEmpty() ? files.ofOtherHistories(owner) : List.of();
            if (!found.isEmpty() && otherHistoryFiles == 0) {
                LOG.warn(
                        "found backups of another history: this cluster was created empty, and may have replaced one"
                                + " that lost its data. To get that data back, stop all members, move their data"
                                + " directories away, and start them with --initial-backup-file. Otherwise move these"
                                + " backups out of --backup-dir; they are never deleted: files={} newest={}",
                        found.size(),
                        found.get(0));
            }
            otherHistoryFiles = found.size();
        } catch (IOException e) {
            LOG.debug("cannot list the backups: cause={}", e.toString()); // The next backup reports it.
        }
    }

    private void schedule(Duration delay) {
        backupDueNanos = System.nanoTime() + delay.toNanos();
        worker.execute(this::check);
    }

    private void startBackup() {
        var unused = group.readBarrier(Consistency.LINEARIZABLE).whenComplete((index, failure) -> {
            if (failure == null) {
                worker.execute(this::save);
            } else {
                worker.execute(() -> onNoLeader(failure));
            }
        });
    }

    private void save() {
        leaderRetry = Duration.ofSeconds(1);
        Instant startedAt = clock.instant();
        try (KvBackup backup = store.backup(members.get(), BLOB_BYTES)) {
            inProgress = backup;
            if (isClosed) {
                return;
            }
            if (store.isCorrupt()
                    || store.hasAlarm(AlarmType.CORRUPT)
                    || store.differingMembers().contains(group.memberId())) {
                // It would replace the backups from which the cluster has to be restored.
                throw new IOException("this member's store is corrupt, or the CORRUPT alarm is active");
            }
            Path file = files.save(backup, BackupOwner.of(store), startedAt);
            newest = startedAt;
            searchDueNanos = System.nanoTime();
            LOG.info(
                    "backup saved: file={} bytes={} seconds={}",
                    file,
                    backup.bytes(),
                    Duration.between(startedAt, clock.instant()).toSeconds());
            schedule(interval);
        } catch (IOException | RuntimeException e) {
            onFailure(e, interval.dividedBy(RETRY_DIVISOR));
        } finally {
            inProgress = null;
        }
    }

    private void onNoLeader(Throwable cause) {
        Duration limit = interval.dividedBy(RETRY_DIVISOR);
        Duration delay = leaderRetry.compareTo(limit) < 0 ? leaderRetry : limit;
        leaderRetry = delay.multipliedBy(2);
        onFailure(cause, delay);
    }

    private void onFailure(Throwable cause, Duration delay) {
        if (isClosed) {
            return;
        }
        LOG.warn("backup failed; retrying in {} s: cause={}", delay.toSeconds(), cause.toString());
        schedule(delay);
    }

    /** Cancels a backup in progress. */
    @Override
    public void close() {
        isClosed = true;
        KvBackup open = inProgress;
        if (open != null) {
            open.close();
        }
        worker.close();
    }
}
