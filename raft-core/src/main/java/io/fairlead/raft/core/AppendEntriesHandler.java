package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;
import static io.fairlead.raft.core.Invariant.checkEqual;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import org.jspecify.annotations.Nullable;

/** Handles AppendEntries and heartbeats on a follower (figure 2). {@link InstallSnapshotHandler} handles snapshots. */
final class AppendEntriesHandler {

    private final RaftServer server;
    private final ReplicatedLog log;
    private final long self;

    /** The acknowledgment to send at the end of this step. It covers all appends of the step. */
    private @Nullable AppendEntriesReply pendingAcknowledgment;

    /** The index up to which this log is known to match that of the leader of {@link #verifiedTerm}. */
    private long verifiedIndex;

    private long verifiedTerm;

    /** The send time of the newest message from the leader of {@link #newestTerm}, on that leader's clock. */
    private long newestSentNanos;

    private long newestTerm;

    /** The latest term in which this member's disk or this process may have acknowledged an entry. */
    private long acknowledgedTerm;

    /** An index that the leader of {@link #expectedTerm} has this member's acknowledgment for. */
    private long expectedIndex;

    private long expectedTerm;

    AppendEntriesHandler(RaftServer server) {
        this.server = server;
        this.log = server.log;
        this.self = server.settings.memberId();
        this.acknowledgedTerm = server.term();
    }

    /**
     * Checks the term of a leader's message, follows the sender if the message is new, and returns whether to process
     * the message.
     *
     * <p>Delayed and duplicate messages are processed only while this member follows their sender. They do not reset
     * the election timer, so they cannot prevent a failover.
     */
    boolean acceptLeaderMessage(long from, long term, boolean isNewest, long now) {
        // A deposed leader could overwrite its successor's entries. Reject it with the current term, which makes it
        // step down (§5.1).
        if (term < server.term()) {
            server.sendWhenTermDurable(newReply(from, false, 0, EntryId.ZERO, 0, 0));
            return false;
        }
        if (isNewest) {
            server.roles.followLeader(from, term, now);
        }
        return server.roles.isFollowing(from);
    }

    /**
     * Records the term and send time of a leader's message, and returns true, if it is the newest so far. A send time
     * of 0 means unknown; such a message is new only if its term is.
     */
    boolean recordIfNewestLeaderMessage(long term, long sentAtNanos) {
        long sent = sentAtNanos == 0 ? Progress.NEVER : sentAtNanos;
        if (term > newestTerm) {
            newestTerm = term;
        } else if (term < newestTerm || sent <= newestSentNanos) {
            return false;
        }
        newestSentNanos = sent;
        return true;
    }

    void onAppendEntries(AppendEntries request, long now) {
        boolean isNewest = recordIfNewestLeaderMessage(request.term(), request.sentAtNanos());
        if (!acceptLeaderMessage(request.from(), request.term(), isNewest, now)) {
            return;
        }
        long prevIndex = request.prev().index();

        if (prevIndex < log.commitIndex()) {
            // Committed entries always match the leader's (§5.4.3). Tell the leader to continue after them.
            queueAcknowledgment(request.from(), log.commitIndex(), request.readRound(), request.sentAtNanos());
        } else if (log.contains(request.prev())) {
            // The consistency check passed: the same index and term imply identical logs up to that entry. Without it,
            // new entries could follow a different history (Log Matching, §5.3).
            appendNewEntries(request, now);
            long lastNew = prevIndex + request.entries().size();
            recordLogMatch(lastNew);
            // Entries after this request may be left over from a deposed leader, and must not be committed whatever the
            // leader's commit index is (figure 2, rule 5).
            commitTo(Math.min(request.leaderCommit(), lastNew));
            server.snapshotHandler.cancelFetchIfObsolete();
            if (server.rollCall.isOpen()
                    && lastNew >= request.leaderCommit()
                    && log.termAt(lastNew) == request.term()) {
                server.rollCall.close();
            }
            queueAcknowledgment(request.from(), lastNew, request.readRound(), request.sentAtNanos());
        } else {
            if (expectedTerm == request.term() && prevIndex <= expectedIndex) {
                server.repair.onAcknowledgmentLost(prevIndex);
            }
            server.sendWhenTermDurable(newReply(
                    request.from(),
                    false,
                    prevIndex,
                    log.conflictHint(request.prev()),
                    request.readRound(),
                    request.sentAtNanos()));
        }
    }

    /** Discards what is known about the leader, because another one has the same term. */
    void forgetLeader() {
        pendingAcknowledgment = null;
        verifiedTerm = 0;
        newestTerm = 0;
        expectedTerm = 0;
    }

