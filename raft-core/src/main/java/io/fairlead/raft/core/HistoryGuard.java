package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps the histories of a group apart (ADR 0019). Raft identifies an entry by its term and index, which is valid only
 * among logs with a common origin. A group that is created twice uses the same terms and indexes for other commands.
 *
 * <p>The first leader puts a random history ID into the configuration. The ID is <em>confirmed</em> once that entry is
 * committed. Until then a later leader may replace it, so no command may follow it.
 *
 * <p>A member stops, and records why in the file {@code conflict}, in each of these cases:
 *
 * <ul>
 *   <li>A majority of its voters has another ID.
 *   <li>It is the only voter, and is contacted by another history, or by a leader that it has not voted for. The second
 *       needs no ID, and also finds a disk from before the group grew.
 *   <li>{@link ForkGuard} or {@link ElectionRollCall} finds that the group has replaced its committed entries.
 * </ul>
 */
final class HistoryGuard {
    private final RaftServer server;
    private final long newHistoryId;

    /** The confirmed ID, if this member knows it from another source than its log; otherwise 0. */
    private long confirmedId;

    private boolean isRecorded;

    /** The latest tag of each peer that sends tags. */
    private final SortedMap<Long, Long> peerTags = new TreeMap<>();

    HistoryGuard(RaftServer server, RestoredState.History restored) {
        this.server = server;
        this.newHistoryId = restored.newId();
        this.confirmedId = restored.confirmedId();
        this.isRecorded = restored.isRecorded();
    }

    long historyId() {
        return confirmedId != 0 ? confirmedId : server.configuration().historyId();
    }

    private boolean isConfirmed() {
        return confirmedId != 0
                || (historyId() != 0 && server.configurations.historyStartIndex() <= server.log.commitIndex());
    }

    long tag() {
        return HistoryTag.of(historyId(), isConfirmed());
    }

    /** Returns whether the log ends with a history ID that a later leader may still replace. */
    boolean isProvisional() {
        return historyId() != 0 && !isConfirmed();
    }

    /**
     * Returns the ID that a leader should append now, or 0 for none. A group of an earlier release waits for a tag from
     * every member: an old member drops the ID from its snapshots, and another member may already have one.
     *
     * @param isNewGroup whether the log has nothing but the group's initial state
     */
    long idToAssign(boolean isNewGroup) {
        Configuration configuration = server.configuration();
        if (configuration.historyId() != 0 || newHistoryId == 0) {
            return 0;
        }
        if (confirmedId != 0) {
            return confirmedId;
        }
        if (isNewGroup) {
            return newHistoryId;
        }
        boolean allSendTags = configuration.members().stream()
                .allMatch(member -> member.id() == server.settings.memberId() || peerTags.containsKey(member.id()));
        if (!allSendTags) {
            return 0;
        }
        return peerTags.entrySet().stream()
                .filter(peer -> configuration.contains(peer.getKey()) && HistoryTag.isConfirmed(peer.getValue()))
                .mapToLong(peer -> peer.getValue())
                .findFirst()
                .orElse(newHistoryId);
    }

    /** Returns the ID of the current term if this member leads it. It differs in every run of every member. */
    long ownTermId() {
        return newHistoryId == 0 ? 0 : new SplitMix(newHistoryId + server.term()).nextId();
    }

    /** Called when this member has committed an entry as the leader. */
    void onCommitted() {
        if (!isRecorded && isConfirmed()) {
            record(historyId());
        }
    }

    private void record(long id) {
        confirmedId = id;
        isRecorded = true;
        server.outbox.recordHistory(id);
    }

    /**
     * Returns whether a message may be processed.
     *
     * @throws HistoryConflict if the message shows that this member does not belong to its group's history
     */
    boolean admits(long tag, RaftMessage message, long now) {
        if (server.eligibility.isOnlyVoter()) {
            checkIsReallyAlone(message);
        }
        boolean isChanged = recordPeerTag(message.from(), tag);
        long senderId = HistoryTag.historyId(tag);
        if (senderId != 0 && historyId() != 0 && historyId() != senderId) {
            if (isConfirmed()) {
                return admitsFromOtherHistory(tag, message, isChanged);
            }
            discardIfMistakenForLeaders(message, now);
        }

        // The leader's tag takes precedence over the log, which begins with earlier IDs after a disaster recovery.
        if (!isRecorded
                && HistoryTag.isConfirmed(tag)
                && leaderTerm(message) >= server.term()
                && (historyId() == 0 || historyId() == senderId)) {
            record(senderId);
        }
        return true;
    }

    private boolean recordPeerTag(long peer, long tag) {
        Long previous = tag == HistoryTag.ABSENT ? peerTags.remove(peer) : peerTags.put(peer, tag);
        return previous == null || previous != tag;
    }

