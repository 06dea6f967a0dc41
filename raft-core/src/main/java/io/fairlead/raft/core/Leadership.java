package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state and duties of a leader for one term: replicating the log, committing entries, confirming reads, and
 * checking that it still has a quorum (§5.3, §5.4, dissertation §6.2). Discarded when the leader steps down.
 */
final class Leadership {
    /**
     * The number of minimum election timeouts without a quorum after which the leader steps down. It equals a
     * follower's longest regular timeout, so that a pause of the whole machine does not depose a leader that no
     * follower would replace.
     */
    private static final int CHECK_QUORUM_TIMEOUTS = 2;

    /** The number of election timeouts for which the leader keeps trying to notify a removed member. */
    private static final int REMOVAL_NOTIFICATION_TIMEOUTS = 4;

    private final RaftServer server;
    private final ReplicatedLog log;
    private final ServerSettings settings;
    private final List<Progress> peers = new ArrayList<>();

    /** The proposals that wait for the history ID to be committed. They are lost with the term, like any uncommitted. */
    private final List<Entry> heldProposals = new ArrayList<>();

    private long heldBytes;
    private final LeaderReads reads;
    private final SnapshotOffers snapshots;
    private final LogReplicator replication;
    private final BackToBackWrites writes;
    private final CommitNotifier commitNotifier;
    private final DeferredAppends deferredAppends;
    private final LeaderQuiescence quiescence;
    private final LeadershipTransfer transfer;
    private final MembershipChange membership;
    private final QuorumLatency latency;
    private final ReplayMonitor replay;
    private final long termStartIndex;
    private final long priorityTransferAfterNanos;

    private long heartbeatDeadline;
    private boolean quorumUnresponsive;
    private long pauseEndNanos = Progress.NEVER;

    Leadership(RaftServer server, long now) {
        this.server = server;
        this.log = server.log;
        this.settings = server.settings;
        this.reads = new LeaderReads(server, this);
        this.snapshots = new SnapshotOffers(server, this);
        this.replication = new LogReplicator(server, this);
        this.writes = new BackToBackWrites(server);
        this.commitNotifier = new CommitNotifier(server, writes);
        this.deferredAppends = new DeferredAppends(server, this, writes);
        this.quiescence = new LeaderQuiescence(server, this, now);
        this.transfer = new LeadershipTransfer(server, this);
        this.membership = new MembershipChange(server, this);
        this.replay = new ReplayMonitor(server);
        this.latency = new QuorumLatency(settings.electionTimeoutNanos(), server.timer.nanosSinceVote(now), now);
        onConfigurationChanged(now);
        heartbeatDeadline = now;
        priorityTransferAfterNanos = now + 2 * settings.electionTimeoutNanos();
        termStartIndex = log.lastIndex() + 1;
        // A seed replaces the first entries of the log, and has term 1.
        boolean isNewGroup =
                log.lastIndex() < log.firstIndex() && log.lastEntryId().term() <= 1;
        long historyId = historyIdToAssign(isNewGroup);
        if (termStartIndex == 1 || historyId != 0) {
            // The first entry is the configuration, so that all members use it regardless of their startup settings.
            server.logEditor.appendConfiguration(server.configuration().withHistoryId(historyId), now);
        } else {
            // Only an entry of this term can commit those of earlier terms (§5.4.2). Without the no-op, they and all
            // reads would have to wait for the next write (§8).
            append(Terms.leaderEntry(EntryKind.NO_OP, server.history.ownTermId(), ByteBuffer.allocate(0)));
        }
    }

    /** Returns the history ID to append, or 0. Its entry repeats the configuration, so that must be settled. */
    private long historyIdToAssign(boolean isNewGroup) {
        boolean isSettled = server.configurationEntryId().index() <= log.commitIndex()
                && !server.configuration().isJoint();
        return isSettled ? server.history.idToAssign(isNewGroup) : 0;
    }