    /**
     * Appends the entries that the log lacks, after removing any that conflict with them (figure 2, rules 3 and 4).
     * Matching entries must be kept: otherwise a delayed request would remove entries that this member has already
     * acknowledged, and that the leader may have committed (§5.3).
     */
    private void appendNewEntries(AppendEntries request, long now) {
        long expected = request.prev().index();
        for (Entry entry : request.entries()) {
            expected++;
            checkEqual("index of an entry", entry.index(), "the next index in its message", expected);
            if (entry.index() <= log.lastIndex()) {
                if (log.termAt(entry.index()) == entry.term()) {
                    continue;
                }
                server.logEditor.truncateFrom(entry.index(), now);
            }
            server.logEditor.append(entry, now);
        }
    }

    /** Records that this log matches the current leader's log up to {@code index}. */
    void recordLogMatch(long index) {
        verifiedIndex = verifiedTerm == server.term() ? Math.max(verifiedIndex, index) : index;
        verifiedTerm = server.term();
    }

    private long lastIndexMatchingLeader() {
        return verifiedTerm == server.term() ? verifiedIndex : 0;
    }

    /** Repeats the acknowledgment after a repair, because the leader may not have counted the earlier ones. */
    void repeatAcknowledgment() {
        queueAcknowledgment(server.leader(), Math.min(lastIndexMatchingLeader(), log.lastIndex()), 0, 0);
    }

    void commitTo(long index) {
        check(!server.isLeader(), "a leader must not take its commit index from another member (§5.3)");
        if (log.commitTo(index)) {
            server.logEditor.reportConfigurationIfCommitted();
        }
    }

    /** Queues an acknowledgment of the entries up to {@code index}. It is sent once they are synced. */
    void queueAcknowledgment(long leader, long index, long readRound, long sentAtNanos) {
        acknowledgedTerm = server.term();
        AppendEntriesReply previous = pendingAcknowledgment;
        long highest = index;
        long round = readRound;
        // Merge acknowledgments only within one term: a match with the previous leader's log does not imply a match
        // with the new leader's log.
        if (previous != null && previous.term() == server.term()) {
            highest = Math.max(previous.index(), index);
            round = Math.max(previous.readRound(), readRound);
        }
        pendingAcknowledgment = newReply(leader, true, highest, EntryId.ZERO, round, sentAtNanos);
    }

    /**
     * Sends the queued acknowledgment as soon as its entries are durable. The leader counts it toward a commit, so if
     * it were sent earlier, a crash could lose a committed entry (figure 2, dissertation §3.8).
     */
    void flush() {
        AppendEntriesReply reply = pendingAcknowledgment;
        if (reply == null) {
            return;
        }
        pendingAcknowledgment = null;
        if (reply.term() != server.term()) {
            // A newer leader may have replaced the entries, so the old leader must not count them (§5.3).
            return;
        }
        if (reply.index() <= log.durableIndex()) {
            server.sendWhenTermDurable(reply);
        } else {
            server.sendWhenDurable(reply);
        }
    }

    private AppendEntriesReply newReply(
            long to, boolean success, long index, EntryId hint, long readRound, long sentAtNanos) {
        return new AppendEntriesReply(
                self,
                to,
                server.term(),
                success,
                index,
                hint,
                readRound,
                sentAtNanos,
                server.oldestUnsyncedWriteNanos(),
                server.repairState().toWire());
    }

    void onHeartbeat(Heartbeat heartbeat, long now) {
        boolean isNewest = recordIfNewestLeaderMessage(heartbeat.term(), heartbeat.sentAtNanos());
        if (!acceptLeaderMessage(heartbeat.from(), heartbeat.term(), isNewest, now)) {
            return;
        }
        // The leader limits the commit index to the entries that this member has acknowledged in its term.
        expectedTerm = heartbeat.term();
        expectedIndex = heartbeat.commitIndex();
        if (expectedIndex > log.lastIndex() || (expectedIndex > 0 && expectedTerm > acknowledgedTerm)) {
            server.repair.onAcknowledgmentLost(expectedIndex);
        }
        // Those entries may be lost, so commit only what is known to match the leader's log. An entry of its term does.
        boolean isLeadersEntry = !server.repair.isActive() && log.termAt(expectedIndex) == expectedTerm;
        long matchingIndex = isLeadersEntry ? expectedIndex : lastIndexMatchingLeader();
        commitTo(Math.min(Math.min(heartbeat.commitIndex(), matchingIndex), log.lastIndex()));
        boolean quiesced = isNewest ? server.quiescence.tryQuiesce(heartbeat, now) : server.quiescence.isQuiesced();
        if (heartbeat.sentAtNanos() != 0) {
            server.sendWhenTermDurable(new HeartbeatReply(
                    self,
                    heartbeat.from(),
                    server.term(),
                    heartbeat.readRound(),
                    heartbeat.sentAtNanos(),
                    server.oldestUnsyncedWriteNanos(),
                    server.repairState().toWire(),
                    quiesced,
                    log.appliedIndex() + 1));
        }
    }
}
