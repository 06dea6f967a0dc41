package io.fairlead.server.members;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.members.MemberException.Reason;
import java.time.Duration;
import java.util.List;

/**
 * The safety checks for membership changes. A voter counts as started if it has published its name, or
 * responds to the leader: it can serve requests before its name is committed.
 *
 * @param strict whether to reject a change that leaves fewer started voters than a majority
 * @param maxLearners the maximum number of learners
 */
public record MembershipPolicy(boolean strict, int maxLearners) {
    /** Checks that a member can be added. */
    void checkCanAdd(boolean learner, List<Member> members, VoterHealth.Voters health) {
        if (learner) {
            if (members.stream().filter(Member::getIsLearner).count() >= maxLearners) {
                throw new MemberException(Reason.TOO_MANY_LEARNERS);
            }
            return;
        }
        checkCanAddVoter(members, health);
    }

    /** Checks that a voter can be added. The second voter is exempt, because it cannot start before it is added. */
    void checkCanAddVoter(List<Member> members, VoterHealth.Voters health) {
        long voters = members.stream().filter(member -> !member.getIsLearner()).count();
        if (voters != 1) {
            checkStartedQuorum(countStarted(members, health, 0), voters + 1);
        }
    }

    /**
     * With a health interval, as in etcd, the healthy voters must be a majority even if the new member voted and never
     * started. Safety does not need this, because every member joins as a learner.
     */
    void checkQuorumAfterAdding(VoterHealth.Voters voters, Duration healthInterval) {
        if (voters.count() > 1 && !healthInterval.isZero()) {
            checkHealthyQuorum(voters.healthy().size(), voters.count() + 1);
        }
    }

    /** A learner, or a voter that is down, is not part of the current quorum and can always be removed. */
    void checkQuorumAfterRemoving(long leaving, VoterHealth.Voters voters) {
        if (voters.running().contains(leaving)) {
            checkHealthyQuorum(
                    voters.healthy().stream().filter(id -> id != leaving).count(), voters.count() - 1);
        }
    }

    private void checkHealthyQuorum(long healthy, int voters) {
        if (strict && healthy < voters / 2 + 1) {
            throw new MemberException(Reason.UNHEALTHY);
        }
    }

    /** Checks that a member can be removed. */
    void checkCanRemove(Member leaving, List<Member> members, VoterHealth.Voters health) {
        if (!leaving.getIsLearner()) {
            long staying = members.stream()
                    .filter(member -> !member.getIsLearner() && member.getID() != leaving.getID())
                    .count();
            checkStartedQuorum(countStarted(members, health, leaving.getID()), staying);
        }
    }

    private void checkStartedQuorum(long started, long voters) {
        if (voters == 0 || (strict && started < voters / 2 + 1)) {
            throw new MemberException(Reason.TOO_FEW_STARTED);
        }
    }

    private static long countStarted(List<Member> members, VoterHealth.Voters health, long without) {
        return members.stream()
                .filter(member -> !member.getIsLearner() && member.getID() != without)
                .filter(member ->
                        !member.getName().isEmpty() || health.running().contains(member.getID()))
                .count();
    }
}