    /**
     * No leader can be elected without the only voter, and the initial member of a group that never had another one
     * has no peers at all. A message to the contrary comes from members that this one has forgotten. This needs no tags,
     * and also finds a disk that was rolled back to before the group grew.
     */
    private void checkIsReallyAlone(RaftMessage message) {
        long term = leaderTerm(message);
        boolean isUnknownLeader = term > server.term() || (term == server.term() && server.isLeader());
        boolean isUnknownPeer = server.configurationEntryId().index() <= 1
                && !server.configuration().contains(message.from());
        if (!server.repair.isActive() && (isUnknownLeader || (isUnknownPeer && seeksLeadership(message)))) {
            throw new HistoryConflict("its files say that it is the only voter, but member "
                    + Long.toHexString(message.from()) + " counts it as one of several. It has started with an empty"
                    + " or outdated disk after the group had grown");
        }
    }

    private boolean admitsFromOtherHistory(long tag, RaftMessage message, boolean isChanged) {
        if (!HistoryTag.isConfirmed(tag)) {
            // The sender has an entry of a leader that committed nothing. It can follow and vote, but not lead.
            return !seeksLeadership(message);
        }
        String finding = describe(message.from(), tag);
        if (isChanged) {
            server.outbox.onOtherHistory(finding);
        }
        // Only a member that cannot be part of a working majority stops, so that a stray member stops no healthy group.
        boolean isOutvoted = !server.configuration().voters().isEmpty()
                && Quorum.countVotes(server.configuration(), this::hasOtherHistory, id -> false) == Quorum.Outcome.WON;
        boolean isReply = message instanceof RollCallReply;
        boolean hasNoPeers = server.eligibility.isOnlyVoter() || server.log.lastIndex() == 0;
        if (isOutvoted || (hasNoPeers && !isReply)) {
            throw new HistoryConflict(finding);
        }
        if (!isReply) {
            // The reply matches no probe. It only carries this member's tag to the sender.
            server.outbox.send(
                    new RollCallReply(server.settings.memberId(), message.from(), 0, 0, server.term(), false));
        }
        return false;
    }

    private boolean hasOtherHistory(long peer) {
        long tag = peerTags.getOrDefault(peer, HistoryTag.ABSENT);
        return HistoryTag.isConfirmed(tag) && isConfirmed() && tag != historyId();
    }

    /**
     * Removes a provisional ID from the log if the consistency check would take its entry for the leader's. That needs
     * two leaders in one term, and so a lost disk. Nothing is lost, because no command follows such an ID.
     */
    private void discardIfMistakenForLeaders(RaftMessage message, long now) {
        long start = server.configurations.historyStartIndex();
        if (leaderTerm(message) >= server.term() && refersToOwnEntry(message, start)) {
            if (server.isLeader()) {
                server.roles.stepDown("another leader has created the group", now);
            }
            server.logEditor.truncateFrom(start, now);
        }
    }

    private boolean refersToOwnEntry(RaftMessage message, long from) {
        ReplicatedLog log = server.log;
        if (message instanceof AppendEntries append) {
            boolean found = append.prev().index() >= from && log.contains(append.prev());
            for (Entry entry : append.entries()) {
                found |= entry.index() >= from && log.contains(entry.id());
            }
            return found || (server.isLeader() && append.term() == server.term());
        }
        if (message instanceof InstallSnapshot offer) {
            return offer.snapshot().lastIncluded().index() >= from
                    && (log.contains(offer.snapshot().lastIncluded()) || server.isLeader());
        }
        return message instanceof Heartbeat heartbeat
                && (heartbeat.commitIndex() >= from || (server.isLeader() && heartbeat.term() == server.term()));
    }

    /** Returns the term of a message that only a leader sends, or -1 for any other message. */
    static long leaderTerm(RaftMessage message) {
        if (message instanceof AppendEntries append) {
            return append.term();
        }
        if (message instanceof Heartbeat heartbeat) {
            return heartbeat.term();
        }
        return message instanceof InstallSnapshot offer ? offer.term() : -1;
    }

    private static boolean seeksLeadership(RaftMessage message) {
        return leaderTerm(message) >= 0
                || message instanceof RequestPreVote
                || message instanceof RequestVote
                || message instanceof TimeoutNow;
    }

    /** Describes the members of this group that were last seen with another history. */
    List<String> describeOtherHistories() {
        return peerTags.entrySet().stream()
                .filter(peer ->
                        hasOtherHistory(peer.getKey()) && server.configuration().contains(peer.getKey()))
                .map(peer -> describe(peer.getKey(), peer.getValue())
                        + ", so they ignore each other: empty the disk of the one whose data you do not need")
                .toList();
    }

    private String describe(long peer, long tag) {
        return "member " + Long.toHexString(peer) + " has the history " + Long.toHexString(tag) + ", but this member "
                + Long.toHexString(historyId());
    }
}
