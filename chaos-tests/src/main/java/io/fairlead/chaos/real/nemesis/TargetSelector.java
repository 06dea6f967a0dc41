package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Selects the members that a fault affects. */
enum TargetSelector {
    /** Selects the leader, or a random member if there is no leader. */
    LEADER,
    /** Randomly selects the leader, one member, a majority or all members. */
    ANY;

    List<Member> chooseMembers(Cluster cluster, RandomGenerator random) throws InterruptedException {
        List<Member> all = cluster.shuffledMembers(random);
        int size = all.size();
        return switch (this == LEADER ? 0 : random.nextInt(5)) {
            case 0, 1 -> List.of(cluster.findLeader().orElse(all.get(0)));
            case 2 -> all.subList(0, 1);
            case 3 -> all.subList(0, size / 2 + 1);
            default -> all;
        };
    }

    /** Selects a connected application, if possible one that another fault has not stopped. */
    static Member chooseApplication(Cluster cluster, RandomGenerator random) {
        List<Member> running = cluster.applications().stream()
                .filter(Member::isRunningAndNotPaused)
                .toList();
        return running.isEmpty() ? cluster.applications().get(0) : running.get(random.nextInt(running.size()));
    }

    static String joinNames(List<Member> members) {
        return members.stream().map(Member::name).sorted().collect(Collectors.joining(", "));
    }
}
