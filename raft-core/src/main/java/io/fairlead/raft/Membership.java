package io.fairlead.raft;

import io.fairlead.raft.core.UnknownMemberMessage;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The desired members of a group: its voters and its learners.
 *
 * @param voters the members that elect the leader and commit entries
 * @param learners the members that receive the log but do not vote
 * @param leaderLease whether a leader that holds a lease may serve linearizable reads without contacting a quorum. This
 *     is faster, but it relies on the members' clocks running at nearly the same rate. All members must use the same
 *     election timeout. Off by default
 */
public record Membership(List<Member> voters, List<Member> learners, boolean leaderLease) {
    /**
     * Creates a membership with immutable copies of the lists.
     *
     * @param voters the voters; IDs and addresses must be unique, which is checked when the membership is used
     * @param learners the learners; the same rule applies
     * @param leaderLease whether leader leases are enabled for reads
     */
    public Membership {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    /**
     * Creates a membership without leader leases.
     *
     * @param voters the members that elect the leader and commit entries; the list is copied
     * @param learners the members that receive the log but do not vote; the list is copied
     */
    public Membership(List<Member> voters, List<Member> learners) {
        this(voters, learners, false);
    }

    /**
     * {@return a copy of this membership with leader leases enabled or disabled}
     *
     * @param on whether to enable leader leases for reads
     */
    public Membership withLeaderLease(boolean on) {
        return new Membership(voters, learners, on);
    }

    /**
     * {@return a membership that has only voters}
     *
     * @param voters the voters; pass none to join an existing group instead of bootstrapping a new one
     */
    public static Membership of(Member... voters) {
        return new Membership(List.of(voters), List.of());
    }

    /**
     * {@return a membership of voters with the IDs 1, 2, 3 and so on, at the given addresses}
     *
     * @param addresses addresses in the transport's format, which is {@code host:port} for the Netty transport
     */
    public static Membership at(String... addresses) {
        List<Member> voters = new ArrayList<>();
        for (String address : addresses) {
            voters.add(Member.of(voters.size() + 1L, address));
        }
        return new Membership(voters, List.of());
    }

    /**
     * {@return the address of a member}
     *
     * @param memberId the ID of a voter or learner
     * @throws InvalidConfigException if no member has this ID
     */
    public String addressOf(long memberId) {
        return allMembers()
                .filter(member -> member.id() == memberId)
                .findFirst()
                .map(Member::address)
                .orElseThrow(() -> new InvalidConfigException(List.of(unknownMemberMessage(memberId))));
    }

    /**
     * {@return a copy of this membership with one more voter, which has the default priority}
     *
     * @param id the voter's ID; not 0, and never used by another member before
     * @param address the address at which the other members reach the voter
     */
    public Membership withVoter(long id, String address) {
        List<Member> newVoters = new ArrayList<>(voters);
        newVoters.add(Member.of(id, address));
        return new Membership(newVoters, learners, leaderLease);
    }

    /**
     * {@return a copy of this membership without the given member} An unknown ID changes nothing.
     *
     * @param id the ID of a voter or learner; never reuse it for another member
     */
    public Membership without(long id) {
        return new Membership(
                voters.stream().filter(member -> member.id() != id).toList(),
                learners.stream().filter(member -> member.id() != id).toList(),
                leaderLease);
    }

    /**
     * {@return the membership of a configuration} Modify it and pass the result to {@link RaftGroup#changeMembership}.
     *
     * @param present a configuration such as {@link RaftGroup#configuration()}; for a joint configuration, the result
     *     has the members that remain after the change
     */
    public static Membership of(Configuration present) {
        return new Membership(
                present.members().stream()
                        .filter(member -> present.voters().contains(member.id()))
                        .toList(),
                present.members().stream()
                        .filter(member -> present.learners().contains(member.id())
                                || present.learnersNext().contains(member.id()))
                        .toList(),
                present.leaderLease());
    }

    private Stream<Member> allMembers() {
        return Stream.concat(voters.stream(), learners.stream());
    }

    private String unknownMemberMessage(long memberId) {
        return UnknownMemberMessage.format(memberId, allMembers().toList());
    }

    /** Returns the problems that prevent bootstrapping a group with these members, each with its remedy. */
    List<String> findBootstrapProblems() {
        List<String> problems = new ArrayList<>();
        TreeSet<Long> ids = new TreeSet<>();
        TreeSet<String> addresses = new TreeSet<>();
        allMembers().forEach(member -> {
            if (!ids.add(member.id())) {
                problems.add("member " + Long.toUnsignedString(member.id())
                        + " is listed twice: give every member a unique ID and one role, voter or learner");
            } else if (!addresses.add(member.address())) {
                problems.add("two members have the address " + member.address() + ": give every member a unique"
                        + " address");
            }
        });
        if (voters.isEmpty() && !learners.isEmpty()) {
            problems.add("the membership has learners but no voters: list at least one voter, or use an empty"
                    + " membership to join a group");
        }
        return problems;
    }
}
