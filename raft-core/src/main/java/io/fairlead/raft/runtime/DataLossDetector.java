package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Damage;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether a member's disk has lost votes or entries that the member may have acknowledged, and records the loss
 * until it is repaired. Raft assumes that this state survives (dissertation §3.8). A member that ignored the loss could
 * vote twice in a term, or help to elect a leader that lacks a committed entry.
 */
final class DataLossDetector {
    private static final Logger log = LoggerFactory.getLogger(DataLossDetector.class);

    private final GroupContext<?> context;
    private final long memberId;
    private final Configuration configuration;
    private RepairState repairState = RepairState.INTACT;

    /**
     * Creates a data loss detector for a member that is starting.
     *
     * @param configuration the newest known configuration
     */
    DataLossDetector(GroupContext<?> context, Configuration configuration) {
        this.context = context;
        this.memberId = context.host().memberId();
        this.configuration = configuration;
    }

    /** Returns the member's repair state, based on the data losses found so far. */
    RepairState repairState() {
        return repairState;
    }

    /** Records that the member started with an empty disk. It is either new, or its disk was replaced. */
    void recordEmptyDisk() throws IOException {
        repairState = isSoleVoter() ? RepairState.INTACT : RepairState.UNVERIFIED;
        context.repairStateFile().write(repairState, "began with an empty disk");
    }

    /** Records that the directory was planted. It is either new, or replaces a disk that the member has used. */
    void recordSeed() throws IOException {
        if (!isSoleVoter()) {
            repairState = RepairState.UNVERIFIED;
            context.repairStateFile().write(repairState, "began with a seed");
        }
    }

    /**
     * Checks the recovered log for data loss, and starts the repair of a corrupt log.
     *
     * @param empty whether the log is empty although the member has run before
     * @throws GroupStoppedException if data was lost and there is no other voter to restore it from
     */
    void startRepairIfLogLost(boolean empty) throws IOException {
        Optional<RepairState> stored = context.repairStateFile().read();
        repairState = stored.orElse(RepairState.INTACT);
        if (stored.isPresent() && repairState != RepairState.INTACT) {
            log.warn(
                    "member is still in repair mode: group={} member={} repairState={}",
                    context.groupId(),
                    memberId,
                    repairState);
        }
        Damage corruption = context.log().recovered().corruption();
        if (corruption != null) {
            enterRepairMode(
                    corruption.hardStateInDoubt() ? RepairState.IN_DOUBT : RepairState.RESYNCING,
                    corruption.description());
            context.log().beginRepair();
        } else if (empty && stored.isEmpty()) {
            recordDataLoss("its log is missing: no entry, term or vote is present");
        }
    }

    /** Records a data loss that the log's own checks cannot detect, such as a missing log or snapshot. */
    void recordDataLoss(String description) throws IOException {
        if (!repairState.mayHaveLostEntries()) {
            enterRepairMode(RepairState.IN_DOUBT, description);
            context.repairStateFile().write(repairState, description);
        }
    }

    private boolean isSoleVoter() {
        return configuration.voters().size() == 1 && configuration.isVoter(memberId) && !configuration.isJoint();
    }

    private void enterRepairMode(RepairState loss, String description) {
        if (isSoleVoter()) {
            throw new GroupStoppedException(
                    "member " + Long.toHexString(memberId) + " is the only voter of group "
                            + context.groupId()
                            + ", so no other member can restore the data that it lost: " + description + ". Nothing was"
                            + " changed. Restore the"
                            + " whole data directory from a backup, or move it aside and start again with an empty one",
                    Effect.NONE);
        }
        repairState = repairState == RepairState.UNVERIFIED || repairState == RepairState.IN_DOUBT
                ? RepairState.IN_DOUBT
                : loss;
        logRepairMode(context.groupId(), memberId, repairState, description);
    }

    static void logRepairMode(long groupId, long memberId, RepairState repairState, String description) {
        log.error(
                "member enters repair mode: group={} member={} repairState={} cause={}. It does not vote until it has"
                        + " recovered the lost data from its peers",
                groupId,
                memberId,
                repairState,
                description);
    }
}
