package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts a requested {@link Membership} into a Raft {@link Configuration}. <b>Threads:</b> any. */
final class Memberships {
    private Memberships() {}

    /**
     * Returns the non-joint configuration for {@code membership}. Existing members keep their incarnation unless the
     * membership specifies one.
     *
     * @throws IllegalArgumentException if a member is listed twice
     */
    static Configuration toConfiguration(Membership membership, Configuration current) {
        List<Member> members = new ArrayList<>();
        SortedSet<Long> voters = new TreeSet<>();
        SortedSet<Long> learners = new TreeSet<>();
        for (Member member : membership.voters()) {
            members.add(withKnownIncarnation(member, current));
            voters.add(member.id());
        }
        for (Member member : membership.learners()) {
            members.add(withKnownIncarnation(member, current));
            learners.add(member.id());
        }
        return new Configuration(
                members, voters, new TreeSet<>(), learners, new TreeSet<>(), false, membership.leaderLease());
    }

    private static Member withKnownIncarnation(Member member, Configuration current) {
        long incarnation = member.incarnation() != 0
                ? member.incarnation()
                : current.member(member.id()).map(Member::incarnation).orElse(0L);
        return new Member(member.id(), member.address(), incarnation, member.priority());
    }
}
