package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Grows and shrinks the group, and requests role changes and leadership transfers at random members. */
final class Operator {
    private static final long LABEL = 22;
    private static final long TICK_NANOS = 30_000_000;

    private final SimCluster<?> cluster;
    private final MembershipChecker checker;
    private final CallTracker calls;
    private final Randomness random;
    private final double actionChance;
    private final List<Application> applications = new ArrayList<>();
    private boolean active = true;

    Operator(SimCluster<?> cluster, CallTracker calls) {
        this.cluster = cluster;
        this.calls = calls;
        this.checker = new MembershipChecker(cluster);
        this.random = Randomness.of(cluster.seed(), "operator");
        this.actionChance = random.between(6, 25) / 100.0;
        cluster.invariants().add(checker);
        cluster.members()
                .values()
                .forEach(member -> applications.add(new Application(cluster, member, checker, calls)));
    }

    void start() {
        tick();
    }

    /** Starts nothing new. The applications still finish their joins and leaves. */
    void stop() {
        active = false;
    }

    Configuration committedConfiguration() {
        return checker.committed();
    }

    Role roleOf(SimMember<?> member) {
        return applications.get((int) member.id() - 1).role();
    }

    List<Application> unfinished() {
        return applications.stream().filter(Application::isUnfinished).toList();
    }

    private void tick() {
        calls.checkPendingCalls();
        applications.forEach(Application::callIfNeeded);
        if (active && !checker.committed().members().isEmpty() && random.chance(actionChance)) {
            startRandomAction();
        }
        cluster.scheduler().scheduleAfter(random.below(2 * TICK_NANOS), LABEL, this::tick);
    }

    private void startRandomAction() {
        double choice = random.unit();
        if (choice < 0.5) {
            random.pick(applications).maybeJoin();
        } else if (choice < 0.75) {
            random.pick(applications).maybeLeave();
        } else {
            requestAtRandomMember();
        }
    }

    private void requestAtRandomMember() {
        List<Member> members = checker.committed().members();
        SimMember<?> member = cluster.member(random.pick(members).id());
        RaftGroup<?> group = member.group();
        if (group == null || group.configuration().members().isEmpty()) {
            return;
        }
        // A forwarded request waits for a leader, and then for its response.
        Duration forwarding = cluster.config().requestTimeout().multipliedBy(2);
        if (random.chance(0.5)) {
            long target = random.chance(0.3) ? 0 : random.pick(members).id();
            calls.track(
                    member,
                    "transferLeadership",
                    forwarding.plus(cluster.config().electionTimeout()),
                    group.transferLeadership(target),
                    none -> {});
        } else {
            Membership target = withOneRoleChanged(Membership.of(group.configuration()));
            calls.track(
                    member,
                    "changeMembership",
                    forwarding.plus(cluster.config().catchUpTimeout()),
                    group.changeMembership(target, group.status().configurationIndex()),
                    result -> checker.checkChanged(target, result));
        }
    }

    private Membership withOneRoleChanged(Membership current) {
        List<Member> voters = new ArrayList<>(current.voters());
        List<Member> learners = new ArrayList<>(current.learners());
        if (!learners.isEmpty()) {
            voters.add(learners.remove((int) random.below(learners.size())));
        } else if (voters.size() > 1) {
            Member demoted = voters.remove((int) random.below(voters.size()));
            checker.onDemotionRequested(demoted.id());
            learners.add(demoted);
        }
        return new Membership(voters, learners, current.leaderLease());
    }
}
