package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.TermStart;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the oldest log entries once a snapshot or the state machine has made their effects durable. Recent entries
 * are retained for lagging followers.
 *
 * <p><b>Threads:</b> the loop decides what to delete, and the background worker deletes it.
 *
 * <p><b>Failure:</b> a failed compaction is logged, and retried when more entries can be deleted.
 */
final class LogCompactor {
    private static final Logger log = LoggerFactory.getLogger(LogCompactor.class);

    private final long groupId;
    private final CallbackFailures failures;
    private final RetentionPolicy retention;
    private final LogStore entries;
    private final ConfigurationFile configurations;
    private final HistoryFiles history;
    private final Worker background;
    private final LongConsumer compacted;
    private long writtenConfigurationIndex;
    private List<TermStart> writtenTerms = List.of();
    private long lastTargetIndex;
    private boolean running;
    private boolean blockedByFollower;

    /**
     * Creates the log compactor of a group.
     *
     * @param writtenConfiguration the index of the configuration that is stored in the configuration file
     * @param compacted receives the log's new first index, on the background worker
     */
    LogCompactor(
            long groupId,
            CallbackFailures failures,
            RaftConfig config,
            LogStore entries,
            ConfigurationFile configurations,
            HistoryFiles history,
            long writtenConfiguration,
            Worker background,
            LongConsumer compacted) {
        this.groupId = groupId;
        this.failures = failures;
        this.retention = new RetentionPolicy(config.retainedEntries(), config.retainedBytes());
        this.entries = entries;
        this.configurations = configurations;
        this.writtenConfigurationIndex = writtenConfiguration;
        this.history = history;
        this.background = background;
        this.compacted = compacted;
    }

    /**
     * Starts a compaction if enough entries can be deleted. It never goes beyond {@code durableIndex}: the log holds
     * this member's only durable copy of later commands, so a crash would lose them (§7).
     */
    void maybeCompact(RaftServer server, long appliedIndex, long durableIndex, long now) {
        blockedByFollower = false;
        if (running || durableIndex <= lastTargetIndex) {
            return;
        }
        RetentionPolicy.LogExtent log =
                new RetentionPolicy.LogExtent(server.firstIndex(), server.lastIndex(), entries.sizeBytes());
        long minTarget = lastTargetIndex + Math.max(1, retention.retainedEntryCount(log) / 8);
        long desiredTarget = retention.desiredCompactionIndex(log, Math.min(appliedIndex, durableIndex));
        long target = retention.allowedCompactionIndex(log, desiredTarget, server.compactableUpTo(desiredTarget, now));
        if (target < minTarget || target < server.firstIndex()) {
            blockedByFollower = desiredTarget >= minTarget;
            return;
        }
        ConfigurationAt configuration = server.configurationAt(target);
        running = true;
        List<TermStart> terms = server.committedTerms(target);
        background.execute(() -> compact(target, configuration, terms));
        lastTargetIndex = target;
    }

    private void compact(long target, ConfigurationAt configuration, List<TermStart> terms) {
        try {
            // Save the configuration before deleting its entry (§7). Otherwise a restart would restore an older
            // configuration, and count majorities among the wrong members.
            saveConfiguration(configuration, target);
            saveTerms(terms);
            entries.compact(target + 1);
            log.debug("log compacted: group={} index={}", groupId, target);
        } catch (IOException e) {
            failures.count(e);
            log.warn("log compaction failed: group={} index={}", groupId, target, e);
        }
        // Report the first index even after a failure, because some entries may already have been deleted.
        compacted.accept(entries.firstIndex());
    }

    /** A failure does not stop the compaction, which may be what frees a full disk. */
    private void saveTerms(List<TermStart> terms) {
        try {
            if (!terms.equals(writtenTerms)) {
                history.writeTerms(terms);
                writtenTerms = terms;
            }
        } catch (IOException e) {
            failures.count(e);
            log.warn("could not save the terms of compacted entries: group={}", groupId, e);
        }
    }

    private void saveConfiguration(ConfigurationAt configuration, long target) throws IOException {
        if (configuration.id().index() > writtenConfigurationIndex
                && configuration.id().index() <= target) {
            configurations.write(configuration);
            writtenConfigurationIndex = configuration.id().index();
        }
    }

    /** Saves the configuration and terms that an installed snapshot brought, because a start may ignore a snapshot without contents. */
    void saveConfigurationAtLogStart(RaftServer server) {
        long index = server.firstIndex() - 1;
        ConfigurationAt configuration = server.configurationAt(index);
        List<TermStart> terms = server.committedTerms(index);
        background.execute(() -> {
            try {
                saveConfiguration(configuration, index);
                saveTerms(terms);
            } catch (IOException e) {
                failures.count(e);
                log.warn("could not save the configuration: group={} index={}", groupId, index, e);
            }
        });
    }

    /**
     * Returns whether compaction is waiting for a follower that still needs the entries, and should be retried later.
     */
    boolean isBlockedByFollower() {
        return blockedByFollower;
    }

    /** Records that the running compaction has ended, so that another can start. */
    void onCompactionFinished() {
        running = false;
    }
}
