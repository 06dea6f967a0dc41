package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.invariant.Invariant;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.Membership;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RaftMessage;
import java.util.HashSet;
import java.util.Set;

/** Compares each committed configuration with what the applications have requested and been told (J1 to J4). */
final class MembershipChecker extends Invariant implements Invariant.StepObserver, Invariant.MessageObserver {
    private final SimCluster<?> cluster;
    private final Set<Configuration> history = new HashSet<>();
    private final Set<Long> mayBeAdded = new HashSet<>();
    private final Set<Long> mayBeRemoved = new HashSet<>();
    private final Set<Long> mayBeDemoted = new HashSet<>();
    private final Set<Long> left = new HashSet<>();
    private Configuration committed = Configuration.empty();
    private long commitIndex;

    MembershipChecker(SimCluster<?> cluster) {
        super("J4", "the membership changes only as requested");
        this.cluster = cluster;
    }

    /** Returns the newest committed configuration, which is empty before the first commit. */
    Configuration committed() {
        return committed;
    }

    /** A leader may commit a change, report it and crash before its step ends. */
    @Override
    public void onSend(MemberView from, RaftMessage message) {
        afterStep(from);
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        while (server != null && commitIndex < server.commitIndex()) {
            Configuration next = server.configurationAt(++commitIndex).configuration();
            if (!next.equals(committed)) {
                if (!history.isEmpty()) {
                    cluster.members().keySet().forEach(id -> checkChange(id, next));
                }
                committed = next;
                history.add(next);
            }
        }
    }

    private void checkChange(long id, Configuration next) {
        if (next.contains(id) && left.contains(id)) {
            throw new SafetyViolation("J2", "a member that left stays out", "member " + id + " is in " + next);
        }
        if (next.contains(id) && !committed.contains(id) && !mayBeAdded.contains(id)) {
            throw new SafetyViolation("J3", "no member joins unless allowed", "member " + id + " is in " + next);
        }
        boolean removed = committed.contains(id) && !next.contains(id);
        boolean demoted = committed.isVoter(id) && !next.isVoter(id) && !mayBeDemoted.contains(id);
        if ((removed || demoted) && !mayBeRemoved.contains(id)) {
            throw violation("member " + id + " has lost its role in " + next);
        }
    }

    void onJoinRequested(long id) {
        left.remove(id);
        mayBeRemoved.remove(id);
        if (cluster.config().allowsJoining()) {
            mayBeAdded.add(id);
        }
    }

    void onLeaveRequested(long id) {
        mayBeRemoved.add(id);
    }

    void onDemotionRequested(long id) {
        mayBeDemoted.add(id);
    }

    void checkJoined(long id, boolean asVoter, Configuration result) {
        boolean mayBeOutdated = mayBeRemoved.contains(id) || mayBeDemoted.contains(id);
        if (!history.contains(result)
                || !hasRole(result, id, asVoter)
                || !(mayBeOutdated || hasRole(committed, id, asVoter))) {
            throw new SafetyViolation(
                    "J1",
                    "a completed join is committed",
                    "member " + id + " got " + result + ", but the group has " + committed);
        }
    }

    private static boolean hasRole(Configuration configuration, long id, boolean asVoter) {
        return asVoter ? configuration.isVoter(id) : configuration.contains(id);
    }

    void checkLeft(long id) {
        left.add(id);
        checkChange(id, committed);
    }

    void checkChanged(Membership target, Configuration result) {
        Membership actual = Membership.of(result);
        if (!history.contains(result)
                || !Set.copyOf(actual.voters()).equals(Set.copyOf(target.voters()))
                || !Set.copyOf(actual.learners()).equals(Set.copyOf(target.learners()))) {
            throw violation("a change to " + target + " returned " + result + ", but the group has " + committed);
        }
    }
}
