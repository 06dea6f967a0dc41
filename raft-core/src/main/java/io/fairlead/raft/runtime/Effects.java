package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.core.CacheBudget;
import io.fairlead.raft.core.Outbox;
import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.core.ServerSettings;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the outputs of the Raft core: passes each one to the transport, log writer, applier or snapshot code, and
 * queues their progress reports as inputs for the core.
 *
 * <p><b>Threads:</b> the loop calls the {@link Outbox} methods. Reports arrive on other workers, and are only queued
 * there.
 */
final class Effects<R> implements Outbox, Applier.Listener {
    private static final Logger log = LoggerFactory.getLogger(Effects.class);

    private static final long MAX_APPLY_BYTES = 64L << 20;
    private static final long PEER_LINGER_NANOS = 10_000_000_000L;

    private final GroupContext<R> context;
    private final HostContext host;
    private final long groupId;
    private final Inbox inbox;
    private final EventDispatcher events;
    private final PublishedState published;
    private final ProposalTracker<R> proposals;
    private final ReadTracker reads;
    private final LeaderRequests leaderRequests;
    private final AdminRequests adminRequests;
    private final Applier<R> applier;
    private final LogWriter logWriter;
    private final CacheBudget cacheBudget;
    private final SnapshotCoordinator snapshots;
    private final RaftServer server;
    private final GroupAddresses addresses;
    private final LeaderDiagnostics diagnostics;
    private final PendingRequests<R> pendingRequests;
    private final DiskDelayMonitor diskMonitor;
    private Configuration committed;

    Effects(
            GroupContext<R> context,
            Recovery recovery,
            Inbox inbox,
            EventDispatcher events,
            PublishedState published,
            PendingProposals<R> pending,
            AtomicInteger pendingReads,
            long source) {
        this.context = context;
        this.host = context.host();
        this.groupId = context.groupId();
        this.inbox = inbox;
        this.events = events;
        this.published = published;
        GroupWorkers workers = context.workers();
        this.applier = new Applier<>(
                groupId,
                source,
                context.stateMachine(),
                context.log(),
                context.stateSnapshots(),
                pending,
                published,
                recovery.applied(),
                recovery.replayedFrom(),
                recovery.appliedConfiguration(),
                workers.applier(),
                this,
                inbox,
                host.clock(),
                events);
        this.proposals = new ProposalTracker<>(
                groupId,
                source,
                pending,
                workers.notifier(),
                published.callbackFailures(),
                recovery.applied().term());
        this.reads = new ReadTracker(
                groupId,
                host.config().requestTimeout().toNanos(),
                pendingReads,
                applier::queueTask,
                published::appliedIndex,
                workers.notifier(),
                context.random().nextId() >>> 1);
        this.leaderRequests = new LeaderRequests(context, inbox, published.callbackFailures(), source);
        this.logWriter = new LogWriter(
                groupId,
                context.log(),
                host.transport(),
                workers,
                new InlineSyncPolicy(
                        host.inlineSyncActive(), host.config().electionTimeout().toNanos()),
                host.config().segmentBytes(),
                host.logMemory(),
                batch -> inbox.queuePersistedReport(now -> onPersisted(batch, now)),
                firstIndex -> inbox.offer(now -> server().onCompacted(firstIndex)),
                inbox,
                host.clock(),
                events,
                new MetadataFiles(),
                recovery.restored().repairState() == RepairState.INTACT);
        this.snapshots = new SnapshotCoordinator(
                context, recovery, inbox, events, published, proposals, applier::queueTask, this::server);
        this.cacheBudget = host.logMemory().newGroupBudget();
        this.server = new RaftServer(
                toServerSettings(host.memberId(), host.config()),
                recovery.restored(),
                context.random().nextId(),
                host.clock().nanoTime(),
                this);
        this.addresses = new GroupAddresses(context, server, inbox);
        this.adminRequests = new AdminRequests(new AdminContext(context, server, inbox, source));
        this.diagnostics = new LeaderDiagnostics(server, host.transport(), addresses, host.memberId());
        this.pendingRequests =
                new PendingRequests<>(host.config(), server, diagnostics, proposals, reads, leaderRequests);
        this.diskMonitor = new DiskDelayMonitor(
                Math.max(1_000_000, host.config().electionTimeout().toNanos() / 4), this::onDiskDelayed);
        this.committed = server.configuration();
    }

    private ServerSettings toServerSettings(long memberId, RaftConfig config) {
        return new ServerSettings(
                memberId,
                config.electionTimeout().toNanos(),
                config.heartbeatInterval().toNanos(),
                config.maxAppendBytes(),
                config.maxInflightMessages(),
                config.maxInflightBytes(),
                config.maxUncommittedBytes(),
                MAX_APPLY_BYTES,
                config.logCacheBytes(),
                cacheBudget);
    }

    /** Returns the diagnostics that explain a missing or slow leader. */
    LeaderDiagnostics diagnostics() {
        return diagnostics;
    }

    RaftServer server() {
        return server;
    }

