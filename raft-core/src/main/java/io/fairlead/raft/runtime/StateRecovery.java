package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Brings the state machine up to the member's snapshot at startup, and checks that stored state belongs to the log.
 *
 * <p><b>Threads:</b> the thread that opens the group.
 */
final class StateRecovery {
    private StateRecovery() {}

    /**
     * Restores the snapshot if the state machine is behind it, for example after an interrupted installation. Returns
     * the applied index.
     */
    static long restore(GroupContext<?> context, RecoveredSnapshot found, long durableIndex) throws IOException {
        SnapshotMeta snapshot = found.meta();
        if (snapshot == null) {
            return durableIndex;
        }
        if (found.isRedundant()) {
            return Math.max(durableIndex, snapshot.lastIncluded().index());
        }
        try {
            context.stateSnapshots().restore(snapshot);
        } catch (IOException e) {
            throw new IOException(
                    "cannot restore the snapshot at index "
                            + snapshot.lastIncluded().index() + ": " + e
                            + (context.stateSnapshots().usesFiles()
                                    ? ""
                                    : "; check that restore() reads what writeTo() wrote, and that writeTo() closes the streams that it wraps")
                            + ". If the snapshot is unusable, replace this member",
                    e);
        }
        return snapshot.lastIncluded().index();
    }

    /**
     * Restores the seed of a planted directory, whatever the state machine has from before, and returns the snapshot
     * that the log must start with. A checkpoint of a database contains its index in the old group, and reports it
     * until the next command. The seed is then stored again at that index. All members have the same seed, so they agree.
     */
    static SnapshotMeta restoreSeed(GroupContext<?> context, SnapshotMeta seed) throws IOException {
        restore(context, new RecoveredSnapshot(seed, false), 0);
        long index = context.stateMachine().durableIndex();
        if (index <= seed.lastIncluded().index()) {
            return seed;
        }
        SnapshotMeta moved = new SnapshotMeta(
                SnapshotIds.create(seed.id(), index, index),
                new EntryId(seed.lastIncluded().term(), index),
                seed.configuration(),
                seed.configurationIndex(),
                0,
                0);
        try (InputStream contents = context.snapshots().open(seed);
                SnapshotStore.Draft copy = context.snapshots().create(moved)) {
            contents.transferTo(copy.stream());
            moved = copy.publish();
        }
        context.stateSnapshots().onCommand(index);
        return moved;
    }

    /**
     * Replaces or rejects stored state whose history ID is not that of the Raft files. Returns the
     * snapshot to start from.
     *
     * @param configurations the known configurations, oldest first
     */
    static RecoveredSnapshot requireSameHistory(
            GroupContext<?> context,
            StartDecision.DiskState disk,
            RecoveredSnapshot found,
            List<ConfigurationAt> configurations)
            throws IOException {
        long expected = findOtherHistoryId(disk, configurations);
        if (expected == 0) {
            return found;
        }
        SnapshotMeta snapshot = found.meta();
        // A crash can come between the restore of a snapshot and the storing of its ID.
        if (snapshot != null
                && disk.stateIndex() <= snapshot.lastIncluded().index()
                && context.snapshots().hasContents(snapshot)) {
            return new RecoveredSnapshot(snapshot, false);
        }
        throw context.historyFiles()
                .foreignStateException("its state machine has the history " + Long.toHexString(disk.stateHistoryId())
                        + ", but its log " + Long.toHexString(expected));
    }

    /** Gives the state machine the current ID, if it or the configuration at its index has any. */
    static void updateHistoryId(GroupContext<?> context, StartDecision.DiskState disk, long appliedHistoryId) {
        boolean hasAny = appliedHistoryId != 0 || disk.stateHistoryId() != 0;
        long current = hasAny && disk.historyId() != 0 ? disk.historyId() : appliedHistoryId;
        if (current != 0 && current != disk.stateHistoryId()) {
            context.stateMachine().setHistoryId(current);
        }
    }

    /** Returns the history ID of the Raft files if the state's contradicts it, and otherwise 0. */
    private static long findOtherHistoryId(StartDecision.DiskState disk, List<ConfigurationAt> configurations) {
        long stateId = disk.stateHistoryId();
        if (stateId == 0 || stateId == disk.historyId()) {
            return 0;
        }
        // Only a survivor that has not run since its disaster recovery still has the earlier ID in its state.
        ConfigurationAt newest = configurations.get(configurations.size() - 1);
        boolean isJustRecovered = newest.id().equals(disk.last())
                && newest.configuration().members().size() == 1;
        if (disk.historyId() != 0 && !isJustRecovered) {
            return disk.historyId();
        }
        long expected = disk.historyId();
        for (int i = configurations.size() - 1; i >= 0; i--) {
            long id = configurations.get(i).configuration().historyId();
            if (id == stateId) {
                return 0;
            }
            expected = expected == 0 ? id : expected;
            if (configurations.get(i).id().index() <= disk.stateIndex()) {
                break;
            }
        }
        return expected;
    }
}