    /** Gives a group of an earlier release its history ID, once all its members are upgraded. */
    private void assignHistoryIfMissing(long now) {
        long historyId = historyIdToAssign(false);
        if (historyId != 0 && hasCommittedInTerm() && !membership.isInProgress() && !transfer.isPending()) {
            server.logEditor.appendConfiguration(server.configuration().withHistoryId(historyId), now);
        }
    }

    /**
     * Updates the tracked peers after a configuration change. A removed peer is kept until it has been notified. A peer
     * that is added again starts with new progress, because its disk may have been replaced.
     */
    void onConfigurationChanged(long now) {
        Configuration configuration = server.configuration();
        peers.removeIf(progress -> progress.isBeingRemoved() && configuration.contains(progress.peer));
        for (Progress progress : peers) {
            if (!configuration.contains(progress.peer) && !progress.isBeingRemoved()) {
                progress.removalIndex = log.lastIndex();
            }
        }
        for (Member member : configuration.members()) {
            if (member.id() != settings.memberId() && progressOf(member.id()) == null) {
                peers.add(new Progress(
                        member.id(),
                        log.lastIndex() + 1,
                        now,
                        settings.maxInflightMessages(),
                        settings.maxInflightBytes()));
            }
        }
    }

    @Nullable Progress progressOf(long peer) {
        for (Progress progress : peers) {
            if (progress.peer == peer) {
                return progress;
            }
        }
        return null;
    }

    List<Progress> peerProgress() {
        return peers;
    }

    long heartbeatDeadline() {
        return heartbeatDeadline;
    }

    /** Returns the time of the next heartbeat, repeated read round, transfer timeout or delayed message. */
    long nextDeadline() {
        return Math.min(
                Math.min(Math.min(heartbeatDeadline, reads.deadline()), deferredAppends.deadline()),
                Math.min(transfer.deadline(), commitNotifier.notificationDeadline()));
    }

    /** Records that a request on {@code peer} is waiting for {@code index} to be committed. */
    void recordCommitWaiter(long peer, long index) {
        Progress progress = progressOf(peer);
        if (progress != null) {
            progress.commitAwaited = Math.max(progress.commitAwaited, index);
        }
    }

    /** Returns the size of the payloads that this leader has appended and not yet committed. */
    long uncommittedBytes() {
        long first = Math.max(
                Math.max(log.commitIndex() + 1, termStartIndex), log.tail().firstIndex());
        long last = log.lastIndex();
        return log.tail().bytesInRange(first, last) - Entry.HEADER_BYTES * (last + 1 - first);
    }

    /** Returns whether an entry of this term is committed. Only then is the commit index known to be current (§8). */
    boolean hasCommittedInTerm() {
        return log.commitIndex() >= termStartIndex;
    }

    /** Sends heartbeats immediately, and rejects proposals until a quorum has responded. Used after a process pause. */
    void requireQuorumConfirmation(long now) {
        quiescence.unquiesce(now);
        pauseEndNanos = now;
        scheduleHeartbeat(now);
    }

    /** Schedules the next heartbeat for no later than {@code time}. */
    void scheduleHeartbeat(long time) {
        heartbeatDeadline = Math.min(heartbeatDeadline, time);
    }

    /** Appends a proposal to the log and returns {@code NONE}, or returns the reason for rejecting it. */
    Refusal propose(Entry proposal) {
        if (transfer.isPending()) {
            return Refusal.TRANSFER_IN_PROGRESS;
        }
        if (quorumUnresponsive || !clearPauseIfQuorumResponded()) {
            return Refusal.NO_QUORUM;
        }
        int payload = proposal.payloadLength();
        long uncommittedBytes = uncommittedBytes() + heldBytes;
        if (payload > 0 && uncommittedBytes > 0 && uncommittedBytes + payload > settings.maxUncommittedBytes()) {
            return Refusal.OVERLOADED;
        }
        if (server.history.isProvisional()) {
            heldProposals.add(proposal);
            heldBytes += payload;
        } else {
            append(proposal);
        }
        return Refusal.NONE;
    }