    PendingRequests<R> pendingRequests() {
        return pendingRequests;
    }

    ReadTracker readTracker() {
        return reads;
    }

    LeaderRequests leaderRequests() {
        return leaderRequests;
    }

    AdminRequests adminRequests() {
        return adminRequests;
    }

    SnapshotCoordinator snapshotCoordinator() {
        return snapshots;
    }

    DiskDelayMonitor diskMonitor() {
        return diskMonitor;
    }

    Applier<R> applier() {
        return applier;
    }

    LogWriter logWriter() {
        return logWriter;
    }

    /** Registers the peers and publishes the initial state. This is the first task that the group's loop runs. */
    void publishInitialState(long now) {
        addresses.start();
        published.publish(server.configuration());
        events.onStarted(
                Role.valueOf(server.visibleRole()),
                server.term(),
                server.configuration(),
                server.configurationEntryId().index(),
                server.configurationEntryId().index() <= server.commitIndex());
        snapshots.announceStoredSnapshot(now);
    }

    @Override
    public void send(RaftMessage message) {
        long historyTag = server.historyTag();
        published.publishHistoryTag(historyTag);
        if (HeartbeatBundle.canCarry(message)) {
            host.bundler().sendOrQueueHeartbeat(groupId, historyTag, message);
        } else {
            host.transport().send(groupId, message);
        }
    }

    @Override
    public void persist(PersistBatch batch) {
        published.publishHistoryTag(server.historyTag());
        diskMonitor.onWriteQueued(batch.number(), host.clock().nanoTime());
        if (!server.isLeader()) {
            logWriter.countReceivedEntries(batch.entries());
        }
        logWriter.queueBatch(batch, host.config().inlineLogSync() || isSoleVoter());
    }

    @Override
    public void onLogCompacted() {
        logWriter.scheduleTrim();
    }

    /** Returns the memory of the log cache to the other groups, after the loop has stopped. */
    void releaseLogMemory() {
        cacheBudget.recordUsage(0);
    }

    private boolean isSoleVoter() {
        Configuration configuration = server.configuration();
        return server.isLeader() && configuration.voters().size() == 1 && !configuration.isJoint();
    }

    private void onDiskDelayed(long nanos, long now) {
        server.onDiskDelay(nanos, now);
        events.onDiskDelayed(nanos);
    }

    private void onPersisted(long batch, long now) {
        diskMonitor.onWriteSynced(batch, now);
        adminRequests.onPersisted(batch);
        server.onPersisted(batch, now);
    }

    @Override
    public void onRepairFinished(String reason) {
        published.publish(server); // A listener may read the status.
        events.onRepaired(reason);
    }

    @Override
    public void recordDataLoss(String evidence) {
        DataLossDetector.logRepairMode(groupId, host.memberId(), RepairState.IN_DOUBT, evidence);
        logWriter.queueRepairMarker(() -> context.repairStateFile().write(RepairState.IN_DOUBT, evidence));
    }

    @Override
    public void recordHistory(long historyId) {
        context.stateSnapshots().onHistoryConfirmed(historyId);
        logWriter.queueFileUpdate(() -> context.historyFiles().writeHistoryId(historyId));
    }

    @Override
    public void onOtherHistory(String finding) {
        log.error(
                "history conflict: group={} member={}; {}. They ignore each other until one of them is emptied",
                groupId,
                host.memberId(),
                finding);
    }

    @Override
    public void onBootstrapWaiting(SortedSet<Long> unresponsive) {
        events.logMissingInitialMembers(unresponsive);
    }

    @Override
    public void onBootstrapMismatch(long member, String reason) {
        events.logBootstrapMismatch(member, reason);
    }

    @Override
    public void onRemovedFromGroup(long leader) {
        if (host.config().stopsWhenRemoved()) {
            inbox.stopGroup(GroupStoppedException.becauseRemoved(
                    "member " + host.memberId() + " was removed from group " + groupId
                            + (leader == 0 ? "" : ", as reported by the leader, member " + leader)
                            + ": to use it again, add it to the group and reopen the group"));
        }
    }

    /** Updates the repair markers and the newest-configuration file for the log writer. */
    private final class MetadataFiles implements LogWriter.MetadataStore {
        @Override
        public void clearRepairMarkers() throws IOException {
            context.repairStateFile().delete();
            if (context.log().recovered().corruption() != null) {
                context.log().endRepair();
            }
        }

        @Override
        public void recordNewestConfiguration(ConfigurationAt newest) throws IOException {
            context.newestConfiguration().storeIfNewer(newest);
        }
    }

    @Override
    public void apply(long from, long to, List<Entry> entries) {
        applier.queueTask(new ApplierTask.Apply(from, to, entries, host.clock().nanoTime()));
    }

    @Override
    public void onApplied(EntryId applied, long durable, List<ConfigurationAt> configurations) {
        inbox.queueAppliedReport(now -> {
            server.onApplied(applied.index(), now);
            proposals.onApplied(applied.term());
            snapshots.onApplied(applied.index(), durable, now);
        });
    }

