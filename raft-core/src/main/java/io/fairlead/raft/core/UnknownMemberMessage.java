package io.fairlead.raft.core;

import io.fairlead.raft.message.Member;
import java.util.Collection;
import java.util.stream.Collectors;

/** Builds the error message for a member id that is not in a list of members. */
public final class UnknownMemberMessage {
    private UnknownMemberMessage() {}

    /** Returns a message that names the unknown member, the known members and the remedy. */
    public static String format(long memberId, Collection<Member> members) {
        return "member " + Long.toUnsignedString(memberId) + " is not one of the members "
                + members.stream()
                        .map(member -> Long.toUnsignedString(member.id()))
                        .collect(Collectors.joining(", "))
                + ": add it to the membership, or start this process as one of them";
    }
}
