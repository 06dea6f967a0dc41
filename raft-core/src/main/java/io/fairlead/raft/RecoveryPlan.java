package io.fairlead.raft;

import io.fairlead.raft.Survivor.GroupState;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A plan for a {@link DisasterRecovery}, with its safety checks and its consequences. {@code base} becomes the only
 * voter of every group in its data directory. Every other voter must be listed as a survivor or as lost. This prevents
 * splitting a cluster that still has a quorum.
 *
 * @param base the survivor whose data the new cluster uses
 * @param others the other survivors, which are compared with {@code base} and whose data is discarded
 * @param lost the IDs of the members whose data is lost
 * @param groupsWithAcceptedLoss the IDs of the groups in which {@code base} is allowed to have a less complete log than one of
 *     {@code others}
 */
public record RecoveryPlan(Survivor base, List<Survivor> others, Set<Long> lost, Set<Long> groupsWithAcceptedLoss) {
    /**
     * Creates a plan with immutable copies of the collections.
     *
     * @param base the survivor whose data the new cluster uses
     * @param others the other survivors
     * @param lost the IDs of the members whose data is lost
     * @param groupsWithAcceptedLoss the IDs of the groups for which a less complete log is accepted
     */
    public RecoveryPlan {
        others = List.copyOf(others);
        lost = Set.copyOf(lost);
        groupsWithAcceptedLoss = Set.copyOf(groupsWithAcceptedLoss);
    }

