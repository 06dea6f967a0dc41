package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.core.Outbox;
import io.fairlead.raft.core.PersistBatch;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.core.ServerSettings;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.Standing;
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
final class Effects<R> implements Outbox, Applier.Reports {
    private static final Logger log = LoggerFactory.getLogger(Effects.class);

    private static final long MAX_APPLY_BYTES = 64L << 20;
    private static final long PEER_LINGER_NANOS = 10_000_000_000L;

    private final GroupParts<R> parts;
    private final HostParts host;
    private final long groupId;
    private final Inbox inbox;
    private final Events events;
    private final PublishedState published;
    private final Proposals<R> proposals;
    private final Reads reads;
    private final LeaderRequests questions;
    private final AdminRequests changes;
    private final Applier<R> applier;
    private final LogWriter logWriter;
    private final SnapshotTraffic snapshots;
    private final RaftServer server;
    private final Findings findings;
    private final PendingRequests<R> callers;
    private final DiskWatch disk;
    private Configuration committed;

    Effects(
            GroupParts<R> parts,
            Recovery recovery,
            Inbox inbox,
            Events events,
            PublishedState published,
            PendingProposals<R> pending,
            AtomicInteger pendingReads,
            long source) {
        this.parts = parts;
        this.host = parts.host();
        this.groupId = parts.groupId();
        this.inbox = inbox;
        this.events = events;
        this.published = published;
        GroupWorkers workers = parts.workers();
        this.applier = new Applier<>(
                groupId,
                source,
                parts.stateMachine(),
                parts.log(),
                parts.snapshots(),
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
        this.proposals = new Proposals<>(
                groupId, source, pending, workers.notifier(), recovery.applied().term());
        this.reads = new Reads(
                groupId,
                host.config().requestTimeout().toNanos(),
                pendingReads,
                applier::offer,
                published::appliedIndex,
                workers.notifier(),
                parts.random().nextId() >>> 1);
        this.questions = new LeaderRequests(parts, inbox, source);
        this.changes = new AdminRequests(groupId, workers.notifier());
        this.logWriter = new LogWriter(
                groupId,
                parts.log(),
                host.transport(),
                workers,
                new InlineSyncPolicy(
                        host.loopWaits(), host.config().electionTimeout().toNanos()),
                host.config().segmentBytes(),
                batch -> inbox.offerPersisted(now -> onPersisted(batch, now)),
                inbox,
                host.clock(),
                events,
                new Notes(),
                recovery.restored().standing() == Standing.WHOLE);
        this.snapshots =
                new SnapshotTraffic(parts, recovery, inbox, events, published, proposals, applier::offer, this::server);
        this.server = new RaftServer(
                settings(host.memberId(), host.config()),
                recovery.restored(),
                parts.random().nextId(),
                host.clock().nanoTime(),
                this);
        this.findings = new Findings(server, host.transport(), host.memberId());
        this.callers = new PendingRequests<>(host.config(), server, findings, proposals, reads, questions);
        this.disk = new DiskWatch(
                Math.max(1_000_000, host.config().electionTimeout().toNanos() / 4), this::onDiskDelayed);
        this.committed = server.configuration();
    }

    private static ServerSettings settings(long memberId, RaftConfig config) {
        return new ServerSettings(
                memberId,
                config.electionTimeout().toNanos(),
                config.heartbeatInterval().toNanos(),
                config.maxAppendBytes(),
                config.maxInflightMessages(),
                config.maxInflightBytes(),
                config.maxUncommittedBytes(),
                MAX_APPLY_BYTES,
                config.logCacheBytes());
    }

    /** Returns the diagnostics that explain a missing or slow leader. */
    Findings findings() {
        return findings;
    }

    RaftServer server() {
        return server;
    }

    PendingRequests<R> callers() {
        return callers;
    }

    Reads reads() {
        return reads;
    }

    LeaderRequests questions() {
        return questions;
    }

    AdminRequests changes() {
        return changes;
    }

    SnapshotTraffic snapshots() {
        return snapshots;
    }

    DiskWatch disk() {
        return disk;
    }

    Applier<R> applier() {
        return applier;
    }

    LogWriter logWriter() {
        return logWriter;
    }

    /** Registers the peers and publishes the initial state. This is the first task that the group's loop runs. */
    void begin(long now) {
        host.peers().add(groupId, server.configuration());
        published.publish(server.configuration());
        events.begins(
                Role.valueOf(server.role()),
                server.term(),
                server.configuration(),
                server.configurationId().index(),
                server.configurationId().index() <= server.commitIndex());
        snapshots.begin(now);
    }

    @Override
    public void send(RaftMessage message) {
        if (HeartbeatBundle.takes(message)) {
            host.bundler().offer(groupId, message);
        } else {
            host.transport().send(groupId, message);
        }
    }

    @Override
    public void persist(PersistBatch batch) {
        disk.onWriting(batch.number(), host.clock().nanoTime());
        logWriter.offer(batch, host.config().loopWaitsForDisk() || isSoleVoter());
    }

    private boolean isSoleVoter() {
        Configuration configuration = server.configuration();
        return server.leads() && configuration.voters().size() == 1 && !configuration.isJoint();
    }

    private void onDiskDelayed(long nanos, long now) {
        server.onDiskDelay(nanos, now);
        events.diskDelayed(nanos);
    }

    private void onPersisted(long batch, long now) {
        disk.onWritten(batch, now);
        server.onPersisted(batch, now);
    }

    @Override
    public void repaired(String why) {
        events.repaired(why);
    }

    @Override
    public void foundersAwaited(SortedSet<Long> silent) {
        events.foundersAwaited(silent);
    }

    @Override
    public void founderDiffers(long member, String why) {
        events.founderDiffers(member, why);
    }

    @Override
    public void removed(long leader) {
        if (host.config().stopsWhenRemoved()) {
            inbox.endBecause(GroupStoppedException.becauseRemoved(
                    "member " + host.memberId() + " was removed from group " + groupId
                            + (leader == 0 ? "" : ", as reported by the leader, member " + leader)
                            + ": to use it again, add it to the group and reopen the group"));
        }
    }

    /** Updates the repair markers and the newest-configuration file for the log writer. */
    private final class Notes implements LogWriter.Notes {
        @Override
        public void forgetLosses() throws IOException {
            parts.standing().delete();
            if (parts.log().recovered().damage() != null) {
                parts.log().endRepair();
            }
        }

        @Override
        public void holds(ConfigurationAt newest) throws IOException {
            parts.newestConfiguration().holds(newest);
        }
    }

    @Override
    public void apply(long from, long to, List<Entry> entries) {
        applier.offer(new ApplierTask.Apply(from, to, entries, host.clock().nanoTime()));
    }

    @Override
    public void applied(EntryId applied, long durable, List<ConfigurationAt> configurations) {
        inbox.offerApplied(now -> {
            server.onApplied(applied.index(), now);
            proposals.onApplied(applied.term());
            snapshots.onApplied(applied.index(), durable, now);
        });
    }

    @Override
    public void readEntries(long peer, long from, long to, int maxBytes) {
        parts.workers().background().execute(() -> {
            List<Entry> read = read(from, to, maxBytes);
            inbox.offer(now -> server.onEntriesRead(peer, from, read, now));
        });
    }

    private List<Entry> read(long from, long to, int maxBytes) {
        try {
            return parts.log().read(from, to, maxBytes);
        } catch (IOException e) {
            log.error(
                    "cannot read a log entry for a follower, which will receive a snapshot if this persists: group={}"
                            + " member={} index={} cause={}",
                    groupId,
                    host.memberId(),
                    from,
                    e.toString());
            return List.of();
        }
    }

    @Override
    public void readReady(long readId, long index) {
        reads.ready(readId, index);
    }

    @Override
    public void readRefused(long readId, Refusal refusal) {
        reads.refused(readId, refusal);
    }

    @Override
    public void proposalRefused(long source, long sequence, Refusal refusal) {
        proposals.refused(source, sequence, refusal, server.leader());
    }

    @Override
    public void roleChanged(String role, long term, long leader, String why) {
        callers.onLeaderChanged();
        events.roleChanged(Role.valueOf(role), term, leader, why);
    }

    @Override
    public void configurationChanged(Configuration configuration, EntryId at, boolean isCommitted) {
        checkSessions(configuration);
        host.peers().add(groupId, configuration);
        published.publish(configuration);
        if (isCommitted && !configuration.isJoint()) {
            for (Member member : committed.members()) {
                if (!configuration.contains(member.id()) && member.id() != host.memberId()) {
                    forgetLater(member.id());
                }
            }
            committed = configuration;
        }
        events.configurationChanged(configuration, at, isCommitted);
    }

    /**
     * Stops the group if this member and the others disagree on whether sessions are enabled. Sessions add a header to
     * every command, so this member would misinterpret the commands.
     */
    private void checkSessions(Configuration configuration) {
        if (!configuration.sessions().agreesWith(parts.sessions())) {
            throw new GroupStoppedException(
                    "group " + groupId + " runs " + configuration.sessions().inWords()
                            + " on the other members, but was opened "
                            + parts.sessions().inWords() + " on member "
                            + host.memberId()
                            + ": open it in the same way as on the other members, with an empty data directory",
                    Effect.NONE);
        }
    }

    /** Drops a removed member's address after a delay, so that the member can still be notified of its removal. */
    private void forgetLater(long memberId) {
        parts.workers().loop().schedule(PEER_LINGER_NANOS, () -> {
            if (!server.configuration().contains(memberId)) {
                host.peers().remove(groupId, memberId);
            }
        });
    }

    @Override
    public void changeEnded(long changeId, Refusal refusal, String why) {
        changes.ended(changeId, refusal, why, server.leader());
    }

    @Override
    public void snapshotNeeded(long peer, long atLeast) {
        snapshots.needed(atLeast);
    }

    @Override
    public void fetchSnapshot(long from, SnapshotMeta snapshot) {
        checkSessions(snapshot.configuration());
        snapshots.fetch(from, snapshot);
    }

    @Override
    public void abandonSnapshot(long snapshotId) {
        snapshots.abandon(snapshotId);
    }

    @Override
    public void installSnapshot(SnapshotMeta snapshot) {
        snapshots.install(snapshot);
    }

    @Override
    public void frozen(SnapshotMeta draft, StateMachine.Snapshot state) {
        snapshots.frozen(draft, state);
    }

    @Override
    public void notWritten(IOException cause) {
        snapshots.notWritten(cause);
    }

    @Override
    public void restored(SnapshotMeta snapshot) {
        snapshots.restored(snapshot);
    }
}
