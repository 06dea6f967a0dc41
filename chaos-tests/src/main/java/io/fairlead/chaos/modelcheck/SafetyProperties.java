package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;

/**
 * Checks the safety properties of figure 3 of the Raft paper, and that votes and acknowledgments are durable before
 * they are sent. Holds the history that these checks need: each term's leader, the committed entries, and the terms in
 * which they were committed.
 */
final class SafetyProperties {
    static final SafetyProperties INITIAL = new SafetyProperties(new long[1], new long[1], new long[1]);

    private final long[] leaders;
    private final long[] committed;
    private final long[] committedIn;

    private SafetyProperties(long[] leaders, long[] committed, long[] committedIn) {
        this.leaders = leaders;
        this.committed = committed;
        this.committedIn = committedIn;
    }

    /** Checks the changes of one member's step, and returns the updated history of leaders and commits. */
    SafetyProperties checkTransition(MemberState[] members, MemberState before, MemberState after) {
        if (!after.up) {
            return this;
        }
        for (MemberState other : members) {
            checkLogMatching(after, other);
        }
        SafetyProperties properties = this;
        if (after.isLeader && !(before.isLeader && before.term == after.term)) {
            properties = properties.checkNewLeader(after);
        }
        require(
                Arrays.mismatch(after.log, committed) < 0
                        || firstMismatchIndex(after) > Math.min(after.commit, committed.length - 1),
                "State Machine Safety: " + after.id + " committed other entries than were committed before");
        if (after.commit >= committed.length) {
            properties = properties.checkNewCommits(members, before, after);
        }
        return properties;
    }

    private int firstMismatchIndex(MemberState member) {
        int at = Arrays.mismatch(member.log, committed);
        return at < 0 ? Integer.MAX_VALUE : at;
    }

    private static void checkLogMatching(MemberState first, MemberState other) {
        int last = Math.min(first.log.length, other.log.length) - 1;
        while (last > 0 && first.log[last] != other.log[last]) {
            last--;
        }
        for (int index = last; index > 0; index--) {
            require(
                    first.log[index] == other.log[index],
                    "Log Matching: " + first.id + " and " + other.id + " agree at " + last + " but not at " + index);
        }
    }

    private SafetyProperties checkNewLeader(MemberState leader) {
        int term = (int) leader.term;
        long[] known = Arrays.copyOf(leaders, Math.max(leaders.length, term + 1));
        require(
                known[term] == 0 || known[term] == leader.id,
                "Election Safety: " + known[term] + " and " + leader.id + " lead term " + term);
        known[term] = leader.id;
        for (int index = 1; index < committed.length; index++) {
            require(
                    committedIn[index] >= term || (index < leader.log.length && leader.log[index] == committed[index]),
                    "Leader Completeness: " + leader.id + " leads term " + term + " without entry " + index);
        }
        return new SafetyProperties(known, committed, committedIn);
    }

    private SafetyProperties checkNewCommits(MemberState[] members, MemberState before, MemberState after) {
        int first = committed.length;
        long[] more = Arrays.copyOf(after.log, (int) after.commit + 1);
        long[] moreIn = Arrays.copyOf(committedIn, more.length);
        for (int index = first; index < more.length; index++) {
            moreIn[index] = after.term;
            require(
                    isEntryDurableOnQuorum(members, index, more[index], after.configuration)
                            || isEntryDurableOnQuorum(members, index, more[index], before.configuration),
                    "committed is durable: entry " + index + " is not on the disks of a quorum");
        }
        return new SafetyProperties(leaders, more, moreIn);
    }

    private static boolean isEntryDurableOnQuorum(
            MemberState[] members, int index, long term, Configuration configuration) {
        return isEntryDurableOnQuorum(members, index, term, configuration.voters())
                && isEntryDurableOnQuorum(members, index, term, configuration.outgoingVoters());
    }

    private static boolean isEntryDurableOnQuorum(MemberState[] members, int index, long term, SortedSet<Long> voters) {
        int holders = 0;
        for (MemberState member : members) {
            boolean holds = index < member.durable.length && member.durable[index] == term;
            holders += holds && voters.contains(member.id) ? 1 : 0;
        }
        return voters.isEmpty() || holders > voters.size() / 2;
    }

    /**
     * Checks that votes, candidacies and acknowledged entries are on disk when the messages that report them are sent.
     */
    static void checkDurableBeforeSend(MemberState sender, List<RaftMessage> sent) {
        for (RaftMessage message : sent) {
            if (message instanceof RequestVoteReply reply && reply.granted()) {
                checkVoteIsDurable(sender, reply.term(), reply.to());
            } else if (message instanceof RequestVote request) {
                checkVoteIsDurable(sender, request.term(), request.from());
            } else if (message instanceof AppendEntriesReply reply && reply.success()) {
                require(
                        reply.index() < sender.durable.length,
                        sender.id + " acknowledges " + reply.index() + " before it is on disk");
            }
        }
    }

    private static void checkVoteIsDurable(MemberState sender, long term, long candidate) {
        long written = sender.hardState.term();
        require(
                written > term || (written == term && sender.hardState.votedFor() == candidate),
                sender.id + " sends its vote of term " + term + " before it is on disk");
    }

    long fingerprint() {
        return Arrays.hashCode(leaders) * 31L * 31L + Arrays.hashCode(committed) * 31L + Arrays.hashCode(committedIn);
    }

    private static void require(boolean holds, String description) {
        if (!holds) {
            throw new AssertionError(description);
        }
    }
}