    /** {@return the reasons why this plan must not be executed, each with its remedy; empty if there are none} */
    public List<String> problems() {
        List<String> problems = findProblemsWithSurvivor(base);
        checkOtherSurvivors(problems);
        checkAllVotersAccountedFor(problems);
        if (!base.groups().isEmpty() && base.groups().stream().allMatch(this::survivorsHaveQuorum)) {
            problems.add("the surviving members (" + formatHex(survivorIds()) + ") are a majority in every group:"
                    + " start them instead, and no data is lost. After a history conflict, their logs cannot be"
                    + " compared: declare the other members lost");
        }
        return problems;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #problems()}.
     */
    @Deprecated
    public List<String> objections() {
        return problems();
    }

    /** Returns the reasons why a new cluster cannot be started from the data of {@code base}. */
    static List<String> findProblemsWithSurvivor(Survivor base) {
        List<String> problems = new ArrayList<>();
        if (base.groups().isEmpty()) {
            problems.add("the data directory has no groups: there is nothing to recover");
        }
        for (GroupState group : base.groups()) {
            if (!group.corruption().isEmpty()) {
                problems.add(groupName(group) + " is corrupt on this member: " + group.corruption()
                        + "; use another surviving member, or restore this directory from a backup");
            } else if (!group.configuration().contains(base.memberId())) {
                problems.add(groupName(group) + " does not contain member " + formatHex(base.memberId())
                        + " (it was removed, or never received the membership); use another surviving member");
            }
        }
        return problems;
    }

    private void checkOtherSurvivors(List<String> problems) {
        for (Survivor other : others) {
            if (other.clusterId() != base.clusterId()) {
                problems.add(
                        "member " + formatHex(other.memberId()) + " belongs to cluster " + formatHex(other.clusterId())
                                + ", not to " + formatHex(base.clusterId()) + ": compare members of one cluster");
            } else if (other.memberId() == base.memberId()) {
                problems.add("member " + formatHex(other.memberId()) + " is compared with itself");
            } else {
                base.groups()
                        .forEach(group -> other.group(group.groupId()).ifPresent(otherGroup -> {
                            if (!group.last().isAtLeastAsUpToDateAs(otherGroup.last())
                                    && !groupsWithAcceptedLoss.contains(group.groupId())) {
                                problems.add(groupName(group) + " ends with entry " + group.last() + " on this member,"
                                        + " but with entry "
                                        + otherGroup.last() + " on member " + formatHex(other.memberId())
                                        + ": recover from that member, or accept the data loss for this group");
                            }
                        }));
            }
        }
    }

    private void checkAllVotersAccountedFor(List<String> problems) {
        SortedSet<Long> unaccounted = new TreeSet<>(otherVoters());
        unaccounted.removeAll(lost);
        unaccounted.removeAll(survivorIds());
        if (!unaccounted.isEmpty()) {
            problems.add("members " + formatHex(unaccounted)
                    + " are not accounted for: compare with their data, or declare them lost");
        }
        SortedSet<Long> unknownIds = new TreeSet<>(lost);
        unknownIds.removeAll(otherVoters());
        if (!unknownIds.isEmpty()) {
            problems.add("members " + formatHex(unknownIds)
                    + " are declared lost, but are not among the other voters of" + " any group");
        }
        SortedSet<Long> both = new TreeSet<>(lost);
        both.retainAll(survivorIds());
        if (!both.isEmpty()) {
            problems.add("members " + formatHex(both) + " are declared lost, but are also listed as survivors");
        }
    }

    /** {@return the consequences of this plan, including possible data loss, one sentence each} */
    public List<String> consequences() {
        List<String> lines = new ArrayList<>();
        for (GroupState group : base.groups()) {
            String name = groupName(group);
            lines.add(name + " continues after entry " + group.last() + " of term " + group.term() + "; its voters"
                    + " were "
                    + formatHex(oldAndNewVoters(group.configuration())));
            if (group.commitIndex() < group.last().index()) {
                lines.add(name + ": entries " + (group.commitIndex() + 1) + " to "
                        + group.last().index()
                        + " are not known to have been committed; they become committed, regardless of the responses"
                        + " that their clients received");
            }
            lines.add(name + ": entries that other members committed after entry " + group.commitIndex()
                    + " are lost unless this log contains them, even if they were acknowledged to clients");
            if (group.repairState() != RepairState.INTACT) {
                lines.add(name + ": this member was in repair mode (" + group.repairState() + ") and may be missing"
                        + " entries that it once had");
            }
            for (Survivor other : others) {
                other.group(group.groupId())
                        .ifPresent(otherGroup ->
                                lines.add(name + ": member " + formatHex(other.memberId()) + " ends with entry "
                                        + otherGroup.last()
                                        + (group.last().isAtLeastAsUpToDateAs(otherGroup.last())
                                                ? " and has no committed entry that this member lacks"
                                                : ": its entries after entry "
                                                        + group.last().index() + " are discarded")));
            }
        }
        SortedSet<Long> removedIds = new TreeSet<>(otherVoters());
        others.forEach(other -> removedIds.add(other.memberId()));
        lines.add("members " + formatHex(removedIds)
                + " are removed permanently, even if they return with their data: add each of"
                + " them again with an empty data directory");
        return lines;
    }

    private boolean survivorsHaveQuorum(GroupState group) {
        Configuration configuration = group.configuration();
        SortedSet<Long> electorate = survivorsAbleToVote(group.groupId());
        return hasMajority(configuration.voters(), electorate)
                && (!configuration.isJoint() || hasMajority(configuration.outgoingVoters(), electorate));
    }

    private static boolean hasMajority(SortedSet<Long> voters, SortedSet<Long> electorate) {
        SortedSet<Long> available = new TreeSet<>(voters);
        available.retainAll(electorate);
        return available.size() * 2 > voters.size();
    }

    /** Returns the survivors that can vote in a group. A member that has lost data must first get it from a leader. */
    private SortedSet<Long> survivorsAbleToVote(long groupId) {
        SortedSet<Long> ids = new TreeSet<>();
        for (Survivor survivor : allSurvivors()) {
            if (survivor.group(groupId)
                    .filter(group -> group.repairState() == RepairState.INTACT
                            && group.corruption().isEmpty())
                    .isPresent()) {
                ids.add(survivor.memberId());
            }
        }
        return ids;
    }

    private List<Survivor> allSurvivors() {
        List<Survivor> all = new ArrayList<>(others);
        all.add(base);
        return all;
    }

    private SortedSet<Long> survivorIds() {
        SortedSet<Long> ids = new TreeSet<>();
        allSurvivors().forEach(survivor -> ids.add(survivor.memberId()));
        return ids;
    }

    private SortedSet<Long> otherVoters() {
        SortedSet<Long> ids = new TreeSet<>();
        base.groups().forEach(group -> ids.addAll(oldAndNewVoters(group.configuration())));
        ids.remove(base.memberId());
        return ids;
    }

    private static SortedSet<Long> oldAndNewVoters(Configuration configuration) {
        SortedSet<Long> ids = new TreeSet<>(configuration.voters());
        ids.addAll(configuration.outgoingVoters());
        return ids;
    }

    private static String groupName(GroupState group) {
        return "group " + Long.toUnsignedString(group.groupId());
    }

    private static String formatHex(long id) {
        return Long.toHexString(id);
    }

    private static String formatHex(Collection<Long> ids) {
        return ids.stream().map(Long::toHexString).collect(Collectors.joining(","));
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #groupsWithAcceptedLoss()}.
     */
    @Deprecated
    public Set<Long> worseIn() {
        return groupsWithAcceptedLoss;
    }
}