    @Override
    public void readEntries(long peer, long from, long to, int maxBytes) {
        host.catchUpReads()
                .submit(
                        peer,
                        new CatchUpReads.Read(
                                groupId,
                                () -> readLogEntriesOrEmpty(from, to, maxBytes),
                                (entries, notSent) -> inbox.offer(now -> {
                                    if (!server.onEntriesRead(peer, from, entries, now)) {
                                        notSent.run();
                                    }
                                })));
    }

    @SuppressWarnings("CatchingUnchecked") // Any other failure must stop this group, but not the reads of others.
    private List<Entry> readLogEntriesOrEmpty(long from, long to, int maxBytes) {
        try {
            return context.log().read(from, to, maxBytes);
        } catch (IOException e) {
            published.callbackFailures().count(e);
            log.error(
                    "cannot read a log entry for a follower, which will receive a snapshot if this persists: group={}"
                            + " member={} index={} cause={}",
                    groupId,
                    host.memberId(),
                    from,
                    e.toString());
            return List.of();
        } catch (Throwable e) {
            inbox.onFatalError("the log could not be read", e);
            return List.of();
        }
    }

    @Override
    public void onReadReady(long readId, long index) {
        reads.onReadIndex(readId, index);
    }

    @Override
    public void onReadRejected(long readId, Refusal refusal) {
        reads.onRejected(readId, refusal);
    }

    @Override
    public void onProposalRejected(long source, long sequence, Refusal refusal) {
        proposals.onRejected(source, sequence, refusal, server.visibleLeader());
    }

    @Override
    public void onRoleChanged(String role, long term, long leader, String reason) {
        pendingRequests.onLeaderChanged();
        events.onRoleChanged(Role.valueOf(role), term, leader, reason);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration, EntryId at, boolean isCommitted) {
        requireMatchingSessionMode(configuration);
        addresses.onConfigurationChanged(configuration, at, isCommitted);
        published.publish(configuration);
        if (isCommitted && !configuration.isJoint()) {
            for (Member member : committed.members()) {
                if (!configuration.contains(member.id()) && member.id() != host.memberId()) {
                    schedulePeerRemoval(member.id());
                }
            }
            committed = configuration;
        }
        events.onConfigurationChanged(configuration, at, isCommitted);
    }

    /**
     * Stops the group if this member and the others disagree on whether sessions are enabled. Sessions add a header to
     * every command, so this member would misinterpret the commands.
     */
    private void requireMatchingSessionMode(Configuration configuration) {
        if (!configuration.sessions().isCompatibleWith(context.sessions())) {
            throw new GroupStoppedException(
                    "group " + groupId + " runs " + configuration.sessions().describe()
                            + " on the other members, but was opened "
                            + context.sessions().describe() + " on member "
                            + host.memberId()
                            + ": open it in the same way as on the other members, with an empty data directory",
                    Effect.NONE);
        }
    }

    /** Drops a removed member's address after a delay, so that the member can still be notified of its removal. */
    private void schedulePeerRemoval(long memberId) {
        new FailStopWorker(context.workers().loop(), inbox).schedule(PEER_LINGER_NANOS, () -> {
            if (!server.configuration().contains(memberId)) {
                host.peers().releasePeer(groupId, memberId);
            }
        });
    }

    @Override
    public void onChangeFinished(long changeId, Refusal refusal, String reason) {
        adminRequests.onChangeEnded(changeId, refusal, reason);
    }

    @Override
    public void requestSnapshot(long peer, long minIndex) {
        snapshots.provideSnapshotForFollower(peer, minIndex);
    }

    @Override
    public void onSnapshotOffered(long peer, SnapshotMeta snapshot) {
        snapshots.onSnapshotOffered(peer, snapshot);
    }

    @Override
    public void onAutomaticTransfer(long target, String reason) {
        log.info(
                "transferring leadership: group={} member={} target={} because={}",
                context.groupId(),
                host.memberId(),
                target,
                reason);
    }

    @Override
    public void onSnapshotOfferFailed(long peer) {
        snapshots.onSnapshotOfferFailed(peer);
    }

    @Override
    public void fetchSnapshot(long from, SnapshotMeta snapshot) {
        requireMatchingSessionMode(snapshot.configuration());
        snapshots.startDownload(from, snapshot);
    }

    @Override
    public void cancelSnapshotFetch(long snapshotId) {
        snapshots.cancelFetch(snapshotId);
    }

    @Override
    public void installSnapshot(SnapshotMeta snapshot) {
        snapshots.install(snapshot);
    }

    @Override
    public void onSnapshotCaptured(SnapshotMeta draft, StateMachine.Snapshot state) {
        snapshots.onSnapshotCaptured(draft, state);
    }

    @Override
    public void onSnapshotWriteFailed(IOException cause) {
        snapshots.onSnapshotWriteFailed(cause);
    }

    @Override
    public void onSnapshotRestored(SnapshotMeta snapshot) {
        snapshots.onSnapshotRestored(snapshot);
    }
}
