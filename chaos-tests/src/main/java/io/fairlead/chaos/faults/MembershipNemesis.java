package io.fairlead.chaos.faults;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.RareConditions;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Requests random membership changes that add, remove, replace, promote or demote one or more members. */
final class MembershipNemesis {
    private final SimCluster<?> cluster;
    private final boolean sendsInvalidRequests;
    private final List<Request> requests = new ArrayList<>();

    private record Request(SimMember<?> receiver, int processRun, CompletableFuture<?> result) {
        boolean isPending() {
            return receiver.isUp() && receiver.processRun() == processRun && !result.isDone();
        }
    }

    MembershipNemesis(SimCluster<?> cluster) {
        this.cluster = cluster;
        this.sendsInvalidRequests = RareConditions.areEnabledFor(cluster.seed());
    }

    /** Returns whether a requested membership change is still pending. Forgets the completed requests. */
    boolean pruneAndCheckPendingChanges() {
        requests.removeIf(request -> !request.isPending());
        return !requests.isEmpty();
    }

    void requestRandomChange(Randomness random) {
        List<Long> ids = new ArrayList<>(cluster.members().keySet());
        SimMember<?> receiver =
                cluster.leader().filter(leader -> random.chance(0.9)).isPresent()
                        ? cluster.leader().orElseThrow()
                        : cluster.member(random.pick(ids));
        RaftGroup<?> group = receiver.group();
        if (group == null) {
            return;
        }
        Configuration current = group.configuration();
        TreeSet<Long> voters = new TreeSet<>(current.voters());
        TreeSet<Long> learners = new TreeSet<>(current.learners());
        int steps = random.chance(0.6) ? 1 : random.between(2, 4);
        for (int i = 0; i < steps; i++) {
            long id = random.pick(ids);
            if (voters.remove(id)) {
                if (random.chance(0.4)) {
                    learners.add(id);
                }
            } else if (learners.remove(id)) {
                if (random.chance(0.7)) {
                    voters.add(id);
                }
            } else if (random.chance(0.5)) {
                voters.add(id);
            } else {
                learners.add(id);
            }
        }
        if (voters.isEmpty() && !sendsInvalidRequests) {
            return;
        }
        cluster.trace()
                .recordEvent(
                        receiver.id(),
                        "receives a membership change to voters " + voters + " learners " + learners,
                        null);
        long version = group.status().configurationIndex();
        long expected = random.chance(0.5) ? -1 : sendsInvalidRequests && random.chance(0.2) ? version - 1 : version;
        Membership target =
                new Membership(toMemberDescriptors(voters), toMemberDescriptors(learners), current.leaderLease());
        requests.add(new Request(
                receiver,
                receiver.processRun(),
                group.changeMembership(target, expected)
                        .exceptionally(failure -> current)
                        .toCompletableFuture()));
    }

    private static List<Member> toMemberDescriptors(SortedSet<Long> ids) {
        return ids.stream().map(SimCluster::memberOf).toList();
    }
}
