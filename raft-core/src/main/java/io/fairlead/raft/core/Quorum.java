package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Computes majorities for elections and commits (§5.2, §5.3). Raft is safe because any two majorities share a voter;
 * counting learners, or exactly half of the voters, would break that.
 *
 * <p>A joint configuration needs a majority of both the old and the new voters. Otherwise members that still use C_old
 * and members that already use C_new could decide independently (§6).
 */
final class Quorum {
    /** The result of an election so far. */
    enum Outcome {
        WON,
        LOST,
        PENDING
    }

    private Quorum() {}

    /** Returns the highest value that a quorum has reached, or {@code Long.MAX_VALUE} if there are no voters. */
    static long highestValueReachedByQuorum(Configuration configuration, LongUnaryOperator valueOf) {
        return Math.min(
                highestValueReachedByQuorum(configuration.voters(), valueOf),
                highestValueReachedByQuorum(configuration.outgoingVoters(), valueOf));
    }

    private static long highestValueReachedByQuorum(SortedSet<Long> voters, LongUnaryOperator valueOf) {
        if (voters.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long[] values = new long[voters.size()];
        int count = 0;
        for (Long voter : voters) {
            values[count++] = valueOf.applyAsLong(voter);
        }
        Arrays.sort(values);
        return values[(count - 1) / 2];
    }

    /** Counts votes. An election is won with a majority of each voter set, and lost once that is impossible. */
    static Outcome countVotes(Configuration configuration, LongPredicate granted, LongPredicate rejected) {
        Outcome incoming = countVotes(configuration.voters(), granted, rejected);
        Outcome outgoing = countVotes(configuration.outgoingVoters(), granted, rejected);
        if (incoming == Outcome.LOST || outgoing == Outcome.LOST) {
            return Outcome.LOST;
        }
        return incoming == Outcome.WON && outgoing == Outcome.WON ? Outcome.WON : Outcome.PENDING;
    }

    private static Outcome countVotes(SortedSet<Long> voters, LongPredicate granted, LongPredicate rejected) {
        if (voters.isEmpty()) {
            return Outcome.WON;
        }
        int grants = 0;
        int rejections = 0;
        for (Long voter : voters) {
            if (granted.test(voter)) {
                grants++;
            } else if (rejected.test(voter)) {
                rejections++;
            }
        }
        int majority = voters.size() / 2 + 1;
        if (grants >= majority) {
            return Outcome.WON;
        }
        return rejections > voters.size() - majority ? Outcome.LOST : Outcome.PENDING;
    }
}
