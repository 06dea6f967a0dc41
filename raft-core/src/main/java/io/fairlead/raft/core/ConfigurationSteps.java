package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Computes the intermediate configurations of a membership change (§6). */
final class ConfigurationSteps {
    private ConfigurationSteps() {}

    /** Returns the members that are voters in {@code target} but not in {@code old}. They must catch up first. */
    static SortedSet<Long> newVoters(Configuration old, Configuration target) {
        SortedSet<Long> added = new TreeSet<>(target.voters());
        added.removeAll(old.voters());
        return added;
    }

    /** Returns {@code old} with a learner added for each voter of {@code target} that is not a member yet. */
    static Configuration withNewVotersAsLearners(Configuration old, Configuration target) {
        List<Member> members = new ArrayList<>(old.members());
        SortedSet<Long> learners = new TreeSet<>(old.learners());
        for (Long id : newVoters(old, target)) {
            if (!old.contains(id)) {
                learners.add(id);
                target.member(id).ifPresent(members::add);
            }
        }
        return new Configuration(
                members,
                old.voters(),
                old.outgoingVoters(),
                learners,
                old.learnersNext(),
                false,
                old.leaderLease(),
                target.sessions());
    }

    /**
     * Returns {@code target} if at most one voter is added or removed, because every old majority then overlaps every
     * new one (dissertation §4.1). Otherwise returns the joint configuration C_old,new: with a direct switch, two
     * disjoint majorities could each elect a leader in the same term (§6, figure 10).
     */
    static Configuration nextConfiguration(Configuration old, Configuration target) {
        SortedSet<Long> removedVoters = new TreeSet<>(old.voters());
        removedVoters.removeAll(target.voters());
        if (removedVoters.size() + newVoters(old, target).size() <= 1) {
            return target;
        }
        SortedSet<Long> learners = new TreeSet<>(target.learners());
        learners.removeAll(old.voters());
        SortedSet<Long> learnersNext = new TreeSet<>(target.learners());
        learnersNext.retainAll(old.voters());
        List<Member> members = new ArrayList<>(target.members());
        old.members().stream()
                .filter(member -> old.voters().contains(member.id()) && !target.contains(member.id()))
                .forEach(members::add);
        return new Configuration(
                members,
                target.voters(),
                old.voters(),
                learners,
                learnersNext,
                true,
                target.leaderLease(),
                target.sessions());
    }

    /** Returns the final configuration C_new that follows the joint configuration C_old,new. */
    static Configuration leaveJointConsensus(Configuration joint) {
        SortedSet<Long> learners = new TreeSet<>(joint.learners());
        learners.addAll(joint.learnersNext());
        List<Member> members = joint.members().stream()
                .filter(member -> joint.voters().contains(member.id()) || learners.contains(member.id()))
                .toList();
        return new Configuration(
                members,
                joint.voters(),
                new TreeSet<>(),
                learners,
                new TreeSet<>(),
                false,
                joint.leaderLease(),
                joint.sessions());
    }
}
