package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One server in the {@link AbstractRaft} model: the variables of figure 2 of the Raft paper after its last step, and
 * all messages ever sent to it. Messages are kept after delivery, because the network may duplicate, drop or delay
 * them.
 */
final class AbstractMember {
    long currentTerm;
    long votedFor;
    boolean isLeader;
    EntryId lastLog = EntryId.ZERO;
    long commitIndex;
    Configuration configuration = Configuration.empty();
    boolean started;

    /** The highest term in any message sent to this server. */
    long highestMessageTerm;

    /** The snapshots that leaders have offered to this server. */
    final Set<EntryId> snapshots = new HashSet<>();

    long latestSnapshot;

    /** For each term, the candidates that requested this server's vote, with their last log entries. */
    final TreeMap<Long, Map<Long, EntryId>> voteRequests = new TreeMap<>();

    /** For each term, the members that granted their vote to this server. */
    final TreeMap<Long, Set<Long>> votesGranted = new TreeMap<>();

    /** For each term, a summary of the messages that its leader sent to this server. */
    final TreeMap<Long, LeaderMessages> fromLeaders = new TreeMap<>();

    /** For each term, the indexes that each follower acknowledged to this server. */
    private final TreeMap<Long, MemberMap<AckedIndexes>> acknowledged = new TreeMap<>();

    private long lastAcknowledgedTerm;
    private @Nullable MemberMap<AckedIndexes> lastAcknowledged;

    /**
     * The highest index that a follower has acknowledged, and the highest that counts toward a quorum. Acknowledgments
     * of a follower that may have lost its vote do not count.
     */
    private static final class AckedIndexes {
        private long index;
        private long counted;
    }

    private long lastTerm;
    private @Nullable LeaderMessages lastFromLeader;

    LeaderMessages leaderMessages(long term) {
        LeaderMessages last = lastFromLeader;
        if (last == null || term != lastTerm) {
            last = fromLeaders.computeIfAbsent(term, t -> new LeaderMessages());
            lastFromLeader = last;
            lastTerm = term;
        }
        return last;
    }

    Map<Long, EntryId> voteRequests(long term) {
        return voteRequests.computeIfAbsent(term, t -> new HashMap<>());
    }

    Set<Long> votesGranted(long term) {
        return votesGranted.computeIfAbsent(term, t -> new TreeSet<>());
    }

    private AckedIndexes ackedIndexes(long term, long follower) {
        MemberMap<AckedIndexes> last = lastAcknowledged;
        if (last == null || term != lastAcknowledgedTerm) {
            last = acknowledged.computeIfAbsent(term, t -> new MemberMap<>(AckedIndexes::new));
            lastAcknowledged = last;
            lastAcknowledgedTerm = term;
        }
        return last.getOrCreate(follower);
    }

    void recordAcknowledgment(long term, long follower, long index, boolean counts) {
        AckedIndexes known = ackedIndexes(term, follower);
        known.index = Math.max(known.index, index);
        if (counts) {
            known.counted = Math.max(known.counted, index);
        }
    }

    /** Returns the highest index that a follower acknowledged in a term while it counted toward a quorum; 0 if none. */
    long quorumMatchIndex(long term, long follower) {
        return ackedIndexes(term, follower).counted;
    }

    /** Returns the highest index that a follower acknowledged in a term; 0 if none. */
    long matchIndex(long term, long follower) {
        return ackedIndexes(term, follower).index;
    }

    /** Returns whether the leader of any term from the current one to {@code newTerm} sent the entry to this server. */
    boolean wasEntrySentByLeader(long index, long entryTerm, long newTerm) {
        LeaderMessages last = lastFromLeader;
        if (last != null && lastTerm >= currentTerm && lastTerm <= newTerm && last.termAt(index) == entryTerm) {
            return true; // Fast path: the most recent leader sent the entry.
        }
        for (LeaderMessages sent : leaderMessagesInTermRange(newTerm)) {
            if (sent.termAt(index) == entryTerm) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a snapshot, or the leader of any term from the current one to {@code newTerm}, allows this server
     * to commit {@code index}.
     */
    boolean mayCommit(long index, long newTerm) {
        LeaderMessages last = lastFromLeader;
        boolean allowedByLastLeader =
                last != null && lastTerm >= currentTerm && lastTerm <= newTerm && index <= last.commitIndex;
        // The slow scan of all leaders is rarely needed.
        return allowedByLastLeader || index <= maxAllowedCommit(newTerm);
    }

    /**
     * Returns the highest commit index that a snapshot, or the leader of any term from the current one to
     * {@code newTerm}, allows for this server.
     */
    long maxAllowedCommit(long newTerm) {
        long allowed = latestSnapshot;
        for (LeaderMessages sent : leaderMessagesInTermRange(newTerm)) {
            allowed = Math.max(allowed, sent.commitIndex);
        }
        return allowed;
    }

    /**
     * Returns the leader messages that this server may have accepted while moving to {@code newTerm}. Only a message's
     * term matters, not its age: a server that lost its disk is back in term 0, and accepts duplicates of old messages.
     */
    private Collection<LeaderMessages> leaderMessagesInTermRange(long newTerm) {
        return fromLeaders.subMap(currentTerm, true, newTerm, true).values();
    }

    /** A summary of all AppendEntries requests and heartbeats that the leader of one term sent to one server. */
    static final class LeaderMessages {
        private long first;
        private long[] terms = new long[16];

        /** The highest index up to which the follower's log matches the leader's if it accepted all requests. */
        long matchIndex;

        /** The highest index that any of the leader's messages allows the follower to commit. */
        long commitIndex;

        /** Returns the term of the entry that the leader sent for an index; 0 if it sent none. */
        long termAt(long index) {
            return containsIndex(index) ? terms[(int) (index - first)] : 0;
        }

        private boolean containsIndex(long index) {
            return index >= first && index < first + terms.length;
        }

        void recordEntry(EntryId id) {
            if (first == 0) {
                first = id.index();
            }
            if (!containsIndex(id.index())) {
                growToInclude(id.index());
            }
            terms[(int) (id.index() - first)] = id.term();
        }

        private void growToInclude(long index) {
            long newFirst = index < first ? Math.max(1, index - terms.length) : first;
            long end = Math.max(first, index) + 2L * terms.length;
            long[] more = new long[(int) (end - newFirst)];
            System.arraycopy(terms, 0, more, (int) (first - newFirst), terms.length);
            first = newFirst;
            terms = more;
        }
    }
}
