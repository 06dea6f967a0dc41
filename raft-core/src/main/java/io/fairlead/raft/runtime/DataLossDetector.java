package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.spi.Damage;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether a member's disk has lost votes or entries that the member may have acknowledged, and records the loss
 * until it is repaired. Raft assumes that this state survives (D§3.8). A member that ignored the loss could vote twice
 * in a term, or help to elect a leader that lacks a committed entry.
 */
final class DataLossDetector {
    private static final Logger log = LoggerFactory.getLogger(DataLossDetector.class);

    private final GroupParts<?> parts;
    private final long memberId;
    private final Configuration configuration;
    private Standing standing = Standing.WHOLE;

    /**
     * Creates a data loss detector for a member that is starting.
     *
     * @param configuration the newest known configuration
     */
    DataLossDetector(GroupParts<?> parts, Configuration configuration) {
        this.parts = parts;
        this.memberId = parts.host().memberId();
        this.configuration = configuration;
    }

    /** Returns the member's repair state, based on the data losses found so far. */
    Standing standing() {
        return standing;
    }

    /** Records that the member started with an empty disk. It is either new, or its disk was replaced. */
    void newcomer() throws IOException {
        standing = isAlone() ? Standing.WHOLE : Standing.UNPROVEN;
        parts.standing().write(standing, "began with an empty disk");
    }

    /**
     * Checks the recovered log for data loss, and starts the repair of a corrupt log.
     *
     * @param empty whether the log is empty although the member has run before
     * @throws GroupStoppedException if data was lost and there is no other voter to restore it from
     */
    void lookAtLog(boolean empty) throws IOException {
        Optional<Standing> noted = parts.standing().read();
        standing = noted.orElse(Standing.WHOLE);
        if (noted.isPresent() && standing != Standing.WHOLE) {
            log.warn(
                    "member is still in repair mode: group={} member={} standing={}",
                    parts.groupId(),
                    memberId,
                    standing);
        }
        Damage damage = parts.log().recovered().damage();
        if (damage != null) {
            found(damage.hardStateInDoubt() ? Standing.IN_DOUBT : Standing.REFILLING, damage.what());
            parts.log().beginRepair();
        } else if (empty && noted.isEmpty()) {
            lost("its log is missing: no entry, term or vote is present");
        }
    }

    /** Records a data loss that the log's own checks cannot detect, such as a missing log or snapshot. */
    void lost(String what) throws IOException {
        if (!standing.hasLost()) {
            found(Standing.IN_DOUBT, what);
            parts.standing().write(standing, what);
        }
    }

    private boolean isAlone() {
        return configuration.voters().size() == 1 && configuration.isVoter(memberId) && !configuration.isJoint();
    }

    private void found(Standing loss, String what) {
        if (isAlone()) {
            throw new GroupStoppedException(
                    "member " + Long.toHexString(memberId) + " is the only voter of group "
                            + parts.groupId()
                            + ", so no other member can restore the data that it lost: " + what + ". Nothing was"
                            + " changed. Restore the"
                            + " whole data directory from a backup, or move it aside and start again with an empty one",
                    Effect.NONE);
        }
        standing = standing == Standing.UNPROVEN || standing == Standing.IN_DOUBT ? Standing.IN_DOUBT : loss;
        log.error(
                "member enters repair mode: group={} member={} standing={} cause={}. It does not vote until it has"
                        + " recovered the lost data from its peers",
                parts.groupId(),
                memberId,
                standing,
                what);
    }
}