    /**
     * Returns whether a quorum has responded since the last process pause, and if so clears the record of the pause.
     */
    boolean clearPauseIfQuorumResponded() {
        if (pauseEndNanos != Progress.NEVER && lastQuorumContact() >= pauseEndNanos) {
            pauseEndNanos = Progress.NEVER;
        }
        return pauseEndNanos == Progress.NEVER;
    }

    private void append(Entry entry) {
        log.append(entry.stamp(server.term(), log.lastIndex() + 1));
    }

    /**
     * Checks that a quorum still responds, and sends heartbeats. Without this check (check-quorum), a partitioned
     * leader would keep its clients waiting for writes that it can never commit (dissertation §6.2).
     */
    void onHeartbeatTimeout(long now) {
        // A late timer means that this process was paused, and responses may still be waiting in its queue.
        boolean late = now - heartbeatDeadline > settings.electionTimeoutNanos() / 2;
        heartbeatDeadline = nextHeartbeatNanos(now);
        long overdue = quorumOverdueNanos(now);
        quorumUnresponsive = overdue > settings.electionTimeoutNanos();
        if (!late && overdue > CHECK_QUORUM_TIMEOUTS * settings.electionTimeoutNanos()) {
            server.roles.stepDown("no response from a quorum within the maximum election timeout", now);
            return;
        }
        peers.removeIf(progress -> tryFinishPeerRemoval(progress, now));
        assignHistoryIfMissing(now);
        replay.onHeartbeatTimeout(now);
        if (!quiescence.updateAndCheckHeartbeatNeeded(now)) {
            heartbeatDeadline = Long.MAX_VALUE;
            return;
        }
        for (Progress progress : peers) {
            snapshots.expireStalledTransfer(progress, now);
            sendHeartbeat(progress, now);
        }
        membership.promoteIfCaughtUp(now);
        if (hasCommittedInTerm() && (now >= priorityTransferAfterNanos || server.roles.isRoleHidden())) {
            server.priorityPolicy.transferToPreferredLeader(this, now);
        }
    }

    /** Returns the next multiple of the heartbeat interval, so that the heartbeats of all groups can be batched. */
    private long nextHeartbeatNanos(long now) {
        return now - Math.floorMod(now, settings.heartbeatIntervalNanos()) + settings.heartbeatIntervalNanos();
    }

    /**
     * Returns whether a removed peer can be dropped: it was sent the commit of its removal, or its grace period is
     * over. The first call after that commit starts the grace period.
     */
    private boolean tryFinishPeerRemoval(Progress progress, long now) {
        if (!progress.isBeingRemoved() || progress.removalIndex > log.commitIndex()) {
            return false;
        }
        progress.removalDeadline = Math.min(
                progress.removalDeadline, now + REMOVAL_NOTIFICATION_TIMEOUTS * settings.electionTimeoutNanos());
        return progress.commitSent >= progress.removalIndex || now >= progress.removalDeadline;
    }

    void sendHeartbeat(Progress progress, long now) {
        // A heartbeat has no consistency check. A commit index above matchIndex could make the follower commit entries
        // that are left over from a deposed leader (§5.3).
        long commit = Math.min(progress.matchIndex(), log.commitIndex());
        progress.commitSent = Math.max(progress.commitSent, commit);
        server.sendWhenTermDurable(new Heartbeat(
                settings.memberId(),
                progress.peer,
                server.term(),
                commit,
                reads.pendingReadRound(),
                nonZeroTimestamp(now),
                quiescence.processRunIdIfQuiescing(),
                server.history.ownTermId()));
    }

    /** Returns a send time that is never 0, because 0 in a message means that no response is wanted. */
    static long nonZeroTimestamp(long now) {
        return now == 0 ? 1 : now;
    }

    /**
     * Returns the latest send time that a quorum has acknowledged; far in the future if this member alone is a quorum.
     * Peers that may have lost a vote are excluded, because they cannot help to commit.
     */
    long lastQuorumContact() {
        return latestTimestampReachedByQuorum(progress -> progress.quorumContactNanos);
    }

