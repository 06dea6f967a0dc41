package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimTransport;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The application on one member. It repeats its join or leave after each failure, and at each start. */
final class Application {
    private enum Goal {
        NONE,
        VOTER,
        LEARNER,
        LEAVE
    }

    private final SimCluster<?> cluster;
    private final SimMember<?> member;
    private final MembershipChecker checker;
    private final CallTracker calls;
    private final Randomness random;
    private Goal goal = Goal.NONE;
    private boolean reachedGoal = true;
    private boolean hasJoined;
    private int lastCallingRun;

    Application(SimCluster<?> cluster, SimMember<?> member, MembershipChecker checker, CallTracker calls) {
        this.cluster = cluster;
        this.member = member;
        this.checker = checker;
        this.calls = calls;
        this.random = Randomness.of(cluster.seed(), "application", member.id());
    }

    Role role() {
        if (!reachedGoal) {
            return goal == Goal.LEAVE ? Role.LEAVER : Role.JOINER;
        }
        if (member.isLeader()) {
            return Role.LEADER;
        }
        return calls.hasPendingCall(member) ? Role.CONTACTED : Role.OTHER;
    }

    /** Starts a join if this member is not in the group. One that has left must delete its data first. */
    void maybeJoin() {
        if (!reachedGoal || checker.committed().contains(member.id())) {
            return;
        }
        if (goal == Goal.LEAVE) {
            if (!random.chance(0.3)) {
                return;
            }
            member.wipeDisk();
            member.configureToJoin(SimCluster.CLUSTER);
            member.start();
            hasJoined = false;
        }
        checker.onJoinRequested(member.id());
        setGoal(random.chance(0.85) ? Goal.VOTER : Goal.LEARNER);
    }

    /** Starts to leave if this member is in the group, and sometimes during its join. */
    void maybeLeave() {
        if (goal != Goal.LEAVE && (reachedGoal ? checker.committed().contains(member.id()) : random.chance(0.2))) {
            checker.onLeaveRequested(member.id());
            setGoal(Goal.LEAVE);
        }
    }

    private void setGoal(Goal newGoal) {
        goal = newGoal;
        reachedGoal = false;
        lastCallingRun = 0;
        callIfNeeded();
    }

    /** Returns whether a join or leave has yet to succeed, although it can. */
    boolean isUnfinished() {
        if (reachedGoal) {
            return false;
        }
        if (goal != Goal.LEAVE) {
            return cluster.config().allowsJoining();
        }
        Configuration committed = checker.committed();
        if (committed.contains(member.id())) {
            return !committed.voters().equals(Set.of(member.id()));
        }
        // Only a member of the group can confirm the removal.
        RaftGroup<?> group = member.group();
        return group == null
                || group.configuration().members().stream().anyMatch(peer -> committed.contains(peer.id()));
    }

    void callIfNeeded() {
        RaftGroup<?> group = member.group();
        if (group == null || goal == Goal.NONE) {
            return;
        }
        if (lastCallingRun == member.processRun() && (!isUnfinished() || calls.hasPendingCall(member))) {
            return;
        }
        lastCallingRun = member.processRun();
        // An application that joins at every start must not bring back a member that has left.
        if (goal != Goal.LEAVE || (reachedGoal && hasJoined && random.chance(0.5))) {
            join(group);
        } else {
            calls.track(member, callName("leave"), cluster.config().membershipTimeout(), group.leave(), none -> {
                checker.checkLeft(member.id());
                reachedGoal = true;
            });
        }
    }

    private void join(RaftGroup<?> group) {
        boolean asVoter = goal != Goal.LEARNER;
        String[] addresses = chooseAddresses();
        calls.track(
                member,
                goal == Goal.LEAVE ? "join after leave" : callName("join"),
                cluster.config().catchUpTimeout(),
                asVoter ? group.join(addresses) : group.joinAsLearner(addresses),
                result -> {
                    checker.checkJoined(member.id(), asVoter, result);
                    hasJoined = true;
                    reachedGoal |= goal != Goal.LEAVE;
                });
    }

    private String callName(String method) {
        return reachedGoal ? method + " after its success" : method;
    }

    /** Returns the address of one member of the group, and up to two of any process. */
    private String[] chooseAddresses() {
        List<String> addresses = new ArrayList<>();
        addresses.add(random.pick(checker.committed().members()).address());
        for (int more = random.between(0, 2); more > 0; more--) {
            addresses.add(
                    SimTransport.addressOf(random.between(1, cluster.members().size())));
        }
        random.shuffle(addresses);
        return addresses.toArray(String[]::new);
    }

    @Override
    public String toString() {
        return "n" + member.id() + " " + goal;
    }
}
