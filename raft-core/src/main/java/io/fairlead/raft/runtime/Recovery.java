package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.core.HistoryTag;
import io.fairlead.raft.core.RestoredState;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.core.UnknownMemberMessage;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Configuration.Sessions;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.LogStore.ConfigurationEntry;
import io.fairlead.raft.spi.LogStore.Recovered;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the log, snapshot and state machine of a member at startup, and holds the result.
 *
 * @param restored the initial state of the core
 * @param applied the last entry that the state machine has applied
 * @param replayedFrom the applier receives the entries after this one; it is {@code applied} unless data was lost
 * @param appliedConfiguration the active configuration at {@code replayedFrom}
 * @param writtenConfigurationIndex the index of the configuration in the {@link ConfigurationFile}
 * @param snapshot the snapshot that the member starts from
 */
record Recovery(
        RestoredState restored,
        EntryId applied,
        EntryId replayedFrom,
        ConfigurationAt appliedConfiguration,
        long writtenConfigurationIndex,
        RecoveredSnapshot snapshot) {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    /**
     * Recovers a member's state from disk, on the calling thread.
     *
     * @param initial the configuration for bootstrapping a new group; ignored if this member has already joined
     * @throws IOException if the disk fails
     * @throws GroupStoppedException if the group's only voter has lost data, or the state is from another history
     * @throws InvalidConfigException if this member is not among the initial members
     */
    static Recovery recover(GroupContext<?> context, Configuration initial) throws IOException {
        long self = context.host().memberId();
        Recovered recovered = context.log().recovered();
        long durableIndex = context.stateSnapshots().recover();
        RecoveredSnapshot found = RecoveredSnapshot.find(context.snapshots(), context.log(), recovered, durableIndex);
        @Nullable SnapshotMeta snapshot = found.meta();
        Optional<ConfigurationAt> written = context.configurationFile().read();
        StartDecision.DiskState disk = new StartDecision.DiskState(
                recovered.hardState(),
                recovered.last(),
                recovered.corruption() != null,
                snapshot,
                written.isPresent(),
                context.repairStateFile().read().orElse(null),
                context.historyFiles().readHistoryId(),
                durableIndex,
                durableIndex == 0 ? 0 : context.stateMachine().historyId());
        StartDecision decision = StartDecision.of(self, !initial.members().isEmpty(), disk);
        if (decision == StartDecision.REFUSE_STATE) {
            throw context.historyFiles()
                    .foreignStateException("its state machine has applied entries up to " + durableIndex
                            + ", but it has no Raft files that show which cluster they are from");
        }
        context.stateSnapshots().onHistoryConfirmed(disk.historyId());
        boolean fresh = disk.isFresh();
        boolean bootstraps = decision == StartDecision.BOOTSTRAP;
        if (bootstraps && !initial.members().isEmpty() && initial.member(self).isEmpty()) {
            throw new InvalidConfigException(List.of(UnknownMemberMessage.format(self, initial.members())
                    + ", or use an empty membership to join a group whose leader adds this member"));
        }
        ConfigurationAt requested = new ConfigurationAt(EntryId.ZERO, initial);
        ConfigurationAt base = bootstraps ? requested : written.orElse(requested);
        ConfigurationAt newest = newestConfiguration(base, snapshot, recovered);
        if (!bootstraps) {
            requireMatchingSessionMode(context, base);
            requireMatchingSessionMode(context, newest);
        }
        if (decision == StartDecision.RESUME) {
            found = StateRecovery.requireSameHistory(
                    context, disk, found, configurationHistory(newerConfiguration(base, snapshot), recovered));
        }
        DataLossDetector lossDetector = new DataLossDetector(
                context, context.newestConfiguration().pickNewer(newest).configuration());
        if (bootstraps) {
            if (written.isPresent()) {
                // Store the new configuration first, because the next step may mark a sole voter as intact.
                context.configurationFile().write(base);
            }
            lossDetector.recordEmptyDisk();
        } else if (decision == StartDecision.START_FROM_SEED) {
            lossDetector.recordSeed();
        } else {
            lossDetector.startRepairIfLogLost(disk.isLogEmpty());
        }
        if (written.isEmpty() || base.configuration().sessions() == Sessions.UNKNOWN) {
            context.configurationFile().write(base);
        }
        if (newest.id().index() > 0) {
            // The member may have crashed after syncing the log but before updating this file.
            context.newestConfiguration().storeIfNewer(newest);
        }
        long applied;
        if (decision == StartDecision.START_FROM_SEED
                && snapshot != null
                && context.snapshots().hasContents(snapshot)) {
            snapshot = StateRecovery.restoreSeed(context, snapshot);
            found = new RecoveredSnapshot(snapshot, false);
            applied = snapshot.lastIncluded().index();
        } else {
            applied = StateRecovery.restore(context, found, durableIndex);
        }
        Recovered log = reconcileLog(context.log(), recovered, snapshot, applied, lossDetector);
        RepairState repairState = lossDetector.repairState();
        EntryId appliedId = new EntryId(termAt(applied, log), applied);
        EntryId replayedFrom = repairState.mayHaveLostEntries() ? log.beforeFirst() : appliedId;
        List<ConfigurationAt> configurations = configurationHistory(newerConfiguration(base, snapshot), log);
        ConfigurationAt appliedConfiguration = configurationAt(replayedFrom.index(), configurations);
        if (!repairState.mayHaveLostEntries()) {
            StateRecovery.updateHistoryId(
                    context, disk, appliedConfiguration.configuration().historyId());
        }
        // State that is ahead of all Raft files may be kept only if the leader has its history.
        long historyId =
                disk.historyId() == 0 && applied > log.last().index() ? disk.stateHistoryId() : disk.historyId();
        LOG.info(
                "Raft log recovered: group={} member={} first={} last={} term={} applied={} snapshot={} fresh={}"
                        + " repairState={} history={}",
                context.groupId(),
                context.host().memberId(),
                log.beforeFirst().index() + 1,
                log.last(),
                log.hardState().term(),
                applied,
                snapshot == null ? 0 : snapshot.lastIncluded().index(),
                fresh,
                repairState,
                Long.toHexString(historyId));
        return new Recovery(
                new RestoredState(
                        log.hardState(),
                        log.beforeFirst(),
                        log.last(),
                        log.terms(),
                        configurations,
                        log.tail(),
                        applied,
                        repairState,
                        fresh,
                        lostEntriesUpperBound(recovered.corruption(), log.hardState()),
                        new RestoredState.History(
                                historyId,
                                disk.historyId() != 0,
                                HistoryTag.newHistoryId(context.random().nextId()),
                                TermRecovery.read(context, log, snapshot),
                                !fresh)),
                appliedId,
                replayedFrom,
                appliedConfiguration,
                written.map(at -> at.id().index()).orElse(0L),
                found);
    }

    /**
     * Makes the log consistent with the snapshot and the state machine, and returns the log's new state. A log that
     * lacks the snapshot's last entry is discarded (figure 13, steps 6 and 7). It remains from an interrupted
     * installation, and its entries may conflict with the committed ones in the snapshot.
     */
    private static Recovered reconcileLog(
            LogStore entries,
            Recovered recovered,
            @Nullable SnapshotMeta snapshot,
            long applied,
            DataLossDetector lossDetector)
            throws IOException {
        Recovered log = recovered;
        if (snapshot != null
                && (!logCoversEntry(log, snapshot.lastIncluded())
                        || TermRecovery.hasOtherLeader(entries, log, snapshot))) {
            log = resetLog(entries, snapshot.lastIncluded(), withTermAtLeast(log.hardState(), snapshot.lastIncluded()));
        }
        // Corruption at the start of the log may have destroyed the stored term.
        if (log.hardState().term() < log.last().term()) {
            log = raiseTerm(entries, log);
        }
        if (applied > log.last().index()) {
            lossDetector.recordDataLoss(
                    "its state machine has applied entry " + applied + ", but its log ends at " + log.last());
        }
        if (applied < log.beforeFirst().index()) {
            lossDetector.recordDataLoss("its state machine applied entry " + applied
                    + ", but its log only starts after " + log.beforeFirst());
            // The remaining entries cannot be applied without the state before them. Clear the log, so that the leader
            // sends both again.
            HardState hardState = log.hardState();
            log = resetLog(entries, EntryId.ZERO, new HardState(hardState.term(), hardState.votedFor(), 0));
        }
        return log;
    }

    private static Recovered resetLog(LogStore entries, EntryId lastIncluded, HardState hardState) throws IOException {
        writeAndSync(entries, lastIncluded, hardState);
        return new Recovered(hardState, lastIncluded, lastIncluded, List.of(), List.of(), List.of(), 0, null);
    }

    private static Recovered raiseTerm(LogStore entries, Recovered log) throws IOException {
        HardState hardState = withTermAtLeast(log.hardState(), log.last());
        writeAndSync(entries, null, hardState);
        return new Recovered(
                hardState,
                log.beforeFirst(),
                log.last(),
                log.terms(),
                log.configurations(),
                log.tail(),
                log.acknowledgedIndex(),
                log.corruption());
    }

    private static void writeAndSync(LogStore entries, @Nullable EntryId reset, HardState hardState)
            throws IOException {
        entries.append(new LogStore.Write(reset, 0, List.of(), hardState));
        entries.sync();
    }

    /** Returns {@code base}, the newest configuration stored outside the log, followed by the later ones in the log. */
    private static List<ConfigurationAt> configurationHistory(ConfigurationAt base, Recovered log) {
        List<ConfigurationAt> configurations = new ArrayList<>();
        // If the log was lost, base can be beyond its end. Put base at index 0 then, because the repair may resend
        // entries from any index.
        configurations.add(
                base.id().index() > log.last().index()
                        ? new ConfigurationAt(EntryId.ZERO, base.configuration())
                        : base);
        long from = configurations.get(0).id().index();
        for (ConfigurationEntry entry : log.configurations()) {
            if (entry.id().index() > from) {
                configurations.add(new ConfigurationAt(entry.id(), entry.configuration()));
            }
        }
        return configurations;
    }

    private static ConfigurationAt configurationAt(long index, List<ConfigurationAt> configurations) {
        ConfigurationAt active = configurations.get(0);
        for (ConfigurationAt configuration : configurations) {
            if (configuration.id().index() <= index) {
                active = configuration;
            }
        }
        return active;
    }

    /** Rejects opening a group with sessions if it was created without them, and vice versa. */
    private static void requireMatchingSessionMode(GroupContext<?> context, ConfigurationAt known) {
        Sessions sessions = known.configuration().sessions();
        if (!sessions.isCompatibleWith(context.sessions())) {
            throw new InvalidConfigException(
                    List.of("group " + context.groupId() + " was created " + sessions.describe()
                            + " and cannot be opened " + context.sessions().describe() + ": open it as before, "
                            + (sessions == Sessions.KEPT ? "with a SessionConfig" : "without a SessionConfig")));
        }
    }

    /**
     * Returns an upper bound on the last entry that corruption may have destroyed, or null if there is no corruption or
     * no known bound. No lost entry can have a term above the member's current term.
     */
    private static @Nullable EntryId lostEntriesUpperBound(@Nullable Damage corruption, HardState hardState) {
        return corruption == null || corruption.openEnded() || corruption.hardStateInDoubt()
                ? null
                : new EntryId(hardState.term(), corruption.lastIndex());
    }

    /** Returns the newest known configuration, whether or not it is committed. */
    static ConfigurationAt newestConfiguration(
            ConfigurationAt base, @Nullable SnapshotMeta snapshot, Recovered recovered) {
        List<ConfigurationEntry> entries = recovered.configurations();
        if (!entries.isEmpty()) {
            ConfigurationEntry last = entries.get(entries.size() - 1);
            return new ConfigurationAt(last.id(), last.configuration());
        }
        return newerConfiguration(base, snapshot);
    }

    private static ConfigurationAt newerConfiguration(ConfigurationAt base, @Nullable SnapshotMeta snapshot) {
        return snapshot != null && snapshot.configurationIndex() > base.id().index()
                ? new ConfigurationAt(
                        new EntryId(snapshot.lastIncluded().term(), snapshot.configurationIndex()),
                        snapshot.configuration())
                : base;
    }

    /** Returns whether the log contains this entry, or has been compacted beyond its index. */
    static boolean logCoversEntry(Recovered recovered, EntryId id) {
        return id.index() < recovered.beforeFirst().index()
                || (id.index() <= recovered.last().index() && termAt(id.index(), recovered) == id.term());
    }

    private static long termAt(long index, Recovered log) {
        long term = log.beforeFirst().term();
        for (EntryId first : log.terms()) {
            if (first.index() <= index) {
                term = first.term();
            }
        }
        return term;
    }

    /** Returns the hard state with its term raised to at least the entry's term. A raised term has no vote. */
    private static HardState withTermAtLeast(HardState hardState, EntryId entry) {
        return hardState.term() >= entry.term() ? hardState : new HardState(entry.term(), 0, hardState.commitIndex());
    }
}