    /** Returns the time since responses from a quorum last arrived, in nanoseconds. */
    long nanosSinceQuorumResponse(long now) {
        return now - Math.min(now, latestTimestampReachedByQuorum(progress -> progress.quorumArrivalNanos));
    }

    /** Returns the time without responses from a quorum, minus an allowance for recent network latency. */
    long quorumOverdueNanos(long now) {
        return nanosSinceQuorumResponse(now) - latency.extraQuorumTimeoutNanos();
    }

    private long latestTimestampReachedByQuorum(ToLongFunction<Progress> time) {
        return Quorum.highestValueReachedByQuorum(server.configuration(), id -> {
            Progress progress = progressOf(id);
            return id == settings.memberId()
                    ? Long.MAX_VALUE / 4
                    : progress == null ? Progress.NEVER : time.applyAsLong(progress);
        });
    }

    LeaderReads readHandler() {
        return reads;
    }

    LeadershipTransfer leadershipTransfer() {
        return transfer;
    }

    MembershipChange membershipChange() {
        return membership;
    }

    LeaderQuiescence quiescence() {
        return quiescence;
    }

    SnapshotOffers snapshotOffers() {
        return snapshots;
    }

    LogReplicator logReplicator() {
        return replication;
    }

    boolean hasRecentContact(long peer, long now) {
        Progress progress = progressOf(peer);
        return progress != null && now - progress.contactNanos <= settings.electionTimeoutNanos();
    }

    boolean peerHasIntactData(long peer) {
        Progress progress = progressOf(peer);
        return progress != null && progress.hasIntactData();
    }

    void onAppendEntriesReply(AppendEntriesReply reply, long now) {
        Progress progress = progressOf(reply.from());
        // Recording an index beyond the log would count future entries as replicated (§5.3).
        if (progress == null || reply.index() > log.lastIndex()) {
            return;
        }
        if (quiescence.isQuiesced()) {
            quiescence.unquiesce(now); // The follower received a delayed message, and may expect heartbeats again.
        }
        progress.recordResponse(
                reply.sentAtNanos(), reply.readRound(), reply.unsyncedNanos(), reply.repairState(), now);
        if (!reply.success()) {
            if (!progress.hasIntactData() && reply.index() <= progress.matchIndex()) {
                progress.onEntriesLost(reply.index());
            }
            progress.onAppendRejected(reply.index(), log.probeIndexForHint(reply.hint()));
        } else {
            boolean advanced = progress.updateMatchIndex(reply.index(), now);
            boolean canResumeFromLog = progress.state() != Progress.State.SNAPSHOT
                    || progress.matchIndex() >= log.entryBeforeFirst().index();
            if (progress.state() != Progress.State.REPLICATE && canResumeFromLog) {
                progress.becomeReplicate();
            }
            if (advanced) {
                advanceCommit(now);
                membership.promoteIfCaughtUp(now);
            }
        }
        reads.completeConfirmedReads(now);
        transfer.sendTimeoutNowIfCaughtUp();
    }

    void onHeartbeatReply(HeartbeatReply reply, long now) {
        Progress progress = progressOf(reply.from());
        if (progress == null) {
            return;
        }
        progress.recordResponse(
                reply.sentAtNanos(), reply.readRound(), reply.unsyncedNanos(), reply.repairState(), now);
        if (reply.sentAtNanos() != 0 && reply.sentAtNanos() == lastQuorumContact()) {
            latency.recordRoundTrip(now - reply.sentAtNanos(), now);
        }
        quiescence.onHeartbeatReply(progress, reply, now);
        replay.onHeartbeatReply(progress, reply);
        transfer.sendTimeoutNowIfCaughtUp();
        progress.probeSent = false;
        boolean tailMayBeLost = progress.state() == Progress.State.REPLICATE
                && progress.matchIndex() < log.lastIndex()
                && (progress.nextIndex() > log.lastIndex() || progress.inflights.isFull());
        if (tailMayBeLost && log.termAt(progress.nextIndex() - 1) == TermIndex.UNKNOWN) {
            snapshots.offerSnapshot(progress, now);
        } else if (tailMayBeLost) {
            replication.sendProbe(progress, now);
        }
        reads.completeConfirmedReads(now);
    }

