package io.fairlead.raft.core;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member of one Raft group: the entry point for messages, clock ticks and completed I/O. It performs no I/O itself,
 * and sends all outputs to the {@link Outbox}. The protocol rules are in {@link Elections}, {@link Leadership},
 * {@link AppendEntriesHandler} and {@link InstallSnapshotHandler}.
 *
 * <p>The caller passes any number of inputs and then calls {@link #flush}. This is one <em>step</em>, which produces at
 * most one disk batch and one round of replication.
 *
 * <p><b>Threads:</b> has no threads, and allows one caller at a time.
 *
 * <p><b>Failure:</b> after an {@link InvariantViolation}, the member must stop and keep its files.
 */
public final class RaftServer {
    /** Log compaction does not wait for a peer that lags by more entries than this. That peer gets a snapshot. */
    static final long MAX_RETAINED_FOR_PEER = 1_000_000;

    final ServerSettings settings;
    final Outbox outbox;
    final ReplicatedLog log;
    final ConfigurationHistory configurations;
    final PersistentState persistent;

    /** False for a member without history and term IDs, whose disk is never rolled back. */
    private final boolean detectsForks;

    final ElectionEligibility eligibility;
    final ElectionTimer timer;
    final ReadIndexHandler reads;
    final RoleTransitions roles;
    final LeaderPriorityPolicy priorityPolicy;
    final AppendEntriesHandler appendHandler;
    final InstallSnapshotHandler snapshotHandler;
    final LogEditor logEditor;
    final RepairMode repair;
    final HistoryGuard history;
    final DiskStallMonitor disk;
    final FollowerQuiescence quiescence;

    final ForkGuard forks;
    final ElectionRollCall rollCall;
    final Elections elections;
    private final ProposalForwarder forwarder;
    private final MessageDispatcher dispatcher;
    private final SplitMix random;

    private @Nullable SnapshotMeta newestSnapshot;

    /**
     * Creates a follower from the state that was recovered from disk.
     *
     * @param seed the seed for election timeouts and process run IDs; must be different on every start, or a delayed
     *     response to an earlier run could be taken for a current one
     * @param now the monotonic time in nanoseconds, as in all other methods
     */
    public RaftServer(ServerSettings settings, RestoredState restored, long seed, long now, Outbox outbox) {
        this.settings = settings;
        this.outbox = outbox;
        this.random = new SplitMix(seed);
        this.log = new ReplicatedLog(restored, settings.logCacheBytes());
        this.configurations = new ConfigurationHistory(restored.configurations());
        this.detectsForks = restored.history().newId() != 0;
        this.persistent = new PersistentState(restored.hardState(), log, outbox);
        this.eligibility = new ElectionEligibility(this);
        this.timer = new ElectionTimer(this, random);
        this.reads = new ReadIndexHandler(this);
        this.roles = new RoleTransitions(this);
        this.priorityPolicy = new LeaderPriorityPolicy(this);
        this.appendHandler = new AppendEntriesHandler(this);
        this.snapshotHandler = new InstallSnapshotHandler(this, appendHandler);
        this.logEditor = new LogEditor(this);
        this.disk = new DiskStallMonitor(this);
        this.quiescence = new FollowerQuiescence(this);
        this.elections = new Elections(this);
        this.forwarder = new ProposalForwarder(this, random.next(), restored);
        long processRun = random.next();
        this.repair = new RepairMode(this, restored, processRun, now);
        this.forks = new ForkGuard(this);
        this.rollCall = new ElectionRollCall(this, processRun - 1); // The bootstrap's probe IDs count upward.
        this.history = new HistoryGuard(this, restored.history());
        this.dispatcher = new MessageDispatcher(this, elections, forwarder);
        if (eligibility.mayHaveGrantedLease(restored.fresh())) {
            // A lease granted before the restart may still be valid. Voting now could elect a new leader while the old
            // one still serves reads (dissertation §6.4.1).
            timer.startLeaderStickiness(now);
        }
        timer.start(now);
        if (restored.history().mayBeOutdated()) {
            rollCall.open(now);
        }
    }

    // Inputs from the runtime.

    /**
     * Returns whether an incoming message is from this member's history. Call it for every message, before it is
     * handled here or elsewhere.
     *
     * @param historyTag the {@link #historyTag} of the sender, or {@link HistoryTag#ABSENT}
     * @throws HistoryConflict if this member must stop, because its group has another history
     */
    public boolean admits(long historyTag, RaftMessage message, long now) {
        return message.from() == settings.memberId() || history.admits(historyTag, message, now);
    }

    /** Returns the {@link HistoryTag} that must accompany the messages of this member. */
    public long historyTag() {
        return history.tag();
    }

    /** Checks the history of an incoming message, and handles it if it is {@linkplain #admits admitted}. */
    public void onMessage(long historyTag, RaftMessage message, long now) {
        if (admits(historyTag, message, now)) {
            onMessage(message, now);
        }
    }

    /** Handles an admitted message. Messages that are addressed to another member are dropped. */
    public void onMessage(RaftMessage message, long now) {
        if (message.to() != settings.memberId() || message.from() == settings.memberId()) {
            return;
        }
        dispatcher.onMessage(message, now);
    }

    /** Handles the timeouts that have expired by {@code now}. Calling this early is harmless. */
    public void onTick(long now) {
        Leadership leadership = leadership();
        if (leadership != null) {
            leadership.leadershipTransfer().onTick(now);
        }
        reads.expireRequests(now);
        if (leadership != null) {
            if (now >= leadership.heartbeatDeadline()) {
                leadership.onHeartbeatTimeout(now);
            }
        } else if (now >= timer.deadline() && timer.onDeadline(now)) {
            if (elections.mayCampaign()) {
                elections.startPreVote(now);
                return;
            }
            if (leader() != 0) {
                roles.becomeFollower(term(), 0, "election timeout elapsed, but this member may not campaign", now);
            }
            if (eligibility.isRemovedAccordingToLog() && timer.isRemovalGraceOver(now)) {
                elections.onRemovedFromGroup(0, now);
            }
        }
    }

    /** Returns the time at which {@link #onTick} must be called next. */
    public long nextDeadlineNanos() {
        Leadership leadership = leadership();
        long deadline =
                Math.min(rollCall.deadline(), leadership != null ? leadership.nextDeadline() : timer.deadline());
        return Math.min(deadline, Math.min(repair.nextProbeOrMarkerDeadline(), reads.oldestRequestDeadline()));
    }

    /** Appends a proposal if this member is the leader, and otherwise forwards it. Without a leader, it is rejected. */
    public void propose(Entry proposal, long now) {
        quiescence.unquiesce(now);
        Leadership leadership = leadership();
        if (leadership != null) {
            Refusal refusal = leadership.propose(proposal);
            if (refusal != Refusal.NONE) {
                outbox.onProposalRejected(proposal.source(), proposal.sequence(), refusal);
            }
        } else if (isRemoved()) {
            outbox.onProposalRejected(proposal.source(), proposal.sequence(), Refusal.REMOVED);
        } else {
            forwarder.queueProposal(proposal);
        }
    }

    /** Asks for an index at which a read that begins now is linearizable (dissertation §6.4). */
    public void requestReadIndex(long readId, long now) {
        quiescence.unquiesce(now);
        reads.startRead(readId, now);
    }

    /** Called when all disk batches up to this number are durable. */
    public void onPersisted(long batchNumber, long now) {
        persistent.onPersisted(batchNumber);
        repair.onPersisted(batchNumber);
        Leadership leadership = leadership();
        if (leadership != null) {
            leadership.advanceCommit(now);
        } else if (persistent.isTermDurable()) {
            elections.onOwnVoteDurable(now);
        }
    }

    /** Called when the state machine has applied all entries up to {@code index}. */
    public void onApplied(long index, long now) {
        log.onApplied(index);
    }

    /**
     * Receives the result of {@link Outbox#readEntries}. An empty list means that the entries are compacted or
     * unreadable. Returns whether the entries were sent.
     */
    public boolean onEntriesRead(long peer, long from, List<Entry> entries, long now) {
        Leadership leadership = leadership();
        return leadership != null && leadership.logReplicator().onEntriesRead(peer, from, entries, now);
    }

    /** Called when a local snapshot is ready to be offered to followers. */
    public void onSnapshotAvailable(SnapshotMeta snapshot, long now) {
        if (newestSnapshot == null
                || snapshot.lastIncluded().index()
                        >= newestSnapshot.lastIncluded().index()) {
            newestSnapshot = snapshot;
        }
        Leadership leadership = leadership();
        if (leadership != null) {
            leadership.snapshotOffers().onSnapshotAvailable();
        }
    }

    /** Called when the newest snapshot can no longer be offered. Another is requested when a follower needs one. */
    public void onSnapshotUnavailable() {
        newestSnapshot = null;
    }

    /** Returns whether this member leads, and waits for a peer to fetch and install a snapshot. */
    public boolean isSendingSnapshotTo(long peer) {
        Progress progress = progressOf(peer);
        return progress != null && progress.state() == Progress.State.SNAPSHOT;
    }

    /** Returns a peer's match index, or 0 if this member does not replicate to it. */
    public long matchIndexOf(long peer) {
        Progress progress = progressOf(peer);
        return progress == null ? 0 : progress.matchIndex();
    }

    private @Nullable Progress progressOf(long peer) {
        Leadership leadership = leadership();
        return leadership == null ? null : leadership.progressOf(peer);
    }

    /** Called when more bytes of the snapshot requested by {@link Outbox#fetchSnapshot} have been stored. */
    public void onSnapshotFetchProgress(long snapshotId, long now) {
        snapshotHandler.onFetchProgress(snapshotId, now);
    }

    /** Called when the snapshot requested by {@link Outbox#fetchSnapshot} has been fetched and is durable. */
    public void onSnapshotReceived(SnapshotMeta snapshot, long now) {
        snapshotHandler.onSnapshotReceived(snapshot);
    }

    /** Called when the snapshot requested by {@link Outbox#fetchSnapshot} could not be fetched or is corrupt. */
    public void onSnapshotFailed(long snapshotId, long now) {
        snapshotHandler.onSnapshotFailed(snapshotId);
    }

    /** Called when the state machine has been restored from a snapshot. */
    public void onSnapshotInstalled(SnapshotMeta snapshot, long now) {
        snapshotHandler.onSnapshotInstalled(snapshot, now);
        newestSnapshot = snapshot;
    }

    /**
     * Called when a member's node has a new process run ID, or is unreachable (ID 0). A leader quiesces only after this
     * was also called for its own node.
     *
     * @param lastContactNanos the time of the last contact with the node's previous run
     */
    public void onNodeStatusChanged(long member, long processRun, long lastContactNanos, long now) {
        quiescence.onNodeStatusChanged(member, processRun, lastContactNanos, now);
    }

    /** Called when the connection to a peer is down. Messages in flight to it may be lost. */
    public void onUnreachable(long peer, long now) {
        Leadership leadership = leadership();
        if (leadership != null) {
            leadership.onUnreachable(peer);
        }
    }

    /** Called when compaction has deleted the entries before {@code firstIndex} from disk. */
    public void onCompacted(long firstIndex) {
        log.compactTo(firstIndex);
        configurations.compactTo(log.entryBeforeFirst().index());
        outbox.onLogCompacted();
    }

    /** Rejects forwarded proposals that the transport dropped before sending, so that they can be retried safely. */
    public void onForwardedProposalsNotSent(ForwardProposals unsent) {
        forwarder.rejectUnsentProposals(unsent);
    }

    /** Records how long the oldest unsynced write has been waiting; 0 means that none is waiting. */
    public void onDiskDelay(long oldestUnsyncedNanos, long now) {
        disk.onDiskDelay(oldestUnsyncedNanos, now);
    }

    /**
     * Called after this process was paused for {@code nanos}, before any input that was queued during the pause. After
     * a long pause, a leader rejects proposals until a quorum has responded again.
     */
    public void onProcessPause(long nanos, long now) {
        Leadership leadership = leadership();
        if (leadership != null && nanos >= settings.electionTimeoutNanos()) {
            leadership.requireQuorumConfirmation(now);
        }
    }

    /**
     * Transfers leadership to {@code target}, or to the best voter if it is 0. {@link Outbox#onChangeFinished} gets the
     * result.
     */
    public void transferLeadership(long changeId, long target, long now) {
        quiescence.unquiesce(now);
        Leadership leadership = leadership();
        if (leadership != null && isVisibleLeader()) {
            leadership.leadershipTransfer().start(changeId, target, now);
        } else {
            rejectChangeAsNotLeader(changeId);
        }
    }

    /** Starts a membership change to {@code target}. {@link Outbox#onChangeFinished} gets the result. */
    public void changeMembership(long changeId, Configuration target, long expectedVersion, long now) {
        quiescence.unquiesce(now);
        Leadership leadership = leadership();
        if (leadership != null && isVisibleLeader()) {
            leadership.membershipChange().start(changeId, target, expectedVersion, now);
        } else {
            rejectChangeAsNotLeader(changeId);
        }
    }

    /** Aborts a membership change if it is still waiting for new voters to catch up. */
    public void abortCatchUp(long changeId, long now) {
        Leadership leadership = leadership();
        if (leadership != null) {
            leadership.membershipChange().abortCatchUp(changeId, now);
        }
    }

    /** Returns whether this member is the leader and is changing the membership or transferring its leadership. */
    public boolean isChangeInProgress() {
        Leadership leadership = leadership();
        return leadership != null
                && (leadership.membershipChange().isInProgress()
                        || leadership.leadershipTransfer().isPending());
    }

    /** Returns whether this member is a voter in any retained configuration after {@code index}. */
    public boolean wasVoterAfter(long index) {
        return configurations.wasVoterAfter(settings.memberId(), index);
    }

    /** Writes the commit index with the next disk batch, and returns the number of that batch. */
    public long persistCommitIndex() {
        return persistent.queueCommitIndex();
    }

    private void rejectChangeAsNotLeader(long changeId) {
        outbox.onChangeFinished(changeId, Refusal.NOT_LEADER, "this member is not the leader");
    }

    /**
     * Returns the highest index up to which the log may be compacted, given that the state up to {@code limit} is
     * durable.
     */
    public long compactableUpTo(long limit, long now) {
        long safe = Math.min(limit, Math.min(log.appliedIndex(), log.commitIndex()));
        Leadership leadership = leadership();
        return leadership != null ? leadership.minMatchIndexOfActivePeers(safe, now) : safe;
    }

    /**
     * Ends a step: sends pending messages, submits the disk batch, and passes committed entries to the state machine.
     */
    public void flush(long now) {
        rollCall.advance(now);
        elections.resumeAfterRollCall(now);
        Leadership leadership = leadership();
        if (leadership != null) {
            leadership.replicate(now);
        }
        repair.advanceRepair(now);
        forwarder.flush();
        appendHandler.flush();
        if (detectsForks) {
            persistent.queueCommitIndexIfIdle(now, settings.electionTimeoutNanos());
        }
        persistent.persist();
        evictCachedEntries(leadership, now);
        // The snapshot replaces the state. Entries that were applied after it could take effect twice (§7).
        if (!snapshotHandler.isInstalling()) {
            log.applyCommitted(settings.maxApplyBytes(), outbox);
        }
    }

    private void evictCachedEntries(@Nullable Leadership leadership, long now) {
        CacheBudget budget = settings.cacheBudget();
        // A single received entry can keep its whole message in memory.
        boolean keepsRecent = budget.allowsInEveryGroup(log.tail().recentBytes() + settings.maxAppendBytes());
        long neededFrom = leadership == null || (keepsRecent && !log.tail().isAboveEvictionThreshold())
                ? Long.MAX_VALUE
                : leadership.minMatchIndexOfActivePeers(log.lastIndex(), now) + 1;
        if (!keepsRecent) {
            log.evictUnneededEntries(neededFrom);
        }
        long excess = budget.excessOf(log.heapBytes());
        if (excess > 0) {
            // A leader needs the sizes of its uncommitted entries to enforce their limit.
            log.freeHeap(excess, leadership == null ? log.lastIndex() : log.commitIndex());
        }
        log.evictCachedEntries(neededFrom);
        budget.recordUsage(log.heapBytes());
    }

    /**
     * Returns whether {@link #onPersisted} could cause anything to be sent, committed or applied now. If not, the
     * caller may defer that call until the next input.
     */
    public boolean isWaitingForSync() {
        Leadership leadership = leadership();
        return leadership != null
                ? !persistent.isTermDurable() || log.hasMoreToApply() || leadership.isCommitWaitingForLocalSync()
                : hasPendingFollowerWork();
    }

    /** Returns whether {@link #onApplied} could produce an output now. If not, the caller may defer that call. */
    public boolean isWaitingForApply() {
        return leadership() != null
                ? log.hasMoreToApply() || settings.cacheBudget().isAboveShare()
                : hasPendingFollowerWork();
    }

    /**
     * Returns whether {@link #requestReadIndex} could make progress now. It cannot while the leader has a read round in
     * flight.
     */
    public boolean canStartRead() {
        Leadership leadership = leadership();
        return leadership == null || leadership.readHandler().pendingReadRound() == 0;
    }

    private boolean hasPendingFollowerWork() {
        boolean follows = roles.currentRole() instanceof Role.Follower && leader() != 0;
        return !follows
                || !persistent.isTermDurable()
                || repair.isActive()
                || snapshotHandler.isInProgress()
                || settings.cacheBudget().isAboveShare()
                || log.hasMoreToApply();
    }

    // Outgoing messages.

    /** Sends a message as soon as the current term is on disk. */
    void sendWhenTermDurable(RaftMessage message) {
        persistent.sendWhenTermDurable(message);
    }

    /** Sends a message once all changes up to the end of this step are on disk. */
    void sendWhenDurable(RaftMessage message) {
        persistent.sendWhenDurable(message);
    }

    // Accessors for this member's state.

    /** The current term. */
    public long term() {
        return persistent.term();
    }

    /** Returns the candidate that this member voted for in the current term, or 0 if it has not voted. */
    public long votedFor() {
        return persistent.votedFor();
    }

    /** Returns the name of this member's role: FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER or LEARNER. */
    public String role() {
        Configuration configuration = configuration();
        boolean learner = configuration.hasLearners()
                && roles.currentRole() instanceof Role.Follower
                && configuration.learners().contains(settings.memberId());
        return learner ? "LEARNER" : roles.currentRole().toString();
    }

    /** Returns whether this member is the leader. */
    public boolean isLeader() {
        return leadership() != null;
    }

    /** Returns the role that the application sees. A voter with priority 0 always appears as a follower. */
    public String visibleRole() {
        return roles.isRoleHidden() ? "FOLLOWER" : role();
    }

    /** Returns the leader that the application sees, which is 0 while this member leads with priority 0. */
    public long visibleLeader() {
        return roles.isRoleHidden() ? 0 : leader();
    }

    /** Returns whether the application sees this member as the leader. */
    public boolean isVisibleLeader() {
        return isLeader() && !roles.isRoleHidden();
    }

    /** Returns the newest terms of the committed entries up to {@code index}. */
    public List<TermStart> committedTerms(long index) {
        return log.terms().upTo(Math.min(index, log.commitIndex()));
    }

    /** Returns whether this member was removed from the group, as far as it knows. */
    public boolean isRemoved() {
        return timer.isMemberRemoved() || eligibility.isRemovedAccordingToLog();
    }

    /** Returns the ID of the known leader, or 0 if none is known. */
    public long leader() {
        return roles.leader();
    }

    /** Returns whether this member is the leader and has committed an entry of its term. */
    public boolean isLeaderReady() {
        Leadership leadership = leadership();
        return leadership != null && leadership.hasCommittedInTerm();
    }

    /** Returns the index of the first entry in the log. */
    public long firstIndex() {
        return log.firstIndex();
    }

    /** Returns the index of the last entry in the log. */
    public long lastIndex() {
        return log.lastIndex();
    }

    /** Returns the index of the last entry that is synced to this member's disk. */
    public long durableIndex() {
        return log.durableIndex();
    }

    /** Returns the index of the last entry that is known to be committed. */
    public long commitIndex() {
        return log.commitIndex();
    }

    /** Returns the index of the last entry that this member has applied. */
    public long appliedIndex() {
        return log.appliedIndex();
    }

    /** Returns the ID of an entry, with the term from {@link #termAt}. */
    public EntryId entryId(long index) {
        return new EntryId(log.termAt(index), index);
    }

    /** Returns the term of an entry in the log or of the last compacted entry, and otherwise -1. */
    public long termAt(long index) {
        return log.termAt(index);
    }

    /** Returns the active configuration, which may not be committed yet. */
    public Configuration configuration() {
        return configurations.activeConfiguration().configuration();
    }

    /** Returns the term and index of the entry that contains the active configuration. */
    public EntryId configurationEntryId() {
        return configurations.activeConfiguration().id();
    }

    /** Returns the configuration that was active at {@code index}. */
    public ConfigurationAt configurationAt(long index) {
        return configurations.activeAt(index);
    }

    /**
     * Returns the time of the last contact with a leader, or on a leader with a quorum; far in the past if there was
     * none.
     */
    public long lastLeaderContactNanos() {
        Leadership leadership = leadership();
        return leadership != null ? leadership.lastQuorumContact() : timer.lastLeaderContact();
    }

    /** Returns whether this member is quiesced: it neither sends nor expects heartbeats, because the group is idle. */
    public boolean isQuiesced() {
        Leadership leadership = leadership();
        return leadership != null ? leadership.quiescence().isQuiesced() : quiescence.isQuiesced();
    }

    /** Returns the remaining time of this member's leader lease, or a value of 0 or less if it has none. */
    public long leaseRemainingNanos(long now) {
        Leadership leadership = leadership();
        return leadership != null ? leadership.readHandler().lease().remainingNanos(now) : 0;
    }

    /** Returns the leader state, or null if this member is not the leader. */
    @Nullable Leadership leadership() {
        return roles.leadership();
    }

    long oldestUnsyncedWriteNanos() {
        return disk.oldestUnsyncedWriteNanos();
    }

    /** Returns whether and how this member may have lost data. Any value other than INTACT means repair mode. */
    public RepairState repairState() {
        return repair.repairState();
    }

    @Nullable SnapshotMeta newestSnapshot() {
        return newestSnapshot;
    }

    /**
     * Describes why the group has no leader or is slow: one finding per line, with the most important first. The cost
     * is linear in the number of members.
     */
    public List<String> describeDiagnostics(long now) {
        return GroupDiagnostics.diagnose(this, elections, now);
    }

    /** Returns the replication status of the other members, or an empty list if this member is not the leader. */
    public List<FollowerStatus> followerStatuses(long now) {
        Leadership leadership = leadership();
        return leadership == null || !isVisibleLeader()
                ? List.of()
                : leadership.peerProgress().stream()
                        .filter(progress -> !progress.isBeingRemoved())
                        .map(progress -> new FollowerStatus(
                                progress.peer,
                                progress.matchIndex(),
                                Math.max(0, now - progress.contactNanos),
                                progress.hasIntactData()))
                        .toList();
    }

    /** Returns a hash of this member's Raft state. Equal states have equal hashes. */
    public long stateDigest() {
        long digest = 17;
        for (long part : new long[] {
            term(),
            votedFor(),
            leader(),
            roles.currentRole().toString().hashCode(),
            log.lastIndex(),
            log.lastEntryId().term(),
            log.durableIndex(),
            log.commitIndex(),
            log.appliedIndex(),
            log.entryBeforeFirst().index(),
            configurationEntryId().index(),
            random.state()
        }) {
            digest = new SplitMix(digest ^ part).next();
        }
        return digest;
    }
}
