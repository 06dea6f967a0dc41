package io.fairlead.raft.runtime;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import org.jspecify.annotations.Nullable;

/**
 * How a member enters its group. It is a pure function of the member's options and disk. The core then decides from the
 * replies of the other voters whether a member without a past of its own may vote.
 */
public enum StartDecision {
    /** The member has run before, and continues with its files. If they show a loss, it repairs itself. */
    RESUME,

    /** The member has no data. It creates the group with the other initial voters, or gets its data from a leader. */
    BOOTSTRAP,

    /** The directory was planted, and has taken no part in the group. Its seed replaces any stored state. */
    START_FROM_SEED,

    /** The state machine has stored state, and nothing shows which history that belongs to. */
    REFUSE_STATE;

    /**
     * What a member finds at startup.
     *
     * @param last the last entry of the log
     * @param isLogCorrupt whether a part of the log is unreadable or missing
     * @param snapshot the newest snapshot, if any
     * @param hasConfiguration whether an earlier start has stored a configuration
     * @param repairState the stored repair state, if any
     * @param historyId the recorded history ID, or 0
     * @param stateIndex the durable index of the state machine
     * @param stateHistoryId the history ID of the state machine, or 0
     */
    public record DiskState(
            HardState hardState,
            EntryId last,
            boolean isLogCorrupt,
            @Nullable SnapshotMeta snapshot,
            boolean hasConfiguration,
            @Nullable RepairState repairState,
            long historyId,
            long stateIndex,
            long stateHistoryId) {

        boolean isLogEmpty() {
            return !isLogCorrupt && last.index() == 0 && hardState.equals(HardState.INITIAL);
        }

        /** Returns whether the group has no Raft files. */
        boolean isFresh() {
            return isUnused() && !hasConfiguration;
        }

        private boolean isUnused() {
            return isLogEmpty() && snapshot == null && historyId == 0;
        }

        private boolean isUntouchedSeed(long self) {
            // Any other member whose first configuration lists it has a vote or a later term.
            return !isLogCorrupt
                    && snapshot != null
                    && snapshot.configurationIndex() == 1
                    && snapshot.configuration().isVoter(self)
                    && snapshot.configuration().historyId() == 0
                    && last.term() == 1
                    && last.index() <= snapshot.lastIncluded().index()
                    && hardState.term() == 1
                    && hardState.votedFor() == 0
                    && (repairState == null || repairState == RepairState.UNVERIFIED);
        }
    }

    /**
     * Decides how a member starts.
     *
     * @param hasInitialMembers whether the options list the initial members, as opposed to joining a group
     */
    public static StartDecision of(long self, boolean hasInitialMembers, DiskState disk) {
        if (disk.isUntouchedSeed(self)) {
            return START_FROM_SEED;
        }
        // Such a member has acknowledged nothing, so it may restart with other initial members.
        boolean isStillEmpty = disk.isUnused() && disk.repairState() == RepairState.UNVERIFIED;
        if ((disk.isFresh() || isStillEmpty) && disk.stateIndex() > 0 && disk.stateHistoryId() == 0) {
            return REFUSE_STATE;
        }
        return disk.isFresh() || (isStillEmpty && hasInitialMembers) ? BOOTSTRAP : RESUME;
    }
}