    void onUnreachable(long peer) {
        Progress progress = progressOf(peer);
        if (progress != null && progress.state() == Progress.State.REPLICATE) {
            progress.becomeProbe();
            progress.probeSent = true;
        }
    }

    /**
     * Commits the highest entry that a quorum has on disk, if that entry is from the current term.
     *
     * <p>An entry from an earlier term is not safe merely because a majority has it. A candidate whose log ends in a
     * later term can still win and overwrite it (§5.4.2, figure 8). Once a majority has an entry of the current term,
     * no such candidate can win, and all preceding entries are committed with it.
     */
    void advanceCommit(long now) {
        long index = Quorum.highestValueReachedByQuorum(server.configuration(), this::indexCountedForCommit);
        if (index > log.commitIndex() && log.termAt(index) == server.term()) {
            commitTo(index, now);
        }
    }

    /** Commits the entries up to {@code index}, which must be an entry of this leader's term (§5.4.2). */
    void commitTo(long index, long now) {
        Invariant.checkAtMost("first index of the term", termStartIndex, "new commit index", index);
        log.commitTo(index);
        for (Progress progress : peers) {
            progress.inLastCommitQuorum = progress.acknowledgedIndex() >= index
                    && server.configuration().voters().contains(progress.peer);
        }
        server.history.onCommitted();
        server.rollCall.close();
        if (!heldProposals.isEmpty() && !server.history.isProvisional()) {
            heldProposals.forEach(this::append);
            heldProposals.clear();
            heldBytes = 0;
        }
        server.logEditor.reportConfigurationIfCommitted();
        membership.onCommitted(now);
    }

    /** Returns whether the leader's own pending sync is all that keeps a quorum from having more entries. */
    boolean isCommitWaitingForLocalSync() {
        return log.durableIndex() < log.lastIndex()
                && Quorum.highestValueReachedByQuorum(
                                server.configuration(),
                                id -> id == settings.memberId() ? log.lastIndex() : indexCountedForCommit(id))
                        > log.commitIndex();
    }

    /**
     * Returns the last index of a member that counts toward a commit. The leader writes in parallel with its followers,
     * and counts only its synced entries. Otherwise its crash could leave a committed entry on a minority (dissertation
     * §10.2.1).
     */
    private long indexCountedForCommit(long id) {
        if (id == settings.memberId()) {
            return log.durableIndex();
        }
        Progress progress = progressOf(id);
        return progress == null ? 0 : progress.acknowledgedIndex();
    }

    /**
     * Sends pending entries, read confirmations and commit notifications. Called at the end of every step of a leader.
     */
    void replicate(long now) {
        quiescence.unquiesceIfActive(now);
        reads.startReadRound(now);
        writes.update(now);
        deferredAppends.update(now);
        for (Progress progress : peers) {
            if (!progress.isDeferred) {
                replication.replicateTo(progress, now);
            }
        }
        commitNotifier.sendCommitIndex(peers, now);
    }

    /** Ends the pending reads, leadership transfer and membership change when this member stops being the leader. */
    void onStepDown() {
        reads.rejectPendingReads();
        transfer.onLeadershipEnded();
        membership.onLeadershipEnded();
    }

    /**
     * Returns the highest index, up to {@code limit}, that the peers no longer need. Peers that are unresponsive or
     * very far behind are ignored.
     */
    long minMatchIndexOfActivePeers(long limit, long now) {
        long needed = limit;
        for (Progress progress : peers) {
            long match = Math.max(progress.matchIndex(), progress.pendingSnapshotIndex());
            if (hasRecentContact(progress.peer, now)
                    && match < needed
                    && limit - match <= RaftServer.MAX_RETAINED_FOR_PEER) {
                needed = match;
            }
        }
        return needed;
    }
}
